import { clusterText, controlPlane, worker } from './cluster-texts.ts';

const spec = (text: string): string => clusterText({ spec: text });
const file = (text: string): string => spec(`os: { files: { /etc/motd: { content: a, ${text} } } }`);
const further = (address: string): string =>
  clusterText({
    spec: 'endpoint: { external: "api.example.com:443" }',
    nodes: [controlPlane(1), controlPlane(2), controlPlane(3), worker(`extraAddresses: [¦"${address}"]`)],
  });
const HETZNER = 'addons: { charts: { ¦hetzner: { chart: ./hcloud-cloud-controller-manager } } }';

/** Files with problems of cloud controllers, and of files, flags and commands for nodes, by code. */
export const nodeCases = {
  'runtime-version-invalid': ['version: ¦2.5.0', 'version: ¦"2.3"', 'runcVersion: ¦v1.4.4', 'runcVersion: ¦1.4.04'].map(
    (key) => spec(`containerd: { ${key} }`),
  ),
  'cloud-provider-invalid': [spec('cloudProvider: ¦aws')],
  'cloud-provider-missing': [spec('addons: { charts: { own: { chart: ./own, cloudController: ¦true } } }')],
  'cloud-controller-unmarked': [
    spec(HETZNER),
    spec(`cloudProvider: external\n${HETZNER}`),
    spec('addons: { manifests: { ¦base: { path: ./ccm.yaml } } }'),
  ],
  'cloud-controller-missing': [spec('cloudProvider: ¦external')],
  'extra-address-invalid': ['*.example.com', 'a,DNS:b', '1.2.3'].map(further),
  'extra-address-taken': [
    '10.0.0.11',
    'cp-1',
    'kubernetes.default.svc',
    '10.96.0.1',
    '127.0.0.1',
    'api.example.com',
    'api.demo.kubewright.internal',
  ].map(further),
  'flag-hides-field': [
    spec('kubelet: { extraArgs: { ¦cpu-manager-policy: static } }'),
    spec('kubelet: { extraArgs: { ¦manifest-url-header: "a:b" } }'),
  ],
  'os-file-path-invalid': ['etc/motd', '/etc/../x', '/etc/a b', '/etc/'].map((path) =>
    spec(`os: { files: { ¦${path}: { content: a } } }`),
  ),
  'os-file-mode-invalid': ['¦0644', '¦"4755"'].map((mode) => file(`mode: ${mode}`)),
  'os-file-owner-invalid': [file('owner: ¦"0:0"')],
  'os-file-source': ['{}', '{ content: a, source: b }'].map((entry) => spec(`os: { files: { ¦/etc/motd: ${entry} } }`)),
  'os-file-untrusted': ['/usr/local/share/ca-certificates/a.crt', '/etc/pki/ca-trust/source/anchors/a.pem'].map(
    (path) => spec(`os: { files: { ¦${path}: { content: a } } }`),
  ),
  'os-hosts-invalid': [
    '¦localhost: 10.0.0.1',
    '¦api.demo.kubewright.internal: 10.0.0.1',
    '¦"a.io b.io": 10.0.0.1',
    '¦10.0.0.2: 10.0.0.1',
    'a.io: ¦b.io',
    'a.io: ¦"10.0.0.1\\n10.0.0.2"',
    'a.io: ¦[]',
    'a.io: ¦1',
  ].map((entry) => spec(`os: { hosts: { ${entry} } }`)),
  'os-file-taken': [
    '/etc/hosts',
    '/etc/kubernetes/pki/ca.crt',
    '/etc/kubernetes/manifests',
    '/etc/kubernetes/manifests/kube-vip.yml',
    '/etc/kubernetes/manifests/kube-vip.yaml',
    '/run/a',
    '/srv',
  ].map((path) => spec(`os: { files: { ¦${path}: { content: a }, /srv/a: { content: a } } }`)),
  'unit-invalid': [file('restart: ¦--all')],
  'unit-managed': [file('restart: ¦containerd')],
  'command-invalid': [spec('rollout: { beforeDrain: [{ run: ¦" " }] }')],
  'mtu-invalid': [spec('network: { mtu: ¦140 }')],
  'mtu-unusable': [spec('network: { plugin: none, mtu: ¦1400 }')],
  'dns-toleration-invalid': [spec('dns: { tolerations: [¦{ effect: NoSchedule }] }')],
};
