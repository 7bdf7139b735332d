import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { CA_ROTATION_DIR } from '../../../facts/ca-rotation.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import type { DeployPlan } from '../../../planners/board/step-types.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn, type AttemptEnd } from '../../../sim/deployment.ts';
import { rotateCaOn, rotateCaUntil } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { mishaps, withMishap } from '../../../sim/mishaps.ts';
import { certificateTextOf } from '../../../sim/pki-texts.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { sweepCommand } from '../../../sim/testing/sweep-command.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);
const before = deployed.machine('cp-1').text(CLUSTER_CA);

function copyOf(): SimWorld {
  const world = copyWorld(deployed, cluster);
  world.deeds.push(...deployed.deeds);
  return world;
}

/** Problems after a complete rotation. */
async function judge(world: SimWorld): Promise<readonly string[]> {
  const machines = [...world.machines.values()];
  const files = new Set(machines.map((machine) => machine.text(CLUSTER_CA)));
  const { plan } = await planOn(world, loaded);
  return [
    ...(files.size === 1 ? [] : ['the nodes have different CAs']),
    ...[...files]
      .filter((text) => text.includes(before) || text.match(/BEGIN/g)?.length !== 1)
      .map(() => 'the old CA is left'),
    ...machines.flatMap((machine) =>
      machine.paths(CA_ROTATION_DIR).map((path) => `${path} is left on ${machine.name}`),
    ),
    ...plan.steps.map(({ id, why }) => `apply would do ${id}: ${why}`),
    ...(await judgeWorld(world, cluster)),
  ];
}

