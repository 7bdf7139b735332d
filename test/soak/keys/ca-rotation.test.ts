import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { reportOfClient, startClient, type ClientReport } from '../../lab-support/cluster-client.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import {
  cachedKubectl,
  kubectl,
  kubectlJson,
  tryKubectl,
  type OperatorKubectl,
} from '../../lab-support/operator-kubectl.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly nodeName: string };
}

const YES = ['--yes', '--allow', `rotate-ca=${SAVED_LAB.name}`];
const CA = '/etc/kubernetes/pki/ca.crt';

/**
 * A client in a pod asks for a name, an HTTP service and the API ten times a second.
 * Meanwhile, the CAs of the cluster are replaced, and kubewright is killed three times.
 */
describe('certs rotate-ca', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  let machines: readonly Machine[] = [];
  let operator: OperatorKubectl;
  let fromMs = 0;
  /** Uses the kubeconfig from before. */
  let before: OperatorKubectl;

  const controlPlanes = (): readonly Machine[] => machines.filter(({ role }) => role === 'control-plane');
  const login = async (): Promise<void> => {
    const kubeconfig = join(directory, `kubeconfig-${Date.now()}`);
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    operator = { program: await cachedKubectl(), kubeconfig };
  };
  const rotate = (...words: readonly string[]): readonly string[] => [
    'certs',
    'rotate-ca',
    '-f',
    clusterFile,
    ...YES,
    ...words,
  ];
  /** Kills kubewright as soon as the journal has this event of this step. */
  const killAt = async (type: string, step: string): Promise<void> => {
    const { child, ended } = startKubewright(rotate('-o', 'json'), {
      onLine: (line) => {
        if (line.includes(`"type":"${type}"`) && line.includes(`"step":"${step}"`)) child.kill('SIGKILL');
      },
    });
    const { exitCode, stdout, stderr, seconds } = await ended;
    console.log(`killed at ${type} of ${step} after ${Math.round(seconds)} s`);
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr.slice(-3000)}`).toBeNull();
  };
  const finish = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stdout, stderr, seconds } = await kubewright(rotate(...words));
    console.log(`certs rotate-ca ${words.join(' ')}: ${Math.round(seconds)} s\n${stdout.slice(-2500)}`);
    expect(exitCode, `${stdout.slice(-6000)}\n${stderr.slice(-3000)}`).toBe(0);
  };
  /** Asks each API server for the log of a pod on each node, and runs a program in that pod. Returns the failures. */
  const logsAndExecFailures = async (): Promise<readonly string[]> => {
    const { items } = await kubectlJson<{ readonly items: readonly Pod[] }>(
      operator,
      '-n',
      'kube-system',
      'get',
      'pods',
      '-l',
      'k8s-app=kube-proxy',
    );
    expect(items.map(({ spec }) => spec.nodeName).sort()).toEqual(machines.map(({ name }) => name).sort());
    const tries = controlPlanes().flatMap(({ address }) =>
      items.flatMap(({ metadata: { name }, spec }) => [
        { address, node: spec.nodeName, words: ['logs', '--tail=1', name] },
        { address, node: spec.nodeName, words: ['exec', name, '--', '/usr/local/bin/kube-proxy', '--version'] },
      ]),
    );
    const failed: string[] = [];
    for (const { address, node, words } of tries) {
      const { exitCode, stderr } = await tryKubectl(
        { ...operator, server: `https://${address}:6443` },
        '-n',
        'kube-system',
        ...words,
      );
      if (exitCode !== 0) failed.push(`${words[0]} on ${node} through ${address}: ${stderr}`);
    }
    return failed;
  };
  const seen = new Map<string, ClientReport['failures'][number]>();
  const keepFailures = async (): Promise<ClientReport['counts']> => {
    const { counts, failures } = await reportOfClient(operator);
    for (const failure of failures) seen.set(JSON.stringify(failure), failure);
    return counts;
  };
  const casOf = async (): Promise<readonly string[]> => [
    ...new Set(
      (await askEach(machines, (machine) => read(machine, `grep -c BEGIN ${CA}; sha256sum < ${CA}`))).values(),
    ),
  ];

  beforeAll(async () => {
    machines = await startSavedCluster(clusterFile);
    await login();
    await startClient(
      operator,
      machines.find(({ name }) => name === 'w-1')!,
      machines,
    );
    // The first requests may come before the proxies know the service.
    await pollUntil(async () => ((await reportOfClient(operator)).counts.http > 200 ? true : undefined), {
      what: 'requests of the client',
      deadlineMs: 60_000,
      everyMs: 2000,
    });
    fromMs = Date.now();
  });

  afterAll(stopSavedCluster);

  it('first lets every node trust both CAs, though the tool is killed while a control plane changes', async () => {
    await killAt('step.started', 'cp-2/trust-new-ca');
    // This run replaces the client's pod, and its log with it.
    // A reading may fail while the API server or the kubelet restarts.
    let isPrepared = false;
    const readClient = async (): Promise<true | undefined> => {
      await keepFailures().catch(() => undefined);
      return isPrepared || undefined;
    };
    await keepFailures();
    await Promise.all([
      finish('--prepare').finally(() => (isPrepared = true)),
      pollUntil(readClient, { what: 'the first round', deadlineMs: 1_800_000, everyMs: 3000 }),
    ]);
    expect(await casOf()).toEqual([expect.stringMatching(/^2\n/)]);
    // From now on, one kubeconfig works until the end.
    before = operator;
    await login();
    expect(await logsAndExecFailures()).toEqual([]);
  });

  it('then issues all certificates again, though it is killed once more', async () => {
    await killAt('step.finished', 'cluster/new-certificates-proven');
    expect(await logsAndExecFailures()).toEqual([]);
  });

  it('then removes the old CAs after a third kill, and nobody can log in with them any more', async () => {
    await killAt('step.started', 'cp-2/forget-old-ca');
    await finish();
    expect(await casOf()).toEqual([expect.stringMatching(/^1\n/)]);
    expect((await tryKubectl(before, 'get', 'nodes')).exitCode).not.toBe(0);
    expect(await logsAndExecFailures()).toEqual([]);
    for (const { address } of controlPlanes())
      expect(await kubectl({ ...operator, server: `https://${address}:6443` }, 'get', '--raw', '/readyz')).toBe('ok');
  });

  it('lets no request for a name or an HTTP service fail', async () => {
    const counts = await keepFailures();
    const failures = [...seen.values()].filter(({ atMs }) => atMs >= fromMs);
    const words = failures.map(
      ({ kind, atMs, tookMs, error }) => `${kind} at ${new Date(atMs).toISOString()}, ${tookMs} ms: ${error}`,
    );
    console.log(`${JSON.stringify(counts)}, ${failures.length} failures\n${words.slice(0, 40).join('\n')}`);
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(1000);
    expect(words.filter((line) => !line.startsWith('api '))).toEqual([]);
    // A connection to an API server that restarts may end with it. Each of three restarts three times.
    expect(failures.filter(({ kind }) => kind === 'api').length).toBeLessThanOrEqual(30);
  });

  it('leaves a cluster that is as the file says', async () => {
    const { steps } = JSON.parse(
      (await mustKubewright(['plan', '--source', 'go', '-f', clusterFile, '-o', 'json'])).stdout,
    ) as PlanJson;
    expect(steps.map(({ id }) => id)).toEqual([]);
    for (const command of ['verify', 'audit']) {
      const { exitCode, stdout, stderr } = await kubewright([command, '-f', clusterFile]);
      expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    }
  });
});
