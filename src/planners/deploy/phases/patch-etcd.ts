import { after, isPlanned } from '../../board/step-handle.ts';
import { planEtcdPatch } from '../../upgrade/plan-etcd-patch.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Comes after an upgrade or a rollback, which may bring that release already. Joins wait for it. */
export function patchEtcd(
  { planning, staying }: Deployment,
  { api, prepared, repairs, settings, upgraded }: Reached<'api' | 'prepared' | 'repairs' | 'settings' | 'upgraded'>,
): Reached<'upgraded'> {
  const repaired = [...repairs.values()].flat().filter(isPlanned);
  const before = [...api, ...after(...repaired, ...settings.restarts, ...upgraded)];
  return { upgraded: [...upgraded, ...planEtcdPatch(planning, staying, { before, prepared })] };
}
