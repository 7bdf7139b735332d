import { describe, expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, controlPlane, loadOptions, worker } from './testing/cluster-texts.ts';
import { digestOfCluster } from '../model/cluster-digest.ts';

type Parts = Parameters<typeof clusterText>[0];

function unknownKeysOf(parts: Parts): readonly string[] {
  const result = loadCluster(clusterText(parts), 'cluster.yaml', loadOptions);
  return result.ok
    ? []
    : result.problems
        .filter(({ code }) => code === 'key-unknown' || code === 'value-not-allowed')
        .map(({ message, fix }) => `${message} -> ${fix}`);
}

const inSpec = (spec: string): Parts => ({ spec });
const inNode = (settings: string): Parts => ({ nodes: [controlPlane(1, settings)] });
const node = (text: string): Parts => ({ nodes: [controlPlane(1), text] });

describe('a wrong key is answered with the right one', () => {
  it.each([
    [
      'a port of ssh under a node',
      inNode('port: 2222'),
      'did you mean ssh.port? -> write it as spec.nodes[0].ssh.port',
    ],
    ['a user under a node', inNode('user: ops'), 'did you mean ssh.user? -> write it as spec.nodes[0].ssh.user'],
    ['a port of ssh for all', inSpec('port: 2222'), 'did you mean ssh.port? -> write it as spec.ssh.port'],
    [
      'a port under a pool',
      inSpec('pools: { edge: { port: 2222 } }'),
      'did you mean ssh.port? -> write it as spec.pools.edge.ssh.port',
    ],
    [
      'masters',
      inSpec('masters: []'),
      'did you mean nodes? -> list these machines under spec.nodes, ' +
        'each as { name: NAME, address: ADDRESS, role: control-plane }',
    ],
    ['workers', inSpec('workers: []'), 'role: worker }'],
    [
      'machines in another place',
      inNode('machines: { swap: disable }'),
      'did you mean spec.machines? -> write swap, selinux and firewall under spec.machines',
    ],
    ['hosts', inSpec('hosts: []'), 'did you mean nodes? -> list all machines under spec.nodes'],
    [
      'a port of the endpoint',
      inSpec('endpoint: { port: 6443 }'),
      'unknown key "port" -> remove it: ' +
        'the API servers always listen on port 6443, and the proxy of each node on port 7443',
    ],
    [
      'an address of the endpoint',
      inSpec('endpoint: { address: 10.0.0.9 }'),
      'unknown key "address" -> write a load balancer or DNS name as spec.endpoint.external',
    ],
    ['an endpoint of kubeadm', inSpec('controlPlaneEndpoint: 10.0.0.9:6443'), 'spec.endpoint.external'],
    [
      'a setting of the kubelet beside its configuration',
      inSpec('kubelet: { maxPods: 200 }'),
      'kubelet: { config: { FIELD: VALUE } }',
    ],
    [
      'any field of the kubelet beside its configuration',
      inSpec('kubelet: { readOnlyPort: 0 }'),
      'did you mean config.readOnlyPort? -> write it as spec.kubelet.config.readOnlyPort',
    ],
    ['a flag of etcd', inSpec('controlPlane: { etcd: { max-wals: 5 } }'), 'etcd.extraArgs.max-wals'],
    [
      'a flag beside extraArgs',
      inSpec('controlPlane: { apiServer: { event-ttl: 2h } }'),
      'write it as spec.controlPlane.apiServer.extraArgs.event-ttl',
    ],
    ['flags of the kubelet', inSpec('kubelet: { args: { v: 5 } }'), 'extraArgs'],
    ['flags of the kubelets of a pool', inSpec('pools: { a: { kubelet: { flags: {} } } }'), 'extraArgs'],
    ['the time limit of kubectl drain', inSpec('rollout: { drain: { timeout: 60 } }'), 'did you mean timeoutSeconds?'],
    ['a forced drain', inSpec('rollout: { drain: { force: true } }'), 'write podsThatStay: delete'],
    [
      'the kind of an object',
      inSpec('rollout: { conditions: [{ kind: Pod, for: condition=Ready }] }'),
      'did you mean resource?',
    ],
    ['a switch for kube-proxy', inSpec('kubeProxy: { enabled: false }'), 'write mode: none'],
    ['a switch for DNS', inSpec('dns: { disabled: true }'), 'write provider: none'],
    ['a switch for snapshots', inSpec('backup: { enabled: false }'), 'write everyHours: 0'],
    ['a switch for monitoring', inSpec('monitoring: { enabled: true }'), 'did you mean exposeMetrics?'],
    ['a switch for IPv6', inSpec('network: { ipv6: { enabled: true } }'), 'write ipv6: {}'],
    ['dual stack', inSpec('network: { dualStack: true }'), 'write ipv6: {}'],
    [
      'the interface of the virtual IP',
      inSpec('endpoint: { interface: eth0 }'),
      'each control plane uses its interface',
    ],
    ['volumes of kubeadm', inSpec('controlPlane: { apiServer: { extraVolumes: [] } }'), 'spec.controlPlane.files'],
    [
      'applications on control planes',
      inSpec('controlPlane: { allowSchedulingOnControlPlanes: true }'),
      'did you mean schedulable?',
    ],
    ['kernel modules', inSpec('pools: { a: { os: { kernelModules: [a] } } }'), 'did you mean modules?'],
    ['the type of a runtime', inSpec('containerd: { runtimes: { a: { runtime_type: b } } }'), 'write it as type'],
    ['a slip', inSpec('networks: {}'), 'did you mean network? -> write network'],
    [
      'something that nothing is like',
      inSpec('frobnicate: 1'),
      'unknown key "frobnicate" -> remove it; the keys here are kubernetes, ',
    ],
  ])('%s', (_what, parts, answer) => expect(unknownKeysOf(parts)).toContainEqual(expect.stringContaining(answer)));
});

