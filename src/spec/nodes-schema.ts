import * as z from 'zod';
import { roles } from '../model/cluster.ts';
import { isDnsLabel, isLabelKey, isLabelValue, isSubdomain } from '../model/object-names.ts';
import { isIPv4Address } from '../model/ranges.ts';
import { DEFAULT_DRAIN } from '../model/rollout.ts';
import { parseHostKey } from '../util/host-key.ts';
import { ipv6AddressSchema } from './ipv6-schema.ts';
import { nodeKubeVipSchema } from './kube-vip-schema.ts';
import type { ProblemCode } from './problem-codes.ts';
import { containerdSchema, osSchema } from './system-schema.ts';
import {
  isCertSan,
  isJump,
  isNodeName,
  isSshHost,
  isSshUser,
  isTaint,
  isUsablePath,
  LAST_PORT,
} from './value-forms.ts';
import { component, configuration, form, kubeletArgs, kubeletDataDir } from './value-schemas.ts';

/** One day. */
const MOST_SECONDS = 86_400;
/** Storage rebuilds its replicas in this time. */
const CONDITION_SECONDS = 1800;

const WRONG_SECONDS = { error: 'seconds-invalid' satisfies ProblemCode };
const seconds = (least: number): z.ZodNumber => z.int().min(least, WRONG_SECONDS).max(MOST_SECONDS, WRONG_SECONDS);

const part = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

