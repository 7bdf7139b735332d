import { updatesDownloadedKind, updatesInstalledKind } from './actions/os-packages.ts';
import { kubeletBackKind, nodeCordonKind, rebootKind, rebootsNotedKind } from './actions/reboot.ts';

export const rebootKinds = {
  'kubelet-back': kubeletBackKind,
  'node-cordon': nodeCordonKind,
  reboot: rebootKind,
  'reboots-noted': rebootsNotedKind,
  'updates-downloaded': updatesDownloadedKind,
  'updates-installed': updatesInstalledKind,
};
