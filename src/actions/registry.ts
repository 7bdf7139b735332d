import type { MeansKind } from './kind.ts';
import { absentKind } from './kinds/absent.ts';
import { addonObjectAbsentKind, addonObjectsKind, addonReadyKind } from './kinds/addon-objects.ts';
import { addonBegunKind, addonRecordedKind } from './kinds/addon-recorded.ts';
import { adoptionBegunKind } from './kinds/adoption-begun.ts';
import { adoptionClosedKind } from './kinds/adoption-closed.ts';
import { adoptionStateKind } from './kinds/adoption-state.ts';
import { balancerAbsentKind } from './kinds/balancer-absent.ts';
import { entryRestoredKind } from './kinds/entry-restored.ts';
import { entryServerKind } from './kinds/entry-server.ts';
import { etcdCertificatesKind } from './kinds/etcd-certificates.ts';
import { kubeletReportingKind } from './kinds/kubelet-reporting.ts';
import { etcdJoinedKind, etcdLearnerAbsentKind } from './kinds/etcd-joined.ts';
import { etcdLeadTakenKind } from './kinds/etcd-lead-taken.ts';
import { etcdPodKind, etcdUnitKind } from './kinds/etcd-switched.ts';
import { adminLoginKind } from './kinds/admin-login.ts';
import { apiClientsRestartedKind } from './kinds/api-clients-restarted.ts';
import { caRotationEndedKind, saKeyRotationEndedKind } from './kinds/ca-rotation-ended.ts';
import { casProvenKind } from './kinds/cas-proven.ts';
import { controlPlaneCasKind } from './kinds/control-plane-cas.ts';
import { etcdHandedOverKind } from './kinds/etcd-handed-over.ts';
import { helmReleaseKind, helmReleaseAbsentKind } from './kinds/helm-release.ts';
import { imagesReleasedKind } from './kinds/images-released.ts';
import { kubeletCasKind } from './kinds/kubelet-cas.ts';
import { newCasKind } from './kinds/new-cas.ts';
import { podCasKind } from './kinds/pod-cas.ts';
import { podTokensKind, secretTokensKind, tokensReadKind } from './kinds/pod-tokens.ts';
import { controllersRestartedKind, newSaKeyKind, saKeysKind } from './kinds/sa-keys.ts';
import { saKeysProvenKind } from './kinds/sa-keys-proven.ts';
import { publishedCasKind } from './kinds/published-cas.ts';
import { apiServingKind } from './kinds/api-serving.ts';
import { certificatesRenewedKind } from './kinds/certificates-renewed.ts';
import { certificatesWrittenKind } from './kinds/certificates-written.ts';
import { componentSettingsKind } from './kinds/component-settings.ts';
import { configMapEntryKind } from './kinds/config-map-entry.ts';
import { controlPlaneRetiredKind } from './kinds/control-plane-retired.ts';
import { daemonPodsReadyKind } from './kinds/daemon-pods-ready.ts';
import { controlPlaneSchedulableKind } from './kinds/control-plane-schedulable.ts';
import { kubeProxyDueKind, kubeProxySwitchedKind } from './kinds/kube-proxy-due.ts';
import { kubeProxyReplacedKind, kubeProxyRulesKind } from './kinds/kube-proxy-rules.ts';
import { departedNodesKind } from './kinds/departed-nodes.ts';
import { componentRunningKind } from './kinds/component-running.ts';
import { settingsBackKind, settingsKeptKind } from './kinds/kept-settings.ts';
import { podsKeptKind, podsNotedKind } from './kinds/pods-kept.ts';
import { dnsAddressKind } from './kinds/dns-address.ts';
import { dnsSettingsKind } from './kinds/dns-settings.ts';
import { connectionsForgottenKind } from './kinds/connections-forgotten.ts';
import { endpointAbsentKind } from './kinds/endpoint-absent.ts';
import { etcdAloneKind } from './kinds/etcd-alone.ts';
import { etcdSetAsideKind } from './kinds/etcd-set-aside.ts';
import { etcdAlarmAbsentKind, etcdCompactedKind, etcdDefragmentedKind } from './kinds/etcd-database.ts';
import { encryptionKeyKind } from './kinds/encryption-key.ts';
import { encryptionKeysKind } from './kinds/encryption-keys.ts';
import { encryptionSecretKind } from './kinds/encryption-secret.ts';
import { endpointAnswersKind } from './kinds/endpoint-answers.ts';
import { etcdSavedKind } from './kinds/etcd-saved.ts';
import { etcdRestoredKind } from './kinds/etcd-restored.ts';
import { fileKind } from './kinds/file.ts';
import { givenBackKind } from './kinds/given-back.ts';
import { imagesKind } from './kinds/images.ts';
import { moduleKind, sysctlKind } from './kinds/kernel.ts';
import { kubeadmInitKind, kubeadmJoinKind, kubeadmResetKind } from './kinds/kubeadm.ts';
import { kubeadmAddonKind, kubeadmManifestKind } from './kinds/kubeadm-phase.ts';
import { kubeconfigServerKind } from './kinds/kubeconfig-server.ts';
import { kubeletAddressesKind } from './kinds/kubelet-addresses.ts';
import { kubeletCertificateKind } from './kinds/kubelet-certificate.ts';
import { kubeletClientCertificateKind, kubeletKeyKind, kubeletSignatureKind } from './kinds/kubelet-client-certificate.ts';
import { kubeletSettingsKind } from './kinds/kubelet-settings.ts';
import { ledgerClosedKind } from './kinds/ledger-closed.ts';
import { leftoversClearedKind } from './kinds/leftovers-cleared.ts';
import { memberAbsentKind, nodeAbsentKind } from './kinds/membership.ts';
import { modeKind } from './kinds/mode.ts';
import { networkClearedKind } from './kinds/network-cleared.ts';
import { nodeDrainedKind } from './kinds/node-drained.ts';
import { nodeOutOfServiceKind } from './kinds/node-out-of-service.ts';
import { nodeSetAsideKind } from './kinds/node-set-aside.ts';
import { nodeReportingKind } from './kinds/node-reporting.ts';
import { nodeReturnedKind } from './kinds/node-returned.ts';
import { controlPlaneMarkedKind, nodeRegisteredKind } from './kinds/node-registered.ts';
import { nodeSettingsKind } from './kinds/node-settings.ts';
import { nodeStoppedKind } from './kinds/node-stopped.ts';
import { objectsKind } from './kinds/objects.ts';
import { objectsAbsentKind } from './kinds/objects-absent.ts';
import { packagesKind } from './kinds/packages.ts';
import { portCertificatesKind } from './kinds/port-certificates.ts';
import { programKind } from './kinds/program.ts';
import { peerCertificateKind } from './kinds/peer-certificate.ts';
import { placeSecretKind, readFilesKind, tokenCreateKind, tokenGenerateKind, tokensRevokedKind } from './kinds/tokens.ts';
import { secretsEncryptedKind } from './kinds/secrets-encrypted.ts';
import { servingNamesKind } from './kinds/serving-names.ts';
import { sharedEntryKind } from './kinds/shared-entry.ts';
import { staticPodKind } from './kinds/static-pod.ts';
import { tokensAbsentKind } from './kinds/tokens-absent.ts';
import { addonsUpgradedKind } from './kinds/addons-upgraded.ts';
import { kubeadmUpgradedKind } from './kinds/kubeadm-upgraded.ts';
import { kubeletPreparedKind } from './kinds/kubelet-prepared.ts';
import { kubeletVersionKind } from './kinds/kubelet-version.ts';
import { upgradeProvenKind } from './kinds/upgrade-proven.ts';
import { unitAbsentKind } from './kinds/unit-absent.ts';
import { unitKind } from './kinds/unit.ts';
import { nodesReadyKind, rolledOutKind } from './kinds/wait.ts';
import { workloadRestartedKind } from './kinds/workload-restarted.ts';
import { workloadVariablesAbsentKind } from './kinds/workload-variables-absent.ts';
import { firewallRulesKind } from './kinds/firewall-rules.ts';
import { selinuxKind } from './kinds/selinux.ts';
import { swapOffKind } from './kinds/swap-off.ts';
import { dataFolderKind } from './kinds/data-folder.ts';
import { runtimeRestartedKind } from './kinds/runtime-restarted.ts';
import { sysctlRestoredKind } from './kinds/sysctl-restored.ts';
import { nodeCordonKind } from './kinds/node-cordon.ts';
import { updatesDownloadedKind, updatesInstalledKind } from './kinds/os-packages.ts';
import { kubeletBackKind, rebootKind, rebootsNotedKind } from './kinds/reboot.ts';
import { addressFreeKind, addressGivenUpKind, addressHandedOverKind, addressServedKind } from './kinds/virtual-address.ts';

