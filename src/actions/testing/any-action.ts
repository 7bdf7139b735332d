import fc, { type Arbitrary } from 'fast-check';
import type { LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { foreign } from '../../model/foreign.ts';
import { slotId, type Content, type Slot } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import type { Action, ActionKind } from '../action.ts';
import { kubeProxyModes } from '../../model/kube-proxy-mode.ts';
import { EXAMPLE_ABOUT, EXAMPLE_BYTES } from '../../addons/testing/addon-examples.ts';
import { constant, type ClusterScoped } from '../../model/scope.ts';

/** Words that break badly quoted shell: quotes, expansions, separators, globs, options, white space. */
export const hostileWords = [
  "it's",
  '"',
  '$(touch /x)',
  '`x`',
  '${HOME}',
  ';true',
  '&',
  '|x',
  '>y',
  '*',
  '~',
  '\\',
  '-rf',
  '#',
  '!',
  'a b',
  'ä€',
  '%s%n',
  '',
  "'\\''",
];
const word = fc.oneof(
  fc.constantFrom(...hostileWords),
  fc.string({ minLength: 1, maxLength: 12, unit: 'grapheme-ascii' }),
);
const path = fc
  .array(word, { minLength: 1, maxLength: 3 })
  .map((parts) => `/etc/${parts.join('x').replaceAll('/', '-') || 'file'}`);
const node = fc.constantFrom('cp-1', 'cp-2', 'w-1');
const text = fc.constantFrom('one', 'two').map((words) => ({ text: sha256(words) }));
const slot: Arbitrary<Slot<'text'>> = fc
  .constantFrom('join-token', 'pki/etcd/ca.key')
  .map((name) => ({ slot: slotId(name), type: 'text', secret: true, shown: `the ${name}` }));
const content: Arbitrary<Content> = fc.oneof(
  text.map((only) => [only]),
  fc.tuple(text, slot, text),
  slot.map((only) => [only]),
);
const blob = fc.record({ artifact: word, sha256: fc.constantFrom('a', 'b').map(sha256), sizeBytes: fc.nat() });
const taints = fc.uniqueArray(
  fc.record({
    key: fc.constantFrom('dedicated', 'gpu'),
    value: word,
    effect: fc.constantFrom('NoSchedule', 'NoExecute'),
  }),
  {
    selector: ({ key, effect }) => `${key}:${effect}`,
    maxLength: 3,
  },
);
const updates = fc.record({
  manager: fc.constantFrom('apt', 'dnf'),
  packages: fc.array(fc.record({ name: word, from: word, to: word }, { requiredKeys: ['name', 'to'] }), {
    minLength: 1,
    maxLength: 3,
  }),
});
const encryptionKeys = ['key-0a1b2c3d', 'key-4e5f6071'];
const deadlineSeconds = fc.integer({ min: 1, max: 600 });
const workload = fc.constantFrom('kube-system/Deployment/coredns', 'kube-flannel/DaemonSet/kube-flannel-ds');

const ledgerItem: Arbitrary<LedgerItem> = fc.record({
  path,
  what: fc.constantFrom('file', 'program', 'tree', 'directory', 'unit', 'sysctl', 'secret'),
  existed: fc.boolean(),
  backup: fc.constantFrom('', sha256('c')),
  was: fc.constantFrom('file 644 root:root', 'link /usr/bin/true', 'enabled active', 'disabled inactive', '1'),
  written: fc.constantFrom([], [sha256('d')]),
  now: fc.constantFrom('absent', 'file 600 root:root', 'link /x', 'disabled inactive', '0', '12'),
  digest: fc.constantFrom('', sha256('d')),
});
// kubewright keeps no copy of an old secret, so it never restores one.
const ledgerItems = fc.uniqueArray(
  ledgerItem.filter(({ what, existed }) => what !== 'secret' || !existed),
  { selector: (item) => item.path, maxLength: 5 },
);
const fetchRef = fc.record({
  url: word,
  programs: fc.array(fc.record({ member: word, sha256: fc.constant(sha256('b')) }, { requiredKeys: ['sha256'] }), {
    minLength: 1,
    maxLength: 3,
  }),
  proxy: fc.dictionary(fc.constantFrom('http_proxy', 'no_proxy'), word),
});
const upgradedPods = fc.uniqueArray(
  fc.record({
    name: fc.constantFrom('kube-apiserver', 'etcd'),
    image: word,
    health: fc.record({ server: word, path: word }),
  }),
  {
    selector: ({ name }) => name,
    minLength: 1,
  },
);
const caState = fc.constantFrom('both', 'issued', 'new');
const saKeyState = fc.constantFrom('both', 'signing', 'new');
const oldKeys = fc.subarray(['o1d-Key_x', 'older']);
const health = fc.record({ server: word, path: word });
const names = fc.subarray(['cni0', 'flannel.1', 'KUBE-FORWARD', 'ip/nat']);

const about = fc.constant(EXAMPLE_ABOUT);
const objectRef = fc.record({ apiVersion: word, kind: word, name: word, namespace: word });
const bytes = fc.constant(EXAMPLE_BYTES);
const ofAddon = { addon: word, namespace: word, deadlineSeconds };
const ofRelease = { release: word, namespace: word, deadlineSeconds };

const byKind: { readonly [K in ActionKind]: Arbitrary<Omit<Action<K>, 'kind'>> } = {
  absent: fc.record({ path, because: word, secret: fc.boolean() }),
  'addons-upgraded': fc.record({
    images: fc.dictionary(workload, word, { minKeys: 1 }),
    config: content,
    dnsConfig: content,
    kubeProxyPatch: content,
    nodeCount: fc.nat(9),
  }),
  'addon-begun': fc.record({
    addon: word,
    about,
    pending: fc.array(objectRef),
    namespace: fc.constantFrom('plain', 'privileged'),
  }),
  'addon-object-absent': fc.record({
    ...ofAddon,
    object: objectRef,
    path: word,
    uid: word,
    unlessApplied: fc.boolean(),
    ownPods: fc.array(word),
  }),
  'addon-objects': fc.record({ ...ofAddon, objects: bytes, forces: fc.boolean(), crds: fc.array(word) }),
  'addon-ready': fc.record({ ...ofAddon, workloads: fc.array(objectRef) }),
  'addon-recorded': fc.record({
    addon: word,
    state: fc.constantFrom('applied', 'noted', 'gone'),
    about,
    digest: fc.constantFrom('0123', '89ab'),
  }),
  'helm-release': fc.record({
    ...ofRelease,
    chart: bytes,
    values: bytes,
    secretValues: bytes,
    waits: fc.boolean(),
    forces: fc.boolean(),
    deletable: fc.record({ uids: fc.array(word), allowed: fc.array(word) }),
    takesOver: fc.boolean(),
    withoutIgnored: word,
  }),
  'helm-release-absent': fc.record({
    ...ofRelease,
    crds: fc.array(word),
    hooks: fc.record({ run: fc.boolean(), jobs: fc.array(objectRef) }),
  }),
  'images-released': fc.record({ images: fc.array(word) }),
  'adoption-begun': fc.record({ record: text, manifests: fc.array(path, { maxLength: 2 }) }),
  'adoption-closed': fc.record({ how: fc.constantFrom('finished', 'undone'), hadEtcdUnit: fc.boolean() }),
  'adoption-state': fc.record({
    state: fc.constantFrom('none', 'begun', 'converted', 'undoing', 'finishing', 'finished'),
  }),
  'balancer-absent': fc.record({ path }),
  'entry-restored': fc.record({ configMap: fc.constant('kube-system/kube-proxy'), key: word }),
  'entry-server': fc.record({
    configMap: fc.constant('kube-system/kube-proxy'),
    key: word,
    to: fc.constant(constant('https://api.demo.kubewright.internal:7443')),
  }),
  'etcd-certificates': fc.record({ authority: path, authorityKey: path, config: text }),
  'etcd-joined': fc.record({ node, peerURL: word, servers: fc.array(word), image: word, config: content }),
  'etcd-lead-taken': fc.record({ member: word, server: word }),
  'etcd-learner-absent': fc.record({ node, peerURL: word, servers: fc.array(word) }),
  'etcd-pod': fc.record({ node, image: word, config: content, health }),
  'etcd-unit': fc.record({ health }),
  'kubelet-reporting': fc.record({ node, awaitsPods: fc.constant(true as const) }, { requiredKeys: ['node'] }),
  'admin-login': fc.record({ node }),
  'api-clients-restarted': fc.record({ workloads: fc.uniqueArray(workload, { minLength: 1 }), digest: word }),
  'node-reporting': fc.record({ node }),
  'api-serving': fc.record({ node, address: fc.constantFrom('10.0.0.1', 'fd00::1'), server: word }),
  'ca-rotation-ended': fc.record({ node }),
  'cas-proven': fc.record({
    state: caState,
    apiServers: fc.array(fc.record({ url: word })),
    kubelets: fc.array(
      fc.record({ node, url: word, isSelfSigned: fc.constant(true as const) }, { requiredKeys: ['node', 'url'] }),
    ),
  }),
  'certificates-renewed': fc.record(
    {
      node,
      components: fc.array(
        fc.record({ name: fc.constantFrom('kube-scheduler', 'etcd'), health: fc.record({ server: word, path: word }) }),
      ),
      days: fc.constantFrom(30, 300),
      areWritten: fc.constant(true as const),
    },
    { requiredKeys: ['node', 'components'] },
  ),
  'certificates-written': fc.record({ node }),
  'component-settings': fc.record({
    component: fc.constantFrom('kube-scheduler', 'etcd'),
    path,
    content: text,
    was: fc.record({ sha256: fc.constant(sha256('c')), text: word }),
    command: fc.array(word),
    health: fc.record({ server: word, path: word }),
  }),
  'config-map-entry': fc.record({
    configMap: fc.constantFrom('kube-system/kubeadm-config', 'kube-public/cluster-info'),
    key: fc.constantFrom('ClusterConfiguration', 'config.conf', "a'b"),
    was: word.map(foreign),
    text: word.map((words) => words as ClusterScoped<string>),
    content: text,
    patch: text,
    kept: text,
    keptAs: fc.constant('kept'),
  }),
  'control-plane-cas': fc.record({
    node,
    state: caState,
    components: fc.array(
      fc.record({
        name: fc.constantFrom('kube-controller-manager', 'etcd'),
        health: fc.record({ server: word, path: word }),
      }),
    ),
    given: fc.array(fc.record({ file: fc.constantFrom('ca.crt', 'etcd/ca.key'), slot })),
  }),
  'control-plane-marked': fc.record({ node }),
  'control-plane-retired': fc.record({ node }),
  'controllers-restarted': fc.record({ node, health }),
  'component-running': fc.record({
    component: fc.constantFrom('etcd', 'kube-scheduler'),
    command: fc.array(word, { minLength: 1 }),
  }),
  'pods-kept': fc.record({ node, expected: fc.array(word) }),
  'pods-noted': fc.record({ node }),
  'settings-back': fc.record({ node, labels: fc.dictionary(fc.constantFrom('disk', 'rack'), word), taints }),
  'settings-kept': fc.record({ node, labels: fc.dictionary(fc.constantFrom('disk', 'rack'), word), taints }),
  'dns-address': fc.record({ address: fc.constantFrom('10.96.0.3', '10.96.0.53'), config: content }),
  'dns-settings': fc.record({
    changes: fc.array(word, { minLength: 1 }),
    corefile: fc.record({ text: word, content: text, was: word }),
    patch: text,
    replicas: fc.integer({ min: 1, max: 9 }),
    fields: fc.constantFrom('', 'replicas'),
    isProven: fc.boolean(),
  }),
  'departed-nodes': fc.record({
    nodes: fc.dictionary(fc.constantFrom('cp-1', 'w-1'), fc.constantFrom('10.0.0.1', '10.0.0.2'), { minKeys: 1 }),
  }),
  'endpoint-absent': fc.record({ node, address: fc.constantFrom('10.0.0.1', 'fd00::1') }),
  'etcd-alone': fc.record({ node, others: fc.subarray(['cp-2', 'cp-3']), directory: path }),
  'etcd-set-aside': fc.record({ node, directory: path }),
  'encryption-key': fc.record({ path }),
  'encryption-keys': fc.record(
    {
      path,
      keys: fc.subarray(encryptionKeys, { minLength: 1 }),
      given: fc.record({ name: fc.constantFrom(...encryptionKeys), slot }),
    },
    { requiredKeys: ['path', 'keys'] },
  ),
  'encryption-secret': fc.record(
    { key: fc.constantFrom(...encryptionKeys), slot, from: path },
    { requiredKeys: ['key', 'slot'] },
  ),
  'etcd-alarm-absent': fc.constant({}),
  'etcd-compacted': fc.constant({}),
  'address-free': fc.record({ address: node, interface: node }),
  'address-given-up': fc.record({ node }),
  'address-handed-over': fc.record({ node }),
  'address-served': fc.record({ address: node }),
  'etcd-handed-over': fc.record({ node }),
  'etcd-defragmented': fc.record({ node }),
  'endpoint-answers': fc.record({ host: word, port: fc.nat(), authority: text }),
  'node-set-aside': fc.record({
    node,
    role: fc.constantFrom('control-plane', 'worker'),
    directory: fc.constant('/var/lib/kubewright/kept/x'),
    unknownPods: fc.constant(['shop/cart-1']),
  }),
  'etcd-saved': fc.record({
    node,
    name: fc.constant('before-1.37.2-etcd-3.6.8'),
    keepsOnly: fc.constant('before-1.37.2-'),
  }),
  'etcd-restored': fc.record({
    node,
    peerURL: node.map((name) => `https://${name}.example:2380`),
    image: word,
    backup: fc.constantFrom('a', 'b').map(sha256),
    blob,
    sizeBytes: fc.nat(),
    key: slot,
    bumpRevisions: fc.integer({ min: 1 }),
    waitingPods: fc.subarray(['default/b', 'default/a-1', 'shop/web']),
  }),
  file: fc.record({
    path,
    mode: fc.constantFrom('600', '644'),
    owner: fc.constant('root:root'),
    content,
    was: fc.oneof(
      fc.constant({ absent: true } as const),
      fc.record({ sha256: fc.constant(sha256('c')), text: word }),
      fc.constant({ hidden: true, isAsWanted: false } as const),
    ),
  }),
  'given-back': fc.record({ items: ledgerItems }),
  images: fc.record(
    {
      archive: word,
      blob,
      images: fc.uniqueArray(fc.record({ name: word, digest: fc.constant('sha256:1') }), {
        selector: ({ name }) => name,
        minLength: 1,
        maxLength: 3,
      }),
      isPulled: fc.constant(true as const),
    },
    { requiredKeys: ['archive', 'blob', 'images'] },
  ),
  'control-plane-schedulable': fc.record({ node, isSchedulable: fc.boolean() }),
  'kube-proxy-due': fc.record({ mode: fc.constantFrom(...kubeProxyModes) }),
  'kube-proxy-replaced': fc.record({ node }),
  'kube-proxy-rules': fc.record({ mode: fc.constantFrom(...kubeProxyModes), image: word }),
  'kube-proxy-switched': fc.record({ node }),
  'kubeadm-addon': fc.record({ addon: fc.constantFrom('coredns', 'kube-proxy'), config: content }),
  'kubeadm-init': fc.record({ node, config: content }),
  'kubeadm-join': fc.record({
    node,
    role: fc.constantFrom('control-plane', 'worker'),
    config: content,
    firstImages: fc.array(word, { maxLength: 2 }),
  }),
  'kubeadm-manifest': fc.record({
    component: fc.constantFrom('kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'),
    config: content,
  }),
  'kubeadm-reset': fc.record({ node, endsCluster: fc.boolean() }),
  'kubeadm-upgraded': fc.record({
    node,
    version: fc.constantFrom('v1.36.3', 'v1.37.2'),
    isFirst: fc.boolean(),
    pods: upgradedPods,
    config: content,
  }),
  'upgrade-proven': fc.record({ node, version: fc.constantFrom('v1.36.3', 'v1.37.2'), pods: upgradedPods }),
  'kubeconfig-server': fc.record(
    {
      path,
      from: word,
      to: word,
      reader: fc.constantFrom(
        { unit: 'kubelet.service', healthz: '127.0.0.1:10248' },
        { unit: 'kubelet.service', healthz: '' },
        { program: 'kube-scheduler' },
      ),
    },
    { requiredKeys: ['path', 'from', 'to'] },
  ),
  'kubelet-addresses': fc.record({
    addresses: fc.dictionary(node, fc.constantFrom('10.0.0.1', 'fd00::1')),
    approver: fc.constant('approver.service'),
  }),
  'kubelet-cas': fc.record(
    {
      node,
      state: caState,
      given: slot,
      certificates: fc.record({ client: slot, serving: slot }, { requiredKeys: ['client'] }),
      proxy: fc.record({ unit: fc.constant('proxy.service'), ca: path }),
    },
    { requiredKeys: ['node', 'state', 'proxy'] },
  ),
  'kubelet-certificate': fc.record({ node, address: fc.constantFrom('10.0.0.1', 'fd00::1'), deadlineSeconds }),
  'kubelet-client-certificate': fc.record({ node, certificate: slot }),
  'kubelet-key': fc.record({ node, slot }),
  'kubelet-prepared': fc.record({ node, config: content }),
  'kubelet-settings': fc.record({
    node,
    path,
    content: text,
    was: fc.record({ sha256: fc.constant(sha256('c')), text: word }),
  }),
  'kubelet-signature': fc.record(
    { node, publicKey: slot, slot, serves: fc.constantFrom('10.0.0.1', 'fd00::1') },
    { requiredKeys: ['node', 'publicKey', 'slot'] },
  ),
  'kubelet-version': fc.record({ node, version: fc.constantFrom('v1.36.3', 'v1.37.2') }),
  'ledger-closed': fc.record({ stays: fc.subarray(['packages', 'a lock']), keeps: fc.subarray(['c0']) }),
  'leftovers-cleared': fc.record({
    links: fc.subarray(['cni0', 'flannel.1']),
    directories: fc.subarray(['/var/lib/etcd/lost+found']),
  }),
  'member-absent': fc.record({ node, peerURL: node.map((name) => `https://${name}.example:2380`) }),
  mode: fc.record({ path, mode: fc.constantFrom('600', '700') }),
  module: fc.record({ name: word }),
  'new-cas': fc.constant({}),
  'new-sa-key': fc.constant({}),
  'network-cleared': fc.record({ links: names, chains: names, tables: fc.subarray(['ip/nat', 'ip6/filter']) }),
  'node-absent': fc.record({ node }),
  'node-drained': fc.record({ node }),
  'node-out-of-service': fc.record({ node }),
  'node-returned': fc.record({ node }),
  'node-registered': fc.record({ node, hasFlannel: fc.boolean() }),
  'node-settings': fc.record(
    {
      node,
      labels: fc.dictionary(fc.constantFrom('disk', 'zone'), word),
      taints,
      dropLabels: fc.subarray(['old', 'older']),
      dropTaints: fc.subarray([
        'node-role.kubernetes.io/control-plane:NoSchedule',
        'node-role.kubernetes.io/control-plane:NoExecute',
      ]),
      dropsAnnotations: fc.constant(true as const),
    },
    { requiredKeys: ['node', 'labels', 'taints', 'dropLabels', 'dropTaints'] },
  ),
  'node-stopped': fc.record({
    units: fc.subarray(['kubelet.service', 'b@x.service'], { minLength: 1 }),
    items: ledgerItems,
    others: fc.subarray(['moby/a1', 'my.own/b-2']),
  }),
  'daemon-pods-ready': fc.record({ node, workloads: fc.array(workload, { maxLength: 3 }), deadlineSeconds }),
  'nodes-ready': fc.record({ nodes: fc.subarray(['cp-1', 'cp-2', 'w-1'], { minLength: 1 }), deadlineSeconds }),
  objects: fc.record({ title: word, objects: text, digestHolder: workload, digest: fc.constantFrom('0123', '89ab') }),
  packages: fc.record({
    manager: fc.constantFrom('apt', 'dnf'),
    names: fc.subarray(['socat', 'haproxy'], { minLength: 1 }),
    keepOff: fc.subarray([{ package: 'haproxy', unit: 'haproxy.service' }]),
  }),
  'peer-certificate': fc.record({
    node,
    names: fc.subarray(['cp-1', 'localhost', '10.0.0.11'], { minLength: 1 }),
    temporary: fc.subarray(['10.0.0.81', '10.0.0.82']),
    others: fc.subarray(['10.0.0.12', '10.0.0.13']),
  }),
  'connections-forgotten': fc.record({ node, address: fc.constantFrom('10.0.0.1', '10.0.0.2') }),
  'place-secret': fc.record({ path, slot }),
  'pod-cas': fc.record({ node }),
  'pod-tokens': fc.record({ node, oldKeys }),
  'port-certificates': fc.record({
    node,
    address: fc.constantFrom('10.0.0.1', 'fd00::1'),
    ports: fc.array(
      fc.record(
        { port: fc.constantFrom(6443, 2379), certificate: path, client: path },
        { requiredKeys: ['port', 'certificate'] },
      ),
      { minLength: 1, maxLength: 2 },
    ),
  }),
  program: fc.record({ path, version: word, blob, fetch: fetchRef }, { requiredKeys: ['path', 'version', 'blob'] }),
  'published-cas': fc.record({ isLast: fc.boolean() }),
  'read-files': fc.record({ title: word, files: fc.array(fc.record({ path, slot }), { minLength: 1, maxLength: 3 }) }),
  'rolled-out': fc.record({ workload, deadlineSeconds }),
  'sa-key-rotation-ended': fc.record({ node }),
  'sa-keys': fc.record({
    node,
    state: saKeyState,
    accepted: content,
    next: fc.record({ key: slot, publicKey: slot }),
    health,
  }),
  'sa-keys-proven': fc.record(
    { state: saKeyState, apiServers: fc.array(word), next: slot },
    { requiredKeys: ['state', 'apiServers'] },
  ),
  'secret-tokens': fc.record({ oldKeys }),
  'secrets-encrypted': fc.record({ key: fc.constantFrom(...encryptionKeys) }),
  'serving-names': fc.record({
    names: fc.subarray(['api.example', '10.0.0.9'], { minLength: 1 }),
    certificate: path,
    key: path,
    authority: path,
    authorityKey: path,
    was: fc.constant(sha256('c')),
    config: text,
    shownAt: word,
  }),
  'shared-entry': fc.record({
    configMap: fc.constantFrom('kube-system/kubeadm-config', 'kube-system/kubelet-config'),
    key: fc.constantFrom('ClusterConfiguration', "a'b"),
    text: word.map((words) => words as ClusterScoped<string>),
    content: text,
    was: fc.constant(sha256('c')),
  }),
  'static-pod': fc.record(
    {
      component: fc.constantFrom('kube-apiserver', 'etcd'),
      path,
      mode: fc.constantFrom('600', '644'),
      owner: fc.constant('root:root'),
      content: text,
      was: fc.record({ sha256: fc.constant(sha256('c')), text: word }),
      flags: fc.subarray(['--advertise-address=10.0.0.1', "--x='$(y)"]),
      kill: word,
    },
    { requiredKeys: ['component', 'path', 'mode', 'owner', 'content', 'was', 'flags'] },
  ),
  'firewall-rules': fc.record({
    firewall: fc.constantFrom('ufw', 'firewalld'),
    add: fc.subarray(['2379/tcp from 10.0.0.1', 'forward to 10.244.0.0/16']),
    remove: fc.subarray(['6443/tcp from 10.0.0.9']),
  }),
  selinux: fc.record({ want: fc.constantFrom('labelled', 'permissive') }),
  'data-folder': fc.record({ path }),
  'runtime-restarted': fc.record(
    { inputs: fc.array(path, { maxLength: 2 }), before: fc.oneof(text, fc.constant('absent' as const)) },
    { requiredKeys: ['inputs'] },
  ),
  'kubelet-back': fc.record({ node }),
  'node-cordon': fc.record({ node, isCordoned: fc.boolean() }),
  reboot: fc.record({ bootId: word, isOptional: fc.constant(true as const) }, { requiredKeys: ['bootId'] }),
  'reboots-noted': fc.record({
    nodes: fc.array(fc.record({ node, bootId: word }, { requiredKeys: ['node'] }), { minLength: 1, maxLength: 3 }),
  }),
  'updates-downloaded': updates,
  'updates-installed': updates,
  'sysctl-restored': fc.record({ name: word }),
  'swap-off': fc.constant({}),
  sysctl: fc.record({ name: fc.constantFrom('net.ipv4.ip_forward', 'vm.overcommit'), value: word }),
  'token-create': fc.record({ slot, minutes: fc.integer({ min: 1, max: 60 }) }),
  'token-generate': fc.record({ slot }),
  'tokens-revoked': fc.constant({}),
  'tokens-read': fc.constant({}),
  'tokens-absent': fc.record({ ids: fc.subarray(['aaaaaa', 'bbbbbb'], { minLength: 1 }) }),
  unit: fc.record({
    unit: fc.constantFrom('a.service', 'b@x.service'),
    want: fc.constantFrom('running', 'enabled'),
    inputs: fc.subarray(['/etc/a', '/etc/b']),
    onChange: fc.constantFrom('restart', 'reload'),
  }),
  'unit-absent': fc.record({
    unit: fc.constantFrom('a.service', 'b@x.service'),
    files: fc.subarray(['/etc/a', '/etc/b']),
  }),
  'objects-absent': fc.record({ title: word, workload, others: fc.constant(['configmap/x', 'clusterrole/y']) }),
  'workload-restarted': fc.record({ workload, digest: fc.constantFrom('0123', '89ab') }),
  'workload-variables-absent': fc.record({
    workload,
    variables: fc.subarray(['HTTP_PROXY', 'no_proxy'], { minLength: 1 }),
  }),
};

/** Any action of one kind, with values that break careless scripts. */
export function anyAction(kind: ActionKind): Arbitrary<Action> {
  const fields: Arbitrary<object> = byKind[kind];
  return fields.map((rest) => ({ kind, ...rest }) as Action);
}
