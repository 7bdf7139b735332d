import { RESOLVED_FILE } from '../facts/inspect-request.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBELET } from '../../../facts/shared-names.ts';

/**
 * kubeadm writes this itself if systemd-resolved runs on the node of `kubeadm init` (kubeadm,
 * componentconfigs/kubelet.go).
 */
export const sharedResolver = defineAuditRule({
  code: 'shared-resolver',
  severity: 'warning',
  title: "the shared kubelet configuration names one machine's resolver file",
  why:
    'machines without systemd-resolved do not have that file. ' +
    'If such a machine joins, its kubelet cannot create pods, or pods cannot resolve names outside the cluster',
  fix:
    'set resolvConf in the ConfigMap kube-system/kubelet-config to /etc/resolv.conf. Set the file of ' +
    "systemd-resolved only on machines that have it, with a kubeadm patch of the kubelet's configuration",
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
