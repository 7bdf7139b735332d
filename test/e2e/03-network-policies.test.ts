import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeFileSync } from 'node:fs';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { probeManifest } from '../../src/facts/pod-view/probe-manifest.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { podsOf } from '../lab-support/cluster-objects.ts';
import { askEach, read } from '../lab-support/on-machine.ts';
import { kubectl, tryKubectl, type OperatorKubectl } from '../lab-support/operator-kubectl.ts';
import { EFFECT_DEADLINE_MS, applyPolicy, everyWay, untilOpen } from '../lab-support/pod-reach.ts';
import { PROBE_NAMESPACE, removeProbePods, startProbePods } from '../lab-support/probe-pods.ts';
import { isControlPlane, operatorOf, sharedCluster } from '../lab-support/shared-cluster.ts';
import type { Machine } from '../lab-support/test-lab.ts';

/** flannel connects all pods. A separate controller on every node enforces NetworkPolicies. */
describe('network policies', () => {
  let operator: OperatorKubectl;
  let machines: readonly Machine[];
  let pods: ReadonlyMap<string, string>;

  beforeAll(async () => {
    const cluster = sharedCluster();
    operator = await operatorOf(cluster);
    machines = cluster.machines;
    pods = await startProbePods(operator);
  });
  afterAll(() => removeProbePods(operator));

  it('have a controller on every node', async () => {
    const controllers = (await podsOf(operator, 'kube-system')).filter(({ name }) =>
      name.startsWith('kube-router-netpol-'),
    );
    expect(controllers.map(({ node, isReady, restarts }) => `${node} ${isReady} ${restarts}`).toSorted()).toEqual(
      machines.map(({ name }) => `${name} true 0`).toSorted(),
    );
  });

  it('close every way between pods of a namespace with a default deny', async () => {
    await untilOpen(everyWay(machines), { machines, pods });
    await applyPolicy(operator, 'default-deny', { podSelector: {}, policyTypes: ['Ingress'] });
    const milliseconds = await untilOpen([], { machines, pods });
    console.log(`default deny on ${machines.length} nodes after ${Math.round(milliseconds)} ms`);
    expect(milliseconds).toBeLessThan(EFFECT_DEADLINE_MS);
  });

  it('leave names, services and probes of kubelets alone', async () => {
    const seen = await podsOf(operator, PROBE_NAMESPACE);
    const answers = await Promise.all(
      seen.map(({ name }) =>
        tryKubectl(
          operator,
          '--namespace',
          PROBE_NAMESPACE,
          'exec',
          name,
          '--',
          '/agnhost',
          'connect',
          'kubernetes.default.svc.cluster.local:443',
          '--timeout=5s',
        ),
      ),
    );
    expect(answers.map(({ exitCode, stderr }) => `${exitCode} ${stderr}`.trim())).toEqual(seen.map(() => '0'));
    expect(seen.filter(({ isReady }) => !isReady)).toEqual([]);
  });

  it('open exactly what an allow rule names', async () => {
    const [client] = machines.filter((machine) => !isControlPlane(machine));
    const pod = (await podsOf(operator, PROBE_NAMESPACE)).find(({ node }) => node === client!.name)!;
    await kubectl(operator, '--namespace', PROBE_NAMESPACE, 'label', 'pod', pod.name, 'role=client');
    await applyPolicy(operator, 'allow-client', {
      podSelector: {},
      ingress: [{ from: [{ podSelector: { matchLabels: { role: 'client' } } }], ports: [{ port: 8080 }] }],
    });
    expect(await untilOpen(everyWay(machines, [client!]), { machines, pods })).toBeLessThan(EFFECT_DEADLINE_MS);
  });

  it('have as many rules after ten changes of pods as before', async () => {
    const worker = machines.find((machine) => !isControlPlane(machine))!;
    const counts = async () =>
      Object.fromEntries(
        await askEach(machines, (machine) => read(machine, "iptables-save -t filter | grep -c '^-A'")),
      );
    // The chains of pods get new names at each pass of the controller.
    const pass = () => read(worker, "iptables-save -t filter | grep '^:KUBE-POD-FW-' | cut -d' ' -f1");
    const { name } = (await podsOf(operator, PROBE_NAMESPACE)).find(({ node }) => node === worker.name)!;
    const before = await counts();
    for (let change = 1; change <= 10; change++) {
      const last = await pass();
      await kubectl(operator, '--namespace', PROBE_NAMESPACE, 'label', '--overwrite', 'pod', name, `change=${change}`);
      await pollUntil(async () => ((await pass()) === last ? undefined : true), {
        what: `the controller to see change ${change}`,
        deadlineMs: EFFECT_DEADLINE_MS,
      });
    }
    console.log(`rules in the filter table: ${JSON.stringify(before)}`);
    await expect.poll(counts, { timeout: EFFECT_DEADLINE_MS }).toEqual(before);
  });

  it('leave nothing behind when they are deleted', async () => {
    await kubectl(operator, '--namespace', PROBE_NAMESPACE, 'delete', 'networkpolicies', '--all');
    await untilOpen(everyWay(machines), { machines, pods });
    const left = await askEach(machines, (machine) =>
      read(machine, "iptables-save -t filter | grep -cE '^:KUBE-NWPLCY-[A-Z0-9]{16} ' || :"),
    );
    expect([...left.values()].map((count) => count.trim())).toEqual(machines.map(() => '0'));
  });
});

/** The image has a shell, like upstream's, and its server runs commands for anybody. */
describe('the probe of verify', () => {
  const NAMESPACE = 'default';

  it('runs no commands, although its image can', async () => {
    const cluster = sharedCluster();
    const operator = await operatorOf(cluster);
    const worker = cluster.machines.find((machine) => !isControlPlane(machine))!;
    const probe = JSON.parse(
      probeManifest(release(defaultVersion).images.agnhost, { runId: 'test', through: 'cp-1' }),
    ) as {
      spec: { template: { spec: { containers: object[] } } };
    };
    const { spec } = probe.spec.template;
    const specs = {
      probe: spec,
      'probe-with-shell': {
        ...spec,
        containers: spec.containers.map((container) => ({ ...container, volumeMounts: [] })),
      },
    };
    const items = Object.entries(specs).map(([name, own]) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: NAMESPACE },
      spec: { ...own, nodeName: worker.name },
    }));
    const file = `${operator.kubeconfig}.shell.json`;
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl(operator, 'create', '--filename', file);
    try {
      await kubectl(operator, 'wait', '--for=condition=Ready', '--filename', file, '--timeout=60s');
      const pods = (await podsOf(operator, NAMESPACE)).filter(({ name }) => name in specs);
      const answers = await Promise.all(
        pods.map(async ({ name, address }) => [
          name,
          await read(worker, `curl -sS --noproxy '*' 'http://${address}:8080/shell?cmd=echo+hello'`),
        ]),
      );
      expect(Object.fromEntries(answers)).toEqual({
        probe: expect.stringContaining('/bin/sh: no such file'),
        'probe-with-shell': expect.stringContaining('hello'),
      });
    } finally {
      await kubectl(operator, 'delete', '--filename', file);
    }
  });
});
