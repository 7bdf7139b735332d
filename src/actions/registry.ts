import { addonObjectAbsentKind, addonObjectsKind, addonPatchedKind } from '../addons/actions/addon-objects.ts';
import { addonReadyKind } from '../addons/actions/addon-ready.ts';
import { addonBegunKind, addonRecordedKind } from '../addons/actions/addon-recorded.ts';
import { helmReleaseAbsentKind, helmReleaseKind } from '../addons/actions/helm-release.ts';
import { adoptKinds } from '../operations/adopt/kinds.ts';
import { auditKinds } from '../operations/audit/kinds.ts';
import { backupKinds } from '../operations/backup/kinds.ts';
import { keysKinds } from '../operations/keys/kinds.ts';
import { rebootKinds } from '../operations/reboot/kinds.ts';
import type { MeansKind } from './kind.ts';
import { absentKind } from './kinds/absent.ts';
import { addonsUpgradedKind } from './kinds/addons-upgraded.ts';
import { networkManagerReloadedKind, pkiLinkedKind } from './kinds/agent-needs.ts';
import { apiServingKind } from './kinds/api-serving.ts';
import { certificatesRenewedKind } from './kinds/certificates-renewed.ts';
import { clusterInfoAccessKind } from './kinds/cluster-info-access.ts';
import { componentRunningKind } from './kinds/component-running.ts';
import { componentSettingsKind } from './kinds/component-settings.ts';
import { configMapEntryKind } from './kinds/config-map-entry.ts';
import { controlPlaneRetiredKind } from './kinds/control-plane-retired.ts';
import { controlPlaneSchedulableKind } from './kinds/control-plane-schedulable.ts';
import { dnsAddressKind, dnsSettingsKind } from './kinds/dns-settings.ts';
import { encryptionKeysKind, encryptionSecretKind } from './kinds/encryption-keys.ts';
import { endpointAbsentKind, endpointAnswersKind } from './kinds/endpoint-answers.ts';
import { etcdFoundedKind } from './kinds/etcd-founded.ts';
import { etcdRestoredKind, etcdSetAsideKind } from './kinds/etcd-restored.ts';
import { etcdAlarmAbsentKind, etcdFolderKind, etcdHandedOverKind, etcdSavedKind } from './kinds/etcd-upkeep.ts';
import { clusterKeysKind } from './kinds/cluster-keys.ts';
import { founderPreparedKind } from './kinds/founder-prepared.ts';
import { fileKind } from './kinds/file.ts';
import { filesRecreatedKind } from './kinds/files-recreated.ts';
import { firewallRulesKind } from './kinds/firewall-rules.ts';
import { givenBackKind } from './kinds/given-back.ts';
import { imagesKind, imagesPinnedKind, imagesReleasedKind } from './kinds/images.ts';
import { settingsBackKind, settingsKeptKind } from './kinds/kept-settings.ts';
import { moduleKind, sysctlKind, sysctlRestoredKind } from './kinds/kernel.ts';
import {
  connectionsForgottenKind,
  kubeProxyDueKind,
  kubeProxyReplacedKind,
  kubeProxyRulesKind,
  kubeProxySwitchedKind,
} from './kinds/kube-proxy-rules.ts';
import { kubeVipAbsentKind, kubeVipRunningKind } from './kinds/kube-vip.ts';
import { kubeadmAddonKind, kubeadmManifestKind } from './kinds/kubeadm-phase.ts';
import { kubeadmUpgradedKind } from './kinds/kubeadm-upgraded.ts';
import { kubeadmInitKind } from './kinds/kubeadm-init.ts';
import { kubeadmJoinKind } from './kinds/kubeadm-join.ts';
import { kubeadmResetKind } from './kinds/kubeadm-reset.ts';
import { kubeconfigServerKind } from './kinds/kubeconfig-server.ts';
import { kubeletCertificateKind } from './kinds/kubelet-certificate.ts';
import {
  kubeletClientCertificateKind,
  kubeletKeyKind,
  kubeletSignatureKind,
} from './kinds/kubelet-client-certificate.ts';
import { kubeletAddressesKind, kubeletSettingsKind } from './kinds/kubelet-settings.ts';
import { kubeletPreparedKind, kubeletVersionKind } from './kinds/kubelet-version.ts';
import { ledgerClosedKind } from './kinds/ledger-closed.ts';
import { leftoversClearedKind } from './kinds/leftovers-cleared.ts';
import { dataFolderKind } from './kinds/data-folder.ts';
import { modeKind } from './kinds/mode.ts';
import { selinuxKind } from './kinds/selinux.ts';
import { swapOffKind } from './kinds/swap-off.ts';
import { memberAbsentKind, nodeAbsentKind } from './kinds/membership.ts';
import { networkClearedKind } from './kinds/network-cleared.ts';
import { nodeDrainedKind } from './kinds/node-drained.ts';
import { nodeOutOfServiceKind } from './kinds/node-out-of-service.ts';
import { controlPlaneMarkedKind, nodeRegisteredKind } from './kinds/node-registered.ts';
import { nodeSetAsideKind } from './kinds/node-set-aside.ts';
import { nodeSettingsKind } from './kinds/node-settings.ts';
import { nodeStartedKind } from './kinds/node-started.ts';
import { nodeStoppedKind } from './kinds/node-stopped.ts';
import { dnsCacheAnswersKind, dnsCacheUnusedKind } from './kinds/dns-cache.ts';
import { daemonPodsReadyKind, nodeInitializedKind, nodeReportingKind, nodeReturnedKind } from './kinds/node-waits.ts';
import { adminBindingKind, objectRepairedKind, podsReplacedKind } from './kinds/object-repaired.ts';
import { objectsAbsentKind, objectsKind } from './kinds/objects.ts';
import { packagesKind } from './kinds/packages.ts';
import { peerCertificateKind } from './kinds/peer-certificate.ts';
import { webhooksBackKind } from './kinds/webhooks-back.ts';
import { pluginReadyKind } from './kinds/plugin-ready.ts';
import { podStartsKind, podTriedKind } from './kinds/pod-starts.ts';
import { podsKeptKind, podsNotedKind } from './kinds/pods-kept.ts';
import { portCertificatesKind } from './kinds/port-certificates.ts';
import { programKind } from './kinds/program.ts';
import { budgetsAskedKind, memberRebuiltKind, stateSetAsideKind } from './kinds/rebuilt.ts';
import { attemptNotedKind, attemptsClosedKind } from './kinds/attempts.ts';
import { authorsRecordedKind, departedNodesKind, entryRecordedKind } from './kinds/records.ts';
import { runtimeRestartedKind } from './kinds/runtime-restarted.ts';
import { secretsEncryptedKind } from './kinds/secrets-encrypted.ts';
import { servingNamesKind } from './kinds/serving-names.ts';
import { sharedEntryKind } from './kinds/shared-entry.ts';
import { staticPodKind } from './kinds/static-pod.ts';
import {
  placeSecretKind,
  readFilesKind,
  tokenCreateKind,
  tokenGenerateKind,
  tokensRevokedKind,
} from './kinds/tokens.ts';
import { unitAbsentKind, unitKind } from './kinds/unit.ts';
import { upgradeProvenKind } from './kinds/upgrade-proven.ts';
import { uploadTriedKind } from './kinds/upload-tried.ts';
import { commandsDueKind, userCommandKind } from './kinds/user-command.ts';
import { fileRecordedKind, fileRestoredKind, unitsRestartedKind } from './kinds/user-files.ts';
import {
  addressFreeKind,
  addressGivenUpKind,
  addressHandedOverKind,
  addressServedKind,
} from './kinds/virtual-address.ts';
import { nodesReadyKind, rolledOutKind } from './kinds/wait.ts';
import { changeKeptKind, loginCheckedKind, rollbackArmedKind } from './kinds/step-rollback.ts';
import { workloadRestartedKind } from './kinds/workload-restarted.ts';
import { etcdDowngradeKind } from './kinds/etcd-downgrade.ts';
import { trustStoreKind } from './kinds/trust-store.ts';

