import { join } from 'node:path';
import { addonsWithoutHooks } from '../../app/consents/addon-consents.ts';
import type { Purpose } from '../../app/consents/consents.ts';
import type { Fleet } from '../../app/fleet/fleet.ts';
import type { ArtifactSource, ObtainedArtifacts, SourceContext } from '../../app/releases/artifact-source.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { fullImageName } from '../../model/image-name.ts';
import { podSecurityOf } from '../../model/pod-security.ts';
import { partsOf } from '../../parts/parts-of.ts';
import { known } from '../../plan/fact.ts';
import { plannedDefaults, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { plainVersion } from '../../util/plain-version.ts';
import type { OnProgress } from '../../util/progress.ts';
import { readBundledAddons } from './addon-bundle.ts';
import { withKeptPlugin } from './kept-plugin.ts';
import { LocalTools } from './local-tools.ts';
import { planAddons, type AddonPlan, type AddonRequest } from './plan-addons.ts';
import { workstationPrograms } from './workstation-programs.ts';
import { clusterHost } from '../../app/fleet/api-servers.ts';

export interface AddonPlanContext extends Pick<SourceContext, 'signal' | 'onArtifact'> {
  readonly source: ArtifactSource;
  readonly obtained: ObtainedArtifacts;
  readonly fleet: Fleet;
  readonly purpose: Purpose;
  readonly lockedAddons?: readonly LockedAddonJson[] | undefined;
  /** The version in the cluster file, if this plan reaches only one on the way to it. */
  readonly lastVersion?: string | undefined;
  readonly onProgress: OnProgress;
}

/** Plans the charts and manifests of a deployment. The snapshot that it returns knows which records no longer hold. */
export async function addonsForPlan(
  input: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>,
  context: AddonPlanContext,
): Promise<AddonPlan & { readonly snapshot: Snapshot }> {
  const { snapshot, restoration } = input;
  const { source, obtained, signal } = context;
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  const held = seen?.addonRecords ?? {};
  await using localTools = new LocalTools(workstationPrograms(source, obtained, context), signal, {
    isOffline: source.bundle !== undefined,
  });
  const plan = await planAddons(await addonRequest(input, context, localTools));
  // A backup has the add-ons already. Its nodes only need their images.
  if (seen === undefined)
    return restoration === undefined ? { ...plan, snapshot } : { ...plan, work: [], changes: [], snapshot };
  const records = Object.entries(held).map(
    ([name, record]) =>
      [name, plan.work.some((work) => work.name === name) ? { ...record, isStale: true as const } : record] as const,
  );
  return { ...plan, snapshot: { ...snapshot, cluster: known({ ...seen, addonRecords: Object.fromEntries(records) }) } };
}

export async function addonRequest(
  input: Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>,
  context: AddonPlanContext,
  localTools: LocalTools,
): Promise<AddonRequest> {
  const { cluster, snapshot, restoration } = input;
  const { source, obtained, fleet, onProgress, lockedAddons = [], lastVersion } = context;
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  const held = seen?.addonRecords ?? {};
  const kubernetes: string = cluster.wide.kubernetesVersion;
  const defaults = plannedDefaults(input);
  const parts = partsOf({ wide: cluster.wide, defaults });
  const pins = [...lockedAddons, ...(await readBundledAddons(source.bundle))];
  return {
    entries: withKeptPlugin(cluster, held, pins),
    records: held,
    host: clusterHost(fleet, snapshot),
    kubernetes,
    upgradesTo:
      seen === undefined
        ? []
        : [...new Set([kubernetes, lastVersion ?? kubernetes])].filter(
            (version) => version !== plainVersion(seen.version),
          ),
    builtIn: [parts.network, ...parts.addons].map(({ name, objects = [] }) => ({
      name: `the built-in ${name}`,
      objects,
    })),
    architectures: [...obtained.keys()],
    defaults: restoration?.defaults ?? defaults,
    // The labels of a backup's namespaces are not known yet.
    isBaseline: restoration === undefined && podSecurityOf(cluster.wide, defaults) !== undefined,
    isAdopted: seen !== undefined && adoptionStateOf(seen) !== 'none',
    ownImages: Object.values(source.release.images).map(fullImageName),
    registries: cluster.wide.registries.map(({ name }) => name),
    bundle: source.bundle,
    upstream: source.upstream,
    locked: lockedAddons,
    withoutHooks: addonsWithoutHooks(context.purpose),
    comparisons: join(cacheRoot(), 'addons', 'compared'),
    localTools,
    onProgress,
  };
}
