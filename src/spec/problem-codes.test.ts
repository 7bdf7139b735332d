import { describe, expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { problemCodes, type ProblemCode } from './problem-codes.ts';
import { clusterText, controlPlane, loadOptions, unmark, worker } from './testing/cluster-texts.ts';
import { addonCases } from './testing/addon-problem-cases.ts';
import { componentCases } from './testing/component-problem-cases.ts';
import { nodeCases } from './testing/node-problem-cases.ts';
import { flags, kubelet, kubeProxy, nodeKubelet, spec, network, dns, nodes } from './testing/problem-texts.ts';

const TOO_MANY_BYTES = 8 * 1024 * 1024 + 1;
const HOST_KEY = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}`;
const NESTED = 65;

const registry = (text: string, name = 'r.example.com'): string =>
  clusterText({ spec: `registries: { ${name}: { ${text} } }` });
const password = (text: string): string => registry(`credentials: { username: ops, password: ${text} }`);

const endpoint = (setting: string): string => clusterText({ spec: `endpoint: { ${setting} }` });

const dual = (ranges: string, ...addresses: readonly string[]): string =>
  clusterText({
    spec: `network: { ipv6: { ${ranges} } }`,
    nodes: addresses.map((address, index) => controlPlane(index + 1, `ipv6Address: ${address}`)),
  });

const RECIPIENT = 'age14up96v5x6a8u7yr8un4m54ycdzafveydj704x8j45nvc9qw4naes7e57du';
/** Settings for uploads, with others that are right. */
const upload = (settings: string): string =>
  clusterText({
    spec: `backup: { upload: { ${Object.entries({ to: 's3://backups', recipients: `[${RECIPIENT}]` })
      .flatMap(([key, value]) => (settings.startsWith(key) ? [] : [`${key}: ${value}`]))
      .concat(settings)
      .join(', ')} } }`,
  });

/** A file for each code. `¦` marks the expected position of the problem. */
const cases: Readonly<Record<ProblemCode, readonly string[]>> = {
  'file-empty': ['¦', '¦# nothing but a comment\n', '¦~\n'],
  'file-too-large': [`¦${'#'.repeat(TOO_MANY_BYTES)}`, `¦${'#'.repeat(2 * TOO_MANY_BYTES)}`],
  'file-several-documents': [`${clusterText()}¦---\nkind: Cluster\n`],
  'file-too-deep': [`${'['.repeat(NESTED - 1)}¦[`],
  'yaml-syntax': ['metadata: { name: demo\n¦'],
  'yaml-tab': ['spec:\n¦\tnodes: []\n'],
  'yaml-pasted': ['¦```yaml\nkind: Cluster\n```\n', clusterText({ metadata: 'name:¦\u00A0demo' })],
  'yaml-duplicate-key': [clusterText({ metadata: 'name: demo\n  ¦name: other' })],
  'yaml-alias': [
    clusterText({ metadata: 'name: ¦*other' }),
    clusterText({ metadata: '&m { name: ¦*m }' }),
    clusterText({ metadata: '{ <<: ¦demo }' }),
  ],
  'yaml-tag': [clusterText({ metadata: 'name: !!str ¦demo' }), clusterText({ metadata: 'name: !secret ¦demo' })],
  'yaml-key': ['? ¦[a]\n: b\n', clusterText({ metadata: 'name: demo\n  ¦__proto__: {}' })],

  'key-unknown': [
    clusterText({ spec: '¦netwrk: {}' }),
    clusterText({ spec: '¦podCIDR: 10.244.0.0/16' }),
    nodes(controlPlane(1, '¦pol: storage')),
  ],
  'key-missing': [
    nodes('{ ¦name: cp-1, address: 10.0.0.11 }').replace('¦name', '{MARK}name').replace('{ {MARK}', '¦{ '),
  ],
  'type-wrong': [
    clusterText({ spec: 'controlPlane: { certSANs: ¦k8s.example.com }' }),
    flags('¦event-ttl:'),
    nodes(controlPlane(1), '¦cp-2'),
  ],
  'value-not-allowed': [
    nodes('{ name: cp-1, address: 10.0.0.11, role: ¦master }'),
    clusterText({ spec: 'endpoint: { mode: ¦vip }' }),
  ],
  'string-needed': [
    clusterText({ version: '¦1.36' }),
    nodes(worker('labels: { disk: ¦1 }')),
    nodes(worker('labels: { ¦disk: }')),
  ],
  'interpolation-refused': [
    clusterText({ metadata: 'name: ¦${CLUSTER}' }),
    clusterText({ metadata: "name: ¦'{{ name }}'" }),
  ],
  'secret-value': [
    flags('service-account-issuer: ¦abcdef.0123456789abcdef'),
    clusterText({ spec: 'ssh:\n  identityFile: ¦|\n    -----BEGIN OPENSSH PRIVATE KEY-----\n    abc' }),
  ],

  'cluster-name-invalid': [
    clusterText({ metadata: 'name: ¦Demo' }),
    clusterText({ metadata: `name: ¦${'a'.repeat(41)}` }),
  ],
  'node-name-invalid': [
    nodes('{ name: ¦cp_1, address: 10.0.0.11, role: control-plane }'),
    nodes('{ name: ¦10.0.0.11, address: 10.0.0.11, role: control-plane }'),
  ],
  'node-name-duplicate': [nodes(controlPlane(1), '{ name: ¦cp-1, address: 10.0.0.12, role: worker }')],
  'address-invalid': [
    nodes('{ name: cp-1, address: ¦10.0.0.256, role: control-plane }'),
    nodes('{ name: cp-1, address: ¦cp-1.example.com, role: control-plane }'),
  ],
  'address-unusable': [
    nodes('{ name: cp-1, address: ¦127.0.0.1, role: control-plane }'),
    nodes('{ name: cp-1, address: ¦224.0.0.1, role: control-plane }'),
  ],
  'address-duplicate': [nodes(controlPlane(1), '{ name: w-1, address: ¦10.0.0.11, role: worker }')],

  'version-invalid': [clusterText({ version: '¦v1.36' }), clusterText({ version: '¦latest' })],
  'version-unknown': [clusterText({ version: '¦1.30.9' })],

  ...addonCases,
  ...nodeCases,
  'range-invalid': [network('podCIDR: ¦10.244.0.0'), network('serviceCIDR: ¦fd00::/108')],
  'range-host-bits': [network('podCIDR: ¦10.244.1.0/16')],
  'network-host-bits': [clusterText({ spec: 'machines: { nodeNetworks: [¦10.0.0.5/24] }' })],
  'node-networks-missing': [
    clusterText({
      spec: 'machines: { firewall: ¦open }',
      nodes: [
        controlPlane(1),
        ...Array.from({ length: 50 }, (_, index) => `{ name: w-${index}, address: 10.0.1.${index + 1}, role: worker }`),
      ],
    }),
  ],
  'range-reserved': [network('podCIDR: ¦127.0.0.0/16')],
  'range-size': [
    network('podCIDR: ¦10.244.0.0/25'),
    network('serviceCIDR: ¦10.96.0.0/29'),
    network('serviceCIDR: ¦172.0.0.0/8'),
  ],
  'ranges-overlap': [network('podCIDR: 10.96.0.0/12, serviceCIDR: ¦10.100.0.0/16'), network('podCIDR: ¦10.96.0.0/12')],
  'range-over-node': [
    nodes('{ name: cp-1, address: ¦10.244.0.11, role: control-plane }'),
    nodes('{ name: cp-1, address: ¦10.96.0.11, role: control-plane }'),
  ],
  'pod-range-too-small': [network('podCIDR: ¦10.244.0.0/23')],
  'max-pods-over-range': [network('nodePodPrefix: ¦26'), kubelet('maxPods: ¦300'), nodeKubelet('maxPods: ¦300')],

  'node-prefix-invalid': [network('nodePodPrefix: ¦29')],

  'package-invalid': [spec('os: { packages: [¦haproxy-] }'), spec('pools: { a: { os: { packages: [¦--purge] } } }')],
  'module-invalid': [nodes(controlPlane(1, 'os: { modules: [¦nbd max_part=8] }'))],
  'sysctl-invalid': [spec('os: { sysctls: { ¦swappiness: 1 } }'), spec('os: { sysctls: { ¦net.//.x: 1 } }')],
  'sysctl-value-invalid': [
    spec('os: { sysctls: { vm.swappiness: ¦true } }'),
    spec('os: { sysctls: { vm.swappiness: ¦"1\\nkernel.panic = 0" } }'),
  ],
  'sysctl-managed': [spec('os: { sysctls: { vm.overcommit_memory: ¦2 } }')],
  'sysctl-of-kube-proxy': [spec('os: { sysctls: { ¦net.netfilter.nf_conntrack_max: 1000000 } }')],
  'runtime-name-invalid': [spec('containerd: { runtimes: { ¦Kata_1: {} } }')],
  'containerd-config-invalid': [spec('containerd: { config: ¦"[debug" }')],
  'containerd-config-version': [
    spec('containerd: { config: ¦"version = 2" }'),
    spec(`containerd: { config: ¦"[plugins.'io.containerd.grpc.v1.cri'.containerd]" }`),
  ],
  'containerd-config-managed': [spec(`pools: { a: { containerd: { config: ¦"root = '/data'" } } }`)],
  'allowed-address-invalid': [
    spec('kubelet: { allowedAddresses: [¦any] }'),
    spec('kubelet: { allowedAddresses: [¦"10.0.0.1\\nUser=a"] }'),
  ],
  'ipv6-prefix-invalid': [spec('network: { ipv6: { nodePodPrefix: ¦128 } }')],
  'mirror-not-listed': [spec('registries: { docker.io: { unverifiedMirrors: [¦"https://a.example"] } }')],
  'kube-vip-invalid': [spec('endpoint: { kubeVip: { image: ¦"a b" } }')],
  'data-dir-invalid': [spec('containerd: { dataDir: ¦data }'), spec('kubelet: { dataDir: ¦/data/../etc }')],
  'data-dir-taken': [
    spec('controlPlane: { etcd: { dataDir: ¦/var/lib } }'),
    spec('containerd: { dataDir: ¦/var/lib }'),
    spec('containerd: { dataDir: /data }\nkubelet: { dataDir: ¦/data/kubelet }'),
  ],
  'ca-invalid': [registry('ca: ¦ca.pem')],

  'no-control-plane': [
    clusterText({ nodes: [worker('labels: {}')] }).replace('nodes:', '¦nodes:'),
    clusterText({ nodes: [] }).replace('nodes:', 'nodes: ¦[]'),
  ],
  'control-planes-even': [nodes(controlPlane(1), controlPlane(2)).replace('nodes:', '¦nodes:')],
  'no-schedulable-node': [nodes(controlPlane(1)).replace('nodes:', '¦nodes:')],
  'control-planes-many': [
    nodes(...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((number) => controlPlane(number))).replace('nodes:', '¦nodes:'),
  ],

  'san-invalid': [clusterText({ spec: 'controlPlane: { certSANs: [k8s.example.com, ¦"https://k8s.example.com"] }' })],
  'san-of-node': ['10.0.0.21', 'w-1'].map((san) =>
    clusterText({ spec: `controlPlane: { certSANs: [¦${san}] }`, nodes: [controlPlane(1), worker('labels: {}')] }),
  ),
  'san-of-control-plane': [
    clusterText({ spec: 'controlPlane: { certSANs: [¦10.0.0.11] }' }),
    clusterText({ spec: 'controlPlane: { certSANs: [¦cp-2] }' }),
  ],
  'ipv6-range-invalid': [
    dual('podCIDR: ¦10.0.0.0/16', '"2001:db8::1"'),
    dual('serviceCIDR: ¦"fd00::/129"', '"2001:db8::1"'),
  ],
  'ipv6-address-invalid': [dual('', '¦"fe80::1%eth0"'), dual('', '¦10.0.0.11')],
  'ipv6-address-missing': [clusterText({ spec: 'network: { ipv6: {} }', nodes: [`¦${controlPlane(1)}`] })],
  'ipv6-address-unused': [nodes(controlPlane(1, '¦ipv6Address: "2001:db8::1"'))],
  'kube-proxy-needed': [clusterText({ spec: 'kubeProxy: { mode: ¦none }' })],
  'calico-endpoint-local': [spec('network: { plugin: calico }\nkubeProxy: { mode: ¦none }')],
  'plugin-api-one-node': [
    spec('network: { plugin: cilium }\naddons: { charts: { cilium: { values: { k8sServiceHost: ¦10.0.0.11 } } } }'),
  ],
  'plugin-api-virtual': [
    spec(
      'network: { plugin: cilium }\nendpoint: { virtualAddress: 10.0.0.100 }\n' +
        'addons: { charts: { cilium: { values: { k8sServiceHost: ¦10.0.0.100 } } } }',
    ),
  ],
  'plugin-value-contradicts': [
    spec('network: { plugin: cilium, mtu: 1400 }\naddons: { charts: { cilium: { values: { MTU: ¦1500 } } } }'),
  ],
  'plugin-untested': [clusterText({ version: '¦1.37.2', spec: 'network: { plugin: cilium }' })],
  'ipvs-deprecated': [spec('kubeProxy: { mode: ¦ipvs }')],
  'kube-proxy-config-unused': [
    kubeProxy('¦ipvs: { strictARP: true }'),
    clusterText({ spec: 'kubeProxy: { mode: nftables, config: { ¦iptables: { masqueradeAll: true } } }' }),
    clusterText({ spec: 'kubeProxy: { mode: none, config: { ¦iptables: { masqueradeAll: true } } }' }),
  ],

  'virtual-address-invalid': [endpoint('virtualAddress: ¦10.0.0.100/24'), endpoint('virtualAddress: ¦k8s.example.com')],
  'virtual-address-unusable': [
    endpoint('virtualAddress: ¦127.0.0.1'),
    endpoint('virtualAddress: ¦10.96.0.5'),
    ...['10.0.0.96/28', '10.0.0.90-10.0.0.100'].map((pool) =>
      spec(`endpoint: { virtualAddress: ¦10.0.0.100 }\naddons: { loadBalancer: { addresses: [${pool}] } }`),
    ),
  ],
  'virtual-address-unserved': [
    clusterText({
      spec: 'endpoint: { virtualAddress: 10.0.0.100 }',
      nodes: [controlPlane(1, 'apiServer: { extraArgs: { bind-address: ¦10.0.0.11 } }')],
    }),
  ],
  'kube-vip-unserved': [
    spec(
      'endpoint: { kubeVip: { image: a/b:1, env: { address: 10.0.0.100, cp_enable: true } } }\n' +
        'controlPlane: { apiServer: { listenOn: ¦node-address } }',
    ),
  ],
  'external-invalid': [
    'https://k8s.example.com',
    '*.example.com',
    'k8s.example.com:0',
    'k8s.example.com:65536',
    '[cafe]',
  ].map((text) => endpoint(`external: ¦"${text}"`)),
  'endpoint-of-node': [endpoint('virtualAddress: ¦10.0.0.21'), endpoint('external: ¦cp-1:443')],

  ...componentCases,
  'label-invalid': [nodes(worker('labels: { ¦a/b/c: x }')), nodes(worker('labels: { disk: ¦"very fast" }'))],
  'label-reserved': [
    nodes(worker('labels: { ¦node-role.kubernetes.io/control-plane: "" }')),
    nodes(worker('labels: { ¦kubernetes.io/hostname: x }')),
    nodes(worker('labels: { ¦kubewright.dev/a: x }')),
  ],
  'taint-invalid': [nodes(worker('taints: [¦dedicated]')), nodes(worker('taints: [¦"a=b:Never"]'))],
  'taint-reserved': [
    nodes(worker('taints: [¦"node-role.kubernetes.io/control-plane:NoSchedule"]')),
    nodes(worker('taints: [¦"node.kubernetes.io/unreachable:NoExecute"]')),
  ],
  'taint-duplicate': [nodes(worker('taints: ["a=b:NoSchedule", ¦"a=c:NoSchedule"]'))],

  'name-prefix-invalid': [clusterText({ spec: 'otherWorkers: { namePrefix: ¦spot-*, network: 10.0.8.0/24 }' })],
  'pool-name-invalid': [clusterText({ spec: 'pools: { ¦Storage: { role: worker } }' })],
  'max-unavailable-invalid': [
    clusterText({ spec: 'rollout: { workers: { maxUnavailable: ¦0 } }' }),
    clusterText({ spec: 'pools: { storage: { maxUnavailable: ¦150% } }' }),
  ],
  'pool-unknown': [nodes(controlPlane(1), '{ name: w-1, address: 10.0.0.21, pool: ¦storage }')],
  'proxy-url-invalid': [
    clusterText({ spec: 'proxy: { httpProxy: ¦"http://ops:secret@proxy:3128" }' }),
    clusterText({ spec: 'proxy: { httpsProxy: ¦proxy:3128 }' }),
    clusterText({ spec: 'proxy: { httpsProxy: ¦"http://proxy:3128/path" }' }),
  ],
  'proxy-empty': [clusterText({ spec: '¦proxy: { noProxy: [10.0.0.0/8] }' })],
  'no-proxy-invalid': [
    clusterText({ spec: 'proxy: { httpProxy: "http://proxy:3128", noProxy: [10.0.0.0/8, ¦"a b"] }' }),
  ],
  'registry-name-invalid': [registry('mirrors: []', '¦library'), registry('mirrors: []', '¦"https://r.example.com"')],
  'mirror-unused': [clusterText({ spec: 'distribution: { ¦mirror: "https://mirror.example.com" }' })],
  'mirror-without-v2': [
    registry('mirrors: ["https://a.example.com", "https://a.example.com/v2/hub", ¦"https://a.example.com/hub"]'),
  ],
  'mirror-url-invalid': [
    clusterText({ spec: 'distribution: { mode: pull, mirror: ¦"mirror" }' }),
    registry('mirrors: [¦mirror.example.com]'),
    registry('mirrors: [¦"https://ops:secret@mirror.example.com"]'),
  ],
  'registry-user-invalid': [registry('credentials: { username: ¦"a:b", password: { fromEnv: A } }')],
  'secret-written': [password('¦hunter2'), password('¦12345'), upload('credentials: { secretAccessKey: ¦hunter2 }')],
  'secret-reference': [
    upload('credentials: { accessKeyId: ¦{} }'),
    password('¦{}'),
    password('¦{ fromEnv: A, fromFile: a }'),
  ],
  'ssh-file-missing': [
    clusterText({ spec: 'ssh: { identityFile: ¦/none/key }' }),
    clusterText({ spec: 'ssh: { knownHostsFile: ¦/none/hosts }' }),
  ],
  'secret-missing': [password('{ fromEnv: ¦UNSET }'), upload('credentials: { secretAccessKey: { fromEnv: ¦UNSET } }')],
  'secret-path-invalid': [password('{ fromFile: ¦"" }'), password('{ fromFile: ¦~ops/a }')],
  'secret-variable-invalid': [password('{ fromEnv: ¦a-b }')],

  'lifetime-days-invalid': ['59', '119', '3651', '179, certificateRenewalDays: 90'].map((days) =>
    clusterText({ spec: `controlPlane: { certificateLifetimeDays: ¦${days} }` }),
  ),
  'renewal-days-invalid': ['29', '301'].map((days) =>
    clusterText({ spec: `controlPlane: { certificateRenewalDays: ¦${days} }` }),
  ),
  'hours-invalid': [
    clusterText({ spec: 'backup: { everyHours: ¦-1 }' }),
    upload('region: eu').replace('backup: {', 'backup: { everyHours: ¦0,'),
  ],
  'bucket-invalid': [
    upload('to: ¦https://s3.example.com/backups'),
    upload('to: ¦s3://Backups'),
    upload('to: ¦s3://backups/a/../b'),
    upload('to: ¦s3://key:word@backups'),
  ],
  'recipient-invalid': [
    upload('recipients: ¦[]'),
    upload('recipients: [¦ssh-ed25519 AAAA]'),
    // One changed letter.
    upload(`recipients: [${RECIPIENT}, ¦${RECIPIENT.replace('14up', '14uq')}]`),
  ],
  'store-url-invalid': [upload('endpoint: ¦s3.example.com'), upload('endpoint: ¦ftp://s3.example.com')],
  'seconds-invalid': [
    clusterText({ spec: 'rollout: { drain: { timeoutSeconds: ¦0 } }' }),
    clusterText({ spec: 'rollout: { conditionTimeoutSeconds: ¦86401 }' }),
  ],
  'condition-invalid': [
    'Ready',
    'delete',
    '"jsonpath=.status.phase=Running"',
    '"jsonpath={.a}{end}"',
    '"jsonpath={.a}==b"',
    `"jsonpath={.a}='b'"`,
  ].map((state) => clusterText({ spec: `rollout: { conditions: [{ resource: pods, for: ¦${state} }] }` })),
  'condition-object-invalid': [
    'resource: ¦--all',
    'resource: pods, name: ¦a/b',
    'resource: pods, selector: ¦"a;b"',
  ].map((objects) => clusterText({ spec: `rollout: { conditions: [{ ${objects}, for: condition=Ready }] }` })),
  'region-invalid': [upload('region: ¦"eu central"'), upload('region: ¦cn-north-1')],
  'snapshots-invalid': [clusterText({ spec: 'backup: { keep: ¦0 }' }), clusterText({ spec: 'backup: { keep: ¦169 }' })],
  'port-invalid': [
    clusterText({ spec: 'ssh: { port: ¦65536 }' }),
    nodes(controlPlane(1, 'ssh: { port: ¦0 }')),
    nodes(controlPlane(1, 'ssh: { port: ¦65536 }')),
    clusterText({ spec: 'pools: { a: { ssh: { port: ¦70000 } } }' }),
  ],
  'nodes-from-unfit': [clusterText({ spec: 'nodesFrom: ¦nodes.json', nodes: [] })],
  'nodes-twice': [clusterText({ spec: 'nodesFrom: ¦nodes.json' })],
  'ssh-user-invalid': [
    clusterText({ spec: 'ssh: { user: ¦ops@bastion }' }),
    nodes(controlPlane(1, 'ssh: { user: ¦"-l" }')),
  ],
  'ssh-host-invalid': [
    nodes(controlPlane(1, 'ssh: { host: ¦root@cp-1.example.com }')),
    nodes(controlPlane(1, 'ssh: { host: ¦-oProxyCommand=x }')),
  ],
  'ssh-host-key-invalid': [
    'SHA256:abc',
    'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAA',
    HOST_KEY.replace('ed25519', 'rsa'),
  ].map((key) => nodes(controlPlane(1, `ssh: { hostKey: ¦"${key}" }`))),
  'ssh-jump-unused': [spec(`ssh: { jump: ops@gate, jumpHostKeys: { ¦ops@gate: ${HOST_KEY} } }`)],
  'ssh-jump-invalid': [
    clusterText({ spec: 'ssh: { jump: ¦"bastion -v" }' }),
    nodes(controlPlane(1, 'ssh: { jump: ¦"bastion -v" }')),
    clusterText({ spec: 'pools: { a: { ssh: { jump: ¦"ops@bastion:0" } } }' }),
  ],
  'ssh-path-invalid': [
    clusterText({ spec: 'ssh: { identityFile: ¦~ops/.ssh/id }' }),
    clusterText({ spec: 'ssh: { knownHostsFile: ¦"" }' }),
  ],
};

describe.each(Object.entries(cases))('%s', (code, texts) => {
  it.each(texts)('is reported at its place (%#)', (marked) => {
    const { text, line, column } = unmark(marked);
    const result = loadCluster(text, 'cluster.yaml', loadOptions);
    const problems = result.ok ? result.warnings : result.problems;
    const places = problems
      .filter((problem) => problem.code === code)
      .map((problem) => `${problem.line}:${problem.column}`);
    expect(places, JSON.stringify(problems, null, 1)).toContain(`${line}:${column}`);
  });
});

it.each([
  password('hunter2'),
  password('[hunter2]'),
  password('{ value: hunter2 }'),
  clusterText({ spec: 'proxy: { httpProxy: "http://ops:hunter2@proxy:3128" }' }),
])('repeats no secret that stands in the file (%#)', (text) => {
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  expect(result.ok ? [] : result.problems).not.toEqual([]);
  expect(JSON.stringify(result)).not.toContain('hunter2');
});

it('says for every code what, why and what to write', () => {
  for (const [code, { meaning, why, fix }] of Object.entries(problemCodes)) {
    for (const words of [meaning, why, fix]) expect(words, code).toMatch(/^\S.*[^.\s]$/);
  }
});

it.each([
  [
    spec('rollout: { drain: { timeoutSeconds: 1.5 } }'),
    'timeoutSeconds is 1.5, not a whole number -> write a whole number',
  ],
  [dns('clusterDNS: 169.254.25.10'), 'clusterDNS is "169.254.25.10", not a list -> write a list'],
  [
    kubelet('systemReserved: { cpu: 1 }'),
    'KubeletConfiguration field systemReserved has 1 for "cpu", not text -> put it in quotes: "1"',
  ],
])('reports a wrong type once, and names the right one (%#)', (text, words) => {
  const result = loadCluster(text, 'cluster.yaml', loadOptions);
  expect(result.ok ? [] : result.problems.map(({ message, fix }) => `${message} -> ${fix}`)).toEqual([words]);
});
