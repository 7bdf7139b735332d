import type { LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { foreign } from '../../model/foreign.ts';
import { constant } from '../../model/scope.ts';
import type { Slot } from '../../plan/plan.ts';
import { slotId } from '../../plan/plan.ts';
import type { Action } from '../action.ts';

const token: Slot<'text'> = { slot: slotId('join-token'), type: 'text', secret: true, shown: 'bootstrap token of this run' };
const blob = { artifact: 'kubelet', sha256: 'd1', sizeBytes: 5 };
const config = [{ text: 't1' }, token];

const item = (fields: Partial<LedgerItem> & Pick<LedgerItem, 'path' | 'what'>): LedgerItem => ({
  ...{ existed: false, backup: '', was: '', written: ['d1'], now: 'file 644 root:root', digest: 'd1' },
  ...fields,
});

const GIVEN_BACK: readonly LedgerItem[] = [
  item({ path: '/etc/crictl.yaml', what: 'file' }),
  item({ path: '/etc/hosts', what: 'file', existed: true, backup: 'd0', was: 'file 644 root:root' }),
  item({ path: '/usr/local/bin/kubectl', what: 'program', existed: true, was: 'link /opt/kubectl', now: 'link /usr/local/lib/kubewright/store/d1/kubectl', digest: '' }),
  item({ path: '/etc/containerd', what: 'directory', now: 'directory', digest: '' }),
  item({ path: '/etc/containerd/certs.d', what: 'directory', now: 'directory', digest: '' }),
  item({ path: '/var/lib/etcd', what: 'tree', existed: true, was: '0 755 root:root', now: '12 700 root:root', digest: '' }),
  item({ path: '/opt/cni', what: 'tree', now: '9', digest: '' }),
  item({ path: '/usr/libexec/kubernetes', what: 'tree', existed: true, backup: 'd2', was: '0 755 root:root', now: '1 755 root:root', digest: '' }),
  item({ path: '/proc/sys/net/ipv4/ip_forward', what: 'sysctl', existed: true, was: '0', now: '1', digest: '' }),
  item({ path: 'kubelet.service', what: 'unit', was: 'disabled inactive', now: 'enabled inactive', digest: '' }),
  item({ path: 'containerd.service', what: 'unit', was: 'enabled active', now: 'enabled inactive', digest: '' }),
];

/** One typical action of each kind. */
export const actionExamples: readonly Action[] = [
  { kind: 'absent', path: '/etc/kubernetes/super-admin.conf', because: 'a key past all RBAC', secret: true },
  { kind: 'addons-upgraded', nodeCount: 2, images: { 'kube-system/DaemonSet/kube-proxy': 'registry.k8s.io/kube-proxy:v1.37.2' }, config, corednsPatch: config },
  { kind: 'api-serving', node: 'cp-2', address: '10.0.0.12', server: 'https://10.0.0.12:6443' },
  { kind: 'certificates-renewed', node: 'cp-2', components: [{ name: 'kube-scheduler', health: { server: 'https://127.0.0.1:10259', path: '/readyz' } }] },
  { kind: 'certificates-written', node: 'cp-2' },
  {
    ...{ kind: 'component-settings', component: 'kube-scheduler', path: '/etc/kubernetes/manifests/kube-scheduler.yaml', content: { text: 't1' } },
    ...{ was: { sha256: 'd0', text: 'old\n' }, command: ['kube-scheduler', '--v=4'], health: { server: 'https://127.0.0.1:10259', path: '/readyz' } },
  },
  {
    ...{ kind: 'config-map-entry', configMap: 'kube-system/kubeadm-config', key: 'ClusterConfiguration', was: foreign('old\n'), text: constant('new\n') },
    ...{ content: { text: 't1' }, patch: { text: 't2' }, kept: { text: 't3' }, keptAs: 'kubeadm-config-before-0123456789' },
  },
  { kind: 'control-plane-marked', node: 'cp-2' },
  { kind: 'control-plane-retired', node: 'cp-2' },
  { kind: 'connections-forgotten', node: 'cp-2', address: '10.0.0.12' },
  { kind: 'endpoint-absent', node: 'cp-2', address: '10.0.0.12' },
  { kind: 'etcd-alone', node: 'cp-1', others: ['cp-2', 'cp-3'], directory: '/var/lib/kubewright/kept/etcd-3-42' },
  { kind: 'etcd-set-aside', node: 'cp-2', directory: '/var/lib/kubewright/kept/etcd-3-41' },
  { kind: 'encryption-key', path: '/etc/kubewright/api-server/encryption.json' },
  { kind: 'encryption-keys', path: '/etc/kubewright/api-server/encryption.json', keys: ['key-4e5f6071', 'key-0a1b2c3d'] },
  { kind: 'encryption-secret', key: 'key-4e5f6071', slot: token },
  { kind: 'endpoint-answers', host: 'api.demo.kubewright.internal', port: 7443, authority: { text: 't1' } },
  { kind: 'node-set-aside', node: 'cp-1', role: 'control-plane', directory: '/var/lib/kubewright/kept/before-restore-2026-01-31T120000Z', unknownPods: ['shop/cart-1'] },
  { kind: 'etcd-saved', node: 'cp-3', name: 'before-1.37.2-etcd-3.6.8', keepsOnly: 'before-1.37.2-' },
  { kind: 'etcd-alarm-absent' },
  { kind: 'etcd-compacted' },
  { kind: 'etcd-defragmented', node: 'cp-2' },
  { kind: 'etcd-handed-over', node: 'cp-2' },
  {
    ...{ kind: 'etcd-restored', node: 'cp-1', peerURL: 'https://10.0.0.11:2380', image: 'registry.k8s.io/etcd:3.6.8-0', backup: 'd3', blob, sizeBytes: 9 },
    ...{ key: token, bumpRevisions: 1_000_000_000, waitingPods: ['shop/web-1'] },
  },
  { kind: 'file', path: '/etc/hosts', mode: '644', owner: 'root:root', content: [{ text: 't1' }], was: { sha256: 'd0', text: 'old\n' } },
  { kind: 'file', path: '/etc/kubewright/ca.crt', mode: '644', owner: 'root:root', content: [token], was: { absent: true } },
  { kind: 'given-back', items: GIVEN_BACK },
  { kind: 'images', archive: 'images-node', blob, images: [{ name: 'registry.k8s.io/pause:3.10', digest: 'sha256:1' }], isPulled: true },
  {
    kind: 'images',
    archive: 'images-node',
    blob,
    images: [
      { name: 'pause:3.10', digest: 'sha256:1' },
      { name: 'flannel:1', digest: 'sha256:2' },
    ],
  },
  { kind: 'kubeadm-addon', addon: 'coredns', config },
  { kind: 'kubeadm-init', node: 'cp-1', config },
  { kind: 'kubeadm-join', node: 'cp-2', role: 'control-plane', config },
  { kind: 'kubeadm-join', node: 'w-1', role: 'worker', config },
  { kind: 'kubeadm-manifest', component: 'kube-scheduler', config },
  { kind: 'kubeadm-reset', node: 'cp-2', endsCluster: false },
  {
    ...{ kind: 'kubeadm-upgraded', node: 'cp-1', version: 'v1.37.2', isFirst: true, config },
    pods: [{ name: 'kube-apiserver', image: 'registry.k8s.io/kube-apiserver:v1.37.2', health: { server: 'https://10.0.0.11:6443', path: '/readyz' } }],
  },
  {
    ...{ kind: 'upgrade-proven', node: 'cp-1', version: 'v1.37.2' },
    pods: [{ name: 'kube-apiserver', image: 'registry.k8s.io/kube-apiserver:v1.37.2', health: { server: 'https://10.0.0.11:6443', path: '/readyz' } }],
  },
  { kind: 'kubeconfig-server', path: '/etc/kubernetes/admin.conf', from: 'https://10.0.0.11:6443', to: 'https://api.demo.kubewright.internal:7443' },
  { kind: 'kubelet-addresses', addresses: { 'cp-1': '10.0.0.11', 'w-1': '10.0.0.21' }, approver: 'approver.service' },
  { kind: 'kubelet-certificate', node: 'w-1', address: '10.0.0.21', deadlineSeconds: 180 },
  {
    kind: 'kubeconfig-server',
    path: '/etc/kubernetes/kubelet.conf',
    from: 'https://10.0.0.11:6443',
    to: 'https://10.0.0.12:6443',
    reader: { unit: 'kubelet.service', healthz: '127.0.0.1:10248' },
  },
  { kind: 'kubelet-client-certificate', node: 'w-1', certificate: token },
  { kind: 'kubelet-key', node: 'w-1', slot: token },
  { kind: 'kubelet-signature', node: 'w-1', publicKey: token, slot: token },
  {
    ...{ kind: 'port-certificates', node: 'cp-2', address: '10.0.0.12' },
    ports: [{ port: 6443, certificate: '/etc/kubernetes/pki/apiserver.crt' }],
  },
  { kind: 'kubelet-prepared', node: 'w-1', config },
  { kind: 'kubelet-version', node: 'w-1', version: 'v1.37.2' },
  { kind: 'kubelet-settings', node: 'w-1', path: '/var/lib/kubelet/config.yaml', content: { text: 't1' }, was: { sha256: 'd0', text: 'old\n' } },
  { kind: 'ledger-closed', stays: ['masked: haproxy.service (its package stays)'], keeps: [] },
  { kind: 'leftovers-cleared', links: ['cni0'], directories: ['/var/lib/etcd/lost+found'] },
  { kind: 'member-absent', node: 'cp-2', peerURL: 'https://10.0.0.12:2380' },
  { kind: 'mode', path: '/var/lib/kubelet/config.yaml', mode: '600' },
  { kind: 'module', name: 'overlay' },
  { kind: 'network-cleared', links: ['cni0', 'flannel.1'], chains: ['KUBE-FORWARD'], tables: ['ip/nat'] },
  { kind: 'node-absent', node: 'cp-2' },
  { kind: 'node-drained', node: 'w-1' },
  { kind: 'node-registered', node: 'w-1', hasFlannel: true },
  { kind: 'daemon-pods-ready', node: 'w-1', workloads: ['kube-system/DaemonSet/kube-proxy'], deadlineSeconds: 180 },
  { kind: 'departed-nodes', nodes: { 'w-1': '10.0.0.21' } },
  { kind: 'node-out-of-service', node: 'w-1' },
  { kind: 'node-reporting', node: 'cp-2' },
  { kind: 'node-returned', node: 'w-1' },
  { kind: 'node-settings', node: 'w-1', labels: { disk: 'fast' }, taints: [{ key: 'dedicated', value: 'storage', effect: 'NoSchedule' }], dropLabels: ['old'], dropTaints: [] },
  { kind: 'node-stopped', units: ['kubelet.service', 'containerd.service'], items: [], others: ['moby/a1'] },
  { kind: 'nodes-ready', nodes: ['cp-1', 'w-1'], deadlineSeconds: 180 },
  { kind: 'objects', title: 'flannel', objects: { text: 't1' }, witness: 'kube-flannel/DaemonSet/kube-flannel-ds', digest: 'd1' },
  { kind: 'packages', manager: 'apt', names: ['haproxy', 'socat'], keepOff: [{ package: 'haproxy', unit: 'haproxy.service' }] },
  { kind: 'peer-certificate', node: 'cp-1', names: ['cp-1', '10.0.0.11'], temporary: ['10.0.0.81'], others: [] },
  { kind: 'peer-certificate', node: 'cp-1', names: ['cp-1', '10.0.0.81'], temporary: [], others: ['10.0.0.82'] },
  { kind: 'place-secret', path: '/etc/kubernetes/pki/ca.key', slot: { ...token, shown: 'ca.key of the cluster' } },
  { kind: 'program', path: '/usr/local/bin/kubelet', version: '1.36.3', blob },
  {
    ...{ kind: 'program', path: '/opt/cni/bin/bridge', version: '1.9.1', blob },
    fetch: { url: 'https://github.com/plugins.tgz', programs: [{ member: 'bridge', sha256: 'd1' }], proxy: { https_proxy: 'http://proxy:3128' } },
  },
  { kind: 'read-files', title: 'the certificate authority', files: [{ path: '/etc/kubernetes/pki/ca.crt', slot: token }] },
  { kind: 'rolled-out', workload: 'kube-system/Deployment/coredns', deadlineSeconds: 60 },
  {
    ...{ kind: 'serving-names', names: ['api.demo.kubewright.internal'], certificate: '/etc/kubernetes/pki/apiserver.crt', key: '/etc/kubernetes/pki/apiserver.key' },
    ...{ authority: '/etc/kubernetes/pki/ca.crt', authorityKey: '/etc/kubernetes/pki/ca.key', was: 'd0', config: { text: 't1' }, shownAt: '10.0.0.12:6443' },
  },
  { kind: 'shared-entry', configMap: 'kube-system/kubelet-config', key: 'kubelet', text: constant('new\n'), content: { text: 't1' }, was: '0123456789ab' },
  {
    ...{ kind: 'static-pod', component: 'kube-apiserver', path: '/etc/kubernetes/manifests/kube-apiserver.yaml', mode: '600', owner: 'root:root', content: { text: 't1' } },
    ...{ was: { sha256: 'd0', text: 'old\n' }, flags: ['--advertise-address=10.0.0.12'], kill: 'it would take an address of others out of the service kubernetes' },
  },
  { kind: 'secrets-encrypted', key: 'key-4e5f6071' },
  { kind: 'sysctl', name: 'net.ipv4.ip_forward', value: '1' },
  { kind: 'token-create', slot: token, minutes: 30 },
  { kind: 'token-generate', slot: token },
  { kind: 'tokens-absent', ids: ['abcdef', 'ghijkl'] },
  { kind: 'tokens-revoked' },
  { kind: 'unit', unit: 'containerd.service', want: 'running', inputs: ['/etc/containerd/config.toml'], onChange: 'restart' },
  { kind: 'unit', unit: 'kubewright-api-proxy.service', want: 'running', inputs: [], onChange: 'reload' },
  { kind: 'unit', unit: 'kubelet.service', want: 'enabled', inputs: [], onChange: 'restart' },
  { kind: 'unit-absent', unit: 'a.service', files: ['/etc/systemd/system/a.service'] },
  { kind: 'objects-absent', title: 'flannel', workload: 'kube-flannel/DaemonSet/kube-flannel-ds', others: ['clusterrole/flannel'] },
  { kind: 'workload-restarted', workload: 'kube-system/DaemonSet/kube-proxy', digest: 'd1' },
  { kind: 'workload-variables-absent', workload: 'kube-system/DaemonSet/kube-proxy', variables: ['HTTP_PROXY', 'NO_PROXY'] },
];
