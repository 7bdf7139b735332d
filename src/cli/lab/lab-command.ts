import { buildRouteMap } from '@stricli/core';
import { buildCommand } from '../help/build-command.ts';
import type { CliContext } from '../context.ts';
import { describeCommand } from '../help/describe.ts';
import { commonAliases, commonFlags, parseCount } from '../flags/flags.ts';
import { proposeLabNames, proposeMachineNames } from '../completion/proposals.ts';
import type { LabChoiceFlags, LabFlags, LabUpFlags } from './lab.ts';

const DEFAULT_LAB = 'demo';
const BUILT_SYSTEMS = [
  'debian-12',
  'debian-13',
  'ubuntu-22.04-like',
  'ubuntu-24.04-like',
  'ubuntu-26.04-like',
  'rocky-9-like',
  'rocky-10-like',
] as const;
const CLOUD_SYSTEMS = [
  'ubuntu-22.04',
  'ubuntu-24.04',
  'ubuntu-26.04',
  'rocky-9',
  'rocky-10',
  'almalinux-9',
  'almalinux-10',
] as const;

const nameFlag = {
  name: {
    kind: 'parsed',
    parse: String,
    proposeCompletions: proposeLabNames,
    default: DEFAULT_LAB,
    placeholder: 'LAB',
    brief: 'name of the lab',
  },
} as const;
const anyNameFlag = {
  name: {
    kind: 'parsed',
    parse: String,
    proposeCompletions: proposeLabNames,
    optional: true,
    placeholder: 'LAB',
    brief: 'name of the lab; not needed with LAB/MACHINE, or if there is only one lab',
  },
} as const;
const machine = {
  parse: String,
  proposeCompletions: proposeMachineNames,
  placeholder: 'MACHINE',
  brief: 'machine, such as cp-1 or demo/cp-1',
} as const;
const onLab = { flags: { ...nameFlag, ...commonFlags }, aliases: commonAliases } as const;
const onMachine = {
  flags: { ...anyNameFlag, ...commonFlags },
  aliases: commonAliases,
  positional: { kind: 'tuple', parameters: [machine] },
} as const;

const up = buildCommand<LabUpFlags, []>({
  loader: async () => (await import('./lab.ts')).up,
  parameters: {
    flags: {
      ...nameFlag,
      controlPlanes: {
        kind: 'parsed',
        parse: parseCount,
        default: '3',
        placeholder: 'N',
        brief: 'number of control planes',
      },
      workers: { kind: 'parsed', parse: parseCount, default: '1', placeholder: 'N', brief: 'number of workers' },
      subnet: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'CIDR',
        brief: 'IPv4 /24 CIDR; by default an unused one',
      },
      os: {
        kind: 'enum',
        values: [...BUILT_SYSTEMS, ...CLOUD_SYSTEMS],
        optional: true,
        placeholder: 'SYSTEM',
        brief: 'system of new machines; by default that of the lab, or debian-12',
      },
      vm: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'new machines are virtual machines with their own kernel, not containers',
      },
      ipv6: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'the machines of a new lab also get IPv6 addresses, for a dual-stack cluster',
      },
      ...commonFlags,
    },
    aliases: commonAliases,
  },
  docs: describeCommand({
    brief: 'create a lab or add machines, and start them',
    text:
      'Creates a lab, or adds missing machines, and starts all of them. It returns when each answers on SSH.\n' +
      `Systems: ${BUILT_SYSTEMS.join(', ')}.\n` +
      `Upstream's cloud images: ${CLOUD_SYSTEMS.join(', ')}.`,
    examples: [
      'kubewright lab up',
      'kubewright lab up --name two --control-planes 1 --workers 2',
      'kubewright lab up --name two --subnet 10.88.200.0/24',
      'kubewright lab up --name two --workers 3 --os ubuntu-24.04-like',
      'kubewright lab up --name two --workers 4 --vm',
    ],
  }),
});

const down = buildCommand<LabFlags, []>({
  loader: async () => (await import('./lab.ts')).down,
  parameters: onLab,
  docs: describeCommand({ brief: 'delete a lab and its machines', examples: ['kubewright lab down --name demo'] }),
});

const list = buildCommand<LabChoiceFlags, []>({
  loader: async () => (await import('./lab.ts')).listLabMachines,
  parameters: {
    flags: { name: { ...anyNameFlag.name, brief: 'only this lab' }, ...commonFlags },
    aliases: commonAliases,
  },
  docs: describeCommand({
    brief: 'list the machines of all labs',
    examples: ['kubewright lab list', 'kubewright lab list -o json'],
  }),
});

