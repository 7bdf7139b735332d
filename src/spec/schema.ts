import * as z from 'zod';
import { KEY_TYPES, LIFETIME_DAYS, RENEWAL_DAYS, USUAL_KEY_TYPE } from '../model/certificates.ts';
import { featureNames } from '../model/features.ts';
import { kubeProxyModes } from '../model/kube-proxy-mode.ts';
import { ALL_NODES, isFilterEntry } from '../model/kubelet-filter.ts';
import { ON_NODE_ADDRESS } from '../model/listen-on.ts';
import { plainVersion } from '../util/plain-version.ts';
import { endpointSchema, filesSchema } from './access-schema.ts';
import { addonSpecsShape } from './addons-schema.ts';
import { backup } from './backup-schema.ts';
import { companyCaSchema } from './company-ca-schema.ts';
import { dnsSchema } from './dns-schema.ts';
import { machinesSchema, otherWorkersSchema } from './machines-schema.ts';
import { network } from './network-schema.ts';
import { node, pool, rollout, ssh } from './nodes-schema.ts';
import type { ProblemCode } from './problem-codes.ts';
import { distribution, proxy, registry } from './registry-schema.ts';
import type { secret } from './secret-schema.ts';
import { clusterContainerdSchema, dataDirSchema, osSchema } from './system-schema.ts';
import { isRegistryName } from './url-forms.ts';
import { isCertSan, isClusterName, isUsablePath } from './value-forms.ts';
import { component, configuration, form, kubeletArgs, kubeletDataDir, type extraArgs } from './value-schemas.ts';

/** `verify` reports certificates that expire earlier. */
const LEAST_RENEWAL_DAYS = 30;
/** kubeadm issues certificates for a year. With more days, every run would renew them. */
const MOST_RENEWAL_DAYS = 300;

const etcdDataDir = dataDirSchema.describe(
  'folder for the data of etcd on control planes that join. /var/lib/etcd becomes a link to it',
);

const etcdVersion = z
  .string()
  .optional()
  .describe(
    "a patch release of the minor version of etcd that Kubernetes needs. Without it: the one that runs, else the one in the lock file or the bundle, else kubewright's default",
  );

const allowedAddresses = z
  .array(form('allowed-address-invalid', (word) => word === ALL_NODES || isFilterEntry(word)))
  .optional()
  .describe(
    'with this list, a kubelet exchanges packets only with its own node, the control planes, the pods, and these addresses and CIDRs. nodes stands for all nodes. It needs cgroup v2',
  );

const listenOn = z
  .enum([ON_NODE_ADDRESS])
  .optional()
  .describe('on each node, it listens only on the address of that node. This replaces an address for all nodes');
const listener = component.extend({ listenOn });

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
    .describe('the timer and apply renew certificates of control planes that expire within this number of days'),
  certificateLifetimeDays: z
    .int()
    .min(LIFETIME_DAYS.least, { error: 'lifetime-days-invalid' })
    .max(LIFETIME_DAYS.most, { error: 'lifetime-days-invalid' })
    .optional()
    .describe(
      'days for which new certificates of control planes are valid, at least twice certificateRenewalDays. Without it, a year',
    ),
  keyType: z
    .enum(KEY_TYPES)
    .default(USUAL_KEY_TYPE)
    .describe('type of the keys that kubeadm makes for control planes. A change counts for later joins and renewals'),
  ca: companyCaSchema,
  clusterInfo: z
    .enum(['public', 'private'])
    .optional()
    .describe(
      'private: nobody reads the ConfigMap kube-public/cluster-info anonymously, also after an upgrade or a restore. Without this key, a cluster keeps what it has, and a new one has public',
    ),
  files: filesSchema
    .prefault({})
    .describe(
      'files that every control plane gets, with the files that they refer to. Each is a path on your workstation, or { content: TEXT }',
    ),
  apiServer: listener.prefault({}).describe('cluster scope: settings of every API server'),
  controllerManager: listener.prefault({}).describe('cluster scope: settings of every controller manager'),
  scheduler: listener.prefault({}).describe('cluster scope: settings of every scheduler'),
  etcd: component
    .extend({ dataDir: etcdDataDir, version: etcdVersion })
    .prefault({})
    .describe('cluster scope: settings of every etcd member'),
});

const kubeProxy = z.strictObject({
  mode: z
    .enum(kubeProxyModes)
    .optional()
    .describe(
      'how kube-proxy implements services. The default is iptables. With none, your CNI plugin must replace kube-proxy. A change drains one node after another',
    ),
  config: configuration('fields of KubeProxyConfiguration, which all nodes share'),
});

const monitoring = z.strictObject({
  exposeMetrics: z
    .boolean()
    .default(false)
    .describe(
      'serve the metrics of the scheduler, the controller manager, etcd and kube-proxy on all addresses of the nodes. The ports of etcd (2381) and kube-proxy (10249) answer without authentication',
    ),
});

