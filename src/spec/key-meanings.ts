import { controlPlaneComponents } from '../model/control-plane-components.ts';

/** The meaning of a key from another tool. */
export interface KeyMeaning {
  /**
   * Ends of paths in the cluster file without list positions, the most likely first.
   * Empty if kubewright needs no such setting.
   */
  readonly to: readonly string[];
  /** What to write, if the path does not explain it. */
  readonly how?: string;
  /** The meaning was written down for this very place. */
  readonly isLocal?: true;
}

const to = (...places: readonly string[]): KeyMeaning => ({ to: places });

const NODE_FORM = '{ name: NAME, address: ADDRESS, role: ROLE }';
const ALL_NODES: KeyMeaning = {
  to: ['spec.nodes'],
  how: `list all machines under spec.nodes, each as ${NODE_FORM}, ROLE being control-plane or worker`,
};
const CONTROL_PLANES: KeyMeaning = {
  to: ['spec.nodes'],
  how: `list these machines under spec.nodes, each as ${NODE_FORM.replace('ROLE', 'control-plane')}`,
};
const WORKERS: KeyMeaning = {
  to: ['spec.nodes'],
  how: `list these machines under spec.nodes, each as ${NODE_FORM.replace('ROLE', 'worker')}`,
};
const ENDPOINT: KeyMeaning = {
  to: [],
  how: 'write a load balancer or DNS name as spec.endpoint.external, or an address that the control planes hold as spec.endpoint.virtualAddress. Nodes use their own proxies',
};
const ENDPOINT_PORT: KeyMeaning = {
  to: [],
  how: 'remove it: the API servers always listen on port 6443, and the proxy of each node on port 7443',
};
const ENDPOINT_INTERFACE: KeyMeaning = {
  to: [],
  how: 'remove it: each control plane uses its interface in the network of the virtual IP',
};
const DUAL_STACK: KeyMeaning = { to: [], how: 'write ipv6: {} under spec.network, and give each node an ipv6Address' };
const ETCD_NODES: KeyMeaning = { to: [], how: 'remove it: every node with role: control-plane runs an etcd member' };
const KUBELET_FIELDS: KeyMeaning = {
  to: ['kubelet.config'],
  how: 'write kubelet: { config: { FIELD: VALUE } } with fields of KubeletConfiguration, like maxPods: 200',
};

/**
 * Meanings by key, in lower case and without "-" and "_".
 * The keys are from Kubespray, k0sctl, KubeOne, Talos, RKE and kubeadm, or are common guesses.
 */