const ssh = buildCommand<{ readonly name?: string }, string[]>({
  loader: async () => (await import('./lab.ts')).ssh,
  parameters: {
    flags: anyNameFlag,
    positional: {
      kind: 'array',
      parameter: { ...machine, brief: `${machine.brief}; add -- and a command to run one` },
      minimum: 1,
    },
  },
  docs: describeCommand({
    brief: 'log in to a machine, or run a command there',
    text: 'Logs in to a machine as root, or runs a command there. Its exit code is that of the command.',
    usage: ['[--name LAB] MACHINE', '[--name LAB] MACHINE -- COMMAND...'],
    examples: [
      'kubewright lab ssh cp-1',
      'kubewright lab ssh demo/cp-1 -- crictl ps',
      'kubewright lab ssh --name demo w-1 -- journalctl --unit kubelet',
    ],
  }),
});

const clusterFile = buildCommand<{ readonly name: string }, []>({
  loader: async () => (await import('./lab.ts')).clusterFile,
  parameters: { flags: nameFlag },
  docs: describeCommand({
    brief: 'print a cluster file for a lab',
    examples: ['kubewright lab cluster-file --name demo > cluster.yaml'],
  }),
});

const start = buildCommand<LabChoiceFlags, [string]>({
  loader: async () => (await import('./lab.ts')).start,
  parameters: onMachine,
  docs: describeCommand({ brief: 'start a machine and wait for its SSH', examples: ['kubewright lab start cp-2'] }),
});

const stop = buildCommand<LabChoiceFlags, [string]>({
  loader: async () => (await import('./lab.ts')).stop,
  parameters: onMachine,
  docs: describeCommand({ brief: 'shut a machine down properly', examples: ['kubewright lab stop demo/w-1'] }),
});

const cut = buildCommand<LabChoiceFlags, [string]>({
  loader: async () => (await import('./lab.ts')).cut,
  parameters: onMachine,
  docs: describeCommand({
    brief: 'cut the power of a machine',
    text: 'Cuts the power of a machine: everything on it stops at once, and nothing is written to disk.',
    examples: ['kubewright lab cut cp-1'],
  }),
});

const partition = buildCommand<LabChoiceFlags, [string]>({
  loader: async () => (await import('./lab.ts')).partition,
  parameters: onMachine,
  docs: describeCommand({
    brief: 'disconnect a running machine from the network',
    text: [
      'Disconnects a machine like a broken switch does: it keeps running and its link stays up, but no packet passes.',
      'kubewright lab heal ends this, and so does a start of the machine.',
    ].join('\n'),
    examples: ['kubewright lab partition cp-1', 'kubewright lab heal cp-1'],
  }),
});

const heal = buildCommand<LabChoiceFlags, [string]>({
  loader: async () => (await import('./lab.ts')).heal,
  parameters: onMachine,
  docs: describeCommand({ brief: 'reconnect a machine to the network', examples: ['kubewright lab heal cp-1'] }),
});

const save = buildCommand<LabFlags, []>({
  loader: async () => (await import('./lab.ts')).save,
  parameters: onLab,
  docs: describeCommand({
    brief: 'save the state of a lab',
    text: 'Saves the state of a lab, and replaces the last saved one. Its machines pause for some seconds. kubewright lab restore starts them as after a power cut at that moment.',
    examples: ['kubewright lab save --name demo'],
  }),
});

const restore = buildCommand<LabFlags, []>({
  loader: async () => (await import('./lab.ts')).restoreSavedLab,
  parameters: onLab,
  docs: describeCommand({ brief: 'return a lab to its saved state', examples: ['kubewright lab restore --name demo'] }),
});

export const labCommands = buildRouteMap<string, CliContext>({
  routes: { up, down, list, ssh, clusterFile, start, stop, cut, partition, heal, save, restore },
  docs: describeCommand({
    brief: 'create machines on this host to try kubewright',
    text: 'Creates machines on this host, each with its own systemd and SSH. Needs Linux and root.',
    examples: [
      'kubewright lab up',
      'kubewright lab cluster-file > cluster.yaml',
      'kubewright apply',
      'kubewright lab cut cp-1',
      'kubewright lab down',
    ],
  }),
});
