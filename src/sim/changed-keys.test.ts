import { rootCertificates } from 'node:tls';
import { beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { changeRows } from '../render/change-rows.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { sha256 } from '../util/sha256.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';
import { clusterFileJsonSchema } from '../spec/cluster-file-json-schema.ts';
import { keysBelow, type KeySchema } from '../spec/explain/find-key.ts';

/** Lines that start with this belong to the worker. */
const NODE = 'node: ';
const fileOf = (text: string) =>
  text.startsWith(NODE)
    ? fileWith('', [controlPlane(1), workerLine(1, text.slice(NODE.length))])
    : fileWith(text, [controlPlane(1), workerLine(1)]);

const plain = fileOf('');
const deployed = new SimWorld(plain.cluster, new VirtualClock());
beforeAll(async () => void (await applyOn(deployed, plain)));
beforeEach(() => void vi.stubEnv('OLD', 'hunter1').stubEnv('NEW', 'hunter2'));

const RECIPIENT = 'age14up96v5x6a8u7yr8un4m54ycdzafveydj704x8j45nvc9qw4naes7e57du';
const OTHER_RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const file = (fields: string): string => `os: { files: { /etc/a: { ${fields} } } }`;
const registry = (fields: string): string => `registries: { r.io: { ${fields} } }`;
const MIRROR = 'mirrors: ["https://m.io"]';
const login = (variable: string): string => `credentials: { username: ops, password: { fromEnv: ${variable} } }`;
const ca = (index: number): string => `ca: ${JSON.stringify(rootCertificates[index])}`;
const upload = (name: string, variable: string): string =>
  `backup: { upload: { to: "s3://bucket/${name}", endpoint: "https://s.io", region: ${name}, ` +
  `recipients: [${RECIPIENT}], ` +
  `credentials: { accessKeyId: { fromEnv: OLD }, secretAccessKey: { fromEnv: ${variable} } } } }`;

/** The lines of the plan, the new file, and the file that the cluster has. */
const CASES: readonly (readonly [lines: readonly string[], after: string, before?: string])[] = [
  [['os.packages: not set -> jq'], 'os: { packages: [jq] }'],
  [
    ['spec.otherWorkers.namePrefix: not set -> spot-', 'spec.otherWorkers.network: not set -> 10.0.8.0/24'],
    'otherWorkers: { namePrefix: spot-, network: 10.0.8.0/24 }',
  ],
  [['os.modules: not set -> iscsi_tcp'], 'os: { modules: [iscsi_tcp] }'],
  [['os.sysctls.net.ipv4.ip_forward: not set -> 1'], 'os: { sysctls: { net.ipv4.ip_forward: 1 } }'],
  [['os.trustedCAs: not set -> '], 'os: { trustedCAs: [0.pem] }'],
  [['os.hosts[a.io]: 10.1.0.1 -> 10.1.0.2'], 'os: { hosts: { a.io: 10.1.0.2 } }', 'os: { hosts: { a.io: 10.1.0.1 } }'],
  [
    [
      'containerd.config[oom_score]: ',
      'containerd.defaultRuntime: ',
      'containerd.runtimes.a.options.B: ',
      'containerd.runtimes.a.type: ',
    ],
    'containerd: { config: "oom_score = 1", defaultRuntime: a, runtimes: { a: { options: { B: c } } } }',
  ],
  [['os.files: not set -> /etc/a'], file('content: a')],
  [['os.files[/etc/a].content changes'], file('content: b'), file('content: a')],
  [
    [
      'os.files[/etc/a].mode: 644 -> 600',
      'os.files[/etc/a].owner: root:root -> root:adm',
      'os.files[/etc/a].restart: not set -> a.service',
    ],
    file('content: a, mode: "600", owner: "root:adm", restart: a.service'),
    file('content: a'),
  ],
  [['os.files[/etc/a].secret changes'], file('secret: { fromEnv: NEW }'), file('secret: { fromEnv: OLD }')],
  [
    ['spec.registries[r.io].credentials: not set -> (not shown)'],
    registry(`${MIRROR}, ${login('NEW')}`),
    registry(MIRROR),
  ],
  [['spec.registries[r.io] changes'], registry(login('NEW')), registry(login('OLD'))],
  [['spec.registries[r.io]: (not shown) -> not set'], '', registry(login('OLD'))],
  [
    ['spec.registries[r.io].mirrors: not set -> https://m.io', 'spec.registries[r.io].ca: not set -> (not shown)'],
    registry(`${MIRROR}, ${ca(0)}, ${login('OLD')}`),
    registry(login('OLD')),
  ],
  [['spec.registries[r.io].ca changes'], registry(ca(1)), registry(ca(0))],
  [
    [
      'spec.registries[r.io].server: not set -> https://s.io',
      'spec.registries[r.io].unverifiedMirrors: not set -> https://m.io',
    ],
    registry(`${MIRROR}, server: "https://s.io", unverifiedMirrors: ["https://m.io"]`),
    registry(MIRROR),
  ],
  [
    ['spec.backup.everyHours: 1 -> 3', 'spec.backup.keep: 2 -> 4'],
    'backup: { everyHours: 3, keep: 4 }',
    'backup: { everyHours: 1, keep: 2 }',
  ],
  [['spec.backup.keep: 2 -> 7'], '', 'backup: { keep: 2 }'],
  [['spec.backup.everyHours: (not shown) -> 0'], 'backup: { everyHours: 0 }'],
  [['spec.backup.everyHours: not set -> 24', 'spec.backup.keep: not set -> 7'], '', 'backup: { everyHours: 0 }'],
  [
    ['spec.backup.upload: (not shown) -> not set', 'spec.backup.upload.credentials: (not shown) -> not set'],
    '',
    upload('one', 'OLD'),
  ],
  [
    [
      'spec.backup.upload.region: one -> two',
      'spec.backup.upload.to: https://s.io/bucket/one -> https://s.io/bucket/two',
      'spec.backup.upload.credentials changes',
    ],
    upload('two', 'NEW'),
    upload('one', 'OLD'),
  ],
  [
    ['spec.backup.upload.recipients: '],
    upload('one', 'OLD').replace(RECIPIENT, `${RECIPIENT}, ${OTHER_RECIPIENT}`),
    upload('one', 'OLD'),
  ],
  [['spec.dns.replicas: 2 -> 3'], 'dns: { replicas: 3 }', 'dns: { replicas: 2 }'],
  [
    ['spec.dns.nodeSelector: ', 'spec.dns.resources: ', 'spec.dns.tolerations: '],
    'dns: { resources: { limits: { memory: 1Gi } }, tolerations: [{ key: a, operator: Exists }], ' +
      'nodeSelector: { node-role.kubernetes.io/control-plane: "" } }',
  ],
  [['spec.dns.upstreams: 10.0.0.2 -> 10.0.0.3'], 'dns: { upstreams: [10.0.0.3] }', 'dns: { upstreams: [10.0.0.2] }'],
  [['spec.dns.stubDomains[a.io]: not set -> 10.0.0.2'], 'dns: { stubDomains: { a.io: [10.0.0.2] } }'],
  [
    ['spec.dns.extraPlugins: (not shown) -> not set', 'spec.dns.extraServers: not set -> (not shown)'],
    'dns: { extraServers: "a.io:53 {\\n  whoami\\n}" }',
    'dns: { extraPlugins: log }',
  ],
  [['spec.dns.clusterDNS: 10.96.0.10 -> 10.96.0.11'], 'dns: { clusterDNS: [10.96.0.11] }'],
  [['spec.dns.cache: false -> true'], 'dns: { cache: true }'],
  [['spec.dns.cache: true -> false'], 'dns: { cache: false }', 'dns: { cache: true }'],
  [['spec.network.mtu: not set -> 1400'], 'network: { mtu: 1400 }'],
  [['spec.network.policy: enabled -> disabled'], 'network: { policy: disabled }'],
  [['spec.network.cniPrograms: not set -> macvlan'], 'network: { cniPrograms: [macvlan] }'],
  [['spec.endpoint.workerPort: not set -> 6443'], 'endpoint: { workerPort: 6443 }'],
  [['spec.endpoint.external: not set -> a.io'], 'endpoint: { external: a.io }'],
  [['spec.controlPlane.certSANs: not set -> a.io'], 'controlPlane: { certSANs: [a.io] }'],
  [['spec.controlPlane.schedulable: false -> true'], 'controlPlane: { schedulable: true }'],
  [['spec.controlPlane.clusterInfo: public -> private'], 'controlPlane: { clusterInfo: private }'],
  [['spec.controlPlane.scheduler.extraArgs: not set -> v=3'], 'controlPlane: { scheduler: { extraArgs: { v: 3 } } }'],
  [['spec.controlPlane.keyType: RSA-2048 -> RSA-3072'], 'controlPlane: { keyType: RSA-3072 }'],
  [['spec.controlPlane.certificateLifetimeDays: 365 -> 120'], 'controlPlane: { certificateLifetimeDays: 120 }'],
  [['spec.controlPlane.certificateRenewalDays: 60 -> 300'], 'controlPlane: { certificateRenewalDays: 300 }'],
  [['spec.podSecurity: baseline -> privileged'], 'podSecurity: privileged'],
  [['spec.podSecurity: not set -> baseline'], 'podSecurity: baseline', 'podSecurity: privileged'],
  [['spec.kubeProxy.mode: iptables -> nftables'], 'kubeProxy: { mode: nftables }'],
  [['spec.kubelet.config.maxPods: not set -> 50'], 'kubelet: { config: { maxPods: 50 } }'],
  [['kubelet.extraArgs: not set -> v=3'], 'kubelet: { extraArgs: { v: 3 } }'],
  [['spec.kubelet.allowedAddresses: not set -> 10.1.0.0/24'], 'kubelet: { allowedAddresses: [10.1.0.0/24] }'],
  [
    [
      'spec.proxy.httpProxy: not set -> http://p.io:3128',
      'spec.proxy.httpsProxy: ',
      'spec.proxy.noProxy: not set -> a.io',
    ],
    'proxy: { httpProxy: "http://p.io:3128", httpsProxy: "http://p.io:3128", noProxy: [a.io] }',
  ],
  ...['apiServer', 'controllerManager'].map(
    (name) =>
      [[`spec.controlPlane.${name}.extraArgs: `], `controlPlane: { ${name}: { extraArgs: { v: 3 } } }`] as const,
  ),
  ...['apiServer', 'controllerManager', 'scheduler', 'etcd'].map(
    (name) =>
      [
        [
          `${name}.env.GOGC: not set -> 50`,
          ...['limits.cpu', 'limits.memory', 'requests.cpu', 'requests.memory'].map(
            (key) => `${name}.resources.${key}: `,
          ),
        ],
        `controlPlane: { ${name}: { env: { GOGC: 50 }, resources: ` +
          '{ requests: { cpu: 0.3, memory: 1Gi }, limits: { cpu: 1, memory: 2Gi } } } }',
      ] as const,
  ),
  [['etcd.env.GOGC: 50 -> not set'], '', 'controlPlane: { etcd: { env: { GOGC: 50 } } }'],
  [['spec.controlPlane.etcd.extraArgs: '], 'controlPlane: { etcd: { extraArgs: { log-level: warn } } }'],
  [['spec.kubeProxy.config.configSyncPeriod: '], 'kubeProxy: { config: { configSyncPeriod: 20m } }'],
  [['spec.machines.swap: not set -> disable'], 'machines: { swap: disable }'],
  [
    ['spec.addons.metricsServer.enabled: false -> true'],
    'addons: { metricsServer: { enabled: true } }',
    'addons: { metricsServer: { enabled: false } }',
  ],
  [
    ['labels.a: b -> not set', 'labels.c: not set -> d', 'taints: a:NoSchedule -> c=d:NoSchedule'],
    `${NODE}labels: { c: d }, taints: ["c=d:NoSchedule"]`,
    `${NODE}labels: { a: b }, taints: ["a:NoSchedule"]`,
  ],
];

it.for(CASES)('the plan says %j, with an effect and without secrets', async ([lines, after, before = '']) => {
  const world = copyWorld(deployed, plain.cluster);
  if (before !== '') await applyOn(world, fileOf(before));
  const { json } = await planOn(world, fileOf(after));
  expect(json.steps).not.toEqual([]);
  const shown = changeRows(json).flatMap(({ label, work }) => (label === 'setting' ? work : []));
  expect(shown).toEqual(lines.map((line): unknown => expect.stringContaining(line)));
  expect(json.settings?.filter(({ effect }) => effect === undefined)).toEqual([]);
  expect(JSON.stringify(json)).not.toMatch(new RegExp(`hunter|${sha256('hunter1').slice(0, 12)}`));
});

it.for([
  ['another key', upload('one', 'NEW'), upload('one', 'OLD'), true],
  ['another place', upload('two', 'OLD'), upload('one', 'OLD'), true],
  ['another recipient', upload('one', 'OLD').replace(RECIPIENT, OTHER_RECIPIENT), upload('one', 'OLD'), false],
  ['the first key', upload('one', 'OLD'), '', false],
] as const)('tries an upload only before a working setting goes: %s', async ([_what, after, before, isTried]) => {
  const world = copyWorld(deployed, plain.cluster);
  if (before !== '') await applyOn(world, fileOf(before));
  const { plan } = await planOn(world, fileOf(after));
  const kinds = plan.steps.find(({ id }) => id === 'cp-1/prepare')?.actions.map(({ action }) => action.kind);
  expect(kinds?.indexOf('upload-tried')).toBe(isTried ? 0 : -1);
});

/** The keys that need no case above, by the reason. Each also stands for the keys below it. */
const WITHOUT_CASE = {
  'it cannot change in a cluster, or on a node that has joined': `apiVersion kind metadata.name endpoint.mode
    cloudProvider network.plugin network.podCIDR network.nodePodPrefix network.serviceCIDR network.ipv6 dns.domain
    dns.address controlPlane.etcd.dataDir kubelet.dataDir containerd.dataDir`,
  'only rotate ca changes it': 'controlPlane.ca',
  'it only controls runs': `ssh rollout distribution nodesFrom hold maxUnavailable`,
  'the plan lists nodes, add-ons and upgrades apart from the settings': `name address ipv6Address extraAddresses role
    pool kubernetes.version defaults dns.provider addons.loadBalancer addons.gateway addons.storage addons.charts
    addons.manifests`,
  'the plan shows it under another key': `monitoring.exposeMetrics kubelet.listenOn controlPlane.apiServer.listenOn
    controlPlane.controllerManager.listenOn controlPlane.scheduler.listenOn os.files.source backup.upload.endpoint`,
  'it needs other machines or artifacts than this test has': `endpoint.virtualAddress endpoint.kubeVip kubeVip
    controlPlane.files controlPlane.etcd.version containerd.version containerd.runcVersion machines.selinux
    machines.kernelModules machines.reservedCgroups machines.firewall machines.nodeNetworks machines.apiClients`,
};

function leavesOf(schema: KeySchema, key = ''): readonly string[] {
  const below = Object.entries(keysBelow(schema));
  return below.length === 0 ? [key] : below.flatMap(([name, child]) => leavesOf(child, key ? `${key}.${name}` : name));
}

/** A key is the same in the cluster, a pool and a node. */
const shortKey = (key: string): string =>
  key
    .replace(/^spec\.(pools\.|nodes\.)?/, '')
    .replace(/^(apiServer|controllerManager|scheduler|etcd)\./, 'controlPlane.$&');

it('has a case for every key of the cluster file, or a reason against one', () => {
  const keys = [...new Set(leavesOf(clusterFileJsonSchema([])).map(shortKey))];
  const isWithin = (inner: string, outer: string): boolean => `${inner}.`.startsWith(`${outer}.`);
  const shown = CASES.flatMap(([lines]) => lines).map((line) =>
    shortKey(line.replaceAll(/\[.*?\]|(?<=runtimes)\.a|(:| changes).*/g, '')),
  );
  // These show a whole section, and say nothing about a new key in it.
  const exact = shown.filter((key) => !['os.files', 'registries', 'backup.upload'].includes(key));
  const excused = Object.values(WITHOUT_CASE).flatMap((words) => words.split(/\s+/));
  const hasCase = (key: string): boolean => exact.some((each) => isWithin(key, each) || isWithin(each, key));
  expect(keys.filter((key) => !hasCase(key) && !excused.some((each) => isWithin(key, each)))).toEqual([]);
  expect(excused.filter((each) => !keys.some((key) => isWithin(key, each) && !hasCase(key)))).toEqual([]);
});