const STATE = /^(?:condition=[\w./-]+(?:=\w+)?|jsonpath=\{\.[ -z|~]+\}(?:=(?:\{\.[ -z|~]+\}|[ -z|~]+))?)$/;
/** kubewright would compare with a value that has these characters, so the condition would never hold. */
const STRAY_MARK = /\}=[="' ]/;
const SELECTOR = /^[\w!][\w./=!(), -]*$/;

const condition = z.strictObject({
  resource: part('condition-object-invalid', (text) => isSubdomain(text.toLowerCase())).describe(
    'type of the objects, as for kubectl get: volumes.longhorn.io',
  ),
  namespace: part('condition-object-invalid', isDnsLabel)
    .optional()
    .describe('their namespace. By default, all namespaces'),
  name: part('condition-object-invalid', isSubdomain).optional().describe('one object. By default, all of the type'),
  selector: part('condition-object-invalid', (text) => SELECTOR.test(text))
    .optional()
    .describe('only objects with these labels: app=db'),
  for: part('condition-invalid', (text) => STATE.test(text) && !STRAY_MARK.test(text)).describe(
    'the state of each object, as for kubectl wait: condition=Ready, or jsonpath={.status.robustness}=healthy. The ' +
      'value may be a list like healthy|unknown, or another field: jsonpath={.status.readyReplicas}={.spec.replicas}',
  ),
});

const COMMAND_SECONDS = 300;

const command = z.strictObject({
  run: part('command-invalid', (text) => text.trim() !== '' && !/[^\P{Cc}\n\t]/u.test(text)).describe(
    'text for sh, which runs as root. KUBEWRIGHT_NODE has the name of the node. It must be safe to repeat',
  ),
  where: z
    .enum(['control-plane', 'node'])
    .default('control-plane')
    .describe('control-plane: any that works, with kubectl as an administrator. node: the one whose turn it is'),
  timeoutSeconds: seconds(1).default(COMMAND_SECONDS).describe('after this time, the command ends and fails'),
});

/** The keys of `spec.rollout` that protect workloads. */
const workloadKeys = {
  drain: z
    .strictObject({
      timeoutSeconds: seconds(1)
        .default(DEFAULT_DRAIN.timeoutSeconds)
        .describe('how long a drain waits for all pods of a node together'),
      gracePeriodSeconds: seconds(1)
        .optional()
        .describe('how long each pod gets to end, instead of its own terminationGracePeriodSeconds'),
      podsThatStay: z
        .enum(['stop', 'delete', 'leave'])
        .default(DEFAULT_DRAIN.podsThatStay)
        .describe(
          'what happens after that time. stop: the run fails. delete: kubewright deletes the pods despite their PodDisruptionBudgets. leave: the run goes on with them on the node',
        ),
      volumeTimeoutSeconds: seconds(0)
        .default(DEFAULT_DRAIN.volumeTimeoutSeconds)
        .describe('how long a drain then waits for volumes to detach. Afterwards, the run goes on with a warning'),
    })
    .prefault({})
    .describe('time limits of a drain, and what happens to pods that stay'),
  beforeDrain: z
    .array(command)
    .default([])
    .describe('commands before each drain of a node that stays in the cluster. A failure stops the run'),
  afterReturn: z
    .array(command)
    .default([])
    .describe('commands for each such node, when it and the others of its batch are back. A failure stops the run'),
  conditions: z
    .array(condition)
    .default([])
    .describe(
      'states that must hold before an upgrade, a reboot or a removal starts with the next node, such as healthy storage replicas',
    ),
  conditionTimeoutSeconds: seconds(1)
    .default(CONDITION_SECONDS)
    .describe('how long the run waits for the conditions each time, before it stops'),
};

const user = form('ssh-user-invalid', isSshUser);
const identityFile = form('ssh-path-invalid', isUsablePath).optional();

const port = z.int().min(1, { error: 'port-invalid' }).max(LAST_PORT, { error: 'port-invalid' }).optional();
const hostKey = form('ssh-host-key-invalid', (text) => parseHostKey(text) !== undefined).overwrite(
  (text) => parseHostKey(text) ?? text,
);
const jump = form('ssh-jump-invalid', isJump).optional();

/** Connection settings that several machines may share. */
const sharedReach = {
  user: user.optional().describe('SSH user, instead of spec.ssh.user'),
  port: port.describe('port of sshd, instead of that of spec.ssh'),
  jump: jump.describe('jump hosts, instead of those of spec.ssh. With none, the connection is direct'),
  identityFile: identityFile.describe('private key, instead of that of spec.ssh'),
};

const labels = z.record(form('label-invalid', isLabelKey), form('label-invalid', isLabelValue)).default({});
const taints = z.array(form('taint-invalid', isTaint)).default([]);

const MOST_WRONG = { error: 'max-unavailable-invalid' satisfies ProblemCode };
const maxUnavailable = z.union(
  [z.int().min(1, MOST_WRONG), z.string().regex(/^([1-9]\d?|100)%$/, MOST_WRONG)],
  MOST_WRONG,
);

export const ssh = z.strictObject({
  user: user.default('root').describe('SSH user on every node. Users other than root become root with sudo'),
  userFromConfig: z
    .boolean()
    .optional()
    .describe('log in as the user that your ssh configuration has for each machine, instead of spec.ssh.user'),
  port: port.describe('port of sshd on every node, if it differs from your ssh configuration'),
  jump: jump.describe(
    'jump hosts for every node, like -J of ssh: [user@]host[:port], several with commas. Your ssh configuration applies to them, and they are offered identityFile too',
  ),
  jumpHostKeys: z
    .record(z.string(), hostKey)
    .optional()
    .describe('public host keys of jump hosts, by host[:port] as in jump. Only these keys then count for them'),
  identityFile: identityFile.describe('private key. By default, your ssh configuration applies'),
  knownHostsFile: form('ssh-path-invalid', isUsablePath)
    .optional()
    .describe('file with known host keys. By default, your ssh configuration applies'),
});

export const rollout = z.strictObject({
  workers: z
    .strictObject({
      maxUnavailable: maxUnavailable
        .optional()
        .meta({ default: 1 })
        .describe(
          'how many workers an upgrade, a reboot, os update or a change with drains may make unavailable at the same time: a number or a percentage like 25%. Each batch takes them from different zones if possible. Without it, they take turns one at a time. If you set it, even to 1, workers that are down or cordoned count too',
        ),
    })
    .prefault({})
    .describe('batches of workers'),
  ...workloadKeys,
});

export const pool = z.strictObject({
  role: z.enum(roles).optional().describe('control-plane or worker'),
  labels: labels.describe('labels of each node object of the pool'),
  taints: taints.describe('taints of each node of the pool'),
  hold: z.boolean().optional().describe('puts the workers of the pool on hold, except those with hold: false'),
  ssh: z.strictObject(sharedReach).optional().describe('SSH settings for the machines of the pool'),
  os: osSchema
    .optional()
    .describe('packages, files and kernel settings for the nodes of the pool, in addition to spec.os'),
  containerd: containerdSchema
    .optional()
    .describe('containerd on the nodes of the pool, with precedence over spec.containerd'),
  kubelet: z
    .strictObject({
      config: configuration(
        'fields of KubeletConfiguration for the nodes of the pool, with precedence over spec.kubelet.config',
      ),
      extraArgs: kubeletArgs,
      dataDir: kubeletDataDir,
    })
    .optional()
    .describe('the kubelets of the pool'),
  maxUnavailable: maxUnavailable
    .optional()
    .describe(
      'the limit for the workers of the pool, instead of that of spec.rollout.workers. Such pools take their turns one after another',
    ),
});

export const node = z.strictObject({
  name: form('node-name-invalid', isNodeName).describe(
    'Kubernetes node name. If you change it, the node leaves the cluster and joins again',
  ),
  address: form('address-invalid', isIPv4Address).describe(
    'IPv4 address that other nodes use, or a full DNS name that has exactly one on your workstation',
  ),
  ipv6Address: ipv6AddressSchema,
  extraAddresses: z
    .array(form('extra-address-invalid', (text) => isCertSan(text) && !text.startsWith('*')))
    .optional()
    .describe(
      'further addresses and DNS names that the cloud controller gives the node. Its kubelet gets a serving certificate only for those that the file names',
    ),
  pool: z
    .string()
    .optional()
    .describe('pool under spec.pools with settings for this node. Settings of the node itself have precedence'),
  role: z.enum(roles).optional().describe('control-plane or worker. It can come from the pool'),
  labels: labels.describe('labels of the node object'),
  taints: taints.describe('key=value:Effect or key:Effect'),
  hold: z
    .boolean()
    .optional()
    .describe(
      'kubewright does not repair, upgrade, reconfigure, drain or reboot this worker. It can come from the pool',
    ),
  ssh: z
    .strictObject({
      host: form('ssh-host-invalid', isSshHost)
        .optional()
        .describe('address for SSH, if it differs from the address that other nodes use'),
      hostKey: hostKey
        .optional()
        .describe('public host key of the machine, like ssh-ed25519 AAAA... Only this key then counts'),
      ...sharedReach,
    })
    .optional()
    .describe('SSH settings for this machine, if they differ from spec.ssh'),
  kubeVip: nodeKubeVipSchema,
  apiServer: component.optional().describe('node scope: settings of the API server on this control plane'),
  controllerManager: component
    .optional()
    .describe('node scope: settings of the controller manager on this control plane'),
  scheduler: component.optional().describe('node scope: settings of the scheduler on this control plane'),
  etcd: component.optional().describe('node scope: settings of the etcd member on this control plane'),
  kubelet: z
    .strictObject({
      config: configuration('fields of KubeletConfiguration for this node, with precedence over spec.kubelet.config'),
      extraArgs: kubeletArgs,
      dataDir: kubeletDataDir,
    })
    .optional()
    .describe('node scope: the kubelet of this node'),
  os: osSchema
    .optional()
    .describe('packages, files and kernel settings for this node, in addition to those of its pool and spec.os'),
  containerd: containerdSchema
    .optional()
    .describe('containerd on this node, with precedence over its pool and spec.containerd'),
});