/** All kinds of actions. The type `Action` and the tests of all kinds follow from this table. */
export const registry = {
  absent: absentKind,
  'addon-begun': addonBegunKind,
  'addon-object-absent': addonObjectAbsentKind,
  'addon-objects': addonObjectsKind,
  'addon-ready': addonReadyKind,
  'addon-recorded': addonRecordedKind,
  'helm-release': helmReleaseKind,
  'helm-release-absent': helmReleaseAbsentKind,
  'images-released': imagesReleasedKind,
  'adoption-begun': adoptionBegunKind,
  'adoption-closed': adoptionClosedKind,
  'adoption-state': adoptionStateKind,
  'balancer-absent': balancerAbsentKind,
  'entry-restored': entryRestoredKind,
  'entry-server': entryServerKind,
  'etcd-certificates': etcdCertificatesKind,
  'etcd-joined': etcdJoinedKind,
  'etcd-lead-taken': etcdLeadTakenKind,
  'etcd-learner-absent': etcdLearnerAbsentKind,
  'etcd-pod': etcdPodKind,
  'etcd-unit': etcdUnitKind,
  'kubelet-reporting': kubeletReportingKind,
  'admin-login': adminLoginKind,
  'api-clients-restarted': apiClientsRestartedKind,
  'api-serving': apiServingKind,
  'ca-rotation-ended': caRotationEndedKind,
  'address-free': addressFreeKind,
  'address-given-up': addressGivenUpKind,
  'address-handed-over': addressHandedOverKind,
  'address-served': addressServedKind,
  'cas-proven': casProvenKind,
  'certificates-renewed': certificatesRenewedKind,
  'certificates-written': certificatesWrittenKind,
  'component-settings': componentSettingsKind,
  'config-map-entry': configMapEntryKind,
  'control-plane-cas': controlPlaneCasKind,
  'control-plane-marked': controlPlaneMarkedKind,
  'control-plane-retired': controlPlaneRetiredKind,
  'control-plane-schedulable': controlPlaneSchedulableKind,
  'controllers-restarted': controllersRestartedKind,
  'daemon-pods-ready': daemonPodsReadyKind,
  'data-folder': dataFolderKind,
  'departed-nodes': departedNodesKind,
  'component-running': componentRunningKind,
  'pods-kept': podsKeptKind,
  'pods-noted': podsNotedKind,
  'settings-back': settingsBackKind,
  'settings-kept': settingsKeptKind,
  'dns-address': dnsAddressKind,
  'dns-settings': dnsSettingsKind,
  'endpoint-absent': endpointAbsentKind,
  'encryption-key': encryptionKeyKind,
  'encryption-keys': encryptionKeysKind,
  'encryption-secret': encryptionSecretKind,
  'endpoint-answers': endpointAnswersKind,
  'etcd-alone': etcdAloneKind,
  'etcd-set-aside': etcdSetAsideKind,
  'etcd-saved': etcdSavedKind,
  'node-set-aside': nodeSetAsideKind,
  'etcd-alarm-absent': etcdAlarmAbsentKind,
  'etcd-compacted': etcdCompactedKind,
  'etcd-defragmented': etcdDefragmentedKind,
  'etcd-handed-over': etcdHandedOverKind,
  'etcd-restored': etcdRestoredKind,
  file: fileKind,
  'firewall-rules': firewallRulesKind,
  'given-back': givenBackKind,
  images: imagesKind,
  'kube-proxy-due': kubeProxyDueKind,
  'kube-proxy-replaced': kubeProxyReplacedKind,
  'kube-proxy-rules': kubeProxyRulesKind,
  'kube-proxy-switched': kubeProxySwitchedKind,
  'kubeadm-addon': kubeadmAddonKind,
  'kubeadm-init': kubeadmInitKind,
  'kubeadm-join': kubeadmJoinKind,
  'kubeadm-manifest': kubeadmManifestKind,
  'kubeadm-reset': kubeadmResetKind,
  'kubeconfig-server': kubeconfigServerKind,
  'kubelet-addresses': kubeletAddressesKind,
  'kubelet-back': kubeletBackKind,
  'kubelet-cas': kubeletCasKind,
  'kubelet-certificate': kubeletCertificateKind,
  'kubelet-client-certificate': kubeletClientCertificateKind,
  'kubelet-key': kubeletKeyKind,
  'kubelet-settings': kubeletSettingsKind,
  'kubelet-signature': kubeletSignatureKind,
  'ledger-closed': ledgerClosedKind,
  'leftovers-cleared': leftoversClearedKind,
  'member-absent': memberAbsentKind,
  mode: modeKind,
  module: moduleKind,
  'new-cas': newCasKind,
  'new-sa-key': newSaKeyKind,
  'network-cleared': networkClearedKind,
  'node-absent': nodeAbsentKind,
  'node-cordon': nodeCordonKind,
  'node-drained': nodeDrainedKind,
  'node-out-of-service': nodeOutOfServiceKind,
  'node-reporting': nodeReportingKind,
  'node-returned': nodeReturnedKind,
  'node-registered': nodeRegisteredKind,
  'node-settings': nodeSettingsKind,
  'node-stopped': nodeStoppedKind,
  'nodes-ready': nodesReadyKind,
  objects: objectsKind,
  'objects-absent': objectsAbsentKind,
  packages: packagesKind,
  'peer-certificate': peerCertificateKind,
  'place-secret': placeSecretKind,
  'connections-forgotten': connectionsForgottenKind,
  'pod-cas': podCasKind,
  'pod-tokens': podTokensKind,
  'port-certificates': portCertificatesKind,
  program: programKind,
  'published-cas': publishedCasKind,
  'read-files': readFilesKind,
  reboot: rebootKind,
  'reboots-noted': rebootsNotedKind,
  'rolled-out': rolledOutKind,
  'runtime-restarted': runtimeRestartedKind,
  'sa-key-rotation-ended': saKeyRotationEndedKind,
  'sa-keys': saKeysKind,
  'sa-keys-proven': saKeysProvenKind,
  'secret-tokens': secretTokensKind,
  'secrets-encrypted': secretsEncryptedKind,
  'serving-names': servingNamesKind,
  'shared-entry': sharedEntryKind,
  'static-pod': staticPodKind,
  selinux: selinuxKind,
  'swap-off': swapOffKind,
  sysctl: sysctlKind,
  'sysctl-restored': sysctlRestoredKind,
  'token-create': tokenCreateKind,
  'token-generate': tokenGenerateKind,
  'tokens-revoked': tokensRevokedKind,
  'tokens-absent': tokensAbsentKind,
  'tokens-read': tokensReadKind,
  'addons-upgraded': addonsUpgradedKind,
  'kubeadm-upgraded': kubeadmUpgradedKind,
  'upgrade-proven': upgradeProvenKind,
  'kubelet-prepared': kubeletPreparedKind,
  'kubelet-version': kubeletVersionKind,
  unit: unitKind,
  'unit-absent': unitAbsentKind,
  'updates-downloaded': updatesDownloadedKind,
  'updates-installed': updatesInstalledKind,
  'workload-restarted': workloadRestartedKind,
  'workload-variables-absent': workloadVariablesAbsentKind,
} satisfies Readonly<Record<string, MeansKind<never>>>;
