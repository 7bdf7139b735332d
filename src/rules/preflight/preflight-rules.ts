import { joinProbes } from '../../facts/join-state.ts';
import { KUBELET_STATE_FILES } from '../../facts/preflight/kubelet-state.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { RuleResult } from '../finding.ts';
import { mergeResults } from '../rule.ts';
import { unitOverridden } from './unit-overridden.ts';
import { unitMasked } from './unit-masked.ts';
import { leftoversCleared } from './leftovers-cleared.ts';
import { kubeletFlagsLeft } from './kubelet-flags-left.ts';
import { cniConfigFirst } from './cni-config-first.ts';
import { packetsRejected } from './packets-rejected.ts';
import { defaultRouteMissing } from './default-route-missing.ts';
import { programShadowed } from './program-shadowed.ts';
import { servicesLeft } from './services-left.ts';
import { sysctlOverridden } from './sysctl-overridden.ts';
import { moduleBlocked } from './module-blocked.ts';
import { proxyInherited } from './proxy-inherited.ts';
import { pathBlocked } from './path-blocked.ts';
import { notExecutable } from './not-executable.ts';
import { addressElsewhere } from './address-elsewhere.ts';
import { architectureDiffers } from './architecture-differs.ts';
import { cgroupUnfit } from './cgroup-unfit.ts';
import { clockSkew } from './clock-skew.ts';
import { clusterUnhealthy } from './cluster-unhealthy.ts';
import { cpusFew } from './cpus-few.ts';
import { diskFull } from './disk-full.ts';
import { diskPressure } from './disk-pressure.ts';
import { diskSlow } from './disk-slow.ts';
import { endpointNameTaken } from './endpoint-name-taken.ts';
import { firewallActive } from './firewall-active.ts';
import { hostnameInvalid } from './hostname-invalid.ts';
import { hostsFileRewritten } from './hosts-file-rewritten.ts';
import { kernelFeatureMissing } from './kernel-feature-missing.ts';
import { kernelUnsupported } from './kernel-unsupported.ts';
import { machineNotReached } from './machine-not-reached.ts';
import { memoryLow } from './memory-low.ts';
import { mtuTooSmall } from './mtu-too-small.ts';
import { notWritable } from './not-writable.ts';
import { osUnsupported } from './os-unsupported.ts';
import { osUntried } from './os-untried.ts';
import { portTaken } from './port-taken.ts';
import { portUnreachable } from './port-unreachable.ts';
import { packagesOutOfReach } from './packages-out-of-reach.ts';
import { preflightView, type PreflightInput } from './preflight-input.ts';
import type { PreflightRule } from './preflight-rule.ts';
import { programsInTheWay } from './programs-in-the-way.ts';
import { rangeOverRoute } from './range-over-route.ts';
import { remains } from './remains.ts';
import { resolverUnfit } from './resolver-unfit.ts';
import { rootRightsMissing } from './root-rights-missing.ts';
import { selinuxEnforcing } from './selinux-enforcing.ts';
import { sharingPrevented } from './sharing-prevented.ts';
import { sudoRefused } from './sudo-refused.ts';
import { flagsDropped } from './flags-dropped.ts';
import { kubeletFlagsRemoved } from './kubelet-flags-removed.ts';
import { removedApisUsed } from './removed-apis-used.ts';
import { etcdMembersDiffer } from './etcd-members-differ.ts';
import { upgradeSpace } from './upgrade-space.ts';
import { swapOn } from './swap-on.ts';
import { systemdMissing } from './systemd-missing.ts';
import { sameAddress } from './same-address.ts';
import { sameHostname } from './same-hostname.ts';
import { sameMac } from './same-mac.ts';
import { sameMachineId } from './same-machine-id.ts';
import { sameProductUuid } from './same-product-uuid.ts';
import { sameSshHostKey } from './same-ssh-host-key.ts';
import { cloudSetupEnabled } from './cloud-setup-enabled.ts';
import { runtimeReplaced } from './runtime-replaced.ts';
import { ipv6Unfit } from './ipv6-unfit.ts';
import { dataFolderChanged } from './data-folder-changed.ts';
import { kernelSettingUnfit } from './kernel-setting-unfit.ts';
import { runtimeDropped } from './runtime-dropped.ts';
import { runtimeUndefined } from './runtime-undefined.ts';
import { dataFolderProbes } from '../evidence/data-folders.ts';
import { kubeadmCheck } from './kubeadm-check.ts';
import { kubeletSettingOverridden } from './kubelet-setting-overridden.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { virtualAddressUnfit } from './virtual-address-unfit.ts';
import { bootUnfinished } from './boot-unfinished.ts';
import { publicAddressOpen } from './public-address-open.ts';
import { searchDomainWildcard } from './search-domain-wildcard.ts';
import { virtualAddressDropped } from './virtual-address-dropped.ts';
import { KUBELET_FILTER } from '../../model/kubelet-filter.ts';

