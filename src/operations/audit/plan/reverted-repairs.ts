import { makerOf } from '../rules/evidence/maker.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import type { Repair } from '../../../rules/repair.ts';
import type { ByHand, RepairPlanning } from './repair-planning.ts';

/** Its task kubeadm-upgrade.yml runs `kubeadm init phase upload-config`. */
const REVERTS = "Kubespray's next upgrade writes kubeadm-config from the inventory again";

/** Manual steps without which Kubespray brings a repaired fault back. */
export function revertedRepairs({ view, findings }: Pick<RepairPlanning, 'view' | 'findings'>): readonly ByHand[] {
  if (makerOf(view).name !== 'Kubespray') return [];
  return findings.flatMap(({ code, repair }) => {
    if (
      repair === undefined ||
      !('shared' in repair) ||
      !repair.shared.some(({ configMap }) => configMap === KUBEADM.configMap)
    )
      return [];
    return [{ code, steps: [REVERTS, adviceFor(repair)] }];
  });
}

function adviceFor(repair: Repair): string {
  return repair.kind === 'own-flag'
    ? `if the inventory sets ${repair.flag}, remove it there`
    : 'run kubewright audit after each upgrade';
}
