import { checkAddons } from './addons.ts';
import { checkNodeAddresses } from './addresses-in-settings.ts';
import { checkUploadRegion, checkUploadSchedule } from './backup.ts';
import type { Check } from './check.ts';
import { checkCloudController, checkExtraAddresses } from './cloud.ts';
import { checkConfigurationFields } from './configuration-fields.ts';
import {
  checkCertificateLifetime,
  checkCertSans,
  checkComponentsOnWorkers,
  checkHeldControlPlanes,
  checkFileKeys,
  checkKeyType,
} from './control-plane.ts';
import { checkDns } from './dns.ts';
import { checkDistribution, checkMirrors, checkProxy, checkUnverifiedMirrors } from './downloads.ts';
import { checkIPv6Addresses, checkIPv6Ranges } from './dual-stack.ts';
import { checkEndpoint, checkKubeVip, checkLoadBalancer } from './endpoint.ts';
import { checkFlags, checkFlagValues } from './flags.ts';
import { checkKubeletSurprises } from './kubelet-surprises.ts';
import { checkKubeletValues } from './kubelet-values.ts';
import { checkLabelsAndTaints } from './labels-taints.ts';
import { checkKubeProxy, checkMtu, checkPluginVersion, checkPolicy } from './network.ts';
import {
  checkAddresses,
  checkControlPlanes,
  checkSchedulable,
  checkDuplicates,
  checkJumpHostKeys,
  checkNodeNetworks,
  checkPools,
  checkRoles,
} from './nodes.ts';
import { checkPluginValues } from './plugin-values.ts';
import { checkResources, checkVariables } from './pod-settings.ts';
import { checkMaxPods, checkOverlaps, checkPodRange, checkRanges } from './ranges.ts';
import { checkSecrets } from './secrets.ts';
import { checkEtcdDataDir, checkSystem } from './system.ts';
import { checkUserFiles } from './user-files.ts';
import { checkEtcdVersion, checkVersion } from './version.ts';

/** All checks of a cluster file that the schema cannot express. */
export const allChecks: readonly Check[] = [
  checkVersion,
  checkEtcdVersion,
  checkPools,
  checkRoles,
  checkDuplicates,
  checkAddresses,
  checkControlPlanes,
  checkSchedulable,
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
  checkResources,
  checkVariables,
  checkNodeAddresses,
  checkConfigurationFields,
  checkKubeletSurprises,
  checkKubeletValues,
  checkCertSans,
  checkKubeProxy,
  checkEndpoint,
  checkFileKeys,
  checkComponentsOnWorkers,
  checkHeldControlPlanes,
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
  checkUploadRegion,
  checkUploadSchedule,
  checkAddons,
  checkPluginVersion,
  checkPluginValues,
  checkCloudController,
  checkExtraAddresses,
  checkLoadBalancer,
  checkJumpHostKeys,
];
