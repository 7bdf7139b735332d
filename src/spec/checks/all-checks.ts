import { checkAddons } from './addons.ts';
import { checkCloudController, checkExtraAddresses } from './cloud.ts';
import { checkLoadBalancer } from './load-balancer.ts';
import { checkNodeAddresses } from './addresses-in-settings.ts';
import type { Check } from './check.ts';
import { checkConfigurationFields } from './configuration-fields.ts';
import { checkCertSans, checkComponentsOnWorkers } from './control-plane.ts';
import { checkDistribution } from './distribution.ts';
import { checkDns } from './dns.ts';
import { checkFlags } from './flags.ts';
import { checkLabelsAndTaints } from './labels-taints.ts';
import { checkMtu } from './mtu.ts';
import { checkAddresses, checkControlPlanes, checkDuplicates } from './nodes.ts';
import { checkMaxPods, checkOverlaps, checkPodRange, checkRanges } from './ranges.ts';
import { checkPluginVersion } from './plugin-version.ts';
import { checkPolicy } from './policy.ts';
import { checkPools, checkRoles } from './pools.ts';
import { checkProxy } from './proxy.ts';
import { checkSecrets } from './secrets.ts';
import { checkUserFiles } from './user-files.ts';
import { checkVersion } from './version.ts';
import { checkNodeNetworks } from './machines.ts';
import { checkKubeProxy } from './kube-proxy.ts';
import { checkFileKeys } from './control-plane-files.ts';
import { checkEndpoint } from './endpoint.ts';
import { checkIPv6Addresses, checkIPv6Ranges } from './dual-stack.ts';
import { checkSystem, checkEtcdDataDir } from './system.ts';
import { checkKubeletSurprises } from './kubelet-surprises.ts';
import { checkKubeletValues } from './kubelet-values.ts';
import { checkFlagValues } from './flag-values.ts';
import { checkJumpHostKeys } from './jump-host-keys.ts';
import { checkMirrors } from './mirrors.ts';
import { checkUnverifiedMirrors } from './registries.ts';
import { checkKeyType } from './key-type.ts';
import { checkKubeVip } from './kube-vip.ts';
import { checkCertificateLifetime } from './certificate-lifetime.ts';

/** All checks of a cluster file that the schema cannot express. */
export const allChecks: readonly Check[] = [
  checkVersion,
  checkPools,
  checkRoles,
  checkDuplicates,
  checkAddresses,
  checkControlPlanes,
  checkPolicy,
  checkMtu,
  checkRanges,
  checkOverlaps,
  checkPodRange,
  checkIPv6Ranges,
  checkIPv6Addresses,
  checkMaxPods,
  checkDns,
  checkFlags,
  checkFlagValues,
  checkNodeAddresses,
  checkConfigurationFields,
  checkKubeletSurprises,
  checkKubeletValues,
  checkCertSans,
  checkKubeProxy,
  checkEndpoint,
  checkFileKeys,
  checkComponentsOnWorkers,
  checkLabelsAndTaints,
  checkNodeNetworks,
  checkKubeVip,
  checkKeyType,
  checkCertificateLifetime,
  checkUnverifiedMirrors,
  checkEtcdDataDir,
  checkSystem,
  checkUserFiles,
  checkProxy,
  checkMirrors,
  checkDistribution,
  checkSecrets,
  checkAddons,
  checkPluginVersion,
  checkCloudController,
  checkExtraAddresses,
  checkLoadBalancer,
  checkJumpHostKeys,
];
