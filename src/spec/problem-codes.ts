import { addonProblemCodes } from './addon-problem-codes.ts';
import { error, form, notice, warning, type ProblemCodeEntry } from './problem-code-entry.ts';

/** The only registry of problems in cluster files. The documentation is generated from it. */
export const problemCodes = {
  'file-empty': error('the file is empty', 'a cluster file is one YAML map', 'start from examples/minimal.yaml'),
  'file-too-large': error(
    'the file is above 1 MiB',
    'a cluster file of 1,000 nodes has 100 KiB, so this is another file',
    'name the cluster file with -f FILE',
  ),
  'file-several-documents': error(
    'the file has more than one YAML document',
    'a cluster file describes one cluster',
    'keep one document, and move each other one to its own file',
  ),
  'file-too-deep': error(
    'the file nests too deeply',
    'no cluster file nests more than a few levels',
    'look for brackets that are not closed',
  ),
  'yaml-syntax': error('the file is not YAML', 'it cannot be read', 'correct the YAML at this position'),
  'yaml-tab': error('a line is indented with a tab', 'YAML allows only spaces for indentation', 'indent with spaces'),
  'yaml-pasted': error(
    'the file contains characters from another program',
    'they came with copied or merged text, and are not YAML',
    'remove them',
  ),
  'yaml-duplicate-key': error(
    'a map has the same key twice',
    'only one of the two values could apply',
    'keep one of the two',
  ),
  'yaml-alias': error(
    'an anchor, an alias or a merge key cannot be resolved',
    'an alias needs a complete value with its anchor earlier in the file, ' +
      '<< takes only maps, and all aliases together may stand for 2 MiB',
    'correct it, or write the value itself',
  ),
  'yaml-tag': error(
    'the file uses a YAML tag',
    'only the schema decides the type of a value',
    'write the value without the tag',
  ),
  'yaml-key': error('a key is not a plain word', 'keys are names', 'write a plain key'),

  'key-unknown': error('the file has an unknown key', 'it would have no effect', 'remove it'),
  'key-missing': error('a required key is missing', 'it has no default', 'write it'),
  'type-wrong': error('a value has the wrong type', 'the key takes another type', 'write a value of that type'),
  'value-not-allowed': error(
    'the key does not allow this value',
    'this version supports no other values',
    'write one of the allowed values',
  ),
  'string-needed': error(
    'a number, a boolean or an empty value is at a place for text',
    'YAML reads text of this form as another type, and digits may be lost',
    'put it in quotes',
  ),
  'interpolation-refused': error(
    'a value contains a variable or a template',
    'kubewright does not replace variables in a cluster file',
    'write the value itself',
  ),
  'secret-value': error(
    'a value is a secret',
    'cluster files are in version control, and plans show them',
    'remove it, and replace the secret everywhere',
  ),

  'cluster-name-invalid': form(
    'is not an RFC 1123 label',
    'the name becomes part of the endpoint, api.NAME.kubewright.internal',
    'at most 40 lower-case letters, digits and "-", starting and ending with a letter or digit',
  ),
  'node-name-invalid': form(
    'is not an RFC 1123 name',
    'the name becomes the Kubernetes node name and the value of the label kubernetes.io/hostname',
    'at most 63 lower-case letters, digits, "-" and ".", each part starting and ending with a letter or digit',
  ),
  'node-name-duplicate': error(
    'two nodes have one name',
    'the second one would replace the first one in the cluster',
    'give each node its own name',
  ),
  'address-invalid': form(
    'is not an IPv4 address',
    'other nodes connect to exactly this address',
    'four decimal numbers, like 10.0.0.11',
  ),
  'address-unusable': error(
    'other nodes cannot connect to an address',
    'nodes connect to each other at these addresses',
    'the address of the node in the common network of the nodes',
  ),
  'address-duplicate': error(
    'two nodes have one address',
    'both would mean the same machine',
    'give each node its own address',
  ),

  'version-invalid': form(
    'is not a version',
    'kubewright installs one exact release on every node',
    'major.minor.patch, like 1.36.3. To see the releases, run kubewright versions',
  ),
  'version-unknown': error(
    'this version of kubewright does not support that Kubernetes release',
    'each minor version has its own settings, which kubewright must know',
    'write a release of a supported minor version',
  ),

  ...addonProblemCodes,

  'policy-without-flannel': error(
    'network policies are enabled for a cluster without flannel',
    'kubewright enforces them only with flannel. Another network plugin must do it itself',
    'remove it, or write plugin: flannel',
  ),

  'range-invalid': form(
    'is not an IPv4 range',
    'kubewright passes it to Kubernetes unchanged',
    'address/prefix, like 10.244.0.0/16',
  ),
  'ipv6-range-invalid': form(
    'is not an IPv6 range',
    'kubewright passes it to Kubernetes',
    'address/prefix, like fd00:10:244::/56',
  ),
  'ipv6-address-invalid': form(
    'is not an IPv6 address',
    'other nodes connect to exactly this address',
    'hexadecimal groups without a zone or a prefix, like 2001:db8::11',
  ),
  'ipv6-address-missing': error(
    'a node of a dual-stack cluster has no IPv6 address',
    'its pods could not reach those of other nodes over IPv6',
    'write ipv6Address under the node',
  ),
  'ipv6-address-unused': error(
    'a node has an IPv6 address, but the cluster is not dual-stack',
    'it would have no effect',
    'remove it, or write ipv6: {} under spec.network',
  ),
  'range-host-bits': error(
    'the address of a range has bits after its prefix',
    'Kubernetes programs interpret such a range in different ways',
    'write the network itself',
  ),
  'network-host-bits': form(
    'has bits after its prefix',
    'firewalls interpret such a range in different ways',
    'the network itself, like 10.0.0.0/24',
  ),
  'node-networks-missing': warning(
    'the firewalls would list many single nodes',
    'every join and removal then changes every node',
    'name their ranges in spec.machines.nodeNetworks',
  ),
  'range-reserved': error(
    'a range overlaps addresses with a special meaning',
    'packets to them never reach a pod or a service',
    'a private range, like 10.244.0.0/16',
  ),
  'range-size': error(
    'a range is too small or too large',
    'kubeadm accepts only certain sizes',
    'a range of an allowed size',
  ),
  'ranges-overlap': error(
    'the pod and the service range overlap',
    'an address could mean both a pod and a service',
    'two ranges without common addresses',
  ),
  'range-over-node': error(
    'a pod or service range contains the address of a node',
    'packets to that node would go to a pod or a service',
    'a range without nodes',
  ),
  'pod-range-too-small': error(
    'the pod range is too small for the number of nodes',
    'each node gets a part of it; a node without one never becomes Ready',
    'a larger range',
  ),
  'max-pods-over-range': warning(
    'maxPods is more than the addresses that a node has for pods',
    'further pods would never get an address',
    'at most 253 with a /24 for each node',
  ),

  'node-prefix-invalid': form(
    'is not a prefix length from 16 to 28',
    'each node gets a range of this size for its pods',
    'a whole number from 16 to 28',
  ),

  'package-invalid': form(
    'is not the name of a package',
    'kubewright passes it to apt or dnf',
    'the name without a version, like open-iscsi',
  ),
  'module-invalid': form(
    'is not the name of a kernel module',
    'kubewright passes it to modprobe',
    'the name without parameters, like iscsi_tcp',
  ),
  'sysctl-invalid': form(
    'is not the name of a kernel setting',
    'it names a file below /proc/sys',
    'parts with dots between them, like vm.max_map_count',
  ),
  'sysctl-value-invalid': form(
    'is not the value of a kernel setting',
    'it becomes one line of a file in sysctl.d',
    'a whole number with up to 15 digits, or one line of text in quotes',
  ),
  'sysctl-managed': error(
    'a kernel setting has another value than a node needs',
    'the value would not last',
    'remove it',
  ),
  'sysctl-of-kube-proxy': warning(
    'kube-proxy also sets this kernel setting',
    'the two would overwrite each other',
    'write it under spec.kubeProxy.config.conntrack',
  ),
  'runtime-name-invalid': form(
    'is not an RFC 1123 label',
    'a RuntimeClass names the runtime as its handler',
    'lower-case letters, digits and "-", like nvidia',
  ),
  'containerd-config-invalid': error(
    'the settings of containerd are not TOML',
    'containerd would not start',
    'correct the text',
  ),
  'containerd-config-version': error(
    'the settings of containerd are for another version of its configuration',
    'containerd would ignore them',
    'use the plugins io.containerd.cri.v1.runtime and io.containerd.cri.v1.images. ' +
      'containerd config default prints their settings',
  ),
  'containerd-config-managed': error(
    'the settings of containerd contain one that kubewright sets',
    'the node relies on its value',
    'remove it',
  ),
  'data-dir-invalid': form(
    'is not a plain absolute path',
    'unit files and the table of mounts contain it',
    'letters, digits, "_", "." and "-", like /data/containerd',
  ),
  'data-dir-taken': error(
    'a data folder overlaps a folder with another purpose',
    'the program deletes files there, and reset empties it',
    'a folder of its own, like /data/containerd',
  ),
  'ca-invalid': form(
    'contains no readable certificate',
    'containerd would pull nothing from the registry',
    'the lines from BEGIN CERTIFICATE to END CERTIFICATE, below ca: |',
  ),

  'no-control-plane': error(
    'no node has the role control-plane',
    'every cluster needs a control plane',
    'give at least one node role: control-plane',
  ),
  'control-planes-even': warning(
    'the number of control planes is even',
    'the last one does not help if a machine fails, and is one more that can fail',
    'add one or remove one',
  ),
  'control-planes-many': warning(
    'there are more than 7 control planes',
    'etcd waits for a majority at each write: more members make it slower (etcd documentation, FAQ)',
    '3 or 5',
  ),

  'san-invalid': form(
    'is neither a DNS name nor an IP address',
    'a certificate contains only names and addresses, without scheme, port or path',
    'a DNS name or an address, like k8s.example.com',
  ),
  'san-of-node': error(
    'the name or address of a worker is in the certificates of the API servers',
    'no API server runs there, and the certificates would keep the value after the worker has left',
    'remove it. For a load balancer on that machine, write a DNS name',
  ),
  'san-of-control-plane': notice(
    'the name or address of a control plane is among the names for all certificates',
    'kubeadm already puts it into the certificate of that control plane. kubewright keeps it out of the others',
    'nothing, or remove it',
  ),

  'kube-proxy-needed': error(
    'a cluster with flannel has no kube-proxy',
    'flannel does not implement services, so no pod would reach DNS or the API',
    'choose another mode, or a network plugin that replaces kube-proxy',
  ),
  'calico-endpoint-local': warning(
    'Calico without kube-proxy has no address of the API that pods can reach',
    "its operator gives all its pods the address of the node's own proxy. " +
      'calico-kube-controllers cannot reach that, so it frees no leaked pod addresses',
    'keep kube-proxy, or write the host ' +
      'and port of a load balancer for the API under spec.addons.charts.calico.values.kubernetesServiceEndpoint',
  ),
  'kube-proxy-config-unused': warning(
    'settings of kube-proxy have no effect',
    'they belong to another mode than spec.kubeProxy.mode',
    'remove them, or change the mode',
  ),

  'virtual-address-invalid': form(
    'is not an IPv4 address',
    'a control plane adds exactly this address to its network interface',
    'four decimal numbers, like 10.0.0.100',
  ),
  'virtual-address-unusable': error(
    'clients cannot connect to the virtual address',
    'they must reach a control plane at it',
    'a free address in the network of the control planes',
  ),
  'virtual-address-unserved': error(
    'an API server does not listen on the virtual address',
    'clients would be rejected while its control plane holds the address',
    'remove bind-address',
  ),
  'external-invalid': form(
    'is not a host with an optional port',
    'certificates and kubeconfigs contain it',
    'a name in lower case or an address, without https:// or a final dot, like k8s.example.com:443 or "[fd00::5]:443"',
  ),
  'endpoint-of-node': error(
    'the address for people belongs to one node',
    'it must still work when that node fails',
    'a name or an address that no node has',
  ),

  'file-path-invalid': form(
    'is neither a usable path nor a text',
    'kubewright expands only ~/ in a path',
    'a path, which may be relative to the cluster file, or { content: TEXT }',
  ),
  'file-missing': error(
    'a file for the control planes cannot be read',
    'every control plane gets it, and the files that it refers to',
    'put the file there. If another file refers to it with an absolute path, it belongs next to that file',
  ),
  'file-content-invalid': error(
    'a file for the control planes has the wrong content',
    'the component would not start with it',
    'correct the file',
  ),
  'file-conflict': error(
    'a file for the control planes does not fit another setting',
    'only one of the two could apply',
    'remove one of the two',
  ),
  'file-denies-anonymous': error(
    'the authentication configuration denies anonymous requests that the cluster needs',
    'kubelets and API proxies check the health of API servers without a login, ' +
      'and joining nodes read cluster-info without one',
    'add the missing paths to anonymous.conditions',
  ),
  'file-lacks-authorizer': error(
    'the authorization configuration lacks Node or RBAC',
    'kubelets and all other components get their rights from these two',
    'add them to authorizers',
  ),
  'file-lacks-default-scheduler': error(
    'the configuration of the scheduler lacks the default profile',
    'pods that name no scheduler would never start, such as those of CoreDNS',
    'add "- schedulerName: default-scheduler" to profiles',
  ),
  'file-rejects-system-pods': error(
    'the admission configuration rejects pods of the cluster itself',
    'kube-proxy and other pods in kube-system need access to their node',
    'add kube-system to exemptions.namespaces',
  ),

  'dns-domain-invalid': form(
    'is not a DNS domain',
    'it goes into the Corefile unchanged',
    'lower-case letters, digits, "-" and ".", like corp.example, without a dot at its end',
  ),
  'dns-address-unusable': error(
    'the DNS service cannot have this address',
    'it needs an address of the service range, and the service kubernetes has the first',
    'another address of spec.network.serviceCIDR',
  ),
  'dns-server-invalid': form(
    'is not a name server',
    'CoreDNS takes only addresses here',
    'ADDRESS or ADDRESS:PORT. For DNS over TLS, write a server block in extraServers',
  ),
  'dns-server-count': error(
    'a list of name servers is empty or too long',
    'CoreDNS takes at most 15, and a pod at most 3',
    'write at least one, and no more than that',
  ),
  'dns-loop': error(
    'CoreDNS would ask itself',
    'it stops when it notices the loop, and no name resolves',
    'the address of a name server outside the cluster',
  ),
  'dns-zone-taken': error(
    'another server block of the Corefile has this zone',
    'CoreDNS would not start, or not answer for services',
    'remove it, or use extraPlugins',
  ),
  'dns-replicas-invalid': form(
    'is not a number of replicas',
    'without CoreDNS, no name resolves',
    'a whole number from 1 to 1000',
  ),
  'dns-one-replica': warning(
    'CoreDNS has one replica',
    'no name resolves while it restarts or its node is down',
    'write 2 or more',
  ),
  'dns-amount-invalid': form(
    'is not an amount',
    'Kubernetes rejects it, or CoreDNS cannot run with it',
    'cores like 1, 0.5 or 100m; memory as a whole number, like 170Mi or 1Gi',
  ),
  'dns-request-over-limit': error(
    'a request is above its limit',
    'Kubernetes rejects it',
    'raise the limit, or lower the request',
  ),
  'dns-setting-unused': error(
    'a setting of CoreDNS, which kubewright does not run',
    'it would have no effect',
    'remove it, or remove provider: none',
  ),
  'corefile-misplaced': warning(
    'a part of the Corefile is under the wrong key',
    'CoreDNS would ignore it, or not start',
    'write plugins into extraPlugins, and server blocks into extraServers',
  ),
  'corefile-invalid': form(
    'is not a part of a Corefile',
    'it would break the rest of the Corefile',
    'close every brace and quote, write spaces around braces, and leave out comments that start with "# kubewright:"',
  ),

  'flag-name-invalid': error(
    'a flag is not in the usual spelling of Kubernetes',
    'the component accepts other spellings, but the checks of kubewright would miss them',
    'only the name, in lower case, with "-" between words',
  ),
  'flag-unknown': error(
    'the program does not have this flag',
    'the program would not start on any control plane',
    'use a flag from the --help of the program',
  ),
  'flag-value-invalid': error(
    'the value of a flag contains line breaks or control characters',
    'it becomes a single argument of a process',
    'one line of printable characters',
  ),
  'flag-node-scoped': error(
    'a flag of one node is in cluster scope',
    'kubeadm stores it once for the whole cluster, and every control plane would get this value instead of its own',
    'write it under that node',
  ),
  'flag-cluster-scoped': error(
    'a flag of the whole cluster is under one node',
    'all control planes must behave in the same way',
    'write it under spec.controlPlane',
  ),
  'flag-managed': error('a flag that kubewright sets itself', 'the cluster depends on its value', 'remove it'),
  'flag-names-file': error(
    'the value of a flag is a file',
    'control planes get only the files of spec.controlPlane.files, and the program would not start without the file',
    'remove it',
  ),
  'flag-value-lacks': error(
    'a list lacks a required entry',
    'your list replaces the one that kubeadm sets',
    'add it to the list',
  ),
  'component-on-worker': error(
    'a worker has settings of a component of control planes',
    'workers do not run this component',
    'remove them, or give the node role: control-plane',
  ),
  'address-of-other-node': error(
    'the address of another node is under a node',
    'the wrong machine would get the value',
    'write the address of this node, or a value without an address of a node',
  ),
  'node-address-in-cluster-scope': error(
    'the address of one node is in cluster scope',
    'every node would get the value',
    'remove it, or write a value without an address of a node',
  ),

  'field-unknown': error(
    'the configuration does not have this field',
    'the program would ignore it, or not start',
    'remove it',
  ),
  'field-type': error(
    'a field of a configuration has the wrong type',
    'the program would not start',
    'write a value of that type',
  ),
  'field-value-rejected': warning(
    'the kubelet rejects the value of a setting',
    'the kubelet would not start',
    'write a value that the reference of KubeletConfiguration allows',
  ),
  'field-surprising': warning(
    'a setting of the kubelet does more than its name says',
    'Kubernetes documents this effect, and many people do not expect it',
    'check that you want the effect',
  ),
  'field-node-scoped': error(
    'a setting of one node is in the configuration of all',
    'kubeadm stores one KubeletConfiguration and one KubeProxyConfiguration for the whole cluster: ' +
      'every node would get this value',
    'remove it',
  ),
  'field-managed': error(
    'a setting that kubewright or kubeadm sets itself',
    'the cluster depends on its value',
    'remove it',
  ),

  'label-invalid': form(
    'is not a label',
    'Kubernetes rejects it',
    'key: optional DNS prefix and "/", then at most 63 letters, digits, "-", "_", "."; value: the same or empty',
  ),
  'label-reserved': error(
    'a label that Kubernetes or kubewright sets itself',
    'they depend on its value',
    'a key with a prefix of your own, like example.com/disk',
  ),
  'taint-invalid': form(
    'is not a taint',
    'Kubernetes rejects it',
    'key=value:Effect or key:Effect; Effect is NoSchedule, PreferNoSchedule or NoExecute',
  ),
  'taint-reserved': error(
    'a taint that Kubernetes or kubewright sets itself',
    'they depend on it',
    'a key with a prefix of your own, like example.com/dedicated',
  ),
  'taint-duplicate': error(
    'a node has two taints with one key and effect',
    'Kubernetes keeps one of the two',
    'keep one',
  ),

  'pool-name-invalid': form(
    'is not the name of a pool',
    'nodes refer to it',
    'at most 40 lower-case letters, digits and "-", starting and ending with a letter or digit',
  ),
  'max-unavailable-invalid': form(
    'is not a number of workers',
    'an upgrade makes that many workers unavailable at the same time',
    'a whole number from 1 without quotes, or a percentage from 1% to 100%',
  ),
  'seconds-invalid': form(
    'is not a time limit',
    'every wait of a run must end',
    'a whole number of seconds, at most 86400',
  ),
  'condition-invalid': form(
    'is not the state of an object',
    'kubewright compares each object with it',
    'condition=Ready, or jsonpath={.status.phase}=Running, with one = and no inner quotes',
  ),
  'condition-object-invalid': form(
    'does not name objects',
    'kubewright passes it to kubectl get',
    'a type like statefulsets, a name like db, or a selector like app=db',
  ),
  'pool-unknown': error(
    'a node has an unknown pool',
    'the node would get no settings from it',
    'write the name of a pool under spec.pools, or add the pool',
  ),

  'proxy-url-invalid': form(
    'is not the URL of a proxy',
    'kubewright passes it to the container runtime and the kubelet unchanged, and a cluster file contains no passwords',
    'http://host:port, without user and path',
  ),
  'proxy-empty': error('a proxy without a URL', 'it would have no effect', 'write httpProxy, httpsProxy or both'),
  'no-proxy-invalid': form(
    'is not a valid exception for the proxy',
    'kubewright passes it to the container runtime and the kubelet unchanged',
    'a name, .domain, an IPv4 address or a range',
  ),
  'registry-name-invalid': form(
    'is not a registry',
    'names of images contain it',
    'a host with an optional port, like docker.io or registry.example.com:5000',
  ),
  'mirror-unused': error(
    'a mirror without effect',
    'your workstation sends all programs and images, so no node uses the mirror',
    'write mode: pull next to it, or remove it',
  ),
  'mirror-url-invalid': form(
    'is not the URL of a mirror',
    'kubewright passes it to the nodes unchanged',
    'https://host with an optional port and path',
  ),
  'registry-user-invalid': form(
    'is not the name of a user',
    'the login has the form USER:PASSWORD',
    'a word without a colon',
  ),

  'secret-written': error(
    'the file contains a secret',
    'cluster files are in version control, and plans show them',
    'write { fromFile: PATH } or { fromEnv: NAME }, and replace a secret that was written here',
  ),
  'secret-reference': error(
    'a secret has no source, or two',
    'kubewright reads it from one place',
    'write { fromFile: PATH } or { fromEnv: NAME }',
  ),
  'ssh-file-missing': error(
    'a file for ssh cannot be read',
    'ssh would only report a rejected login or an unknown host key',
    'name a readable file, or remove the key to use your ssh configuration',
  ),
  'secret-missing': error(
    'a secret is missing at the place that the file names',
    'the nodes need it during the run',
    'put the secret there',
  ),
  'secret-path-invalid': form(
    'is not a usable path',
    'kubewright expands only ~/ in a path',
    'an absolute path, one that starts with ~/, or one relative to the cluster file',
  ),
  'secret-variable-invalid': form(
    'is not the name of a variable',
    'kubewright reads it from its environment',
    'letters, digits and "_", not starting with a digit',
  ),

  'renewal-days-invalid': form(
    'is not a number of days from 30 to 300',
    'kubeadm issues certificates for one year, and kubewright verify reports those with less than 30 days left',
    'a whole number from 30 to 300',
  ),
  'hours-invalid': form('is not a number of hours', 'snapshots have a fixed interval', 'a whole number from 1 to 168'),
  'bucket-invalid': form(
    'is not a folder in an object store',
    'the control planes upload their backups there',
    's3://BUCKET or s3://BUCKET/FOLDER',
  ),
  'recipient-invalid': form(
    'is not a public key of age',
    'the control planes encrypt their backups for it',
    'the key that age-keygen prints: age1 and 58 letters and digits. ' +
      'Keys of SSH and post-quantum keys are not supported',
  ),
  'store-url-invalid': form(
    'is not the URL of an object store',
    'a cluster file contains no passwords',
    'https://host:port, without a user',
  ),
  'region-invalid': form(
    'is not the name of a region',
    'it is part of each signature',
    'letters, digits, "-" and "_", like eu-central-1',
  ),
  'snapshots-invalid': form(
    'is not a number of snapshots',
    'each control plane keeps that many',
    'a whole number from 1 to 168',
  ),
  'port-invalid': form('is not a port', 'sshd listens on a port', 'a whole number from 1 to 65535'),
  'ssh-user-invalid': form(
    'is not the name of a user',
    'kubewright passes it to ssh unchanged',
    'letters, digits, "_", ".", "-", not starting with a digit',
  ),
  'ssh-host-invalid': form(
    'is not a host',
    'kubewright passes it to ssh unchanged',
    'a name or an address, without user and port',
  ),
  'ssh-jump-invalid': form(
    'is not a jump host',
    'kubewright passes it to ProxyJump of ssh unchanged',
    '[user@]host[:port], several with commas',
  ),
  'ssh-path-invalid': form(
    'is not a usable path',
    'kubewright expands only ~/ in a path',
    'an absolute path, one that starts with ~/, or one relative to the cluster file',
  ),
} as const satisfies Record<string, ProblemCodeEntry>;

export type ProblemCode = keyof typeof problemCodes;

export function isProblemCode(text: string): text is ProblemCode {
  return Object.hasOwn(problemCodes, text);
}
