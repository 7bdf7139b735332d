import { buildRouteMap } from '@stricli/core';
import type { CliContext } from '../../../cli/context.ts';
import { allowFlag, yesAliases as aliases } from '../../../cli/flags/consent-flags.ts';
import { nodeParameter } from '../../../cli/flags/node-parameter.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { unverifiedFlags, carryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { REBOOT_MINUTES } from './reboot-minutes.ts';
import type { ChoiceFlags, DrainFlags, RebootFlags, UpdateFlags } from './maintenance.ts';
import { maintenanceAllows } from '../allow.ts';

const MOST_MINUTES = 1440;

function parseMinutes(input: string): number {
  if (!/^[1-9]\d*$/.test(input) || Number(input) > MOST_MINUTES)
    throw new Error(`expected a whole number of minutes from 1 to ${MOST_MINUTES}`);
  return Number(input);
}

const choiceFlags = {
  pool: {
    kind: 'parsed',
    parse: String,
    optional: true,
    variadic: ',',
    placeholder: 'POOL',
    brief: 'the nodes of this pool',
  },
  all: { kind: 'boolean', optional: true, withNegated: false, brief: 'all nodes' },
} as const;

const rebootFlags = {
  timeout: {
    kind: 'parsed',
    parse: parseMinutes,
    default: String(REBOOT_MINUTES),
    placeholder: 'MINUTES',
    brief: 'time for a node to come back from its reboot',
  },
  ...allowFlag(maintenanceAllows),
  ...carryOutFlags,
} as const;

const positional = { kind: 'array', parameter: nodeParameter } as const;

const IN_TURNS =
  'The run is rolling: one control plane at a time, and only while etcd keeps its quorum. Workers follow in the batches of spec.rollout. A node that does not come back stops the run. The same command continues an interrupted run.';

const reboot = buildCommand<RebootFlags, string[]>({
  loader: async () => (await import('./maintenance.ts')).reboot,
  parameters: {
    flags: {
      ...choiceFlags,
      ifNeeded: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'only nodes whose system asks for a reboot',
      },
      ...rebootFlags,
    },
    aliases,
    positional,
  },
  docs: describeCommand({
    brief: 'drain, reboot and uncordon nodes',
    text: `Drains each node, reboots it, and uncordons it when it works again.\n${IN_TURNS}`,
    examples: [
      'kubewright node reboot w-1',
      'kubewright node reboot --pool storage',
      'kubewright node reboot --all --if-needed',
    ],
  }),
});

const drain = buildCommand<DrainFlags, string[]>({
  loader: async () => (await import('./maintenance.ts')).drain,
  parameters: { flags: { ...choiceFlags, ...allowFlag(maintenanceAllows), ...unverifiedFlags }, aliases, positional },
  docs: describeCommand({
    brief: 'cordon nodes, and evict their pods',
    text: 'Cordons the nodes, and evicts their pods as their PodDisruptionBudgets allow. The plan lists pods that cannot move. The nodes stay cordoned until kubewright node uncordon.',
    examples: ['kubewright node drain w-1', 'kubewright node drain --pool storage --dry-run'],
  }),
});

const uncordon = buildCommand<ChoiceFlags, string[]>({
  loader: async () => (await import('./maintenance.ts')).uncordon,
  parameters: { flags: { ...choiceFlags, ...unverifiedFlags }, aliases, positional },
  docs: describeCommand({
    brief: 'make nodes schedulable again',
    text: 'Makes cordoned nodes schedulable again. Evicted pods do not come back by themselves.',
    examples: ['kubewright node uncordon w-1', 'kubewright node uncordon --all'],
  }),
});

/** Commands below `node` that leave the cluster file as it is. */
export const maintenanceRoutes = { reboot, drain, uncordon };

const update = buildCommand<UpdateFlags, string[]>({
  loader: async () => (await import('./maintenance.ts')).update,
  parameters: {
    flags: {
      ...choiceFlags,
      all: { ...choiceFlags.all, brief: 'all nodes, as without names and pools' },
      reboot: { kind: 'boolean', default: true, brief: 'reboot nodes whose system asks for it' },
      ...rebootFlags,
    },
    aliases,
    positional,
  },
  docs: describeCommand({
    brief: "update the distribution's packages, and reboot where needed",
    text: `Updates the packages of all nodes, or of the named ones, with apt or dnf. The plan lists the versions, and exactly those are installed. Each node is drained first, and reboots if its system asks for it.\n${IN_TURNS}`,
    examples: [
      'kubewright os update --dry-run',
      'kubewright os update',
      'kubewright os update --pool storage --no-reboot',
    ],
  }),
});

export const osCommands = buildRouteMap<string, CliContext>({
  routes: { update },
  docs: describeCommand({
    brief: 'maintain the operating system of the nodes',
    text: 'Maintains the operating system of the nodes. kubewright status shows nodes that wait for a reboot.',
    examples: ['kubewright os update'],
  }),
});
