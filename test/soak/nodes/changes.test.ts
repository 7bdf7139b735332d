import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusJson } from '../../../src/contract/status.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { askApiServer } from '../../lab-support/attempts.ts';
import { etcdMembers, etcdctl } from '../../lab-support/etcd.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read, readLines } from '../../lab-support/on-machine.ts';
import { argumentsOf } from '../../lab-support/process-starts.ts';
import { changeVerified } from '../../lab-support/random-kills.ts';
import { complaintsOf } from '../../lab-support/run-events.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwnodes', subnet: '10.88.246.0/24', controlPlanes: 3, workers: 3 };
/** This machine is no node until it replaces one. */
const SPARE = 'w-3';
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const EVERY_MS = 1000;
const WITHIN_MS = 120_000;
/**
 * An API server with a working etcd would be ready by then, and would have added itself to the service `kubernetes`.
 */
const WATCHED_MS = 30_000;
/** The node's API proxy, and the service `kubernetes`. */
const WAYS = ['127.0.0.1:7443', '10.96.0.1:443'];

type Node = Readonly<Record<string, unknown>> & { readonly name: string };

/**
 * Requests of one node. Returns a line for each: the control plane that answered according to its
 * certificate, or what went wrong.
 */
async function answersFor(machine: Machine): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const way of WAYS) {
    const { stdout, stderr } = await ask(
      machine,
      `timeout 10 openssl s_client -connect ${way} < /dev/null 2> /dev/null | openssl x509 -noout -ext subjectAltName`,
    );
    lines.push(/DNS:(cp-\d+)/.exec(stdout)?.[1] ?? `${machine.name} got no certificate at ${way}: ${stdout} ${stderr}`);
  }
  // Both kubeconfigs use the proxy. An API server with an empty etcd would not know the node.
  const kubeconfig = machine.role === 'control-plane' ? 'admin' : 'kubelet';
  const { exitCode, stderr } = await ask(
    machine,
    `kubectl --kubeconfig /etc/kubernetes/${kubeconfig}.conf --request-timeout 10s get node ${machine.name}`,
  );
  return exitCode === 0 ? lines : [...lines, `${machine.name} could not read its node: ${stderr}`];
}

/** Each start of etcd has its own log. */
const etcdLogs = (machine: Machine): Promise<readonly string[]> =>
  readLines(machine, 'ls /var/log/pods/kube-system_etcd-*/etcd/*.log 2> /dev/null || true');

async function untilEtcdStarted(machine: Machine, before: readonly string[]): Promise<void> {
  const hasStarted = async (): Promise<true | undefined> =>
    (await etcdLogs(machine)).some((log) => !before.includes(log)) || undefined;
  await pollUntil(hasStarted, {
    what: `the kubelet of ${machine.name} to start etcd again`,
    deadlineMs: WITHIN_MS,
    everyMs: EVERY_MS,
    why: () => before,
  });
}

/**
 * Each test continues with the cluster of the test before.
 * Two of the ten random kills happen here, and eight in `nodes/growth`.
 */
