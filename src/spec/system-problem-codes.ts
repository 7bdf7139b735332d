import { runtimeMinors } from '../catalogue/runtime-patches.ts';
import { error, form, notice, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for the operating system and the runtime. */
export const systemProblemCodes = {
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
    'parts with dots between them, like vm.max_map_count. Only the name of an interface may have a *',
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
  'flag-hides-field': error(
    'a flag of the kubelet overrides a field that kubewright checks',
    'kubewright reads this setting only in kubelet.config, to check that the kubelet can start, that its pods still fit, and whether it needs a drain',
    'write the field under kubelet.config',
  ),
  'os-file-path-invalid': form(
    'is not a plain absolute path',
    'it is the place of the file on each node',
    'letters, digits and "_.@+:-", like /etc/chrony/sources.d/own.sources',
  ),
  'os-file-mode-invalid': form(
    'is not the mode of a file',
    'programs read numbers in YAML in different ways',
    'three octal digits in quotes, like "644"',
  ),
  'os-file-owner-invalid': form(
    'is not USER:GROUP',
    'kubewright compares it with the names on the node',
    'two names, like root:adm',
  ),
  'os-file-source': error(
    'a file for nodes has no text, or several',
    'kubewright must know what to write',
    'exactly one of content, source and secret',
  ),
  'os-file-taken': error(
    'a file for nodes has a path with another purpose',
    'the file would not last, or would break the node',
    'another path, such as that of a drop-in',
  ),
  'os-file-untrusted': notice(
    'a file for nodes is in the folder for CAs, and nothing updates the trust store',
    'the node does not trust the CA',
    'list the certificate under os.trustedCAs instead',
  ),
  'os-hosts-invalid': form(
    'does not fit a line of /etc/hosts',
    'each entry gives a name its addresses. kubewright itself writes localhost and the name of the API endpoint',
    'a name in lower case with an IP address, like git.example.com: 192.0.2.80',
  ),
  'unit-invalid': form(
    'is not the name of a unit',
    'kubewright passes it to systemctl',
    'one name, like chrony.service',
  ),
  'unit-managed': error(
    'a file for nodes restarts a unit of the cluster',
    'such a restart needs the checks of a rollout',
    'remove restart, and run kubewright node reboot after a change',
  ),
  'command-invalid': form(
    'is empty, or contains a control character',
    'the plan shows it, and sh runs it',
    'a command, like ceph osd set noout',
  ),
  'mtu-invalid': form(
    'is not an MTU',
    'it is the size of packets between nodes',
    'a number from 1000 to 9216, like 1400',
  ),
  'mtu-unusable': error(
    'the pod network cannot have this MTU',
    'it would have no effect',
    'write it in the settings of your plugin',
  ),
  'runtime-name-invalid': form(
    'is not an RFC 1123 label',
    'a RuntimeClass names the runtime as its handler',
    'lower-case letters, digits and "-", like nvidia',
  ),
  'runtime-version-invalid': form(
    'is not a patch release of a supported minor version',
    'the key takes major.minor.patch, and only the minor versions that work with kubewright and your Kubernetes',
    `${runtimeMinors.containerd.join('.N or ')}.N for containerd, and ${runtimeMinors.runc.join('.N or ')}.N for runc, without "v"`,
  ),
  'containerd-config-invalid': error(
    'the settings of containerd are not TOML',
    'containerd would not start',
    'correct the text',
  ),
  'containerd-config-version': error(
    'the settings of containerd are for another version of its configuration',
    'containerd would ignore them',
    'use the plugins io.containerd.cri.v1.runtime and io.containerd.cri.v1.images. containerd config default prints their settings',
  ),
  'containerd-config-managed': error(
    'the settings of containerd contain one that kubewright sets',
    'the node relies on its value',
    'remove it',
  ),
  'allowed-address-invalid': form(
    'is not an address or a CIDR',
    'systemd would ignore it, and the kubelet would drop its packets',
    'an address, a CIDR like 10.0.0.0/24, or one of nodes, link-local and multicast',
  ),
  'mirror-not-listed': error(
    'an unverified mirror is not among the mirrors',
    'the entry would have no effect',
    'write the same URL as under mirrors',
  ),
  'ipv6-prefix-invalid': form(
    "is not the prefix length of a node's IPv6 pod subnet",
    'each pod of the node needs an address in that subnet',
    'a number from 64 to 124',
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
} as const;
