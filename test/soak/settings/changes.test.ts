import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { EventJson } from '../../../src/contract/event.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { argumentsOf, processStarts, startTimesOf } from '../../lab-support/process-starts.ts';
import { complaintsOf, eventsOf } from '../../lab-support/run-events.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { HOLD_RENEWAL_TIMER } from '../../lab-support/renewal-timer.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const KUBELET_CONFIG = '/var/lib/kubelet/config.yaml';
const SETTLED_WITHIN_MS = 120_000;
const SOON = { timeout: 20_000, interval: 1000 };
const FLAG = { scheduler: { extraArgs: { 'kube-api-qps': '60' } } };
const CONTROL_PLANE = { ...FLAG, certSANs: ['k8s.example.com'] };
const KUBELET = { config: { maxPods: 150 } };
const LABEL = { 'w-1': { labels: { disk: 'fast' } } };
const CONTROL_PLANES = ['cp-1', 'cp-2', 'cp-3'];
/** They use the API server of their own node. The active ones end if they cannot renew their lease there for 10 s. */
const LEASE_HOLDERS = ['kube-controller', 'kube-scheduler'];
/** On a busy host, the start time of a process may seem later by this much. */
const INEXACT_MS = 500;

/** Names of programs that were started again, by machine. */
type Restarted = Readonly<Record<string, readonly string[]>>;

