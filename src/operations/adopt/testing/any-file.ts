import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { minors } from '../../../catalogue/catalogue.ts';
import { kubernetes136 } from '../../../catalogue/kubernetes-1.36.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../../model/control-plane-components.ts';
import type { FieldType } from '../../../model/flag-type.ts';
import { loadCluster } from '../../../spec/load-cluster.ts';
import { apiVersionOf } from '../../../spec/testing/cluster-texts.ts';
import type { Fields } from '../../../util/fields.ts';
import { mergeTrees } from '../../../util/merge-trees.ts';

const VERSION = '1.36.3';
const { flags, fields } = kubernetes136.settings;

const NODES = {
  'cp-1': { address: '10.0.0.11', role: 'control-plane' },
  'cp-2': { address: '10.0.0.12', role: 'control-plane' },
  'w-1': { address: '10.0.0.21', role: 'worker' },
} as const;

/** A valid file has these keys below `spec`. `nodes` is a map by name, so that settings can be merged. */
export function fileText({ nodes, ...spec }: Fields): string {
  const listed = Object.entries(mergeTrees(NODES, (nodes ?? {}) as Fields));
  const all = listed.map(([name, node]) => ({ name, ...(node as object) }));
  const head = { apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'demo' } };
  return stringify(
    { ...head, spec: { kubernetes: { version: VERSION }, ...spec, nodes: all } },
    { aliasDuplicateObjects: false },
  );
}

/** The values that one key may get. The first valid one counts. */
type Choice = readonly Fields[];

const at = (path: string, ...values: readonly unknown[]): Choice =>
  values.map((value) => path.split('.').reduceRight<unknown>((inner, key) => ({ [key]: inner }), value) as Fields);

/** `adopt` writes no password into a file. The other flag has no effect without encryption, which brings it anyway. */
const NOT_KEPT = ['storage-driver-password', 'encryption-provider-config-automatic-reload'];

function flagValues(name: string): readonly string[] {
  if (NOT_KEPT.includes(name)) return [];
  // No component starts with another one.
  return name === 'cloud-provider' ? ['external'] : ['7', '70s', 'true'];
}

const FIELD_VALUES: Partial<Record<FieldType, readonly unknown[]>> = {
  text: ['70s', '7'],
  number: [7],
  boolean: [true],
  'list of text': [['a']],
};
const fieldsAt = (path: string, kind: keyof typeof fields): readonly Choice[] =>
  Object.entries(fields[kind]).map(([name, type]) => at(`${path}.${name}`, ...(FIELD_VALUES[type] ?? [])));

/** Every flag and field of the release, for all nodes and for one. The loader decides which of them a file can have. */
const OF_PROGRAMS: readonly Choice[] = [
  ...controlPlaneComponents.flatMap((component) =>
    flags[CONTROL_PLANE_PROGRAMS[component]].map((name) =>
      ['controlPlane', 'nodes.cp-2'].flatMap((level) =>
        at(`${level}.${component}.extraArgs.${name}`, ...flagValues(name)),
      ),
    ),
  ),
  ...['', 'nodes.w-1.'].flatMap((level) => [
    ...flags.kubelet.map((name) => at(`${level}kubelet.extraArgs.${name}`, ...flagValues(name))),
    ...fieldsAt(`${level}kubelet.config`, 'KubeletConfiguration'),
  ]),
  ...fieldsAt('kubeProxy.config', 'KubeProxyConfiguration'),
];

const inline = (key: string, content: object): Choice =>
  at(`controlPlane.files.${key}`, { content: stringify({ apiVersion: apiVersionOf(key), ...content }) });

