import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { getNodes } from '../../lab-support/attempts.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { keepFigures } from '../../lab-support/figures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, askEach, read } from '../../lab-support/on-machine.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s';
const BACK_DEADLINE_MS = 360_000;
/** Members of the old cluster start again and again, at most 5 minutes apart. */
const WATCHED_MS = 40_000;

/** Each test continues with the cluster of the test before. */
describe('a cluster that has lost two of three control planes', () => {
  const file = join(scratchDirectory(), 'cluster.yaml');
  const words = ['recover', '-f', file, '--yes', '--allow', `recover=${SAVED_LAB.name}`];
  let machines: readonly Machine[];
  const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;

  beforeAll(async () => {
    machines = await startSavedCluster(file);
  });

  afterAll(stopSavedCluster);

  it('hears that a machine that starts would be enough', async () => {
    await read(named('cp-2'), `for n in $(seq 20); do ${KUBECTL} create configmap before-$n --from-literal=n=$n; done`);
    await Promise.all(['cp-2', 'cp-3'].map((name) => mustKubewright(['lab', 'cut', `${SAVED_LAB.name}/${name}`])));
    const { exitCode, stderr } = await kubewright(words);
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining('It is enough to start one of cp-2 and cp-3') as string,
    });
  });

  it('has an API with all writes again', async () => {
    const began = performance.now();
    const recovered = kubewright([...words, '--dead', 'cp-2', '--dead', 'cp-3']);
    const isBack = async (): Promise<true | undefined> => ((await getNodes(named('w-1'))).isGood ? true : undefined);
    const back = pollUntil(isBack, {
      what: 'the API to answer on the worker',
      deadlineMs: BACK_DEADLINE_MS,
      everyMs: 1000,
    }).then(() => performance.now() - began);
    const { exitCode, stdout, stderr } = await recovered;
    expect({ exitCode, stdout, stderr }).toMatchObject({ exitCode: 0 });
    expect(await read(named('cp-1'), `${KUBECTL} get configmap | grep -c ^before-`)).toBe('20\n');
    expect((await etcdMembers(named('cp-1'))).map(({ name }) => name)).toEqual(['cp-1']);
    expect(
      await read(
        named('cp-1'),
        `${KUBECTL} get nodes -o name; ls /var/lib/kubewright/kept/*/member; pidof etcd | wc -w`,
      ),
    ).toBe('node/cp-1\nnode/w-1\nsnap\nwal\n1\n');
    expect(await read(named('cp-1'), 'tr "\\0" " " < /proc/$(pidof etcd)/cmdline')).not.toContain('force');
    const backMs = await back;
    keepFigures('recovery', { apiBackSeconds: Math.round(backMs / 1000) });
  });

  it('has no endpoint that leads to the old members when they return', async () => {
    await read(named('cp-1'), `${KUBECTL} create configmap after --from-literal=n=1`);
    await Promise.all(['cp-2', 'cp-3'].map((name) => mustKubewright(['lab', 'start', `${SAVED_LAB.name}/${name}`])));
    const until = performance.now() + WATCHED_MS;
    while (performance.now() < until) {
      const answers = await askEach(
        machines.filter(({ role }) => role === 'control-plane'),
        (machine) => ask(machine, `${KUBECTL} get configmap after`),
      );
      // An answer of the old cluster would not have it.
      for (const [name, { stderr }] of answers) expect(`${name}: ${stderr}`).not.toContain('NotFound');
    }
  });

  it('gets new control planes, and is clean', async () => {
    await mustKubewright(['reset', '-f', file, '--node', 'cp-3', '--yes', '--allow', 'reset=cp-3']);
    expect(await kubewright(['apply', '-f', file, '--yes', '--allow', 'rejoin=cp-2'])).toMatchObject({ exitCode: 0 });
    expect((await etcdMembers(named('cp-2'))).map(({ name }) => name)).toEqual(['cp-1', 'cp-2', 'cp-3']);
    expect(await kubewright(['verify', '-f', file])).toMatchObject({ exitCode: 0 });
    expect(await kubewright(['plan', '-f', file, '--exit-code'])).toMatchObject({ exitCode: 0 });
  });
});
