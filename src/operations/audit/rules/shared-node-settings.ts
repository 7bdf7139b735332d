import { hostOfServer, isAddress, isInRange, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { KUBE_PROXY, KUBE_PROXY_WORKLOAD, KUBELET } from '../../../facts/shared-names.ts';
import { classifyField } from '../../../model/flag-table.ts';
import type { Repair } from '../../../rules/repair.ts';
import { complainOf } from '../../../rules/rule.ts';
import { RESOLVED_FILE } from '../facts/inspect-request.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';
import { namesOfMachines, wordIn } from './evidence/names-in-text.ts';
import { sharedValueAt, valuesOf, type SharedValue } from './evidence/shared-documents.ts';

const OWN_NAME = '--hostname-override=$(NODE_NAME)';

/** Usually a warning: kubeadm's DaemonSet gives each kube-proxy its own name by a flag, which takes precedence. */
export const hostnameOverrideShared = defineAuditRule({
  code: 'hostname-override-shared',
  severity: 'warning',
  title: 'the shared kube-proxy configuration contains the name of one node',
  why: "a kube-proxy with the name of another node sends traffic for local endpoints to the wrong place and reports the health of that node. A flag in kubeadm's DaemonSet hides this, until someone changes the DaemonSet",
  fix: 'set hostnameOverride to an empty text in config.conf of the ConfigMap kube-system/kube-proxy',
  isRepaired: true,
  grades: 'an error if the DaemonSet does not give each kube-proxy its own name',
  judge: (view) => {
    const override = sharedValueAt(view, KUBE_PROXY, 'hostnameOverride');
    if (override === undefined || override.value === '') return [];
    const daemonSet = view.cluster?.workloads[KUBE_PROXY_WORKLOAD];
    const isHidden = daemonSet?.args.includes(OWN_NAME) === true;
    return [
      {
        severity: isHidden ? 'warning' : 'error',
        evidence: [
          `${override.where} is ${override.value}`,
          isHidden
            ? `DaemonSet kube-proxy passes ${OWN_NAME}, which takes precedence`
            : `DaemonSet kube-proxy passes no ${OWN_NAME}`,
        ],
        repair: { kind: 'shared-value', shared: [override.place], to: '' },
      },
    ];
  },
});

/**
 * Fields that describe a machine but do not identify it.
 * Many machines have the same value, and then it is harmless in shared state.
 */
const OF_MANY: ReadonlySet<string> = new Set([
  'resolvConf',
  'failCgroupV1',
  'failSwapOn',
  'memorySwap',
  'oomScoreAdj',
  'containerRuntimeEndpoint',
  'imageServiceEndpoint',
  'volumePluginDir',
]);
const CGROUPS: ReadonlySet<string> = new Set([
  'cgroupRoot',
  'kubeletCgroups',
  'systemCgroups',
  'systemReservedCgroup',
  'kubeReservedCgroup',
]);

/** Every kubelet would get the identity or the hardware limits of one node. */
export const sharedKubeletField = defineAuditRule({
  code: 'shared-kubelet-field',
  severity: 'warning',
  title: "the shared kubelet configuration contains one machine's value",
  why: 'each node that joins or is upgraded uses this value. It pretends to be that machine, or its kubelet does not start, because it lacks that address or those processors',
  fix: "remove the field from the ConfigMap kube-system/kubelet-config. Set it only on that machine, with a kubeadm patch of the kubelet's configuration",
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) =>
    valuesOf(view, KUBELET).flatMap((field) => {
      if (!isKubeletFieldOfOneNode(view, field)) return [];
      const { scope, reason } = classifyField('KubeletConfiguration', field.path);
      const host = hostOfServer(field.value);
      const owner = view.machines.find(({ addresses }) => addresses.includes(host));
      const isDead = isAddress(host) && owner === undefined && view.cluster !== undefined;
      return [
        {
          severity: isDead ? ('error' as const) : ('warning' as const),
          evidence: [
            `${field.where} is ${field.value}${owner === undefined ? '' : `, the address of ${owner.name}`}`,
            `it is ${scope === 'node' ? reason : 'the name of one machine'}`,
          ],
          repair: { kind: 'shared-value' as const, shared: [field.place] },
        },
      ];
    }),
});

