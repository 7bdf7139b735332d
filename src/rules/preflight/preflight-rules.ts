import { joinProbes } from '../../facts/join-state.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { KUBELET_STATE_FILES } from '../../facts/machine/kubelet-data.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { KUBELET_FILTER } from '../../model/kubelet-filter.ts';
import { dataFolderProbes } from '../evidence/data-folders.ts';
import type { RuleResult } from '../finding.ts';
import { mergeResults } from '../rule.ts';
import {
  addressElsewhere,
  cloudSetupEnabled,
  defaultRouteMissing,
  ipv6Unfit,
  rangeOverRoute,
  virtualAddressDropped,
  virtualAddressUnfit,
} from '../network/addresses.ts';
import { mtuTooSmall, portTaken, portUnreachable, sharingPrevented } from '../network/connections.ts';
import {
  diskFull,
  diskPressure,
  diskSlow,
  notExecutable,
  notWritable,
  pathBlocked,
  upgradeSpace,
} from '../machine/disks.ts';
import { firewallActive, packetsRejected, publicAddressOpen } from '../network/firewalls.ts';
import {
  cgroupUnfit,
  kernelFeatureMissing,
  kernelSettingUnfit,
  kernelUnsupported,
  moduleBlocked,
  sysctlOverridden,
} from '../machine/kernel.ts';
import { kubeadmCheck } from '../control-plane/kubeadm-check.ts';
import { kubeletFlagsLeft, kubeletFlagsRemoved, kubeletSettingOverridden } from '../kubelet/flags.ts';
import { bootUnfinished, machineNotReached, rootRightsMissing, sudoRefused } from '../machine/login.ts';
import {
  endpointNameTaken,
  hostnameInvalid,
  hostsFileRewritten,
  resolverUnfit,
  searchDomainWildcard,
} from '../dns/names.ts';
import {
  cniConfigFirst,
  leftoversCleared,
  programShadowed,
  programsInTheWay,
  proxyInherited,
  remains,
  servicesLeft,
  unitMasked,
  unitOverridden,
} from '../machine/other-software.ts';
import { preflightView, type PreflightInput } from './preflight-input.ts';
import type { PreflightRule } from './preflight-rule.ts';
import {
  clusterUnhealthy,
  etcdMembersDiffer,
  flagsDropped,
  removedApisUsed,
} from '../control-plane/running-cluster.ts';
import { dataFolderChanged, runtimeDropped, runtimeReplaced, runtimeUndefined } from '../runtime/runtime.ts';
import {
  architectureDiffers,
  clockSkew,
  cpusFew,
  memoryLow,
  osUnsupported,
  osUntried,
  packagesOutOfReach,
  selinuxEnforcing,
  swapOn,
  systemdMissing,
} from '../machine/system.ts';
import {
  sameAddress,
  sameHostname,
  sameMac,
  sameMachineId,
  sameProductUuid,
  sameSshHostKey,
} from '../machine/twins.ts';
import { secondManifest } from '../control-plane/second-manifest.ts';
import { upstreamLost } from '../dns/upstream.ts';
import {
  overlayPublic,
  pluginHarmsHost,
  pluginNeedsOneNode,
  policyOfOtherPlugin,
} from '../pod-network/plugin-choice.ts';
import { overlayGone } from '../pod-network/overlay.ts';
import { proxyNftCrashes } from '../services/proxy-nft.ts';
import { serviceRulesGone } from '../services/service-rules.ts';

/** If several could explain a failure on members, the first one is its cause. */
const CONDITIONS: readonly PreflightRule[] = [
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
  notWritable,
  notExecutable,
  pathBlocked,
  diskFull,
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
  rangeOverRoute,
  portUnreachable,
  sharingPrevented,
  mtuTooSmall,
  ipv6Unfit,
  defaultRouteMissing,
  cloudSetupEnabled,
  secondManifest,
  packetsRejected,
  overlayGone,
  serviceRulesGone,
  upstreamLost,
  diskPressure,
  diskSlow,
  clusterUnhealthy,
  firewallActive,
  proxyNftCrashes,
  publicAddressOpen,
  overlayPublic,
  pluginHarmsHost,
  pluginNeedsOneNode,
  policyOfOtherPlugin,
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

/** All rules that kubewright checks before it changes anything. */
export const preflightRules = CONDITIONS.filter(({ onMembers }) => onMembers?.isOnly !== true);
export const memberRules = CONDITIONS.filter(({ onMembers }) => onMembers !== undefined);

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