/** All rules that kubewright checks before it changes anything. */
export const preflightRules: readonly PreflightRule[] = [
  machineNotReached,
  sudoRefused,
  rootRightsMissing,
  bootUnfinished,
  systemdMissing,
  osUnsupported,
  osUntried,
  packagesOutOfReach,
  architectureDiffers,
  memoryLow,
  cpusFew,
  cgroupUnfit,
  kernelUnsupported,
  kernelFeatureMissing,
  addressElsewhere,
  hostnameInvalid,
  resolverUnfit,
  searchDomainWildcard,
  endpointNameTaken,
  virtualAddressUnfit,
  virtualAddressDropped,
  hostsFileRewritten,
  sameHostname,
  sameMachineId,
  sameProductUuid,
  sameMac,
  sameAddress,
  sameSshHostKey,
  clockSkew,
  remains,
  cniConfigFirst,
  programsInTheWay,
  runtimeReplaced,
  runtimeDropped,
  runtimeUndefined,
  dataFolderChanged,
  kernelSettingUnfit,
  programShadowed,
  servicesLeft,
  unitOverridden,
  unitMasked,
  kubeletFlagsLeft,
  proxyInherited,
  sysctlOverridden,
  moduleBlocked,
  leftoversCleared,
  portTaken,
  portUnreachable,
  sharingPrevented,
  mtuTooSmall,
  rangeOverRoute,
  ipv6Unfit,
  defaultRouteMissing,
  cloudSetupEnabled,
  packetsRejected,
  notWritable,
  notExecutable,
  pathBlocked,
  diskFull,
  diskPressure,
  diskSlow,
  clusterUnhealthy,
  firewallActive,
  publicAddressOpen,
  selinuxEnforcing,
  swapOn,
  removedApisUsed,
  flagsDropped,
  kubeletFlagsRemoved,
  kubeletSettingOverridden,
  kubeadmCheck,
  upgradeSpace,
  etcdMembersDiffer,
];

/** Rules for new machines that hold for adopted ones too. The others look for what every running node has. */
const OF_ADOPTED: ReadonlySet<PreflightRule> = new Set([
  rootRightsMissing,
  systemdMissing,
  osUnsupported,
  osUntried,
  architectureDiffers,
  cgroupUnfit,
  kernelUnsupported,
  endpointNameTaken,
  hostsFileRewritten,
  clockSkew,
  sysctlOverridden,
  moduleBlocked,
  notWritable,
  notExecutable,
  pathBlocked,
  diskFull,
  selinuxEnforcing,
]);

export function preflightFindings(input: PreflightInput): RuleResult {
  const view = preflightView(input);
  const wider = input.isAdopting === true ? preflightView(input, { withMembers: true }) : view;
  return mergeResults(preflightRules.map((rule) => rule.check(OF_ADOPTED.has(rule) ? wider : view)));
}

/** The probes that preflight needs from every machine. */
export const preflightProbes = [
  ...joinProbes,
  { probe: 'preflight' },
  ...dataFolderProbes,
  { probe: 'file', path: KUBELET_FILTER, text: true },
  { probe: 'package', name: 'keepalived' },
  { probe: 'unit', unit: VIRTUAL_ADDRESS_UNIT },
  { probe: 'file', path: '/etc/hosts', text: true },
  ...[...CLOUD_HOSTS_TEMPLATES, ...KUBELET_STATE_FILES].map((path) => ({ probe: 'file', path, text: false }) as const),
] as const satisfies readonly ProbeRequest[];
