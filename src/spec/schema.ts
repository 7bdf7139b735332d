import { z } from 'zod';
import { featureNames } from '../model/features.ts';
import { NODE_POD_RANGE_PREFIX, isIPv4Address, parseRange } from '../model/ranges.ts';
import { RENEWAL_DAYS } from '../model/renewal-days.ts';
import { isLabelKey, isLabelValue } from '../model/object-names.ts';
import { roles } from '../model/cluster.ts';
import { plainVersion } from '../util/plain-version.ts';
import { isAgeRecipient } from './age-recipient.ts';
import { dnsSchema } from './dns-schema.ts';
import type { ProblemCode } from './problem-codes.ts';
import {
  LAST_PORT,
  isCertSan,
  isClusterName,
  isJump,
  isNodeName,
  isSshHost,
  isSshUser,
  isTaint,
  isUsablePath,
} from './value-forms.ts';
import {
  isBucketFolder,
  isMirrorUrl,
  isNoProxyEntry,
  isProxyUrl,
  isRegion,
  isRegistryName,
  isRegistryUser,
} from './url-forms.ts';
import { addonEntriesShape } from './addons-schema.ts';
import { secret } from './secret-schema.ts';
import { machinesSchema } from './machines-schema.ts';
import { kubeProxyModes } from '../model/kube-proxy-mode.ts';
import { endpointSchema, filesSchema } from './access-schema.ts';
import { workloadKeys } from './rollout-schema.ts';
import { ipv6AddressSchema, ipv6Schema } from './ipv6-schema.ts';
import { containerdSchema, dataDirSchema, osSchema, registryCaSchema } from './system-schema.ts';

/** A text with a format. The error is the problem code for a wrong value. */
const form = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