const MEANINGS: Readonly<Record<string, KeyMeaning>> = {
  ...each(['servers', 'instances'], ALL_NODES),
  ...each(['inventory', 'all', 'children', 'k8scluster'], {
    ...ALL_NODES,
    how: `${ALL_NODES.how}. kubewright import converts an inventory of Kubespray`,
  }),
  hosts: { ...ALL_NODES, how: `${ALL_NODES.how}. Names for /etc/hosts belong under os.hosts` },
  ...each(['etchosts', 'nodeetchosts', 'extrahosts', 'extrahostentries'], to('os.hosts')),
  ...each(['cacerts', 'cacertificates', 'trustedroots', 'trustedcertificates'], to('os.trustedCAs')),
  ...each(['clusterca', 'customca', 'intermediateca', 'kubernetesca'], to('controlPlane.ca')),
  machines: {
    to: ['spec.machines'],
    how: 'write swap, selinux and firewall under spec.machines, and the list of machines under spec.nodes',
  },
  ...each(
    [
      'masters',
      'master',
      'controlplanes',
      'controlplanenodes',
      'controllers',
      'kubecontrolplane',
      'kubemaster',
      'managers',
    ],
    CONTROL_PLANES,
  ),
  ...each(['workers', 'worker', 'workernodes', 'staticworkers', 'agents', 'minions', 'kubenode', 'kubenodes'], WORKERS),
  ...each(['etcdnodes', 'etcdhosts', 'etcdmembers'], ETCD_NODES),

  ...each(['hostname', 'hostnameoverride', 'nodename', 'clustername'], to('name')),
  ...each(
    [
      'address',
      'host',
      'ip',
      'ipaddress',
      'privateip',
      'privateaddress',
      'internaladdress',
      'internalip',
      'accessip',
      'addr',
      'nodeip',
    ],
    to('nodes.address', 'nodes.ssh.host'),
  ),
  ...each(['ansiblehost', 'publicaddress', 'publicip', 'externalip'], to('nodes.ssh.host')),
  ...each(['type', 'roles'], to('role')),
  ...each(['nodelabels', 'label'], to('labels')),
  ...each(['nodetaints', 'taint'], to('taints')),

  ...each(['sshuser', 'sshusername', 'ansibleuser', 'username', 'login', 'remoteuser'], to('ssh.user')),
  ...each(['sshport', 'ansibleport'], to('ssh.port')),
  ...each(
    [
      'keypath',
      'key',
      'keyfile',
      'sshkey',
      'sshkeypath',
      'sshkeyfile',
      'sshprivatekeyfile',
      'ansiblesshprivatekeyfile',
      'privatekey',
      'privatekeyfile',
      'identity',
    ],
    to('ssh.identityFile'),
  ),
  ...each(['bastion', 'bastionhost', 'proxyjump', 'jumphost'], to('ssh.jump')),
  ...each(['knownhosts'], to('ssh.knownHostsFile')),

  ...each(['kubernetesversion', 'kubeversion', 'k8sversion', 'versions'], to('kubernetes.version')),
  ...each(['k8s', 'k0s', 'rke', 'k3s'], to('spec.kubernetes')),
  ...each(['cni', 'provider', 'networkplugin', 'kubenetworkplugin'], to('network.plugin')),
  ...each(
    ['podsubnet', 'podsubnets', 'podnetwork', 'podnetworkcidr', 'clustercidr', 'kubepodssubnet', 'pods'],
    to('network.podCIDR'),
  ),
  ...each(
    ['servicesubnet', 'servicesubnets', 'serviceclusteriprange', 'kubeserviceaddresses', 'services'],
    to('network.serviceCIDR'),
  ),
  ...each(['networking', 'clusternetwork'], to('spec.network')),
  ...each(['dnsdomain', 'clusterdomain', 'servicedomainname'], to('dns.domain')),
  ...each(['dnsaddress', 'dnsip', 'clusterdnsserver', 'skydnsserver'], to('dns.address')),
  ...each(['upstreamdnsservers', 'upstreamnameservers', 'nameservers', 'forwarders'], to('dns.upstreams')),
  ...each(['nodelocaldns', 'enablenodelocaldns', 'nodelocaldnscache', 'dnscache'], to('dns.cache')),
  ...each(['coredns'], to('spec.dns')),
  ...each(['dualstack', 'enabledualstacknetworks', 'ipv6stack', 'ipfamilies'], DUAL_STACK),
  ...each(['networkpolicy', 'networkpolicies'], to('network.policy')),

  ...each(
    [
      'controlplaneendpoint',
      'apiendpoint',
      'loadbalancer',
      'loadbalancerapiserver',
      'vip',
      'virtualip',
      'kubevip',
      'externaladdress',
    ],
    ENDPOINT,
  ),
  ...each(
    ['sans', 'tlssans', 'apiservercertsans', 'supplementaryaddressesinsslkeys', 'alternativenames'],
    to('controlPlane.certSANs'),
  ),
  ...each(['allowscheduling', 'allowschedulingoncontrolplanes', 'notaints', 'untaint'], to('controlPlane.schedulable')),
  extravolumes: {
    to: [],
    how: 'name each file under spec.controlPlane.files: kubewright copies it to the control planes, and mounts it',
  },
  runtimetype: { to: [], how: 'write it as type, under the name of the runtime in containerd.runtimes' },
  ...each(['containerdversion'], to('containerd.version')),
  ...each(['runc'], to('containerd.runcVersion')),
  ...each(['serial'], to('workers.maxUnavailable')),
  ...each(['args', 'flags', 'extraflags', 'extravars'], to('extraArgs')),
  ...each(['maxpods', 'kubeletmaxpods', 'kubeletconfiguration', 'kubeletconfig'], KUBELET_FIELDS),
  ...each(['kubeletextraargs', 'kubeletcustomflags'], to('kubelet.extraArgs')),
  ...each(['cloud', 'externalcloudprovider'], to('spec.cloudProvider')),
  ...each(['predrain', 'preupgradehooks', 'hooks'], to('rollout.beforeDrain')),
  ...each(['postdrain', 'afterdrain', 'postupgradehooks'], to('rollout.afterReturn')),
  ...each(['graceperiod', 'draingraceperiod'], to('drain.gracePeriodSeconds')),
  ...each(['http'], to('proxy.httpProxy')),
  ...each(['https'], to('proxy.httpsProxy')),
  ...each(
    ['privateregistries', 'registryconfiguration', 'containerdregistriesmirrors', 'registrymirrors'],
    to('spec.registries'),
  ),
};

