import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../../src/util/poll.ts';
import { getNodes } from '../lab-support/attempts.ts';
import { etcdMembers, etcdctl } from '../lab-support/etcd.ts';
import { kubewright, mustKubewright } from '../lab-support/kubewright.ts';
import type { Ended } from '../lab-support/kubewright.ts';
import { read } from '../lab-support/on-machine.ts';
import { failed, inWords, sampleDuring } from '../lab-support/samples.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { addSecondAddress } from '../lab-support/second-address.ts';
import { clearLab, raiseLab, readClusterFile } from '../lab-support/test-lab.ts';
import type { Machine, TestLab } from '../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwnodes', subnet: '10.88.246.0/24', controlPlanes: 3, workers: 2 };
const EVERY_MS = 1000;
const LOSS_MS = 120_000;

type Node = Readonly<Record<string, unknown>> & { readonly name: string };

/** Nodes leave and join again while clients use the cluster. Each test continues with the cluster of the test before. */
describe('the nodes of a running cluster', () => {
  const file = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];
  let nodes: readonly Node[];

  /** Writes the cluster file with these nodes. */
  const write = async (next: readonly Node[]): Promise<void> => {
    nodes = next;
    const whole = await readClusterFile(LAB.name);
    await writeFile(file, stringify({ ...whole, spec: { ...whole.spec, nodes } }));
  };
  const apply = (...words: readonly string[]): Promise<Ended> => kubewright(['apply', '-f', file, '--yes', ...words]);
  const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
  const isClean = async (): Promise<void> => {
    expect(await kubewright(['verify', '-f', file])).toMatchObject({ exitCode: 0 });
    expect(await kubewright(['plan', '-f', file, '--exit-code'])).toMatchObject({ exitCode: 0 });
  };
  const move = async (...names: readonly string[]): Promise<readonly string[]> => {
    const moved = new Map<string, string>();
    for (const name of names) moved.set(name, await addSecondAddress(named(name)));
    await write(nodes.map((node) => (moved.has(node.name) ? { ...node, address: moved.get(node.name), ssh: { host: named(node.name).address } } : node)));
    return [...moved.values()];
  };

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await write((await readClusterFile(LAB.name)).spec.nodes as readonly Node[]);
    await mustKubewright(['apply', '-f', file, '--yes']);
  });

  afterAll(async () => clearLab(LAB));

  it('the leader of etcd loses its power and is removed as dead; no proxy leads to it when it is back', async () => {
    const status = await etcdctl(named('cp-1'), 'endpoint status --cluster -w fields');
    const leaders = new Set([...status.matchAll(/"Leader" : (\d+)/g)].map(([, id]) => id));
    const leader = (await etcdMembers(named('cp-1'))).find(({ id }) => leaders.has(id))!;
    const dead = named(leader.name);
    const witness = machines.find((machine) => machine.role === 'control-plane' && machine !== dead)!;
    await mustKubewright(['lab', 'cut', `${LAB.name}/${dead.name}`]);
    await write(nodes.filter(({ name }) => name !== dead.name));
    const refused = await apply();
    expect(refused).toMatchObject({ exitCode: 5 });
    expect(refused.stderr).toContain(`--dead ${dead.name}`);
    const isLost = async (): Promise<true | undefined> => {
      const ready = await read(witness, `kubectl --kubeconfig /etc/kubernetes/admin.conf get node ${dead.name} -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'`);
      return ready === 'Unknown' ? true : undefined;
    };
    await pollUntil(isLost, { what: `${dead.name} to be lost`, deadlineMs: LOSS_MS, everyMs: EVERY_MS });
    expect(await apply('--dead', dead.name)).toMatchObject({ exitCode: 0 });
    expect((await etcdMembers(witness)).map(({ name }) => name)).not.toContain(dead.name);
    await mustKubewright(['lab', 'start', '--name', LAB.name, dead.name]);
    for (const machine of machines.filter((each) => each !== dead)) expect(await read(machine, 'cat /etc/kubewright/api-proxy.cfg')).not.toContain(`${dead.address}:`);
    await isClean();
    machines = machines.filter((each) => each !== dead);
  });

  it('a worker gets another address', async () => {
    const [address] = await move('w-1');
    expect(await apply('--allow', 'rejoin=w-1')).toMatchObject({ exitCode: 0 });
    expect(await read(named('w-1'), 'tr "\\\\0" " " < /proc/$(pidof kubelet)/cmdline')).toContain(`--node-ip=${address}`);
    await isClean();
  });

  it('a worker becomes a control plane', async () => {
    await write(nodes.map((node) => (node.name === 'w-2' ? { ...node, role: 'control-plane' } : node)));
    expect(await apply('--allow', 'rejoin=w-2')).toMatchObject({ exitCode: 0 });
    expect((await etcdMembers(named('w-2'))).map(({ name }) => name)).toContain('w-2');
    await isClean();
  });

  it('all control planes get other addresses in one run, and a worker reaches the API meanwhile', async () => {
    const names = nodes.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
    const addresses = await move(...names);
    const allowed = names.flatMap((name) => ['--allow', `rejoin=${name}`]);
    const { result, samples } = await sampleDuring(() => apply(...allowed), EVERY_MS, { 'kubectl get node, w-1': () => getNodes(named('w-1')) });
    expect(result.exitCode, `${result.stdout.slice(-3000)}\n${result.stderr.slice(-3000)}`).toBe(0);
    const members = await etcdMembers(named(names[0]!));
    expect(members.flatMap(({ peerURLs }) => peerURLs).toSorted()).toEqual(addresses.map((address) => `https://${address}:2380`).toSorted());
    for (const [what, tries] of samples) expect(failed(tries), `${what}: ${inWords(tries)}`).toEqual([]);
    await isClean();
  });

  it('a worker gets another name', async () => {
    await write(nodes.map((node) => (node.name === 'w-1' ? { ...node, name: 'renamed' } : node)));
    expect(await apply('--allow', 'rejoin=w-1')).toMatchObject({ exitCode: 0 });
    const listed = await read(named('w-2'), 'kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes -o name');
    expect(listed.trim().split('\n')).toEqual(nodes.map(({ name }) => `node/${name}`).toSorted());
    await isClean();
  });
});