/**
 * Whether a field of the shared kubelet configuration has the value of one node,
 * by the flag table or because it names a machine.
 */
export function isKubeletFieldOfOneNode(view: AuditView, field: SharedValue): boolean {
  const top = field.path.split('.')[0] ?? '';
  const isNodes =
    classifyField('KubeletConfiguration', field.path).scope === 'node' &&
    !OF_MANY.has(top) &&
    !CGROUPS.has(top) &&
    !isNeutral(field.value);
  return isNodes || namesMachine(view, field);
}

function isNeutral(value: string): boolean {
  const host = hostOfServer(value);
  return value === '' || (host !== '' && isNeutralHost(host));
}

/** People write these fields to name a node, although no version of the configuration has them. */
function namesMachine(view: AuditView, { path, value }: SharedValue): boolean {
  return (
    /^(hostnameOverride|nodeIP|nodeName)$/i.test(path) &&
    (isAddress(value) || namesOfMachines(view).present.some((name) => wordIn(value, name)))
  );
}

/**
 * kubeadm writes this itself if systemd-resolved runs on the node of `kubeadm init` (kubeadm,
 * componentconfigs/kubelet.go).
 */
export const sharedResolver = defineAuditRule({
  code: 'shared-resolver',
  severity: 'warning',
  title: "the shared kubelet configuration names one machine's resolver file",
  why: 'machines without systemd-resolved do not have that file. If such a machine joins, its kubelet cannot create pods, or pods cannot resolve names outside the cluster',
  fix: "set resolvConf in the ConfigMap kube-system/kubelet-config to /etc/resolv.conf. Set the file of systemd-resolved only on machines that have it, with a kubeadm patch of the kubelet's configuration",
  isRepaired: true,
  grades: 'an error if a kubelet uses a file that its machine lacks, a notice if all machines have it',
  judge: (view) => {
    const shared = sharedValueAt(view, KUBELET, 'resolvConf');
    if (shared?.value !== RESOLVED_FILE) return [];
    const lacking = seenMachines(view).filter(({ facts }) => facts.files[RESOLVED_FILE]?.type === 'absent');
    const hurt = lacking.filter((machine) => usesIt(machine));
    return [
      {
        severity: hurt.length > 0 ? 'error' : lacking.length > 0 ? 'warning' : 'notice',
        evidence: [
          `${shared.where} is ${shared.value}`,
          ...lacking.map(
            (machine) =>
              `${machine.name} has no ${RESOLVED_FILE}` +
              (usesIt(machine) ? ', and its kubelet uses it' : '; its kubelet uses another file'),
          ),
          ...having(view, lacking),
        ],
        repair: { kind: 'shared-value', shared: [shared.place], to: '/etc/resolv.conf' },
      },
    ];
  },
});

function usesIt({ facts }: Machine): boolean {
  return (
    facts?.kubeletConfig.state === 'known' && facts.kubeletConfig.value.fields['resolvConf']?.text === RESOLVED_FILE
  );
}

function having(view: AuditView, lacking: readonly Machine[]): readonly string[] {
  const names = seenMachines(view)
    .filter(({ name }) => !lacking.some((machine) => machine.name === name))
    .map(({ name }) => name);
  return names.length === 0 ? [] : [`it exists on ${names.join(', ')}`];
}