describe('the nodes of a running cluster', () => {
  const file = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];
  /** The leader of etcd after the deployment, and another control plane. */
  let dead: Machine;
  let observer: Machine;

  const edit = async (change: (nodes: readonly Node[]) => readonly Node[], settings: object = {}): Promise<void> => {
    const whole = parse(await readFile(file, 'utf8')) as { readonly spec: { readonly nodes: readonly Node[] } };
    await writeFile(
      file,
      stringify({ ...whole, spec: { ...whole.spec, ...settings, nodes: change(whole.spec.nodes) } }),
    );
  };
  const editNode = (name: string, fields: object): Promise<void> =>
    edit((nodes) => nodes.map((node) => (node.name === name ? { ...node, ...fields } : node)));
  const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
  const nodeNames = async (): Promise<readonly string[]> =>
    (await read(observer, `${KUBECTL} get nodes -o jsonpath='{.items[*].metadata.name}'`)).trim().split(' ');

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await writeClusterFile(LAB.name, file);
    await edit((nodes) => nodes.filter(({ name }) => name !== SPARE));
    await mustKubewright(['apply', '-f', file, '--yes', '--no-verify']);
    const status = await etcdctl(named('cp-1'), 'endpoint status --cluster -w fields');
    const leaders = new Set([...status.matchAll(/"Leader" : (\d+)/g)].map(([, id]) => id));
    dead = named((await etcdMembers(named('cp-1'))).find(({ id }) => leaders.has(id))!.name);
    observer = machines.find((machine) => machine.role === 'control-plane' && machine !== dead)!;
  });

  afterAll(async () => clearLab(LAB));

  describe('the leader of etcd loses its power', () => {
    let logsBefore: readonly string[] = [];
    const others = (): readonly Machine[] => machines.filter((machine) => machine !== dead && machine.name !== SPARE);

    /**
     * Sends requests from all nodes for a while. Returns answers and endpoints that are not those
     * of the remaining control planes.
     */
    async function strayAnswers(): Promise<readonly string[]> {
      const remaining = others().filter(({ role }) => role === 'control-plane');
      const endpoints =
        `${KUBECTL} -n default get endpointslices -l kubernetes.io/service-name=kubernetes ` +
        "-o jsonpath='{.items[*].endpoints[*].addresses[*]}'";
      const seen: string[] = [];
      const untilMs = Date.now() + WATCHED_MS;
      const round = async (): Promise<true | undefined> => {
        seen.push(...(await Promise.all(others().map(answersFor))).flat());
        seen.push(`endpoints ${(await read(observer, endpoints)).trim().split(' ').toSorted().join(' ')}`);
        return Date.now() >= untilMs || undefined;
      };
      await pollUntil(round, { what: 'the end of the requests', deadlineMs: WITHIN_MS, everyMs: EVERY_MS });
      const counts = [...new Set(seen)].map((line) => `${seen.filter((each) => each === line).length} times ${line}`);
      console.log(`${counts.join('\n')}\nthe API server of ${dead.name}: ${(await askApiServer(dead, dead)).detail}`);
      const wanted = [
        ...remaining.map(({ name }) => name),
        `endpoints ${remaining
          .map(({ address }) => address)
          .toSorted()
          .join(' ')}`,
      ];
      return [...new Set(seen)].filter((line) => !wanted.includes(line));
    }

    /** `status` looks for such a machine for at most 2 s, which a busy host may exceed. */
    async function inStatus(): Promise<StatusJson['nodes'][number]> {
      const outputs: string[] = [];
      const look = async (): Promise<StatusJson['nodes'][number] | undefined> => {
        const { exitCode, stdout, stderr } = await kubewright(['status', '-f', file, '-o', 'json']);
        outputs.push(`status ended with ${exitCode}: ${stdout} ${stderr}`);
        const found =
          exitCode === 0 ? (JSON.parse(stdout) as StatusJson).nodes.find(({ name }) => name === dead.name) : undefined;
        if (found === undefined && outputs.length === 3)
          throw new Error(`status did not name ${dead.name} in three runs\n${outputs.at(-1)}`);
        return found;
      };
      const node = await pollUntil(look, {
        what: `status to name ${dead.name}`,
        deadlineMs: WITHIN_MS,
        everyMs: EVERY_MS,
      });
      console.log(`status named ${dead.name} in run ${outputs.length}`);
      return node;
    }

    // Its components fail and restart all the time, which would slow down the other tests.
    afterAll(() => kubewright(['lab', 'cut', '--name', LAB.name, dead.name]));

    it('and leaves only with --dead', async () => {
      logsBefore = await etcdLogs(dead);
      await mustKubewright(['lab', 'cut', '--name', LAB.name, dead.name]);
      await edit((nodes) => nodes.filter(({ name }) => name !== dead.name));
      const { exitCode, stderr } = await kubewright(['apply', '-f', file, '--yes']);
      expect
        .soft({ exitCode, stderr })
        .toEqual({ exitCode: 5, stderr: expect.stringContaining(`--dead ${dead.name}`) });
      const isLost = async (): Promise<true | undefined> => {
        const { stdout } = await ask(
          observer,
          `${KUBECTL} get node ${dead.name} -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'`,
        );
        return stdout === 'Unknown' ? true : undefined;
      };
      await pollUntil(isLost, { what: `${dead.name} to be lost`, deadlineMs: WITHIN_MS, everyMs: EVERY_MS });
      expect(await changeVerified(file, ['apply', '--dead', dead.name])).toEqual([]);
      expect((await etcdMembers(observer)).map(({ name }) => name)).not.toContain(dead.name);
      expect(await nodeNames()).not.toContain(dead.name);
    });

    it('and returns with its data: no client reaches it, and status names it', async () => {
      await mustKubewright(['lab', 'start', '--name', LAB.name, dead.name]);
      await untilEtcdStarted(dead, logsBefore);
      for (const machine of others())
        expect
          .soft(await read(machine, 'cat /etc/kubewright/api-proxy.cfg'), machine.name)
          .not.toContain(`${dead.address}:`);
      expect.soft(await strayAnswers()).toEqual([]);
      expect(await inStatus()).toMatchObject({
        address: dead.address,
        role: 'control-plane',
        inFile: false,
        reached: true,
      });
    });

    it('and runs without its data: no client reaches it, and status names it', async () => {
      await read(dead, 'systemctl stop kubelet && rm -rf /var/lib/etcd/member');
      const before = await etcdLogs(dead);
      await read(dead, 'systemctl start kubelet');
      await untilEtcdStarted(dead, before);
      expect.soft(await strayAnswers()).toEqual([]);
      expect
        .soft(await inStatus())
        .toMatchObject({ address: dead.address, role: 'control-plane', inFile: false, reached: true });
      expect.soft(complaintsOf('verify', await kubewright(['verify', '-f', file]))).toEqual([]);
      expect(complaintsOf('plan', await kubewright(['plan', '-f', file, '--exit-code']))).toEqual([]);
    });
  });

  it('node replace puts another machine in the place of a worker', async () => {
    expect(
      await changeVerified(file, ['node', 'replace', 'w-2', '--with', `${SPARE}=${named(SPARE).address}`]),
    ).toEqual([]);
    expect((await nodeNames()).filter((name) => name.startsWith('w-'))).toEqual(['w-1', SPARE]);
    expect(await argumentsOf(named('w-2'), 'kubelet')).toEqual([]);
  });

  it('a worker gets another name and another becomes a control plane, although a run is killed', async () => {
    await editNode('w-1', { name: 'renamed' });
    await editNode(SPARE, { role: 'control-plane' });
    expect(
      await changeVerified(
        file,
        ['apply', '--allow', 'rejoin=w-1', '--allow', `rejoin=${SPARE}`],
        [{ after: /\/drain$/, withinMs: 40_000 }],
      ),
    ).toEqual([]);
    expect((await etcdMembers(observer)).map(({ name }) => name)).toContain(SPARE);
    expect((await nodeNames()).filter((name) => !name.startsWith('cp-'))).toEqual(['renamed', SPARE]);
  });

  it('a flag and a setting of kubelets change, although a run is killed', async () => {
    await edit((nodes) => nodes, {
      controlPlane: { scheduler: { extraArgs: { 'kube-api-qps': '60' } } },
      kubelet: { config: { maxPods: 150 } },
    });
    expect(await changeVerified(file, ['apply'], [{ after: /\/(kube-scheduler|kubelet)$/, withinMs: 15_000 }])).toEqual(
      [],
    );
    expect((await argumentsOf(observer, 'kube-scheduler')).flat()).toContain('--kube-api-qps=60');
    expect(await read(named('w-1'), 'cat /var/lib/kubelet/config.yaml')).toContain('maxPods: 150');
  });
});