const failures = ({ outcome }: AttemptEnd): readonly string[] =>
  (outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`);

/** Runs the rotation once more after a failure. `apply` before it must do nothing. */
async function goOn(world: SimWorld, { isApplied }: { readonly isApplied: boolean }): Promise<readonly string[]> {
  const applied = isApplied ? failures(await applyOn(world, loaded)) : [];
  return [...applied, ...failures(await rotateCaOn(world, loaded)), ...(await judge(world))];
}

const swept = await sweepCommand({ loaded, command: rotateCaOn, copyOf, goOn });
/** The end of a step. A script would outlive a kill, and restart its node while a test cuts another one. */
const middle =
  1 + swept.end.records.findIndex(({ type }, index, all) => type === 'step.finished' && index >= all.length / 2);

it('gives each step its own work as the reason, unless it provides a value for others', () => {
  const { steps } = swept.end.planned.plan;
  const vague = steps.filter(({ why, provides }) => provides.length === 0 && !why.startsWith('still to do: '));
  expect(vague.map(({ id }) => id)).toEqual([]);
  expect(steps.find(({ id }) => id === 'w-1/trust-new-ca')?.why).toContain('CA');
});

it('replaces the CAs of a running cluster in three rounds', async () => {
  const { outcome, planned } = swept.end;
  expect(outcome?.failed).toEqual([]);
  expect(planned.plan.steps.map(({ id, needs }) => `${id} < ${needs.map(({ step }) => step).join(' ')}`))
    .toMatchInlineSnapshot(`
    [
      "cluster/new-ca < ",
      "cp-1/trust-new-ca < cluster/new-ca",
      "cp-2/trust-new-ca < cp-1/trust-new-ca",
      "cp-3/trust-new-ca < cp-2/trust-new-ca",
      "w-1/trust-new-ca < cp-3/trust-new-ca",
      "cluster/new-ca-published < w-1/trust-new-ca",
      "cp-1/pods-trust-new-ca < cluster/new-ca-published",
      "cp-2/pods-trust-new-ca < cluster/new-ca-published",
      "cp-3/pods-trust-new-ca < cluster/new-ca-published",
      "w-1/pods-trust-new-ca < cluster/new-ca-published",
      "cluster/api-clients < cluster/new-ca-published",
      "cluster/new-ca-proven < cp-1/pods-trust-new-ca cp-2/pods-trust-new-ca cp-3/pods-trust-new-ca w-1/pods-trust-new-ca cluster/api-clients",
      "cp-1/admin-login < cluster/new-ca-proven",
      "cp-2/admin-login < cluster/new-ca-proven",
      "cp-3/admin-login < cluster/new-ca-proven",
      "cp-1/new-certificates < cp-1/admin-login cp-2/admin-login cp-3/admin-login",
      "cp-2/new-certificates < cp-1/new-certificates",
      "cp-3/new-certificates < cp-2/new-certificates",
      "cp-1/kubelet-key < cp-3/new-certificates",
      "cp-1/kubelet-signature < cp-1/kubelet-key",
      "cp-1/kubelet-certificate < cp-1/kubelet-signature",
      "cp-2/kubelet-key < cp-3/new-certificates",
      "cp-2/kubelet-signature < cp-2/kubelet-key",
      "cp-2/kubelet-certificate < cp-2/kubelet-signature",
      "cp-3/kubelet-key < cp-3/new-certificates",
      "cp-3/kubelet-signature < cp-3/kubelet-key",
      "cp-3/kubelet-certificate < cp-3/kubelet-signature",
      "w-1/kubelet-key < cp-3/new-certificates",
      "w-1/kubelet-signature < w-1/kubelet-key",
      "w-1/kubelet-certificate < w-1/kubelet-signature",
      "cluster/new-certificates-proven < cp-3/new-certificates cp-1/kubelet-certificate cp-2/kubelet-certificate cp-3/kubelet-certificate w-1/kubelet-certificate",
      "cp-1/forget-old-ca < cluster/new-certificates-proven",
      "cp-2/forget-old-ca < cp-1/forget-old-ca",
      "cp-3/forget-old-ca < cp-2/forget-old-ca",
      "w-1/forget-old-ca < cp-3/forget-old-ca",
      "cluster/old-ca-gone < w-1/forget-old-ca",
      "cluster/old-ca-unused < cluster/old-ca-gone",
      "cp-1/ca-rotation-ended < cluster/old-ca-unused",
      "cp-2/ca-rotation-ended < cluster/old-ca-unused",
      "cp-3/ca-rotation-ended < cluster/old-ca-unused",
      "w-1/ca-rotation-ended < cluster/old-ca-unused",
    ]
  `);
  expect(await judge(swept.world)).toEqual([]);
});

it.each(swept.turns)('is finished by the next run though $name right after a record', async (mishap) =>
  expect(await swept.afterMishaps(mishap)).toEqual([]),
);

it('is finished by the next run though the power goes within a script, and the operator with it', async () =>
  expect(await swept.afterCuts()).toEqual([]));

it('only prepares the nodes if asked, does nothing more then, and replaces the CAs later', async () => {
  const world = copyOf();
  expect(failures(await rotateCaUntil(true)(world, loaded))).toEqual([]);
  expect(world.machine('w-1').text(CLUSTER_CA)).toContain(before);
  expect((await rotateCaUntil(true)(world, loaded)).planned.plan.steps).toEqual([]);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  expect(await judgeWorld(world, cluster)).toEqual([]);
  expect(await goOn(world, { isApplied: true })).toEqual([]);
});

it('would cut nodes off if a round did not wait for the one before', async () => {
  const world = copyOf();
  const hasty = (plan: DeployPlan): DeployPlan => ({
    ...plan,
    steps: plan.steps.map((step) =>
      step.id === 'cp-1/new-certificates'
        ? { ...step, needs: step.needs.slice(0, 0).concat({ step: 'cp-1/trust-new-ca', when: 'succeeded' }) }
        : step,
    ),
  });
  await rotateCaOn(world, loaded, { change: hasty });
  expect(world.violations.join('\n')).toMatch(/does not trust .*apiserver.crt of cp-1/);
});

it('starts no round without a node that went away, and names it', async () => {
  const world = copyOf();
  const { outcome } = await rotateCaOn(world, loaded, {
    onRecord: ({ records }) => {
      const last = records.at(-1);
      if (last?.type === 'step.finished' && last.step === 'cp-2/trust-new-ca') world.machine('w-1').cut();
    },
  });
  expect(outcome?.failed.map(({ step, error }) => [step, error.code])).toEqual([
    ['w-1/trust-new-ca', 'host-unreachable'],
  ]);
  expect(world.machine('cp-1').text(CLUSTER_CA).startsWith(before)).toBe(true);
  await expect(rotateCaOn(world, loaded)).rejects.toMatchObject({
    code: 'host-unreachable',
    message: expect.stringContaining('w-1 could not be checked'),
  });
  world.machine('w-1').boot();
  expect(await goOn(world, { isApplied: false })).toEqual([]);
});

it('lets a lost node leave before it is finished, and continues without it', async () => {
  const smaller = clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'cp-2') });
  const world = copyOf();
  await withMishap(world, loaded, { mishap: mishaps.killed, at: middle, command: rotateCaOn });
  world.machine('cp-2').cut();
  world.dead = ['cp-2'];
  expect(failures(await applyOn(world, loadedOf(smaller)))).toEqual([]);
  const left = copyWorld(world, smaller);
  expect(failures(await rotateCaOn(left, loadedOf(smaller)))).toEqual([]);
  expect([...world.violations, ...left.violations]).toEqual([]);
  expect([...left.machines.values()].map((machine) => machine.text(CLUSTER_CA).includes(before))).toEqual([
    false,
    false,
    false,
  ]);
});

it('lets no node join before it is finished', async () => {
  const larger = clusterOf({
    ...plainEntry,
    nodes: [...plainEntry.nodes, { name: 'w-9', address: '10.0.0.99', role: 'worker', labels: {}, taints: [] }],
  });
  const world = copyWorld(deployed, larger);
  world.deeds.push(...deployed.deeds);
  await withMishap(world, loaded, { mishap: mishaps.killed, at: middle, command: rotateCaOn });
  await expect(applyOn(world, loadedOf(larger))).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('rotate ca'),
  });
});

it.each<[string, (world: SimWorld) => void, object]>([
  ['a node that is away', (world) => world.machine('w-1').cut(), { code: 'host-unreachable' }],
  [
    'a CA whose key is elsewhere',
    (world) => world.machine('cp-2').remove(`${PKI_DIR}/ca.key`),
    { message: expect.stringContaining('cp-2 has no /etc/kubernetes/pki/ca.key') },
  ],
  [
    'a second CA that a person added',
    (world) => world.machines.forEach((machine) => machine.write(CLUSTER_CA, before + certificateTextOf('own'))),
    { message: expect.stringContaining('not because of a rotation by kubewright') },
  ],
])('refuses with %s, and names the next step', async (_what, change, error) => {
  const world = copyOf();
  change(world);
  await expect(rotateCaOn(world, loaded)).rejects.toMatchObject({ ...error, hint: expect.stringMatching(/./) });
});