const spec = z.strictObject({
  kubernetes: z
    .strictObject({
      version: form('version-invalid', (text) => /^v?((0|[1-9]\d*)\.){2}(0|[1-9]\d*|0-rc\.\d)$/.test(text))
        .overwrite(plainVersion)
        .describe('exact release, like 1.36.3 or v1.36.3. A newer one upgrades the cluster'),
    })
    .describe('the release of Kubernetes'),
  endpoint: endpointSchema
    .prefault({})
    .describe('how nodes and clients reach the API: proxy, virtual IP or load balancer'),
  network: network.prefault({}).describe('the CNI plugin, and the CIDRs of pods and services'),
  cloudProvider: z
    .literal('external', { error: 'cloud-provider-invalid' satisfies ProblemCode })
    .optional()
    .describe(
      'with external, a node takes pods only after your cloud controller has initialised it. It cannot change later',
    ),
  dns: dnsSchema.prefault({}).describe('DNS inside the cluster'),
  ssh: ssh.prefault({}).describe('how your workstation logs in to the nodes'),
  machines: machinesSchema
    .prefault({})
    .describe('changes that kubewright may make to the operating system of the nodes. reset undoes them'),
  controlPlane: controlPlane.prefault({}).describe('flags, files and certificates of the control planes'),
  podSecurity: z
    .enum(['privileged', 'baseline'])
    .optional()
    .describe(
      'Pod Security Standard for namespaces without labels for it. baseline rejects pods with access to their node, except in the namespaces of the cluster itself. Running pods stay as they are. By default, baseline in new clusters without their own admission file, and privileged in others',
    ),
  kubeProxy: kubeProxy.prefault({}).describe('mode and configuration of kube-proxy'),
  monitoring: monitoring.prefault({}).describe('access to the metrics of Kubernetes components'),
  kubelet: z
    .strictObject({
      config: configuration('fields of KubeletConfiguration for every node'),
      extraArgs: kubeletArgs,
      dataDir: kubeletDataDir,
      allowedAddresses,
      listenOn,
    })
    .prefault({})
    .describe('configuration and flags of every kubelet'),
  os: osSchema.optional().describe('packages, files, CAs, host names and kernel settings for every node'),
  containerd: clusterContainerdSchema.optional().describe('containerd on every node'),
  proxy: proxy.optional().describe('HTTP proxy for the container runtime and the kubelet of every node'),
  backup: backup
    .optional()
    .describe(
      'every control plane takes snapshots of etcd by itself, and keeps the newest ones on its own disk. Without this key, it takes one a day, and keeps up to 7 as far as the disk has room',
    ),
  distribution: distribution.prefault({}).describe('how binaries and images reach the nodes, and mirrors for them'),
  registries: z
    .record(form('registry-name-invalid', isRegistryName), registry)
    .default({})
    .describe('mirrors, credentials and CAs for registries, by the name of the registry'),
  addons: z
    .strictObject({
      metricsServer: z
        .strictObject({
          enabled: z.boolean().default(true).describe('install metrics-server, which kubectl top needs'),
        })
        .prefault({})
        .describe('the built-in metrics-server'),
      ...addonSpecsShape,
    })
    .prefault({})
    .describe('software that apply installs in the cluster: presets, charts and manifests'),
  defaults: z
    .union([z.array(z.enum(featureNames)), z.literal(2)])
    .optional()
    .describe(
      'newer defaults to turn on in a running cluster, by name. Once all nodes have one, you cannot turn it off again. `2` stands for the first eight. New clusters always get all',
    ),
  rollout: rollout.prefault({}).describe('batches, drains and your own commands when nodes are changed'),
  pools: z
    .record(form('pool-name-invalid', isClusterName), pool)
    .default({})
    .describe('settings for several nodes, by the name of the pool'),
  otherWorkers: otherWorkersSchema
    .optional()
    .describe(
      'workers that others join, for example an autoscaler. Their kubelets get serving certificates, and machines.firewall admits their network',
    ),
  nodesFrom: form('ssh-path-invalid', isUsablePath)
    .optional()
    .describe(
      'file with the nodes, instead of spec.nodes: a list in JSON or YAML, or the text of tofu output -json with the output kubewright_nodes',
    ),
  nodes: z
    .array(node)
    .min(1, { error: 'no-control-plane' satisfies ProblemCode })
    .describe('the machines, in any order. Required without spec.nodesFrom'),
});

/** The schema of the cluster file. It is strict, so an unknown key is an error. */
export const clusterFileSchema = z.strictObject({
  apiVersion: z.literal('kubewright.dev/v1alpha1').describe('version of the file format'),
  kind: z.literal('Cluster').describe('type of the document'),
  metadata: z
    .strictObject({
      name: form('cluster-name-invalid', isClusterName).describe('name of the cluster. It cannot change later'),
    })
    .describe('the identity of the cluster'),
  spec: spec.describe('the nodes and settings of the cluster'),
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