const OF_KEYS: readonly Choice[] = [
  ...controlPlaneComponents.flatMap((component) => [
    at(`controlPlane.${component}.resources`, { requests: { cpu: 0.3 }, limits: { memory: '512Mi' } }),
    at(`controlPlane.${component}.env`, { GOGC: 50, EMPTY: '' }),
    at(`nodes.cp-2.${component}.resources`, { requests: { memory: '200M' }, limits: { cpu: 1 } }),
    at(`nodes.cp-2.${component}.env`, { GOGC: 70, OWN: NODES['cp-2'].address }),
  ]),
  at('controlPlane.apiServer.env', { HTTPS_PROXY: 'http://proxy.example.com:3128', NO_PROXY: '10.0.0.11/24,.svc' }),
  ...['controlPlane.apiServer', 'controlPlane.scheduler', 'kubelet'].map((key) =>
    at(`${key}.listenOn`, 'node-address'),
  ),
  at('controlPlane.apiServer.extraArgs', { 'oidc-issuer-url': 'https://id.example.com', 'oidc-client-id': 'a' }),
  at('controlPlane.apiServer.extraArgs.audit-log-path', '/var/log/audit/api.log'),
  at('controlPlane.apiServer.extraArgs.service-account-issuer', ['https://a.example.com', 'https://b.example.com']),
  at('nodes.cp-2.controllerManager.extraArgs.bind-address', NODES['cp-2'].address),
  at('nodes.w-1.kubelet.config.kubeReservedCgroup', '/daemons'),
  at('controlPlane.certSANs', ['203.0.113.7', 'k8s.example.com']),
  at('controlPlane.schedulable', true),
  at('controlPlane.keyType', 'ECDSA-P256'),
  at('controlPlane.certificateLifetimeDays', 200),
  at('controlPlane.clusterInfo', 'private'),
  inline('auditPolicy', { kind: 'Policy', rules: [{ level: 'Metadata' }] }),
  inline('scheduler', { kind: 'KubeSchedulerConfiguration' }),
  inline('authorization', {
    kind: 'AuthorizationConfiguration',
    authorizers: ['Node', 'RBAC'].map((type) => ({ type, name: type.toLowerCase() })),
  }),
  at('network', { podCIDR: '10.128.0.0/14', nodePodPrefix: 23 }),
  at('dns.domain', 'example.internal'),
  at('dns.clusterDNS', ['10.96.0.11']),
  at('dns.cache', true),
  at('kubeProxy.mode', 'nftables'),
  at('kubelet.config', { serializeImagePulls: false, evictionHard: { 'memory.available': '200Mi' } }),
  at('registries', { 'docker.io': { mirrors: ['https://mirror.example.com'] } }),
  at('monitoring.exposeMetrics', true),
  at('podSecurity', 'baseline'),
  at('backup', {}),
  at('machines.swap', 'disable'),
  at('otherWorkers', { namePrefix: 'spot-', network: '10.0.8.0/24' }),
  at('os', { packages: ['jq'], modules: ['iscsi_tcp'], files: { '/etc/a.conf': { content: 'a' } } }),
  [{ pools: { a: { os: { packages: ['nfs-common'] } } }, nodes: { 'w-1': { pool: 'a' } } }],
];

function isValid(spec: Fields): boolean {
  const options = { minors, home: '/', readFile: () => ({ why: 'no such file' }), whyMissing: () => undefined };
  const result = loadCluster(fileText(spec), 'cluster.yaml', options);
  // With such a value, no node would run.
  return result.ok && result.warnings.every(({ code }) => code !== 'field-value-rejected');
}

const specOf = (choices: readonly Choice[]): Fields =>
  choices.reduce<Fields>((spec, choice) => choice.map((each) => mergeTrees(spec, each)).find(isValid) ?? spec, {});

/** The keys of any valid file, for `fileText`. `ca` is a value for `controlPlane.ca`. */
export function anySpecWith(ca: Fields): fc.Arbitrary<Fields> {
  const ofKeys = fc.shuffledSubarray([...OF_KEYS, at('controlPlane.ca', ca)]);
  const ofPrograms = fc.array(fc.constantFrom(...OF_PROGRAMS), { maxLength: 30, size: 'max' });
  return fc.tuple(ofKeys, ofPrograms).map((choices) => specOf(choices.flat()));
}
