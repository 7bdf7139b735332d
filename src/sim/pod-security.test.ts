import { expect, it, vi } from 'vitest';
import { parseConsent } from '../app/consents/consent-words.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { featuresOfVersion } from '../model/features.ts';
import { foreign } from '../model/foreign.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { ADMISSION_CONFIG, APPLIED_COPY } from '../shell/remote-paths.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, madeFor, never, planOn } from './deployment.ts';
import type { LevelTrials } from './encode-workloads.ts';
import { copyWorld } from './grow-world.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 120_000 });

const fileOf = (spec?: string) => fileWith(spec, [controlPlane(1)]);
const [plain, open, strict] = [fileOf(), fileOf('podSecurity: privileged'), fileOf('podSecurity: baseline')];
const deployed = new SimWorld(open.cluster, new VirtualClock());
await applyOn(deployed, open);

const ownerReferences = [{ kind: 'DaemonSet', name: 'agent', controller: true }];
const HARMED: LevelTrials = {
  agents: {
    status: 200,
    warnings: [
      'existing pods in namespace "agents" violate the new PodSecurity enforce level "baseline:latest"',
      'agent-x: host namespaces',
    ],
    pods: [{ metadata: { name: 'agent-x', ownerReferences } }],
  },
  web: { status: 200 },
};
const CUT_SHORT = 'new PodSecurity enforce level only checked against the first 3000 of 3001 existing pods';

function answering(output: LevelTrials | undefined): SimWorld {
  const world = copyWorld(deployed, open.cluster);
  world.podSecurity = output;
  return world;
}

function planRun(world: SimWorld, file: typeof open, ...allow: readonly string[]) {
  const purpose = { kind: 'run', consents: { allowed: allow.map(parseConsent) } } as const;
  const { fleet } = new SimOperator(world);
  return world.clock.drive(planWithArtifacts(file, madeFor, { fleet, purpose, signal: never(), onProgress: () => 0 }));
}

it('a level that rejects the next pod of a workload needs --allow with its namespace', async () => {
  const world = answering(HARMED);
  expect((await planOn(world, strict)).json.allow).toEqual(['pod-security=agents']);
  expect(world.said).toContain('agents: DaemonSet agent: host namespaces');
  await expect(planRun(world, strict, 'pod-security=web')).rejects.toMatchObject({
    code: 'refused',
    details: ['agents: DaemonSet agent: host namespaces'],
    hint: expect.stringContaining('--allow pod-security=agents'),
  });
  await expect(planRun(world, strict, 'pod-security=agents')).resolves.toBeDefined();
});

const isEnforced = (world: SimWorld): boolean =>
  world.machine('cp-1').command('kube-apiserver').includes(`--admission-control-config-file=${ADMISSION_CONFIG}`);

/** Only its record tells a cluster of the last release from a new one that says `privileged`. */
function ofLastRelease(): SimWorld {
  const world = answering(HARMED);
  const { configMaps } = world.cluster!;
  const own = configMaps['kube-system/kubewright']!;
  const applied = foreign(JSON.stringify({ ...JSON.parse(own['applied.json']!), defaults: 11 }));
  world.cluster!.configMaps = { ...configMaps, 'kube-system/kubewright': { ...own, 'applied.json': applied } };
  world.machine('cp-1').remove(APPLIED_COPY);
  return world;
}

it('a new cluster enforces baseline, and needs no --allow', async () => {
  const world = new SimWorld(plain.cluster, new VirtualClock());
  world.podSecurity = HARMED;
  expect((await applyOn(world, plain)).planned.json.allow).toEqual([]);
  expect([isEnforced(world), (await planOn(world, plain)).plan.steps]).toEqual([true, []]);
});

it('a running cluster keeps its level, and the default by name needs the same --allow', async () => {
  const world = ofLastRelease();
  expect((await planOn(world, fileOf('defaults: [pod-security]'))).json.allow).toEqual(['pod-security=agents']);
  expect((await applyOn(world, plain)).outcome?.failed ?? []).toEqual([]);
  expect([isEnforced(world), (await planOn(world, plain)).plan.steps]).toEqual([false, []]);
});

it('a cluster that has lost its record keeps its level', async () => {
  const world = ofLastRelease();
  const { 'kube-system/kubewright': _lost, ...others } = world.cluster!.configMaps;
  world.cluster!.configMaps = others;
  expect((await applyOn(world, plain)).outcome?.failed).toEqual([]);
  expect(isEnforced(world)).toBe(false);
});

it('a backup of an older cluster is restored with its level', async () => {
  const source = ofLastRelease();
  const world = Object.assign(new SimWorld(plain.cluster, new VirtualClock()), { backup: source.cluster!.copy() });
  const restore = restoreOn(backupOf(source, plain, undefined, featuresOfVersion(11)));
  expect((await restore(world, plain)).outcome?.failed).toEqual([]);
  expect([isEnforced(world), (await planOn(world, plain)).plan.steps]).toEqual([false, []]);
});

it('a new cluster that no longer says privileged needs it too', async () =>
  expect((await planOn(answering(HARMED), plain)).json.allow).toEqual(['pod-security=agents']));

it('a level that is in effect, or that goes, needs nothing', async () => {
  const world = answering({});
  expect((await applyOn(world, strict)).outcome).toMatchObject({ result: 'succeeded' });
  world.podSecurity = HARMED;
  const other = fileWith('podSecurity: baseline\nkubelet: { config: { maxPods: 50 } }', [controlPlane(1)]);
  for (const file of [strict, plain, other, open]) expect((await planOn(world, file)).json.allow).toEqual([]);
});

it.each([
  [undefined, /^not checked: which pods the level baseline rejects/],
  [{ web: { status: 403 } }, /^not checked: which pods in web .*status 403/],
  [{ web: { status: 0 } }, /^not checked: which pods in web .*no answer/],
  [{ web: { status: 200, warnings: [CUT_SHORT] } }, /^not checked: which pods in web .*first 3000/],
])('says what it could not check, and goes on: %j', async (output, line) => {
  const world = answering(output);
  expect((await planOn(world, strict)).json.allow).toEqual([]);
  expect(world.said).toContainEqual(expect.stringMatching(line));
});
