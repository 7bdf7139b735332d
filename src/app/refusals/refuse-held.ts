import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { nameRanges } from '../../util/name-ranges.ts';

/**
 * Throws `refused` if one of these nodes is on hold. `why`: the reason that the command cannot leave it out.
 * `otherwise`: the end of the hint.
 */
export function refuseHeld(nodes: Cluster['nodes'], why: string, otherwise = ''): void {
  const held = nodes.filter(({ isHeld }) => isHeld).map(({ name }) => name);
  if (held.length === 0) return;
  throw new AppError('refused', `${nameRanges(held)} ${held.length === 1 ? 'is' : 'are'} on hold, and ${why}`, {
    changed: 'nothing',
    hint: `remove the hold from the cluster file, then run the command again${otherwise}`,
  });
}