const INSECURE_REGISTRY: KeyMeaning = {
  to: [],
  how: 'for plain HTTP, write mirrors: [http://HOST:PORT]. For a private or self-signed certificate, write it as ca',
};
const ofOs = (key: string): KeyMeaning | undefined => (key === 'kernelmodules' ? to('os.modules') : undefined);
const ONE_RUNTIME: KeyMeaning = {
  to: [],
  how: 'write it under spec.containerd, which applies to all nodes. To try it on one worker, run apply --until NODE',
};
const ofRuntime = (key: string): KeyMeaning | undefined => (key.endsWith('version') ? ONE_RUNTIME : undefined);
const LIMIT_OF_NODE: KeyMeaning = { to: [], how: 'write it in the pool of this node, or under spec.rollout.workers' };
const ofSwitch =
  (meaning: KeyMeaning) =>
  (key: string): KeyMeaning | undefined =>
    /^(en|dis)abled?$/.test(key) ? meaning : undefined;
const ofFile = (key: string): KeyMeaning | undefined => {
  if (/^(user|group)$/.test(key)) return { to: [], how: 'write both as owner: USER:GROUP' };
  const how = 'kubewright runs no command for a file. To restart a unit of systemd after a change, name it as restart';
  return /^(run|exec|command|cmd|notify|reload)$/.test(key) ? { to: [], how } : undefined;
};
const NOT_IN_POD: KeyMeaning = {
  to: [],
  how: 'remove it: kubewright has no such setting for the pods of the control plane',
};
const ofComponent =
  (name: string) =>
  (key: string): KeyMeaning | undefined => {
    if (key === 'certsans') return name === 'apiServer' ? to('controlPlane.certSANs') : NOT_IN_POD;
    if (/^((extra)?envs?|environment)$/.test(key)) return { to: [], how: 'write env: { NAME: VALUE }' };
    if (/^(requests|limits)$/.test(key)) return { to: [], how: `write it as resources.${key}` };
    return /^(image|replicas|nodeselector|tolerations)$/.test(key) ? NOT_IN_POD : undefined;
  };
const ofResources = (key: string): KeyMeaning | undefined =>
  /^(cpu|memory)$/.test(key) ? { to: [], how: 'move it under requests, or under limits' } : undefined;
const FORCED_DRAIN: KeyMeaning = {
  to: ['drain.podsThatStay'],
  how: 'to delete pods despite their PodDisruptionBudgets after the time limit, write podsThatStay: delete',
};

