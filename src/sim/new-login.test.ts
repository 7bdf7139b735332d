import { beforeAll, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { fileWith } from './testing/small-file.ts';

const plain = fileWith();
const SSHD = '/etc/ssh/sshd_config.d/10-own.conf';
const CHANGES: readonly (readonly [spec: string, isChanged: (machine: SimMachine) => boolean, stays: number])[] = [
  [`os: { files: { ${SSHD}: { content: PermitRootLogin no } } }`, (machine) => machine.has(SSHD), 0],
  ['os: { sysctls: { vm.swappiness: 1 } }', ({ facts }) => facts.sysctls['vm.swappiness'] === '1', 0],
  ['os: { packages: [fail2ban] }', ({ facts }) => facts.packages['fail2ban'] !== undefined, 1],
];

function bareWorld(): SimWorld {
  const world = new SimWorld(plain.cluster, new VirtualClock());
  for (const machine of world.machines.values()) machine.set({ 'vm.swappiness': '60' });
  return world;
}

let deployed: SimWorld;
beforeAll(async () => {
  deployed = bareWorld();
  await applyOn(deployed, plain);
});

function running(): SimWorld {
  const world = copyWorld(deployed, plain.cluster);
  world.deeds.push(...deployed.deeds);
  return world;
}

for (const [what, makeWorld, first] of [
  ['member', running, 'w-1'],
  ['new machine', bareWorld, 'cp-1'],
] as const)
  it.each(CHANGES)(`stops at one ${what} if %s closes the login`, async (spec, isChanged, stays) => {
    const world = makeWorld();
    const changed = new Set<string>();
    world.onMoment = (machine) => void (isChanged(machine) && changed.add(machine.name));
    world.obstacleToLogin = (machine) => (isChanged(machine) ? 'Permission denied (publickey)' : undefined);
    const { outcome } = await applyOn(world, fileWith(spec));
    expect(outcome?.failed).toMatchObject([
      {
        step: `${first}/prepare`,
        error: {
          message: `a new SSH login to ${first} does not work after the change`,
          details: expect.arrayContaining(['Permission denied (publickey)']),
          hint: expect.stringContaining('set it in spec.ssh'),
        },
      },
    ]);
    expect([...changed]).toEqual([first]);
    expect([...world.machines.values()].filter(isChanged)).toHaveLength(stays);
    world.obstacleToLogin = () => undefined;
    expect(await goOn(world, fileWith(spec))).toEqual([]);
  });

it('adds nothing to a new cluster without such settings', async () => {
  const kinds = (await planOn(bareWorld(), plain)).plan.steps.flatMap(({ actions }) =>
    actions.map(({ action }) => action.kind),
  );
  expect(kinds.filter((kind) => ['way-back-armed', 'login-checked'].includes(kind))).toEqual([]);
});
