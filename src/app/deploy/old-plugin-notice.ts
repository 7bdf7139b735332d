import { pluginVersionIn, whyPluginTooOld } from '../../catalogue/plugin-versions.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import { isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import type { DeployInput } from '../../planners/deploy/plan-deploy.ts';

/** For a minor upgrade to `kubernetes`. A plugin that the same plan upgrades counts with its new version. */
export function oldPluginNotice(
  { snapshot, addonWork = [] }: Pick<DeployInput, 'snapshot' | 'addonWork'>,
  kubernetes: string,
): string | undefined {
  if (snapshot.cluster.state !== 'known') return undefined;
  const seen = snapshot.cluster.value;
  const running = pluginVersionIn(networkAgentsOf(seen).map(({ image }) => image));
  if (running === undefined || minorsBetween(seen.version, kubernetes) <= 0) return undefined;
  const planned = addonWork.find(({ about }) => about.isNetwork)?.about.version ?? '';
  const why = whyPluginTooOld(isRelease(planned) ? { ...running, version: planned } : running, kubernetes);
  if (why === undefined) return undefined;
  const [entry] = Object.entries(seen.addonRecords ?? {}).find(([, { about }]) => about.isNetwork) ?? [];
  const way =
    entry === undefined
      ? 'In an adopted cluster, kubewright adopt --hand-over lets you upgrade it'
      : `Raise the version of the add-on ${entry}, one minor version in each run`;
  return `${why}. ${way}`;
}
