import { z } from 'zod';
import { isIPv4Address } from '../model/ranges.ts';
import { isLabelKey, isLabelValue } from '../model/object-names.ts';
import { roles } from '../model/cluster.ts';
import type { ProblemCode } from './problem-codes.ts';
import {
  LAST_PORT,
  isJump,
  isNodeName,
  isSshHost,
  isSshUser,
  isTaint,
  isUsablePath,
  isCertSan,
} from './value-forms.ts';
import { workloadKeys } from './rollout-schema.ts';
import { ipv6AddressSchema } from './ipv6-schema.ts';
import { containerdSchema, osSchema } from './system-schema.ts';
import { form, component, configuration, kubeletDataDir, kubeletArgs } from './value-schemas.ts';
import { parseHostKey } from '../util/host-key.ts';
import { nodeKubeVipSchema } from './kube-vip-schema.ts';

const user = form('ssh-user-invalid', isSshUser);
const identityFile = form('ssh-path-invalid', isUsablePath).optional();

const port = z.int().min(1, { error: 'port-invalid' }).max(LAST_PORT, { error: 'port-invalid' }).optional();
const hostKey = form('ssh-host-key-invalid', (text) => parseHostKey(text) !== undefined).overwrite(
  (text) => parseHostKey(text) ?? text,
);
const jump = form('ssh-jump-invalid', isJump).optional();

/** Connection settings that several machines may share. */
const sharedReach = {
  user: user.optional().describe('user for the login, instead of that of spec.ssh'),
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
  user: user.default('root').describe('user for the login on every node. Users other than root become root with sudo'),
  userFromConfig: z
    .boolean()
    .optional()
    .describe('log in as the user that your ssh configuration has for each machine, instead of spec.ssh.user'),
  port: port.describe('port of sshd on every node, if it differs from your ssh configuration'),
  jump: jump.describe(
    'jump hosts for every node, like -J of ssh: [user@]host[:port], several with commas. ' +
      'Your ssh configuration applies to them, and they are offered identityFile too',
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
        .default(1)
        .describe(
          'how many workers an upgrade, a reboot or os update may make unavailable at the same time: ' +
            'a number or a percentage like 25%. Each batch takes them from different zones if possible',
        ),
    })
    .prefault({}),
  ...workloadKeys,
});

export const pool = z.strictObject({
  role: z.enum(roles).optional().describe('control-plane or worker'),
  labels: labels.describe('labels of each node object of the pool'),
  taints: taints.describe('taints of each node of the pool'),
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
      'the limit for the workers of the pool, instead of that of spec.rollout.workers. ' +
        'Such pools take their turns one after another',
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
      'further addresses and DNS names that the cloud controller gives the node. ' +
        'Its kubelet gets a serving certificate only for those that the file names',
    ),
  pool: z
    .string()
    .optional()
    .describe('pool under spec.pools with settings for this node. Settings of the node itself have precedence'),
  role: z.enum(roles).optional().describe('control-plane or worker. It can come from the pool'),
  labels: labels.describe('labels of the node object'),
  taints: taints.describe('key=value:Effect or key:Effect'),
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
  apiServer: component.optional().describe('node scope: flags of the API server on this control plane'),
  controllerManager: component.optional().describe('node scope: flags of the controller manager on this control plane'),
  scheduler: component.optional().describe('node scope: flags of the scheduler on this control plane'),
  etcd: component.optional().describe('node scope: flags of the etcd member on this control plane'),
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