/** Settings change one at a time while the cluster runs. The start times of processes show what restarted where. */
describe('changed settings of a running cluster', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  const words = ['--source', 'go', '-f', clusterFile];
  let machines: readonly Machine[] = [];
  const machine = (name: string): Machine => machines.find((each) => each.name === name)!;
  const startsOfAll = () => Promise.all(machines.map(async (each) => [each.name, await processStarts(each)] as const));

  async function restartedBy(work: () => Promise<unknown>): Promise<Restarted> {
    const before = new Map(await startsOfAll());
    await work();
    const after = await startsOfAll();
    const changed = after.map(
      ([name, lines]) =>
        [
          name,
          [
            ...new Set(
              lines.filter((line) => before.get(name)?.includes(line) !== true).map((line) => line.split(' ')[0]!),
            ),
          ],
        ] as const,
    );
    return Object.fromEntries(changed.filter(([, programs]) => programs.length > 0));
  }

  /** Steps that a plan still has. */
  async function stepsLeft(): Promise<readonly string[]> {
    const { stdout } = await mustKubewright(['plan', ...words, '-o', 'json']);
    return (JSON.parse(stdout) as { readonly steps: readonly { readonly id: string }[] }).steps.map(({ id }) => id);
  }

  /** Events of the last `apply`. */
  let events: readonly EventJson[] = [];

  async function apply(...more: readonly string[]): Promise<void> {
    const ended = await kubewright(['apply', '--yes', '-o', 'json', ...words, ...more]);
    events = eventsOf(ended.stdout);
    console.log(`apply: ${ended.seconds.toFixed(1)} s`);
    if (ended.exitCode !== 0) throw new Error(complaintsOf('apply', ended).join('\n'));
  }

  const applied = async (ofAll: object, ofNode: Readonly<Record<string, object>> = {}): Promise<Restarted> => {
    await writeClusterFile(SAVED_LAB.name, clusterFile, ofNode, ofAll);
    return restartedBy(() => apply('--no-verify'));
  };

  /**
   * Complaints unless each process started in the step of its node, and only after the step of the node before had seen
   * its own process work.
   */
  async function outOfTurn(program: string, names: readonly string[]): Promise<readonly string[]> {
    const turnOf = async (name: string) => {
      const step = events.find((event) => event.type === 'step.finished' && event.step === `${name}/${program}`);
      return {
        name,
        startMs: Math.max(...(await startTimesOf(machine(name), program))),
        doneMs: Date.parse(step?.time ?? ''),
      };
    };
    const turns = (await Promise.all(names.map(turnOf))).toSorted((a, b) => a.startMs - b.startMs);
    const beganMs = Date.parse(events[0]?.time ?? '');
    const lines = turns.map(
      ({ name, startMs, doneMs }) =>
        `${name}: ${program} started after ${startMs - beganMs} ms, its step ended after ${doneMs - beganMs} ms`,
    );
    console.log(lines.join('\n'));
    return turns.every(
      ({ startMs, doneMs }, index) => startMs > (turns[index - 1]?.doneMs ?? beganMs) && startMs < doneMs + INEXACT_MS,
    )
      ? []
      : lines;
  }

  beforeAll(async () => {
    machines = await startSavedCluster(clusterFile);
  });

  afterAll(stopSavedCluster);

  it('the cluster has nothing to change', async () => expect(await stepsLeft()).toEqual([]));

  it('a flag restarts only its component, on one control plane after another', async () => {
    expect(await applied({ controlPlane: FLAG })).toEqual({
      'cp-1': ['kube-scheduler'],
      'cp-2': ['kube-scheduler'],
      'cp-3': ['kube-scheduler'],
    });
    expect(await outOfTurn('kube-scheduler', CONTROL_PLANES)).toEqual([]);
    for (const name of ['cp-1', 'cp-2', 'cp-3'])
      expect((await argumentsOf(machine(name), 'kube-scheduler')).flat()).toContain('--kube-api-qps=60');
    expect(await stepsLeft()).toEqual([]);
  });

  it('a flag with which the component does not start changes nothing, and the reason is told', async () => {
    await writeClusterFile(
      SAVED_LAB.name,
      clusterFile,
      {},
      { controlPlane: { scheduler: { extraArgs: { vmodule: 'many' } } } },
    );
    const { exitCode, stdout, stderr } = await kubewright(['apply', '--yes', ...words]);
    expect([exitCode !== 0, `${stdout}${stderr}`.includes('many')], `${stdout}\n${stderr}`).toEqual([true, true]);
    for (const name of ['cp-1', 'cp-2', 'cp-3'])
      expect((await argumentsOf(machine(name), 'kube-scheduler')).flat()).toContain('--kube-api-qps=60');
  });

  it('a name of the API gets into the certificates without a restart', async () => {
    expect(await applied({ controlPlane: CONTROL_PLANE })).toEqual({});
    for (const name of ['cp-1', 'cp-2', 'cp-3']) {
      const shown =
        `openssl s_client -connect ${machine(name).address}:6443 < /dev/null 2>/dev/null | ` +
        'openssl x509 -noout -ext subjectAltName';
      await expect.poll(() => read(machine(name), shown), SOON).toContain('k8s.example.com');
    }
    expect(await stepsLeft()).toEqual([]);
    expect(await applied({ controlPlane: FLAG })).toEqual({});
    expect(
      await read(machine('cp-2'), 'openssl x509 -noout -ext subjectAltName -in /etc/kubernetes/pki/apiserver.crt'),
    ).not.toContain('k8s.example.com');
  });

  it('expiring certificates of one control plane are renewed, and only its components start again', async () => {
    const shortened = [
      HOLD_RENEWAL_TIMER,
      `${KUBECTL} -n kube-system get configmap kubeadm-config ` +
        "-o jsonpath='{.data.ClusterConfiguration}' > /run/short.yaml",
      `echo 'certificateValidityPeriod: 720h' >> /run/short.yaml`,
      'kubeadm certs renew all --config /run/short.yaml',
    ];
    await read(machine('cp-2'), shortened.join(' && '));
    expect(await stepsLeft()).toEqual(['cp-2/certificates']);
    const restarted = await restartedBy(() => apply());
    expect(Object.keys(restarted)).toEqual(['cp-2']);
    expect(restarted['cp-2']?.toSorted()).toEqual(['etcd', 'kube-apiserver', 'kube-controller', 'kube-scheduler']);
    const inSixtyDays = 60 * 24 * 60 * 60;
    await read(
      machine('cp-2'),
      'for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt; do ' +
        `openssl x509 -noout -checkend ${inSixtyDays} -in "$file"; done`,
    );
    expect(await stepsLeft()).toEqual([]);
  });

  // Workers restart in groups of three. This lab has one.
  it('a setting of kubelets restarts only them, on one node after another', async () => {
    const names = machines.map(({ name }) => name);
    expect(await applied({ controlPlane: FLAG, kubelet: KUBELET })).toEqual(
      Object.fromEntries(names.map((name) => [name, ['kubelet']])),
    );
    expect(await outOfTurn('kubelet', names)).toEqual([]);
    await expect
      .poll(() => read(machine('cp-1'), `${KUBECTL} get nodes -o jsonpath='{.items[*].status.capacity.pods}'`), SOON)
      .toContain('150 150 150 150');
  });

  it('a label restarts nothing', async () => {
    expect(await applied({ controlPlane: FLAG, kubelet: KUBELET }, LABEL)).toEqual({});
    expect((await read(machine('cp-1'), `${KUBECTL} get nodes -l disk=fast -o name`)).trim()).toBe('node/w-1');
    expect(await stepsLeft()).toEqual([]);
  });

  it('a flag of the API server restarts it on one control plane after another', async () => {
    const restarted = await applied(
      { controlPlane: { ...FLAG, apiServer: { extraArgs: { 'event-ttl': '2h' } } }, kubelet: KUBELET },
      LABEL,
    );
    console.log(`restarted: ${JSON.stringify(restarted)}`);
    const others = Object.entries(restarted).map(([name, programs]) => [
      name,
      programs.filter((program) => !LEASE_HOLDERS.includes(program)),
    ]);
    expect(Object.fromEntries(others)).toEqual(
      Object.fromEntries(CONTROL_PLANES.map((name) => [name, ['kube-apiserver']])),
    );
    expect(await outOfTurn('kube-apiserver', CONTROL_PLANES)).toEqual([]);
    for (const name of CONTROL_PLANES)
      expect((await argumentsOf(machine(name), 'kube-apiserver')).flat()).toContain('--event-ttl=2h');
    expect(await stepsLeft()).toEqual([]);
  });

  it('another host name does not change the name of a node', async () => {
    const restartedAt = (
      await read(machine('w-1'), 'hostnamectl set-hostname other && systemctl restart kubelet && date -u +%FT%TZ')
    ).trim();
    const reportedAt =
      `${KUBECTL} get node w-1 ` + `-o 'jsonpath={.status.conditions[?(@.type=="Ready")].lastHeartbeatTime}'`;
    await expect.poll(async () => (await read(machine('cp-1'), reportedAt)) >= restartedAt, SOON).toBe(true);
    expect(await stepsLeft()).toEqual([]);
  });

  it('changes by hand are found and put back', async () => {
    await read(machine('w-1'), `sed -i 's/^maxPods: .*/maxPods: 20/' ${KUBELET_CONFIG}; systemctl restart kubelet`);
    await read(
      machine('cp-2'),
      `sed -i 's/--leader-elect=true/--leader-elect=false/' /etc/kubernetes/manifests/kube-controller-manager.yaml`,
    );
    await read(
      machine('cp-1'),
      `${KUBECTL} -n kube-system patch service metrics-server ` +
        `--type merge -p '{"spec":{"selector":{"k8s-app":"other"}}}'`,
    );
    await pollUntil(
      async () =>
        (await argumentsOf(machine('cp-2'), 'kube-controller-manager')).flat().includes('--leader-elect=false')
          ? true
          : undefined,
      {
        what: 'the changed controller manager',
        deadlineMs: SETTLED_WITHIN_MS,
      },
    );
    expect(await stepsLeft()).toEqual(
      expect.arrayContaining(['w-1/kubelet', 'cp-2/kube-controller-manager', 'cluster/metrics-server']),
    );
    // This run ends with the checks of verify.
    await apply();
    expect(await stepsLeft()).toEqual([]);
  });
});
