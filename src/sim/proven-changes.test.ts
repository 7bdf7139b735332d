import { beforeAll, describe, expect, it } from 'vitest';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { PlanJson } from '../contract/plan.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { OWN_DROP_IN } from '../facts/machine/runtime-config.ts';
import { paintFor } from '../render/paint.ts';
import { renderSummary } from '../render/summary.ts';
import { loadCluster } from '../spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../spec/testing/cluster-texts.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

const WORKERS = ['', '', ', pool: gpu'].map(
  (pool, index) => `{ name: w-${index + 1}, address: 10.0.0.2${index}, role: worker${pool} }`,
);
const ADDRESS = 'endpoint: { virtualAddress: 10.0.0.100 }';
const NVIDIA = 'containerd: { defaultRuntime: nvidia, runtimes: { nvidia: {} } }';

function fileWith(spec = '', endpoint = ADDRESS): LoadedCluster {
  const text = clusterText({ spec: `pools: { gpu: {} }\n${endpoint}\n${spec}`, nodes: [controlPlane(1), ...WORKERS] });
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return loadedOf(result.cluster);
}

const plain = fileWith();
const deployed = new SimWorld(plain.cluster, new VirtualClock());
const running = (): SimWorld => copyWorld(deployed, plain.cluster);

beforeAll(async () => {
  for (const machine of deployed.machines.values()) machine.set({ 'vm.swappiness': '60' });
  await applyOn(deployed, plain);
});

async function failuresOf(world: SimWorld, file: LoadedCluster): Promise<readonly string[]> {
  const { records } = await applyOn(world, file);
  return records.flatMap((record) => (record.type === 'step.failed' ? [record.message] : []));
}

const hasNvidia = (machine: SimMachine): boolean => machine.text(OWN_DROP_IN).includes('nvidia');

/** Applies a change that stops pods where `isBad` holds. Returns the errors, and the nodes that it ever held for. */
async function tryBad(world: SimWorld, file: LoadedCluster, isBad: (machine: SimMachine) => boolean) {
  const reached = new Set<string>();
  world.obstacleToPods = (machine) => (isBad(machine) ? 'no sandbox' : undefined);
  world.onMoment = (machine) => void (isBad(machine) && reached.add(machine.name));
  const errors = await failuresOf(world, file);
  expect([...world.machines.values()].filter(isBad).map(({ name }) => name)).toEqual([]);
  return { errors, reached: [...reached] };
}

describe('a change that keeps pods from starting', () => {
  it.each<[string, string, typeof hasNvidia]>([
    ['containerd.defaultRuntime, containerd.runtimes', NVIDIA, hasNvidia],
    ['os.sysctls', 'os: { sysctls: { vm.swappiness: 1 } }', ({ facts }) => facts.sysctls['vm.swappiness'] === '1'],
    [
      'kubelet.config.podPidsLimit',
      'kubelet: { config: { podPidsLimit: 1 } }',
      (machine) => machine.text(KUBELET_CONFIG).includes('podPidsLimit: 1\n'),
    ],
  ])('of %s reaches one worker, and goes back there', async (keys, spec, isBad) => {
    expect(await tryBad(running(), fileWith(spec), isBad)).toEqual({
      errors: [`${keys}: no new pod starts on w-1 after the change`],
      reached: ['w-1'],
    });
  });

  it.each(['/usr/local/bin/containerd', '/usr/local/bin/runc', '/opt/cni/bin/bridge'])(
    'can be a new %s',
    async (path) => {
      const world = running();
      const old = { type: 'link', target: '/old', targetSizeBytes: 1 } as const;
      for (const machine of world.machines.values()) {
        machine.put({ [path]: old });
        machine.start('containerd.service');
      }
      expect((await tryBad(world, plain, (machine) => machine.file(path) !== old)).reached).toEqual(['w-1']);
    },
  );

  it('is tried in each pool before it reaches a control plane', async () => {
    const world = running();
    await tryBad(world, fileWith(NVIDIA), (machine) => machine.name === 'w-3' && hasNvidia(machine));
    expect([...world.machines.values()].filter(hasNvidia).map(({ name }) => name)).toEqual(['w-1']);
  });

  it('stops at the next node if the first one started no pod before', async () => {
    const world = running();
    world.obstacleToPods = (machine) => (machine.name === 'w-1' || hasNvidia(machine) ? 'no sandbox' : undefined);
    expect(await failuresOf(world, fileWith(NVIDIA))).toEqual([expect.stringContaining('on w-3')]);
  });

  it('names the key first if containerd does not serve', async () => {
    const world = running();
    world.obstacleTo = (text) => (text.includes('nvidia') ? 'unknown service runtime.v1.RuntimeService' : undefined);
    expect(await failuresOf(world, fileWith('containerd: { defaultRuntime: nvidia }'))).toEqual([
      'containerd.defaultRuntime: containerd does not work on w-1 after the change',
    ]);
  });

  it('leaves no pod behind after a power cut', async () => {
    const [world, manifest] = [running(), '/etc/kubernetes/manifests/kubewright-trial.json'];
    world.machine('w-2').write(manifest, '{}');
    expect(await failuresOf(world, plain)).toEqual([]);
    expect(world.machine('w-2').has(manifest)).toBe(false);
  });
});