/** Meanings that depend on the map, by its path without list positions. */
const MEANINGS_AT: Readonly<Record<string, (key: string) => KeyMeaning | undefined>> = {
  'spec.rollout.drain': (key) =>
    key === 'timeout'
      ? to('drain.timeoutSeconds')
      : key === 'force' || key === 'disableeviction'
        ? FORCED_DRAIN
        : undefined,
  'spec.rollout.conditions': (key) => (key === 'kind' || key === 'type' ? to('conditions.resource') : undefined),
  'spec.endpoint': (key) =>
    key.endsWith('port') ? ENDPOINT_PORT : key.endsWith('interface') ? ENDPOINT_INTERFACE : ENDPOINT,
  ...Object.fromEntries(['spec', 'spec.nodes', 'spec.pools.NAME'].map((owner) => [`${owner}.os`, ofOs])),
  ...Object.fromEntries(['spec.nodes', 'spec.pools.NAME'].map((owner) => [`${owner}.containerd`, ofRuntime])),
  ...Object.fromEntries(['spec', 'spec.nodes', 'spec.pools.NAME'].map((owner) => [`${owner}.os.files.PATH`, ofFile])),
  ...Object.fromEntries(
    controlPlaneComponents.flatMap((name) =>
      ['controlPlane', 'nodes'].flatMap((owner) => [
        [`spec.${owner}.${name}`, ofComponent(name)],
        [`spec.${owner}.${name}.resources`, ofResources],
      ]),
    ),
  ),
  'spec.ssh': (key) => (key === 'proxy' ? to('ssh.jump') : undefined),
  'spec.nodes.kubeVip': (key) => (key === 'image' ? to('endpoint.kubeVip.image') : undefined),
  'spec.nodes': (key) => (key === 'maxunavailable' ? LIMIT_OF_NODE : undefined),
  'spec.kubeProxy': ofSwitch({ to: [], how: 'remove it. For a cluster without kube-proxy, write mode: none' }),
  'spec.dns': ofSwitch({ to: [], how: 'remove it. For a cluster without CoreDNS, write provider: none' }),
  'spec.backup': ofSwitch({ to: [], how: 'remove it. For a cluster without snapshots, write everyHours: 0' }),
  'spec.monitoring': ofSwitch(to('monitoring.exposeMetrics')),
  'spec.network.ipv6': ofSwitch(DUAL_STACK),
};

function each(keys: readonly string[], meaning: KeyMeaning): Readonly<Record<string, KeyMeaning>> {
  return Object.fromEntries(keys.map((key) => [key, meaning]));
}

const plain = (word: string): string => word.toLowerCase().replaceAll(/[-_]/g, '');

/**
 * The meaning of a key that a cluster file does not have at this place.
 * `place` is the path of its map, such as `spec.nodes`.
 */
export function meaningOfKey(key: string, place: string): KeyMeaning | undefined {
  const word = plain(key);
  if (place.startsWith('spec.registries.') && /^(insecure|skipverify|plainhttp)/.test(word)) return INSECURE_REGISTRY;
  if (place.startsWith('spec.registries.') && /^(user(name)?|login)$/.test(word))
    return { ...to('credentials.username'), isLocal: true };
  const general = place.replace(/^spec\.pools\.[^.]+/, 'spec.pools.NAME').replace(/\.files\.\/.*/, '.files.PATH');
  const local = MEANINGS_AT[general]?.(word);
  if (local !== undefined) return { ...local, isLocal: true };
  return Object.hasOwn(MEANINGS, word) ? MEANINGS[word] : undefined;
}

const CONTROL_PLANE_WORDS = [
  'master',
  'controller',
  'controlplane',
  'server',
  'manager',
  'single',
  'controller+worker',
];
const WORKER_WORDS = ['agent', 'node', 'minion', 'compute'];
const OTHER_PLUGINS = ['canal', 'weave', 'antrea', 'kuberouter', 'kubeovn', 'multus', 'custom', 'external'];

/** What to write for a value that other tools use with this key. */
export function meaningOfValue(key: string, value: string): string | undefined {
  const word = plain(value);
  if (key === 'role' && word === 'etcd')
    return 'remove this node: kubewright has no separate machines for etcd, and every control plane runs a member';
  if (key === 'podSecurity' && word === 'restricted')
    return 'to make restricted the default, remove podSecurity, and configure PodSecurity in a file under spec.controlPlane.files.admission. For single namespaces, use the label pod-security.kubernetes.io/enforce=restricted';
  if (key === 'role' && CONTROL_PLANE_WORDS.includes(word)) return 'write control-plane';
  if (key === 'role' && WORKER_WORDS.includes(word)) return 'write worker';
  if (key === 'plugin' && OTHER_PLUGINS.includes(word))
    return 'write addon, and mark its chart under spec.addons with networkPlugin: true; or write none, and install your CNI plugin after apply';
  return key === 'apiVersion' || key === 'kind' ? OTHER_FILE : undefined;
}

const OTHER_FILE = 'start from a file that kubewright init writes: files of other tools have other keys';