/** Default ranges. */
export const DEFAULT_RANGES = { podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/16' } as const;

/** One week, and the snapshots of one week. */
const [MOST_HOURS, MOST_SNAPSHOTS] = [168, 168];

const scalar = z.union([z.string(), z.number(), z.boolean()]);

const extraArgs = z
  .record(z.string(), z.union([scalar, z.array(scalar).min(1)]))
  .describe('flags of the component by name, without "--". A list repeats the flag, in this order');

/** One program of a control plane. */
const component = z.strictObject({ extraArgs: extraArgs.default({}) });

const configuration = (describe: string) => z.record(z.string(), z.json()).default({}).describe(describe);

const kubeletDataDir = dataDirSchema.describe(
  'folder for the volumes of pods, instead of /var/lib/kubelet. It cannot change after the node has joined',
);

/** A /28 has addresses for 13 pods. */
const [LEAST_NODE_PREFIX, MOST_NODE_PREFIX] = [16, 28];
const NO_NODE_PREFIX = { error: 'node-prefix-invalid' satisfies ProblemCode };

const network = z.strictObject({
  plugin: z
    .enum(['flannel', 'cilium', 'calico', 'addon', 'none'])
    .default('flannel')
    .describe(
      'network plugin. With addon, it is the entry of spec.addons that has networkPlugin: true. ' +
        'With none, you install one yourself',
    ),
  policy: z
    .enum(['enabled', 'disabled'])
    .optional()
    .describe(
      'with flannel: whether nodes enforce NetworkPolicies. It can change later. The default is enabled. ' +
        'Clusters made by kubewright 0.1.0 do not enforce them until you write enabled',
    ),
  podCIDR: form('range-invalid', isRange)
    .default(DEFAULT_RANGES.podCIDR)
    .describe('IPv4 range of the pods. Each node gets a part of it. It cannot change later'),
  nodePodPrefix: z
    .int()
    .min(LEAST_NODE_PREFIX, NO_NODE_PREFIX)
    .max(MOST_NODE_PREFIX, NO_NODE_PREFIX)
    .default(NODE_POD_RANGE_PREFIX)
    .describe(
      'prefix length of the part of podCIDR that each node gets. A /24 is enough for 253 pods. It cannot change later',
    ),
  serviceCIDR: form('range-invalid', isRange)
    .default(DEFAULT_RANGES.serviceCIDR)
    .describe('IPv4 range of the services. It cannot change later'),
  ipv6: ipv6Schema,
});

const user = form('ssh-user-invalid', isSshUser);
const identityFile = form('ssh-path-invalid', isUsablePath).optional();

/** `verify` reports certificates that expire earlier. */
const LEAST_RENEWAL_DAYS = 30;
/** kubeadm issues certificates for a year. With more days, every run would renew them. */
const MOST_RENEWAL_DAYS = 300;

const port = z.int().min(1, { error: 'port-invalid' }).max(LAST_PORT, { error: 'port-invalid' }).optional();
const jump = form('ssh-jump-invalid', isJump).optional();

const ssh = z.strictObject({
  user: user.default('root').describe('user for the login on every node. Users other than root become root with sudo'),
  port: port.describe('port of sshd on every node, if it differs from your ssh configuration'),
  jump: jump.describe(
    'jump hosts for every node, like -J of ssh: [user@]host[:port], several with commas. ' +
      'Your ssh configuration applies to them',
  ),
  identityFile: identityFile.describe('private key. By default, your ssh configuration applies'),
  knownHostsFile: form('ssh-path-invalid', isUsablePath)
    .optional()
    .describe('file with known host keys. By default, your ssh configuration applies'),
});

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

const rollout = z.strictObject({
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

const pool = z.strictObject({
  role: z.enum(roles).optional().describe('control-plane or worker'),
  labels: labels.describe('labels of each node object of the pool'),
  taints: taints.describe('taints of each node of the pool'),
  ssh: z.strictObject(sharedReach).optional().describe('SSH settings for the machines of the pool'),
  os: osSchema.optional().describe('packages and kernel settings for the nodes of the pool, in addition to spec.os'),
  containerd: containerdSchema
    .optional()
    .describe('containerd on the nodes of the pool, with precedence over spec.containerd'),
  kubelet: z
    .strictObject({
      config: configuration(
        'fields of KubeletConfiguration for the nodes of the pool, with precedence over spec.kubelet.config',
      ),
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

const node = z.strictObject({
  name: form('node-name-invalid', isNodeName).describe(
    'Kubernetes node name. If you change it, the node leaves the cluster and joins again',
  ),
  address: form('address-invalid', isIPv4Address).describe('IPv4 address that other nodes use'),
  ipv6Address: ipv6AddressSchema,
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
      ...sharedReach,
    })
    .optional()
    .describe('SSH settings for this machine, if they differ from spec.ssh'),
  apiServer: component.optional().describe('node scope: flags of the API server on this control plane'),
  controllerManager: component.optional().describe('node scope: flags of the controller manager on this control plane'),
  scheduler: component.optional().describe('node scope: flags of the scheduler on this control plane'),
  etcd: component.optional().describe('node scope: flags of the etcd member on this control plane'),
  kubelet: z
    .strictObject({
      config: configuration('fields of KubeletConfiguration for this node, with precedence over spec.kubelet.config'),
      dataDir: kubeletDataDir,
    })
    .optional()
    .describe('node scope: the kubelet of this node'),
  os: osSchema
    .optional()
    .describe('packages and kernel settings for this node, in addition to those of its pool and spec.os'),
  containerd: containerdSchema
    .optional()
    .describe('containerd on this node, with precedence over its pool and spec.containerd'),
});

const controlPlane = z.strictObject({
  certSANs: z
    .array(form('san-invalid', isCertSan))
    .default([])
    .describe('further names and addresses in the certificate of every API server'),
  schedulable: z
    .boolean()
    .default(false)
    .describe('control planes also run applications, and serve load balancers. A cluster without workers needs it'),
  certificateRenewalDays: z
    .int()
    .min(LEAST_RENEWAL_DAYS, { error: 'renewal-days-invalid' })
    .max(MOST_RENEWAL_DAYS, { error: 'renewal-days-invalid' })
    .default(RENEWAL_DAYS)
    .describe('apply renews certificates of control planes that expire within this number of days'),
  files: filesSchema
    .prefault({})
    .describe(
      'files that every control plane gets, with the files that they refer to. ' +
        'Each is a path on your workstation, or { content: TEXT }',
    ),
  apiServer: component.prefault({}).describe('cluster scope: flags of every API server'),
  controllerManager: component.prefault({}).describe('cluster scope: flags of every controller manager'),
  scheduler: component.prefault({}).describe('cluster scope: flags of every scheduler'),
  etcd: component.prefault({}).describe('cluster scope: flags of every etcd member'),
});

const kubeProxy = z.strictObject({
  mode: z
    .enum(kubeProxyModes)
    .optional()
    .describe(
      'how kube-proxy implements services. The default is iptables. ' +
        'With none, your network plugin must replace kube-proxy. A change drains one node after another',
    ),
  config: configuration('fields of KubeProxyConfiguration, which all nodes share'),
});

const monitoring = z.strictObject({
  exposeMetrics: z
    .boolean()
    .default(false)
    .describe(
      'serve the metrics of the scheduler, the controller manager, etcd and kube-proxy on all ' +
        'addresses of the nodes. The ports of etcd (2381) and kube-proxy (10249) answer without a login',
    ),
});

const proxy = z.strictObject({
  httpProxy: form('proxy-url-invalid', isProxyUrl).optional().describe('URL of the proxy for http'),
  httpsProxy: form('proxy-url-invalid', isProxyUrl).optional().describe('URL of the proxy for https'),
  noProxy: z
    .array(form('no-proxy-invalid', isNoProxyEntry))
    .default([])
    .describe(
      'names, domains, addresses and ranges that nodes reach without the proxy. kubewright adds those of the cluster',
    ),
});

const registry = z.strictObject({
  mirrors: z
    .array(form('mirror-url-invalid', isMirrorUrl))
    .default([])
    .describe(
      'URLs of mirrors, which nodes try in this order before the registry itself. ' +
        'A URL with a path must be the root of the API, so it contains /v2',
    ),
  ca: registryCaSchema,
  credentials: z
    .strictObject({
      username: form('registry-user-invalid', isRegistryUser).describe('user name for the login'),
      password: secret.describe('password or access token: { fromFile: PATH } or { fromEnv: NAME }'),
    })
    .optional()
    .describe('login of every node for this registry, also if it is the mirror of another one'),
});

const distribution = z.strictObject({
  mode: z
    .enum(['push', 'pull'])
    .default('push')
    .describe(
      'push: your workstation sends programs and images to the nodes. ' +
        'pull: each node downloads them itself, and uses only files with the planned digest',
    ),
  mirror: form('mirror-url-invalid', isMirrorUrl)
    .optional()
    .describe(
      'with pull: URL of a mirror for programs, with the paths of dl.k8s.io and github.com below it. ' +
        'For images, use spec.registries',
    ),
});

const NO_RECIPIENT = { error: 'recipient-invalid' satisfies ProblemCode };

const upload = z.strictObject({
  to: form('bucket-invalid', isBucketFolder).describe('where the backups go: s3://BUCKET or s3://BUCKET/FOLDER'),
  recipients: z
    .array(form('recipient-invalid', isAgeRecipient), NO_RECIPIENT)
    .min(1, NO_RECIPIENT)
    .describe('public keys of age (age1...). Only the owners of their secret keys can read the backups'),
  endpoint: form('store-url-invalid', isMirrorUrl).optional().describe('URL of the object store. By default, AWS'),
  region: form('region-invalid', isRegion).default('us-east-1').describe('region of the bucket'),
  credentials: z
    .strictObject({
      accessKeyId: secret.default({ fromEnv: 'AWS_ACCESS_KEY_ID' }).describe('ID of the access key'),
      secretAccessKey: secret
        .default({ fromEnv: 'AWS_SECRET_ACCESS_KEY' })
        .describe('the secret part of the access key'),
    })
    .prefault({})
    .describe('login of the control planes for the object store, each part as { fromFile: PATH } or { fromEnv: NAME }'),
});

const backup = z.strictObject({
  everyHours: z
    .int()
    .min(1, { error: 'hours-invalid' satisfies ProblemCode })
    .max(MOST_HOURS, { error: 'hours-invalid' satisfies ProblemCode })
    .default(24)
    .describe('hours between two snapshots'),
  keep: z
    .int()
    .min(1, { error: 'snapshots-invalid' satisfies ProblemCode })
    .max(MOST_SNAPSHOTS, { error: 'snapshots-invalid' satisfies ProblemCode })
    .default(7)
    .describe('number of snapshots that stay on each control plane'),
  upload: upload
    .optional()
    .describe(
      'every control plane also encrypts its snapshots and uploads them to an object store. ' +
        'Without it, they stay on its disk',
    ),
});

const spec = z.strictObject({
  kubernetes: z.strictObject({
    version: form('version-invalid', (text) => /^v?(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(text))
      .overwrite(plainVersion)
      .describe('exact release, like 1.36.3 or v1.36.3. A newer one upgrades the cluster'),
  }),
  endpoint: endpointSchema.prefault({}),
  network: network.prefault({}),
  dns: dnsSchema.prefault({}).describe('DNS inside the cluster'),
  ssh: ssh.prefault({}),
  machines: machinesSchema
    .prefault({})
    .describe('changes that kubewright may make to the operating system of the nodes. reset undoes them'),
  controlPlane: controlPlane.prefault({}),
  podSecurity: z
    .enum(['privileged', 'baseline'])
    .default('privileged')
    .describe(
      'Pod Security Standard for namespaces without labels for it. baseline rejects pods ' +
        'with access to their node, except in the namespaces of the cluster itself. Running pods stay as they are',
    ),
  kubeProxy: kubeProxy.prefault({}),
  monitoring: monitoring.prefault({}),
  kubelet: z
    .strictObject({ config: configuration('fields of KubeletConfiguration for every node'), dataDir: kubeletDataDir })
    .prefault({}),
  os: osSchema.optional().describe('packages and kernel settings for every node'),
  containerd: containerdSchema.optional().describe('containerd on every node'),
  proxy: proxy.optional().describe('HTTP proxy for the container runtime and the kubelet of every node'),
  backup: backup
    .optional()
    .describe(
      'every control plane takes snapshots of etcd by itself, and keeps the newest ones on its own disk. ' +
        'Without it, there are none',
    ),
  distribution: distribution.prefault({}),
  registries: z
    .record(form('registry-name-invalid', isRegistryName), registry)
    .default({})
    .describe('mirrors, logins and CAs for registries, by the name of the registry'),
  addons: z
    .strictObject({
      metricsServer: z
        .strictObject({
          enabled: z.boolean().default(true).describe('install metrics-server, which kubectl top needs'),
        })
        .prefault({}),
      ...addonEntriesShape,
    })
    .prefault({}),
  defaults: z
    .union([z.array(z.enum(featureNames)), z.literal(2)])
    .optional()
    .describe(
      'newer defaults that a running cluster adopts, by name. It cannot give them up again. ' +
        '`2` stands for the first eight. New clusters always get all',
    ),
  rollout: rollout.prefault({}),
  pools: z
    .record(form('pool-name-invalid', isClusterName), pool)
    .default({})
    .describe('settings for several nodes, by the name of the pool'),
  nodes: z
    .array(node)
    .min(1, { error: 'no-control-plane' satisfies ProblemCode })
    .describe('the machines, in any order'),
});

/** The schema of the cluster file. It is strict, so an unknown key is an error. */
export const clusterFileSchema = z.strictObject({
  apiVersion: z.literal('kubewright.dev/v1alpha1'),
  kind: z.literal('Cluster'),
  metadata: z.strictObject({
    name: form('cluster-name-invalid', isClusterName).describe('name of the cluster. It cannot change later'),
  }),
  spec,
});

/** A cluster file as its author writes it. */
export type ClusterFileInput = z.input<typeof clusterFileSchema>;
/** A valid cluster file with its defaults filled in. */
export type ClusterFile = z.output<typeof clusterFileSchema>;
export type NodeEntry = ClusterFile['spec']['nodes'][number];
export type PoolEntry = ClusterFile['spec']['pools'][string];
export type ProxyEntry = NonNullable<ClusterFile['spec']['proxy']>;
export type BackupEntry = NonNullable<ClusterFile['spec']['backup']>;
export type SecretEntry = z.output<typeof secret>;
export type RegistryEntry = ClusterFile['spec']['registries'][string];
export type ExtraArgs = z.output<typeof extraArgs>;

function isRange(text: string): boolean {
  return parseRange(text) !== undefined;
}
