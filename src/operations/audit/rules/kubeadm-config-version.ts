import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { versionOfApiServer, plainVersion } from './evidence/versions.ts';

export const kubeadmConfigVersion = defineAuditRule({
  code: 'kubeadm-config-version',
  severity: 'warning',
  title: 'kubeadm-config has another version than the API servers',
  why: 'the next control plane that joins gets that other version, and its kubelet may not work with it',
  fix:
    'finish the upgrade with kubeadm upgrade apply, ' +
    'or correct kubernetesVersion in the ConfigMap kube-system/kubeadm-config',
  judge: (view) => {
    const said = sharedValueAt(view, KUBEADM, 'kubernetesVersion');
    const version = plainVersion(said?.value ?? '');
    const running = [...new Set(view.controlPlanes.flatMap((machine) => versionOfApiServer(machine) ?? []))];
    // If control planes run different versions, kubeadm-config matches one of them, and version-skew reports that.
    return said === undefined || version === undefined || running.length !== 1 || running.includes(version)
      ? []
      : complainOf([`${said.where} is ${said.value}; the API servers run ${running.join(', ')}`]);
  },
});
