import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { KUBECTL, listDamages } from '../../lab-support/damage/list-damages.ts';
import { meetDamages } from '../../lab-support/damage/meet-damages.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, SINGLE_LAB, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

/** No other control plane can help, so each of these takes the whole API down. */
const RESULTS = {
  'cp-1: garble /var/lib/etcd/member/snap/db': 'repaired',
  'cp-1: delete /var/lib/etcd/member': 'repaired',
  'cp-1: empty /etc/kubernetes/pki/etcd/server.key': 'repaired',
  'cp-1: garble /etc/kubernetes/manifests/kube-apiserver.yaml': 'repaired',
  'cp-1: garble /etc/containerd/config.toml': 'repaired',
  'cp-1: delete /etc/kubernetes/pki/sa.key': 'person',
};

const folder = scratchDirectory();
const clusterFile = join(folder, 'cluster.yaml');
const APPLY = ['apply', '--yes', '--source', 'go', '-f', clusterFile];
let machines: readonly Machine[];

beforeAll(async () => {
  await clearLab(SINGLE_LAB);
  machines = await raiseLab(SINGLE_LAB);
  await writeClusterFile(SINGLE_LAB.name, clusterFile, {}, { backup: { everyHours: 1 } });
  await mustKubewright(APPLY);
});
afterAll(() => clearLab(SINGLE_LAB));

// Without its Node object, the node gets no plan of repairs. So the usual plan must write the manifest.
it('gets back its Node object, the scheduler and CoreDNS with one apply', async () => {
  const lost = 'node/cp-1 deployment/coredns';
  await read(
    machines[0]!,
    `rm /etc/kubernetes/manifests/kube-scheduler.yaml && ${KUBECTL} -n kube-system delete ${lost}`,
  );
  await mustKubewright(APPLY);
  const found = await ask(machines[0]!, `pidof kube-scheduler && ${KUBECTL} -n kube-system get ${lost}`);
  expect(found).toMatchObject({ exitCode: 0 });
  await mustKubewright(['apply', '--check', '--source', 'go', '-f', clusterFile]);
});

it('repairs the only control plane, from a snapshot if its data is lost', { timeout: 3_600_000 }, async () => {
  const hasSnapshot = async (): Promise<true | undefined> =>
    (await ask(machines[0]!, 'ls /var/lib/kubewright/snapshots/*.db')).exitCode === 0 || undefined;
  await pollUntil(hasSnapshot, { what: 'the first snapshot', deadlineMs: 180_000, everyMs: 2000 });
  await mustKubewright(['lab', 'save', '--name', SINGLE_LAB.name]);
  const all = await listDamages(machines);
  const damages = Object.keys(RESULTS).flatMap((wanted) => all.filter(({ name }) => name === wanted));
  const tried = await meetDamages({ machines, clusterFile }, { damages, count: damages.length, folder });
  expect(Object.fromEntries(tried.map(({ damage, result }) => [damage, result]))).toEqual(RESULTS);
  expect(tried.flatMap(({ faults }) => faults)).toEqual([]);
});
