import { after, unrefused } from '../../board/step-handle.ts';
import { planAddonSteps, NO_ADDON_STEPS } from '../../../addons/plan/plan-addon-steps.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, type Reached } from '../milestones.ts';

/**
 * Installs a network plugin that is a chart or manifests.
 * It comes after the record of the settings, which tells a later run which plugin the cluster has.
 */
export function installNetworkAddons(
  { planning, staying }: Deployment,
  { api, prepared, kubeProxy, builtIns }: Reached<'api' | 'prepared' | 'kubeProxy' | 'builtIns'>,
): Reached<'addons' | 'builtIns'> {
  const needs = [...api, ...after(kubeProxy, ...builtIns.all)];
  const addons = planAddonSteps(planning, NO_ADDON_STEPS, {
    isEarly: true,
    needs,
    nodes: staying,
    prepared: (node) => prepared.get(node)?.machine,
  });
  const steps = [...addons.byName.values()];
  return {
    addons,
    builtIns: { ...builtIns, network: steps.at(-1) ?? builtIns.network, all: [...builtIns.all, ...steps] },
  };
}

/**
 * Installs charts and manifests when the cluster works, and removes those that have left the file.
 * An unreachable worker does not hold them up.
 */
export function installAddons(
  { planning, concerned }: Deployment,
  reached: Reached<
    'api' | 'prepared' | 'joins' | 'proofs' | 'upgraded' | 'undrained' | 'builtIns' | 'addons' | 'ready'
  >,
): Reached<'addons'> {
  const { api, prepared, upgraded, undrained, builtIns, ready } = reached;
  const needs = [
    ...api,
    ...after(...arrivalsOf(reached, concerned), ...unrefused([...upgraded, ready]), ...undrained, ...builtIns.all),
  ];
  return {
    addons: planAddonSteps(planning, reached.addons, {
      isEarly: false,
      needs,
      nodes: concerned,
      prepared: (node) => prepared.get(node)?.machine,
    }),
  };
}
