import type { Action } from '../../actions/action.ts';
import type { DistributionFamily } from '../../catalogue/distributions.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/virtual-address.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';
import { VIRTUAL_ADDRESS_INPUTS } from '../files/virtual-address.ts';

/**
 * Installs keepalived on control planes of a cluster with a virtual address, or removes the unit from those of others.
 * The package's own unit does not start without a configuration.
 */
export function keepalivedActions(
  { node, wide }: NodeContext,
  { packageManager }: DistributionFamily,
): readonly Planned<Action>[] {
  if (node.role === 'worker') return [];
  if (wide.virtualAddress === undefined)
    return [goal({ kind: 'unit-absent', unit: VIRTUAL_ADDRESS_UNIT, files: VIRTUAL_ADDRESS_INPUTS })];
  return [goal({ kind: 'packages', manager: packageManager, names: ['keepalived'], keepOff: [] })];
}
