import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { cachedKubectl, kubectl, kubectlJson, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { EFFECT_DEADLINE_MS, applyPolicy } from '../../lab-support/pod-reach.ts';
import { PROBE_NAMESPACE, PROBE_PORT, removeProbePods, startProbePods } from '../../lab-support/probe-pods.ts';
import { complaintsOf } from '../../lab-support/run-events.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import {
  clearLab,
  machinesOf,
  readClusterFile,
  writeClusterFile,
  type Machine,
  type TestLab,
} from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwdual', subnet: '10.88.191.0/24', controlPlanes: 3, workers: 1 };

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
let operator: OperatorKubectl;

const up = (controlPlanes: number) =>
  mustKubewright([
    'lab',
    'up',
    '--name',
    LAB.name,
    '--subnet',
    LAB.subnet,
    '--control-planes',
    String(controlPlanes),
    '--workers',
    '1',
    '--ipv6',
  ]);
const complaints = async (...words: readonly string[]): Promise<readonly string[]> =>
  complaintsOf(words.join(' '), await kubewright([...words, '-f', clusterFile]));
const machine = async (name: string): Promise<Machine> =>
  (await machinesOf(LAB.name)).find((each) => each.name === name)!;
const entryOf = async (name: string) =>
  (await readClusterFile(LAB.name)).spec.nodes.find((node) => node['name'] === name) as {
    address: string;
    ipv6Address: string;
  };

async function login(): Promise<void> {
  const kubeconfig = join(directory, `kubeconfig-${Date.now()}`);
  await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
  operator = { program: await cachedKubectl(), kubeconfig };
}

beforeAll(async () => {
  await clearLab(LAB);
  await up(LAB.controlPlanes);
  await writeClusterFile(LAB.name, clusterFile);
  await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', '-f', clusterFile]);
  await login();
});

afterAll(() => clearLab(LAB));

it('passes verify, and has nothing left to do', async () => {
  expect([...(await complaints('verify')), ...(await complaints('plan', '--exit-code'))]).toEqual([]);
});

it('fails verify if only IPv6 is broken', async () => {
  const worker = await machine('w-1');
  const rule = 'INPUT -p udp --dport 8472 -j DROP';
  await read(worker, `ip6tables -I ${rule}`);
  const { exitCode, stdout } = await kubewright(['verify', '-f', clusterFile]);
  await read(worker, `ip6tables -D ${rule}`);
  expect(exitCode).toBe(7);
  expect(stdout).toContain('over IPv6');
});

it('enforces a NetworkPolicy over IPv6', async () => {
  await startProbePods(operator);
  type Pod = {
    readonly spec: { readonly nodeName: string };
    readonly status: { readonly podIPs: readonly { readonly ip: string }[] };
  };
  const { items } = await kubectlJson<{ readonly items: readonly Pod[] }>(
    operator,
    '--namespace',
    PROBE_NAMESPACE,
    'get',
    'pods',
  );
  const address = items.find(({ spec }) => spec.nodeName === 'w-1')!.status.podIPs[1]!.ip;
  const from = await machine('cp-2');
  const isOpen = async (): Promise<boolean> =>
    (await ask(from, `curl -gfsS --max-time 2 'http://[${address}]:${PROBE_PORT}/hostname'`)).exitCode === 0;
  expect(await isOpen()).toBe(true);
  await applyPolicy(operator, 'closed', { podSelector: {}, policyTypes: ['Ingress'] });
  await pollUntil(async () => ((await isOpen()) ? undefined : true), {
    what: 'the policy',
    deadlineMs: EFFECT_DEADLINE_MS,
    everyMs: 1000,
  });
  await removeProbePods(operator);
});

it('replaces a control plane, and keeps nothing of the old one', async () => {
  await up(LAB.controlPlanes + 1);
  const [old, next] = [await entryOf('cp-1'), await entryOf('cp-4')];
  expect(
    await complaints(
      'node',
      'replace',
      'cp-1',
      '--with',
      `cp-4=${next.address},${next.ipv6Address}`,
      '--yes',
      '--source',
      'go',
    ),
  ).toEqual([]);
  await login();
  const addresses = await kubectl(
    operator,
    'get',
    'node',
    'cp-4',
    '-o',
    'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}',
  );
  expect(addresses).toBe(`${next.address} ${next.ipv6Address}`);
  expect(await kubectl(operator, 'get', 'nodes,configmaps,daemonsets', '--all-namespaces', '-o', 'yaml')).not.toContain(
    old.ipv6Address,
  );
  expect(await complaints('plan', '--exit-code')).toEqual([]);
});