describe('the plan', () => {
  const summaryOf = (json: PlanJson): string =>
    renderSummary(json, { paint: paintFor(false), members: [...deployed.machines.keys()] }).replaceAll(
      /what \S+@\S+ applied on .* UTC/g,
      'what USER applied on DATE',
    );

  it('tells a colleague with an older file what it undoes', async () => {
    const world = running();
    const { json } = await planOn(world, fileWith('', ''));
    expect(summaryOf(json)).toMatchInlineSnapshot(`
      "cluster demo: 4 steps on 1 node
        setting      spec.endpoint.virtualAddress: 10.0.0.100 -> not set
                       the API no longer answers there
                       undoes what USER applied on DATE
        cp-1         record the applied settings for repairs
                     remove the virtual IP (remove kubewright-virtual-address.service)
                     remove 10.0.0.100 from the certificate of the API server
        the cluster  change the settings for joining control planes
      "
    `);
    expect(world.said.join('\n')).toContain('kubeconfigs with the address 10.0.0.100 stop working');
  });

  it("has the user's keys, and no paths", async () => {
    const world = running();
    const spec = (number: number): string =>
      `os: { sysctls: { vm.swappiness: ${number} } }\n` +
      `registries: { docker.io: { mirrors: ["https://m${number}.example.com"] } }`;
    await applyOn(world, fileWith(spec(1), 'endpoint: { external: a.example.com }'));
    const { json } = await planOn(world, fileWith(`${spec(2)}\n${NVIDIA}`, 'endpoint: { external: b.example.com }'));
    expect(summaryOf(json)).toMatchInlineSnapshot(`
      "cluster demo: 9 steps on 4 nodes
        setting           spec.endpoint.external: a.example.com -> b.example.com
                            the API servers get new certificates, without a restart
                            undoes what USER applied on DATE
        setting           containerd.defaultRuntime: not set -> nvidia
        setting           containerd.runtimes.nvidia.type: not set -> io.containerd.runc.v2
                            on cp-1, w-1 to w-3: restarts containerd, and containers keep running
        setting           os.sysctls.vm.swappiness: 1 -> 2
                            on cp-1, w-1 to w-3: changes the kernel at once
                            undoes what USER applied on DATE
        setting           spec.registries[docker.io].mirrors: https://m1.example.com -> https://m2.example.com
                            on cp-1, w-1 to w-3: counts from the next pull on
                            undoes what USER applied on DATE
        cp-1, w-1 to w-3  update kernel settings, the container runtime, registries
        cp-1              remove a.example.com from the certificate of the API server, and add b.example.com
                          record the applied settings for repairs
        the cluster       change the settings for joining control planes
        restarts          containerd.service on cp-1, w-1 to w-3
      "
    `);
  });

  it('ends the restart of a member only when the API server next to it has answered', async () => {
    const changed = fileWith('controlPlane: { etcd: { extraArgs: { snapshot-count: 5000 } } }');
    const step = (await planOn(running(), changed)).plan.steps.find(({ id }) => id === 'cp-1/etcd');
    expect(step?.actions.map(({ action }) => action.kind)).toEqual([
      'attempt-noted',
      'way-back-armed',
      'component-settings',
      'change-kept',
      'api-serving',
      'attempt-noted',
    ]);
  });

  it('names the alarm NOSPACE, and disarms it before the first write if the quota grows', async () => {
    const world = running();
    const cluster = world.cluster!;
    const database = { sizeBytes: 2 ** 31, usedBytes: 2 ** 31, quotaBytes: 2 ** 31 };
    cluster.members = cluster.members.map((member) => ({ ...member, database, alarms: ['NOSPACE'] }));
    const raised = fileWith(`controlPlane: { etcd: { extraArgs: { quota-backend-bytes: ${2 ** 32} } } }`);
    await planOn(world, plain);
    expect(world.said.join('\n')).toMatch(/NOSPACE.*etcd defrag/);
    await planOn(world, raised);
    expect(world.said.join('\n')).toMatch(/NOSPACE.*this plan disarms/);
    expect(await failuresOf(world, raised)).toEqual([]);
    expect(cluster.members.flatMap(({ alarms = [] }) => alarms)).toEqual([]);
  });
});
