import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import { REBOOT_DELAY_SECONDS } from '../actions/reboot.ts';
import { REBOOTING, REBOOT_WANTED, needsReboot } from '../../../facts/machine/reboot-state.ts';
import { COMPLETE_MARK } from '../../../facts/observe/host-script.ts';
import { awaitOn } from '../../../sim/run-phases.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { ScriptFailed, type Effect } from '../../../sim/work.ts';

const BOOT_MS = 40_000;

/**
 * What the mirror of a machine offers: `NAME VERSION` in each line.
 * With a third word, the script of the package asks for a reboot.
 */
export const MIRROR = '/var/lib/apt/lists/mirror';

function newerPackages(machine: SimMachine): readonly (readonly string[])[] {
  const offered = machine.text(MIRROR).split('\n');
  return offered
    .map((line) => line.split(' '))
    .filter(([name = '', version]) => version !== undefined && machine.facts.packages[name] !== version);
}

/** The answer of apt about updates. */
export function updatesAnswer(machine: SimMachine): string {
  return [
    ...newerPackages(machine).map(([name = '', version = '']) => `Inst ${name} [1] (${version} mirror [all])`),
    COMPLETE_MARK,
    '',
  ].join('\n');
}

function want(machine: SimMachine, name: string): void {
  machine.write(REBOOT_WANTED, `${machine.text(REBOOT_WANTED)}${name}\n`);
}

/** The machine goes down after the script has ended, whoever waits for it. The machine of a dead node stays off. */
async function reboot(world: SimWorld, machine: SimMachine): Promise<void> {
  const never = new AbortController().signal;
  await world.clock.sleep(REBOOT_DELAY_SECONDS * 1000, never);
  if (!machine.has(REBOOTING)) return;
  const isMember = world.memberOf(machine) !== undefined;
  if (isMember) world.startRestart(machine, 'etcd');
  if (world.machines.size > 1 && world.cluster?.nodes[machine.name]?.isCordoned !== true)
    world.violations.push(`${machine.name} reboots with its pods`);
  machine.cut();
  world.done('reboot', machine.name);
  await world.clock.sleep(BOOT_MS, never);
  if (isMember) world.endRestart(machine);
  if (!machine.isUp && !world.dead.includes(machine.name)) machine.boot();
  settleWorld(world);
}

export const rebootEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  reboot: ({ bootId, isOptional }, { world, machine }) => {
    if (machine.facts.platform.bootId !== bootId || (isOptional === true && !machine.has(REBOOT_WANTED))) return;
    machine.write(REBOOTING, '');
    void reboot(world, machine);
  },
  'kubelet-back': ({ node, deadlineSeconds }, work) => awaitOn(work, deadlineSeconds, () => work.world.isReady(node)),
  'updates-installed': async ({ packages }, { machine, pause }) => {
    for (const { name } of packages) if (needsReboot(name)) want(machine, name);
    for (const { name, to } of packages) {
      await pause();
      const offered = newerPackages(machine).find(([other, version]) => other === name && version === to);
      if (offered === undefined) throw new ScriptFailed(`E: Version '${to}' for '${name}' was not found`);
      machine.facts = { ...machine.facts, packages: { ...machine.facts.packages, [name]: to } };
      if (offered.length > 2) want(machine, name);
    }
  },
};
