import { checkConsentedNodes } from '../../../app/consents/check-consents.ts';
import type { Consent } from '../../../app/consents/consents.ts';
import type { CliContext } from '../../../cli/context.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { consentWords } from '../../../cli/flags/consent-flags.ts';
import { fileWords } from '../../../cli/flags/flags.ts';
import { carryOutCommand, type PlannedCommand } from '../../../cli/run/carry-out-command.ts';
import { quote } from '../../../shell/quote.ts';
import type { NodeChoice } from '../run/choose-nodes.ts';
import type { PlannedMaintenance, RebootRequest } from '../run/plan-maintenance.ts';
import { REBOOT_MINUTES } from './reboot-minutes.ts';

export interface ChoiceFlags extends CarryOutFlags {
  readonly pool?: readonly string[];
  readonly all?: boolean;
}

export interface DrainFlags extends ChoiceFlags {
  readonly allow?: readonly Consent[];
}

interface TurnFlags extends DrainFlags {
  readonly timeout: number;
}

export interface RebootFlags extends TurnFlags {
  readonly ifNeeded?: boolean;
}

export interface UpdateFlags extends TurnFlags {
  readonly reboot: boolean;
}

const choiceOf = ({ pool = [], all = false }: ChoiceFlags, names: readonly string[]): NodeChoice => ({
  names,
  pools: pool,
  isAll: all,
});

/** The choice is a part of the command, because `status` proposes that to continue a run. */
const choiceWords = ({ pool = [], all }: ChoiceFlags, names: readonly string[]): string =>
  [
    ...names.map((name) => quote(name)),
    ...pool.map((name) => `--pool ${quote(name)}`),
    ...(all === true ? ['--all'] : []),
  ]
    .map((word) => ` ${word}`)
    .join('');

export async function reboot(this: CliContext, flags: RebootFlags, ...names: readonly string[]): Promise<void> {
  const isNeeded = flags.ifNeeded === true;
  const command = `node reboot${choiceWords(flags, names)}${isNeeded ? ' --if-needed' : ''}`;
  const goal = isNeeded ? 'none of these nodes waits for a reboot' : 'the nodes have rebooted';
  await takeTurns(
    this,
    flags,
    { command, goal, next: [] },
    { choice: choiceOf(flags, names), reboots: isNeeded ? 'needed' : 'always', updates: false },
  );
}

export async function update(this: CliContext, flags: UpdateFlags, ...names: readonly string[]): Promise<void> {
  const command = `os update${choiceWords(flags, names)}${flags.reboot ? '' : ' --no-reboot'}`;
  const chosen = { ...flags, all: flags.all ?? (names.length === 0 && flags.pool === undefined) };
  const next = flags.reboot
    ? []
    : [
        `kubewright node reboot${choiceWords(chosen, names)} --if-needed${fileWords(flags.file)} reboots the nodes that wait for it`,
      ];
  const choice = choiceOf(chosen, names);
  await takeTurns(
    this,
    flags,
    { command, goal: 'the nodes have all updates that they can install', next },
    { choice, reboots: flags.reboot ? 'needed' : 'never', updates: true },
  );
}

function takeTurns(
  context: CliContext,
  flags: TurnFlags,
  wish: Pick<PlannedCommand<PlannedMaintenance>, 'command' | 'goal' | 'next'>,
  request: Pick<RebootRequest, 'choice' | 'reboots' | 'updates'>,
): Promise<void> {
  return carryOutCommand<PlannedMaintenance>(context, flags, {
    ...wish,
    words: `${flags.timeout === REBOOT_MINUTES ? '' : ` --timeout ${flags.timeout}`}${consentWords(flags.allow ?? [])}`,
    notes: ({ notes }) => notes,
    plan: async (loaded, settle) => {
      checkConsentedNodes(loaded.cluster, flags.allow ?? []);
      return (await context.verbs.maintenance()).planNodeReboots(loaded, {
        ...settle,
        ...request,
        deadlineMs: flags.timeout * 60_000,
      });
    },
  });
}

export async function drain(this: CliContext, flags: DrainFlags, ...names: readonly string[]): Promise<void> {
  await carryOutCommand(this, flags, {
    command: `node drain${choiceWords(flags, names)}`,
    words: consentWords(flags.allow ?? []),
    goal: 'the nodes are drained and cordoned',
    next: [`kubewright node uncordon${choiceWords(flags, names)}${fileWords(flags.file)} lets them take pods again`],
    plan: async (loaded, settle) => {
      checkConsentedNodes(loaded.cluster, flags.allow ?? []);
      return (await this.verbs.maintenance()).planNodeCordons(loaded, {
        ...settle,
        choice: choiceOf(flags, names),
        want: 'drained',
      });
    },
  });
}

export async function uncordon(this: CliContext, flags: ChoiceFlags, ...names: readonly string[]): Promise<void> {
  await carryOutCommand(this, flags, {
    command: `node uncordon${choiceWords(flags, names)}`,
    goal: 'the nodes take pods',
    next: [],
    plan: async (loaded, settle) =>
      (await this.verbs.maintenance()).planNodeCordons(loaded, {
        ...settle,
        choice: choiceOf(flags, names),
        want: 'uncordoned',
      }),
  });
}
