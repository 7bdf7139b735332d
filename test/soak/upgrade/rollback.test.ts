import { describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { etcdctl } from '../../lab-support/etcd.ts';
import { complaintOf, mustKubewright } from '../../lab-support/kubewright.ts';
import { live } from '../../lab-support/lives/live.ts';
import { KUBECTL, type LivingCluster } from '../../lab-support/lives/living-cluster.ts';
import type { Operation } from '../../lab-support/lives/operation.ts';
import { backUp } from '../../lab-support/lives/operations/data.ts';
import { upgrade } from '../../lab-support/lives/operations/maintenance.ts';
import { add, create } from '../../lab-support/lives/operations/nodes.ts';
import { eventsOf } from '../../lab-support/run-events.ts';
import { read } from '../../lab-support/on-machine.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const NEWER = '1.37.3';
const ALLOWED = ['--yes', '--allow', 'downgrade'];
const first = upgrade(NEWER, '3.7.5');
/** Each of these upgrades follows a rollback. */
const forward: Operation = {
  ...first,
  prepare: async (cluster, draw) => ({
    ...(await first.prepare(cluster, draw)),
    words: ['--yes', '--allow', `upgrade-again=${NEWER}`],
  }),
};
const back = upgrade(defaultVersion, release(defaultVersion).versions['etcd-patch']);

/** A life needs a healthy cluster before each operation, so this has its own lab. */
describe('three control planes with crashing components', () => {
  const lab = { name: 'kwcrash', subnet: '10.88.236.0/24', controlPlanes: 3, workers: 1 };
  const cluster = new UpgradedCluster(lab, { versions: [defaultVersion, NEWER] });
  const get = (words: string): Promise<string> => read(cluster.machine('cp-3'), `${KUBECTL} get ${words}`);
  const apply = (version: string, ...flags: readonly string[]) => {
    cluster.set('kubernetes.version', version);
    return mustKubewright(['apply', '-f', cluster.file, '--source', 'go', '--no-verify', '-o', 'json', ...flags]);
  };

  it('go back although a held worker with the earlier kubelet is down', async () => {
    cluster.set('nodes.3.hold', true);
    await apply(NEWER, '--yes');
    await mustKubewright(['lab', 'cut', '--name', lab.name, 'w-1']);
    await cluster.crash('cp-1', 'kube-apiserver');
    await cluster.crash('cp-2', 'kubelet');
    await expect
      .poll(async () => (await get('nodes')).match(/NotReady/g)?.length, { timeout: 180_000, interval: 5000 })
      .toBe(3);

    const { stdout } = await apply(defaultVersion, ...ALLOWED);
    const steps = eventsOf(stdout).flatMap((event) => (event.type === 'step.finished' ? event.step : []));
    expect(steps.find((id) => /roll-back|upgrade|repair/.test(id))).toBe('cp-1/roll-back-kube-apiserver');
    expect(steps).toContain('cp-2/roll-back-kubelet');
    const columns = 'custom-columns=NODE:.spec.nodeName,IMAGE:.spec.containers[0].image';
    const pods = (await get(`-n kube-system pods -o '${columns}'`)).split('\n');
    expect(pods.filter((line) => line.includes(NEWER) && !line.startsWith('w-1'))).toEqual([]);

    await mustKubewright(['lab', 'start', '--name', lab.name, 'w-1']);
    cluster.set('nodes.3.hold', false);
    await expect.poll(() => cluster.complaints(defaultVersion), { timeout: 240_000, interval: 5000 }).toEqual([]);
  });
});

/** The script of that step goes on. */
async function killIn(cluster: LivingCluster, step: string): Promise<void> {
  const { child, ended } = cluster.start(['apply', ...ALLOWED], (line) => {
    const [event] = eventsOf(line);
    if (event?.type === 'action.started' && event.step === step)
      AbortSignal.timeout(3000).addEventListener('abort', () => child.kill('SIGKILL'));
  });
  const end = await ended;
  expect(end.exitCode, complaintOf(`apply until ${step}`, end)).toBeNull();
}

/** First, runs with `version` in the file are killed in these steps. */
const rollBack = (name: string, version: string, steps: readonly string[]): Operation => ({
  name,
  command: 'apply',
  prepare: async (cluster, draw) => {
    const { check } = await back.prepare(cluster, draw);
    const undo = cluster.set({ kubernetes: { version } });
    for (const step of steps) await killIn(cluster, step);
    undo();
    return {
      words: ALLOWED,
      check: async (ran) => {
        await check(ran);
        const status = await etcdctl(cluster.machine('cp-1'), 'endpoint status --cluster -w json');
        expect(status).not.toMatch(/"3\.7\.|"enabled":true/);
        await cluster.kubectl(`get -A -o name "$(${KUBECTL} api-resources --verbs=list -o name | paste -sd,)"`);
        const snapshots = await cluster.onEach(cluster.controlPlanes, 'ls /var/lib/kubewright/snapshots || :');
        expect(snapshots.join()).toContain(`before-${NEWER}-`);
      },
    };
  },
});

const operations = [
  create(['cp-1', 'cp-2', 'cp-3', 'w-1']),
  rollBack('roll back an upgrade of one control plane', NEWER, ['cp-1/drain']),
  forward,
  rollBack('roll back, with kills at the API servers and at etcd', defaultVersion, [
    'cp-2/upgrade',
    'cp-2/roll-back-etcd',
  ]),
  backUp,
  add('control-plane'),
  { ...forward, name: 'upgrade again' },
];

live({
  name: 'rollback',
  lab: { name: 'kwback', subnet: '10.88.231.0/24', controlPlanes: 4, workers: 1 },
  stages: operations.map((operation) => [{ ...operation, isInterruptible: false }]),
});
