import { after, unrefused } from '../../board/step-handle.ts';
import { planKubeVip } from '../../nodes/plan-kube-vip.ts';
import { isControlPlane } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

type Before = Reached<'creation' | 'joins' | 'proofs' | 'settings' | 'upgraded' | 'addressHeld'>;

/** kube-vip needs the `admin.conf` of its node, so it follows the joins. Control planes leave only afterwards. */
export function runKubeVip({ planning, concerned }: Deployment, reached: Before): Reached<'addressHeld'> {
  const settled = unrefused([reached.creation?.init, ...reached.settings.restarts, ...reached.upgraded]);
  const steps = planKubeVip(planning, concerned.filter(isControlPlane), ({ node: { name } }) =>
    after(...settled, reached.joins.get(name), reached.proofs.get(name)),
  );
  return { addressHeld: [...reached.addressHeld, ...steps] };
}