/** All kinds of actions. The type `Action` and the tests of all kinds follow from this table. */
export const registry = {
  absent: absentKind,
  'addon-begun': addonBegunKind,
  'addon-object-absent': addonObjectAbsentKind,
  'addon-objects': addonObjectsKind,
  'addon-patched': addonPatchedKind,
  'addon-ready': addonReadyKind,
  'addon-recorded': addonRecordedKind,
  'helm-release': helmReleaseKind,
  'helm-release-absent': helmReleaseAbsentKind,
  'images-pinned': imagesPinnedKind,
  'images-released': imagesReleasedKind,
  'api-serving': apiServingKind,
  'address-free': addressFreeKind,
  'address-given-up': addressGivenUpKind,
  'address-handed-over': addressHandedOverKind,
  'address-served': addressServedKind,
  'attempt-noted': attemptNotedKind,
  'attempts-closed': attemptsClosedKind,
  'authors-recorded': authorsRecordedKind,
  'certificates-renewed': certificatesRenewedKind,
  'component-settings': componentSettingsKind,
  'config-map-entry': configMapEntryKind,
  'control-plane-marked': controlPlaneMarkedKind,
  'control-plane-retired': controlPlaneRetiredKind,
  'control-plane-schedulable': controlPlaneSchedulableKind,
  'daemon-pods-ready': daemonPodsReadyKind,
  'plugin-ready': pluginReadyKind,
  'network-manager-reloaded': networkManagerReloadedKind,
  'pki-linked': pkiLinkedKind,
  'cluster-info-access': clusterInfoAccessKind,
  'etcd-folder': etcdFolderKind,
  'kube-vip-absent': kubeVipAbsentKind,
  'kube-vip-running': kubeVipRunningKind,
  'data-folder': dataFolderKind,
  'departed-nodes': departedNodesKind,
  'component-running': componentRunningKind,
  'pod-starts': podStartsKind,
  'pod-tried': podTriedKind,
  'way-back-armed': rollbackArmedKind,
  'login-checked': loginCheckedKind,
  'change-kept': changeKeptKind,
  'pods-kept': podsKeptKind,
  'pods-noted': podsNotedKind,
  'settings-back': settingsBackKind,
  'settings-kept': settingsKeptKind,
  'dns-cache-answers': dnsCacheAnswersKind,
  'dns-cache-unused': dnsCacheUnusedKind,
  'dns-address': dnsAddressKind,
  'dns-settings': dnsSettingsKind,
  'endpoint-absent': endpointAbsentKind,
  'cluster-keys': clusterKeysKind,
  'encryption-keys': encryptionKeysKind,
  'encryption-secret': encryptionSecretKind,
  'endpoint-answers': endpointAnswersKind,
  'etcd-alarm-absent': etcdAlarmAbsentKind,
  'etcd-set-aside': etcdSetAsideKind,
  'etcd-saved': etcdSavedKind,
  'node-set-aside': nodeSetAsideKind,
  'etcd-handed-over': etcdHandedOverKind,
  'etcd-founded': etcdFoundedKind,
  'founder-prepared': founderPreparedKind,
  'etcd-restored': etcdRestoredKind,
  'webhooks-back': webhooksBackKind,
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
  'kubelet-certificate': kubeletCertificateKind,
  'kubelet-client-certificate': kubeletClientCertificateKind,
  'kubelet-key': kubeletKeyKind,
  'kubelet-signature': kubeletSignatureKind,
  'kubelet-settings': kubeletSettingsKind,
  'ledger-closed': ledgerClosedKind,
  'leftovers-cleared': leftoversClearedKind,
  'member-absent': memberAbsentKind,
  mode: modeKind,
  module: moduleKind,
  'network-cleared': networkClearedKind,
  'node-absent': nodeAbsentKind,
  'node-drained': nodeDrainedKind,
  'node-out-of-service': nodeOutOfServiceKind,
  'node-reporting': nodeReportingKind,
  'node-initialized': nodeInitializedKind,
  'user-command': userCommandKind,
  'commands-due': commandsDueKind,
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
  'port-certificates': portCertificatesKind,
  program: programKind,
  'read-files': readFilesKind,
  'rolled-out': rolledOutKind,
  'runtime-restarted': runtimeRestartedKind,
  'secrets-encrypted': secretsEncryptedKind,
  'serving-names': servingNamesKind,
  'shared-entry': sharedEntryKind,
  'static-pod': staticPodKind,
  selinux: selinuxKind,
  'swap-off': swapOffKind,
  sysctl: sysctlKind,
  'file-recorded': fileRecordedKind,
  'file-restored': fileRestoredKind,
  'units-restarted': unitsRestartedKind,
  'trust-store': trustStoreKind,
  'sysctl-restored': sysctlRestoredKind,
  'token-create': tokenCreateKind,
  'token-generate': tokenGenerateKind,
  'tokens-revoked': tokensRevokedKind,
  'addons-upgraded': addonsUpgradedKind,
  'etcd-downgrade': etcdDowngradeKind,
  'entry-recorded': entryRecordedKind,
  'kubeadm-upgraded': kubeadmUpgradedKind,
  'upgrade-proven': upgradeProvenKind,
  'upload-tried': uploadTriedKind,
  'kubelet-prepared': kubeletPreparedKind,
  'kubelet-version': kubeletVersionKind,
  unit: unitKind,
  'unit-absent': unitAbsentKind,
  'workload-restarted': workloadRestartedKind,
  'admin-binding': adminBindingKind,
  'budgets-asked': budgetsAskedKind,
  'files-recreated': filesRecreatedKind,
  'member-rebuilt': memberRebuiltKind,
  'node-started': nodeStartedKind,
  'object-repaired': objectRepairedKind,
  'pods-replaced': podsReplacedKind,
  'state-set-aside': stateSetAsideKind,
  ...adoptKinds,
  ...auditKinds,
  ...backupKinds,
  ...keysKinds,
  ...rebootKinds,
} satisfies Readonly<Record<string, MeansKind<never>>>;
