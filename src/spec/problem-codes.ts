import { addonProblemCodes } from './addon-problem-codes.ts';
import { componentProblemCodes } from './component-problem-codes.ts';
import { controlPlaneProblemCodes } from './control-plane-problem-codes.ts';
import { dnsProblemCodes } from './dns-problem-codes.ts';
import { documentProblemCodes } from './document-problem-codes.ts';
import { networkProblemCodes } from './network-problem-codes.ts';
import { error, form, notice, warning, type ProblemCodeEntry } from './problem-code-entry.ts';
import { systemProblemCodes } from './system-problem-codes.ts';

/** The part of `problemCodes` for cloud controllers. */
const cloudProblemCodes = {
  'cloud-provider-invalid': form(
    'is not external',
    'Kubernetes has no code for single clouds',
    "external, and add your cloud's controller to spec.addons",
  ),
  'cloud-provider-missing': error(
    'the file has a cloud controller, but no cloud provider',
    'the controller initialises only nodes whose kubelets wait for it',
    'write cloudProvider: external under spec',
  ),
  'cloud-controller-unmarked': warning(
    'an add-on looks like a cloud controller, but is not marked as one',
    'without spec.cloudProvider, it initialises no node. Without the mark, it waits for nodes that wait for it',
    'write spec.cloudProvider: external, and cloudController: true in the entry. If it is not meant to initialise nodes, write cloudController: false',
  ),
  'cloud-controller-missing': notice(
    'no add-on is the cloud controller',
    'a new node takes no pods until a controller has initialised it',
    'add the controller to spec.addons with cloudController: true, unless the cluster runs one already',
  ),
  'extra-address-invalid': form(
    'is neither an IP address nor a DNS name',
    "it goes into the serving certificate of the node's kubelet",
    'an address like 203.0.113.7, or a name in lower case',
  ),
  'extra-address-taken': error(
    'a further address of a node belongs to something else',
    'with a certificate for it, the node could pass for another node or for the API',
    'remove it',
  ),
} as const;

/** The only registry of problems in cluster files. The documentation is generated from it. */
export const problemCodes = {
  ...documentProblemCodes,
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

  ...networkProblemCodes,
  ...systemProblemCodes,
  ...cloudProblemCodes,
  ...controlPlaneProblemCodes,
  ...dnsProblemCodes,
  ...componentProblemCodes,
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

  'name-prefix-invalid': form(
    'is not the start of a node name',
    'kubewright compares it with the names of nodes, and takes no pattern',
    'a lower-case letter, then lower-case letters, digits, "-" and ".", like spot-',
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
    'a name, .domain, an IPv4 address or a CIDR',
  ),
  'registry-name-invalid': form(
    'is not a registry',
    'names of images contain it',
    'a host with an optional port, like docker.io or registry.example.com:5000',
  ),
  'mirror-unused': error(
    'a mirror without effect',
    'your workstation sends all binaries and images, so no node uses the mirror',
    'write mode: pull next to it, or rename it to fileMirror, which your workstation uses',
  ),
  'mirror-url-invalid': form(
    'is not the URL of a mirror',
    'kubewright passes it to the nodes unchanged',
    'https://host with an optional port and path. Credentials belong under that host in spec.registries',
  ),
  'mirror-without-v2': warning(
    'the path of a mirror lacks /v2',
    'containerd adds nothing to a path. If the mirror does not answer there, nodes pull from the registry itself',
    'write the root of its API, such as https://harbor.example.com/v2/PROJECT',
  ),
  'registry-user-invalid': form(
    'is not the name of a user',
    'the credentials have the form USER:PASSWORD',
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
    'put the secret there, as text in UTF-8',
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
    'certificates last one year by default, and kubewright verify reports those with less than 30 days left',
    'a whole number from 30 to 300',
  ),
  'lifetime-days-invalid': form(
    'is not a lifetime from 60 to 3650 days',
    'a new certificate must not be due again soon, and the CAs are valid for ten years',
    'a whole number from 60 to 3650, and at least twice certificateRenewalDays',
  ),
  'hours-invalid': form(
    'is not a number of hours',
    'snapshots have a fixed interval',
    'a whole number from 1 to 168, or 0 for no snapshots',
  ),
  'bucket-invalid': form(
    'is not a folder in an object store',
    'the control planes upload their backups there',
    's3://BUCKET or s3://BUCKET/FOLDER',
  ),
  'recipient-invalid': form(
    'is not a public key of age',
    'the control planes encrypt their backups for it',
    'the key that age-keygen prints: age1 and 58 letters and digits. Keys of SSH and post-quantum keys are not supported',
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
  'ssh-host-key-invalid': form(
    'is not a public host key',
    'ssh compares the whole key, so a fingerprint is not enough',
    'the line in /etc/ssh/ssh_host_ed25519_key.pub of the machine',
  ),
  'ssh-jump-unused': error(
    'a host key is for no jump host of the file',
    'it would protect nothing',
    'write host[:port] exactly as in ssh.jump, without the user',
  ),
  'ssh-jump-invalid': form(
    'is not a jump host',
    'kubewright passes each host to ssh',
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
