import { buildRouteMap } from '@stricli/core';
import { applyAllows } from '../../app/consents/allow.ts';
import { maintenanceRoutes } from '../../operations/reboot/cli/maintenance-commands.ts';
import type { CliContext } from '../context.ts';
import { allowFlag, yesAliases as aliases } from '../flags/consent-flags.ts';
import { fileFlag, sourceFlag } from '../flags/flags.ts';
import { bootTimeoutFlag, hostKeysFlag, sudoFlags } from '../flags/login-flags.ts';
import { nodeParameter } from '../flags/node-parameter.ts';
import { parsePlaced, type Placed } from '../flags/parse-placed.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { TokenFlags } from './node-token.ts';
import type { AddFlags, NodeFlags, RemoveFlags, ReplaceFlags } from './node.ts';
import { carryOutFlags } from '../flags/carry-out-flags.ts';

const applyFlags = {
  ...carryOutFlags,
  ...sourceFlag,
  ...hostKeysFlag,
  ...bootTimeoutFlag,
  ...allowFlag(applyAllows),
} as const;

const LIKE_APPLY =
  'Then it shows the change and the plan, asks, and applies them. The file keeps its comments. If you decline, or if kubewright rejects the plan, the file stays as it is.';

const add = buildCommand<AddFlags, Placed[]>({
  loader: async () => (await import('./node.ts')).add,
  parameters: {
    flags: {
      role: {
        kind: 'enum',
        values: ['control-plane', 'worker'],
        optional: true,
        brief: 'role of the new nodes; by default the role of the pool, or worker',
      },
      pool: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'POOL',
        brief: 'pool in the cluster file with their settings',
      },
      label: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: true,
        placeholder: 'KEY=VALUE',
        brief: 'label of each new node',
      },
      taint: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: true,
        placeholder: 'KEY=VALUE:EFFECT',
        brief: 'taint of each new node',
      },
      ...applyFlags,
    },
    aliases,
    positional: {
      kind: 'array',
      parameter: {
        parse: parsePlaced,
        placeholder: 'NAME=ADDRESS',
        brief: 'new node, with the address that other nodes use',
      },
      minimum: 1,
    },
  },
  docs: describeCommand({
    brief: 'add nodes to the cluster file and to the cluster',
    text: `Adds nodes to the cluster file. ${LIKE_APPLY}`,
    examples: [
      'kubewright node add w-4=10.0.0.24',
      'kubewright node add cp-4=10.0.0.14 cp-5=10.0.0.15 --role control-plane',
      'kubewright node add w-5=10.0.0.25 --pool storage --label disk=fast --yes',
    ],
  }),
});

const remove = buildCommand<RemoveFlags, string[]>({
  loader: async () => (await import('./node.ts')).remove,
  parameters: {
    flags: {
      dead: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'remove the nodes without their machines, which will not come back',
      },
      ...applyFlags,
    },
    aliases,
    positional: { kind: 'array', parameter: nodeParameter, minimum: 1 },
  },
  docs: describeCommand({
    brief: 'remove nodes from the cluster file and from the cluster',
    text: `Removes nodes from the cluster file. ${LIKE_APPLY}\nkubewright drains the nodes first, and then restores their machines to the state before the join. A worker that others have joined need not be in the file, and its machine stays as it is.`,
    examples: [
      'kubewright node remove w-3',
      'kubewright node remove cp-1 w-2 --yes',
      'kubewright node remove --dead cp-2',
      'kubewright node remove w-3 -f prod.yaml',
    ],
  }),
});

const move = buildCommand<NodeFlags, Placed[]>({
  loader: async () => (await import('./node.ts')).move,
  parameters: {
    flags: applyFlags,
    aliases,
    positional: {
      kind: 'array',
      parameter: {
        parse: parsePlaced,
        placeholder: 'NODE=ADDRESS',
        brief: 'node in the cluster file, with its new address',
      },
      minimum: 1,
    },
  },
  docs: describeCommand({
    brief: 'give nodes new addresses',
    text: `Changes addresses in the cluster file. ${LIKE_APPLY} Each node leaves the cluster and joins again, one after another.`,
    examples: [
      'kubewright node move w-3=10.0.1.23',
      'kubewright node move cp-1=10.0.1.11 cp-2=10.0.1.12 cp-3=10.0.1.13',
    ],
  }),
});

const replace = buildCommand<ReplaceFlags, [string]>({
  loader: async () => (await import('./node.ts')).replace,
  parameters: {
    flags: {
      with: {
        kind: 'parsed',
        parse: parsePlaced,
        optional: true,
        placeholder: 'NAME=ADDRESS',
        brief:
          'new machine, with the old name or another one; by default the machine at the old address, which was reinstalled',
      },
      dead: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'the old machine is unreachable and will not come back',
      },
      ...applyFlags,
    },
    aliases,
    positional: { kind: 'tuple', parameters: [nodeParameter] },
  },
  docs: describeCommand({
    brief: 'replace the machine of a node',
    text: `Replaces the machine of a node. The new one gets all settings of the old one. ${LIKE_APPLY}`,
    examples: [
      'kubewright node replace w-3',
      'kubewright node replace w-3 --with w-3=10.0.0.33',
      'kubewright node replace cp-2 --with cp-4=10.0.0.14 --dead',
    ],
  }),
});

const token = buildCommand<TokenFlags, []>({
  loader: async () => (await import('./node-token.ts')).token,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      ttl: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'TIME',
        brief: 'how long the token is valid, from 10m to 365d; by default 1h',
      },
    },
    aliases: { f: 'file' },
  },
  docs: describeCommand({
    brief: 'print the values with which others join a worker',
    text: 'Creates a bootstrap token, and prints it with the other values that examples/cloud-init/worker.yaml needs. A stolen token gives the rights of any node, and these last until the next CA rotation. The cluster needs spec.endpoint.virtualAddress or spec.endpoint.external.',
    examples: ['kubewright node token', 'kubewright node token --ttl 7d'],
  }),
});

export const nodeCommands = buildRouteMap<string, CliContext>({
  routes: {
    add,
    remove,
    replace,
    move,
    ...maintenanceRoutes,
    token,
  },
  docs: describeCommand({
    brief: 'add, remove, replace, move, reboot and drain nodes',
    text: 'Changes nodes in the cluster file and in the cluster with one command. Reboots and drains leave the file as it is.',
    examples: ['kubewright node add w-4=10.0.0.24', 'kubewright node remove w-3'],
  }),
});
