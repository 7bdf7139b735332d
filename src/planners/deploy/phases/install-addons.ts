import { after, unrefused } from '../../board/step-handle.ts';
import { planAddonSteps, NO_ADDON_STEPS } from '../../../addons/plan/plan-addon-steps.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, type Reached } from '../milestones.ts';

/**
 * Installs a network plugin that is a chart or manifests.
 * It comes after the record of the settings, which tells a later run which plugin the cluster has.
 */
export function installNetworkEntries(
  { planning, staying }: Deployment,
  { api, prepared, kubeProxy, addons }: Reached<'api' | 'prepared' | 'kubeProxy' | 'addons'>,
): Reached<'entries' | 'addons'> {
  const needs = [...api, ...after(kubeProxy, ...addons.all)];
  const entries = planAddonSteps(planning, NO_ADDON_STEPS, {
    isEarly: true,
    needs,
    nodes: staying,
    prepared: (node) => prepared.get(node)?.machine,
  });
  const steps = [...entries.byName.values()];
  return { entries, addons: { ...addons, network: steps.at(-1) ?? addons.network, all: [...addons.all, ...steps] } };
}

/**
 * Installs charts and manifests when the cluster works, and removes those that have left the file.
 * An unreachable worker does not hold them up.
 */
export function installAddons(
  { planning, concerned }: Deployment,
  reached: Reached<'api' | 'prepared' | 'joins' | 'proofs' | 'upgraded' | 'undrained' | 'addons' | 'entries' | 'ready'>,
): Reached<'entries'> {
  const { api, prepared, upgraded, undrained, addons, ready } = reached;
  const needs = [
    ...api,
    ...after(...arrivalsOf(reached, concerned), ...unrefused([...upgraded, ready]), ...undrained, ...addons.all),
  ];
  return {
    entries: planAddonSteps(planning, reached.entries, {
      isEarly: false,
      needs,
      nodes: concerned,
      prepared: (node) => prepared.get(node)?.machine,
    }),
  };
}