describe('words of other tools are understood', () => {
  it.each([
    [
      'Kubespray',
      node('{ name: w-1, ansible_host: 10.0.0.21, address: 10.0.0.21, role: worker }'),
      'did you mean ssh.host?',
    ],
    ['Kubespray', node('{ name: w-1, ip: 10.0.0.21, role: worker }'), 'did you mean address?'],
    ['Kubespray', inSpec('kube_pods_subnet: 10.244.0.0/16'), 'did you mean network.podCIDR?'],
    ['Kubespray', inSpec('kube_network_plugin: calico'), 'did you mean network.plugin?'],
    ['k0sctl', node('{ name: w-1, role: worker, ssh: { address: 10.0.0.21 } }'), 'did you mean spec.nodes[1].address?'],
    [
      'k0sctl',
      worker1('ssh: { keyPath: id }'),
      'did you mean identityFile? -> write it as spec.nodes[1].ssh.identityFile',
    ],
    ['k0sctl', node('{ name: w-1, address: 10.0.0.21, role: controller }'), 'write control-plane'],
    ['k0sctl', inSpec('k0s: { version: 1.36.3 }'), 'remove it: spec.kubernetes already has this setting'],
    ['KubeOne', worker1('sshUsername: ops'), 'did you mean ssh.user?'],
    ['KubeOne', inSpec('clusterNetwork: { podSubnet: 10.244.0.0/16 }'), 'did you mean network?'],
    ['KubeOne', worker1('hostname: w-1'), 'remove it: spec.nodes[1].name already has this setting'],
    ['Talos', worker1('nodeLabels: { a: b }'), 'did you mean labels?'],
    ['Talos', inSpec('network: { podSubnets: [10.244.0.0/16] }'), 'did you mean podCIDR?'],
    ['Kubespray', worker1('containerd: { version: 2.3.9 }'), 'write it under spec.containerd, which applies to all'],
    ['Kubespray', inSpec('containerd: { runc: 1.4.5 }'), 'did you mean runcVersion?'],
    ['any', worker1('maxUnavailable: 1'), 'write it in the pool of this node'],
    ['RKE', worker1('internal_address: 10.0.0.21'), 'did you mean ssh.host?'],
    ['any', inSpec('network: { plugin: antrea }'), 'write none, and install your CNI plugin after apply'],
  ])('%s: %j', (_tool, parts, answer) => expect(unknownKeysOf(parts)).toContainEqual(expect.stringContaining(answer)));
});

function worker1(settings: string): Parts {
  return { nodes: [controlPlane(1), worker(settings)] };
}

it.each([
  ['defaults: 2', []],
  ['defaults: [audit-log, encrypted-secrets]', []],
  [
    'defaults: [audit-log, encrypt-secrets]',
    [expect.stringMatching(/^defaults "encrypt-secrets" is not .* -> write encrypted-secrets$/)],
  ],
  ['defaults: 4', [expect.stringContaining('defaults 4 is not a list of names')]],
  ['defaults: audit-log', [expect.stringContaining('-> write names in brackets')]],
])('%s', (spec, problems) => expect(unknownKeysOf(inSpec(spec))).toEqual(problems));