/** Like `shared-resolver`, but only the machine's own configuration is wrong. */
export const kubeletResolverMissing = defineAuditRule({
  code: 'kubelet-resolver-missing',
  severity: 'error',
  title: 'a kubelet uses a resolver file that its machine does not have',
  why: 'the kubelet cannot create pods that need names from outside the cluster. They stay in ContainerCreating',
  fix: 'set resolvConf in the reported kubelet configuration to a file that exists, and restart the kubelet',
  judge: (view) => {
    const shared = sharedValueAt(view, KUBELET, 'resolvConf')?.value;
    return seenMachines(view).flatMap(({ name, facts }) => {
      const { kubeletConfig, files } = facts;
      const field = kubeletConfig.state === 'known' ? kubeletConfig.value.fields['resolvConf'] : undefined;
      if (
        field === undefined ||
        kubeletConfig.state !== 'known' ||
        files[field.text]?.type !== 'absent' ||
        (field.text === shared && shared.startsWith('/run/systemd/'))
      )
        return [];
      return complainOf(
        [`${kubeletConfig.value.path}:${field.line}: resolvConf is ${field.text}, which does not exist`],
        { node: name },
      );
    });
  },
});

/** kube-proxy has one configuration for all nodes. */
export const sharedKubeProxyField = defineAuditRule({
  code: 'shared-kube-proxy-field',
  severity: 'warning',
  title: "the shared kube-proxy configuration contains one machine's value",
  why: 'all nodes use this configuration. On other nodes, kube-proxy uses an address or an interface that does not exist there, and node ports or masquerading do not work',
  fix: 'clear the field in config.conf of the ConfigMap kube-system/kube-proxy (for detectLocal, choose a detectLocalMode that fits every machine), then restart the DaemonSet kube-proxy',
  isRepaired: true,
  judge: (view) =>
    valuesOf(view, KUBE_PROXY).flatMap((field) => {
      // The rule hostname-override-shared reports that field.
      const words = field.path === 'hostnameOverride' ? undefined : kubeProxyFieldWords(view, field);
      if (words === undefined) return [];
      const repair = repairOf(field);
      return [{ evidence: [`${field.where} is ${field.value}, ${words}`], ...(repair !== undefined && { repair }) }];
    }),
});

/**
 * An empty address means the default, and an entry of a list can be removed.
 * Only a person can choose how to detect local traffic, and kube-proxy does not start with half of these settings.
 */
function repairOf({ path, place }: SharedValue): Repair | undefined {
  if (path.startsWith('detectLocal.')) return undefined;
  return /\.\d+$/.test(path)
    ? { kind: 'shared-value', shared: [place] }
    : { kind: 'shared-value', shared: [place], to: '' };
}

/**
 * Describes whose value a field of kube-proxy's configuration is, if the field belongs to one node by the flag table.
 * Undefined if the value fits every machine.
 */
export function kubeProxyFieldWords(view: AuditView, { path, value }: SharedValue): string | undefined {
  if (classifyField('KubeProxyConfiguration', path).scope !== 'node') return undefined;
  if (path === 'hostnameOverride') return value === '' ? undefined : 'the name of one machine';
  if (path.startsWith('detectLocal.')) return interfaceWords(view, value);
  if (path.startsWith('nodePortAddresses')) return rangeWords(view, value);
  const host = hostOfServer(value);
  if (!isAddress(host) || isNeutralHost(host)) return undefined;
  const owner = view.machines.find(({ addresses }) => addresses.includes(host));
  return owner === undefined ? 'the address of no machine' : `the address of ${owner.name}`;
}

/**
 * Describes which machines lack an interface that others have. The name may be only the beginning of interface names.
 */
function interfaceWords(view: AuditView, name: string): string | undefined {
  const seen = seenMachines(view);
  const lacking =
    name === ''
      ? []
      : seen.filter(({ facts }) => !Object.keys(facts.identity.macs).some((each) => each.startsWith(name)));
  return lacking.length === 0 || lacking.length === seen.length
    ? undefined
    : `an interface that is missing on ${lacking.map((machine) => machine.name).join(', ')}`;
}

/** Describes which machines have no address in the range. */
function rangeWords(view: AuditView, range: string): string | undefined {
  if (!range.includes('/')) return undefined;
  const outside = view.machines.filter(({ addresses }) => !addresses.some((address) => isInRange(address, range)));
  return outside.length === 0
    ? undefined
    : `a range without an address of ${outside.map(({ name }) => name).join(', ')}`;
}