it.each([
  [node('{ name: e-1, address: 10.0.0.31, role: etcd }'), 'no separate machines for etcd'],
  [inSpec('podSecurity: restricted'), 'enforce=restricted'],
  [inSpec('os: { files: { /etc/hosts: { content: a } } }'), 'write your names under os.hosts'],
  [inSpec('registries: { r.example.com: { insecure: true } }'), 'mirrors: [http://HOST:PORT]'],
  [inSpec('controlPlane: { apiServer: { extraArgs: { encryption-provider-config: /a } } }'), 'encrypts the Secrets'],
])('the hint for %j leads to what its author wants', (parts, words) => {
  const result = loadCluster(clusterText(parts), 'cluster.yaml', loadOptions);
  expect(result.ok ? [] : result.problems.map(({ fix }) => fix)).toEqual([expect.stringContaining(words)]);
});

it("fields with kubewright's own values are valid, and change nothing", () => {
  const own = 'kubelet: { config: { cgroupDriver: systemd, serverTLSBootstrap: true } }';
  const [plain, repeated] = [inNode(''), { ...inNode(own), ...inSpec(own) }].map((parts) => {
    const result = loadCluster(clusterText(parts), 'cluster.yaml', loadOptions);
    return result.ok ? digestOfCluster(result.cluster) : result.problems;
  });
  expect(repeated).toBe(plain);
});

const inApiServer = (settings: string): Parts => inSpec(`controlPlane: { apiServer: { ${settings} } }`);

it.each([
  [inApiServer('requests: { cpu: 2 }'), '"requests" -> write it as resources.requests'],
  [inApiServer('extraEnvs: { GOMEMLIMIT: 7GiB }'), '"extraEnvs" -> write env: { NAME: VALUE }'],
  [inApiServer('resources: { cpu: 2 }'), '"cpu" -> move it under requests'],
  [inApiServer('replicas: 3'), '"replicas" -> remove it: kubewright has no such setting'],
  [inApiServer('certSANs: [a.io]'), 'write it as spec.controlPlane.certSANs'],
  [inSpec('controlPlane: { etcd: { certSANs: [a.io] } }'), '"certSANs" -> remove it: kubewright has no such setting'],
  [inSpec('ssh: { proxy: a.io }'), 'write it as spec.ssh.jump'],
  [inNode('kubeVip: { image: a }'), 'write it as spec.endpoint.kubeVip.image'],
  [inSpec('os: { files: { /etc/a.conf: { content: a, run: b } } }'), '"run" -> kubewright runs no command for a file'],
  [inSpec('os: { files: { /etc/a.conf: { content: a, user: b } } }'), 'owner: USER:GROUP'],
  [inSpec('registries: { r.io: { username: a } }'), 'did you mean credentials.username?'],
  [inSpec('podSecurity: restricted'), 'spec.controlPlane.files.admission'],
  [inSpec('nodeEtcHosts: []'), 'write it as spec.os.hosts'],
  [inSpec('os: { caCerts: [] }'), 'write it as spec.os.trustedCAs'],
  [inSpec('network: { dnsDomain: a.local }'), 'write it as spec.dns.domain'],
  [inSpec('podCIDR: 10.1.0.0/16'), 'write it as spec.network.podCIDR'],
  [inNode('proxy: {}'), 'write it as spec.proxy, if it may apply to the whole cluster'],
  [inNode('rloe: a'), 'did you mean role?'],
])('the hint for %j keeps the meaning', (parts, words) =>
  expect(unknownKeysOf(parts)).toEqual([expect.stringContaining(words)]),
);

it.each([
  inSpec('resources: {}'),
  inSpec('replicas: 3'),
  inSpec('controlPlane: { version: 3.6.1 }'),
  inSpec('network: { port: 8472 }'),
  inSpec('network: { gateway: 10.0.0.1 }'),
  inSpec('os: { user: ops }'),
  inSpec('dns: { hosts: { a.io: 10.0.0.1 } }'),
  inSpec('backup: { timeoutSeconds: 5 }'),
  inSpec('addons: { metricsServer: { enabled: true, nodeSelector: {} } }'),
  inNode('zone: a'),
])('suggests no key of something else for %j', (parts) =>
  expect(unknownKeysOf(parts)).toEqual([expect.stringMatching(/^unknown key "\w+" -> remove it; the keys here/)]),
);
