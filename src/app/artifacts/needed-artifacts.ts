import {
  etcdBridgeArtifacts,
  etcdPatchArtifacts,
  uploadArtifacts,
  chartArtifacts,
  DNS_CACHE_ARCHIVE,
  moreCniArtifacts,
  type ArtifactName,
} from '../../artifacts/artifact.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { archivesOf } from '../../parts/lists-of.ts';
import type { Parts } from '../../parts/parts-of.ts';
import { plansEtcdBridge, plannedParts, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { count } from '../../util/count.ts';
import type { ArtifactSource, WantedArtifacts } from '../releases/artifact-source.ts';
import { cniArtifactsOf } from '../../model/cni-programs.ts';
import { DNS_CACHE_WORKLOAD } from '../../model/dns-cache.ts';

interface Group {
  readonly names: readonly string[];
  readonly why: string;
  readonly otherwise: string;
}

/** Artifacts that only some plans need, next to those of add-ons. */
const optional = {
  etcdBridge: { names: etcdBridgeArtifacts, why: 'which the etcd members need before this upgrade', otherwise: '' },
  uploads: {
    names: uploadArtifacts,
    why: 'which control planes need to encrypt the snapshots that they upload',
    otherwise: ', or remove upload under spec.backup from the cluster file',
  },
} as const satisfies Readonly<Record<string, Group>>;

type Wanted = Readonly<Record<keyof typeof optional, boolean>> & { readonly parts: Pick<Parts, 'addons' | 'unwanted'> };

const groupsOf = (addons: Parts['addons']): readonly Group[] =>
  archivesOf(addons).map(({ name, why, otherwise }) => ({ names: [name], why, otherwise }));

/** Artifacts that a plan needs, in the order of the source. Throws `bundle-unfit` if a bundle lacks some of them. */
export function neededArtifacts(
  { names, words }: Pick<ArtifactSource, 'names' | 'words'>,
  wanted: Wanted,
): readonly ArtifactName[] {
  const where = (isWanted: boolean): readonly Group[] =>
    Object.entries(optional).flatMap(([key, group]) =>
      wanted[key as keyof typeof optional] === isWanted ? [group] : [],
    );
  const groups = [...groupsOf(wanted.parts.addons), ...where(true)];
  for (const { names: group, why, otherwise } of groups) {
    const missing = group.filter((name) => !names.some((other) => other === name));
    if (missing.length > 0)
      throw new AppError(
        'bundle-unfit',
        `${words} is from an earlier version of kubewright. It lacks ${missing.join(', ')}, ${why}`,
        {
          hint: `make a new bundle with this version (kubewright artifacts bundle -f FILE -o DIR)${otherwise}`,
        },
      );
  }
  const unwanted = [
    ...groupsOf(wanted.parts.unwanted),
    ...where(false),
    { names: [...chartArtifacts, ...moreCniArtifacts, ...etcdPatchArtifacts, DNS_CACHE_ARCHIVE] },
  ].flatMap((group) => group.names);
  return names.filter((name) => !unwanted.includes(name));
}

/** Artifacts that the plan for these machines needs. */
export function artifactsForPlan(
  source: ArtifactSource,
  input: Pick<DeployInput, 'cluster' | 'snapshot' | 'release' | 'restoration'>,
  parts: Parts = plannedParts(input),
): readonly ArtifactName[] {
  const names = neededArtifacts(source, {
    parts,
    etcdBridge: plansEtcdBridge(input),
    uploads: input.cluster.wide.backup?.upload !== undefined,
  });
  const ofEtcd = input.release.runsEtcdPatch === true ? etcdPatchArtifacts : [];
  return [
    ...names,
    ...ofEtcd,
    ...(needsHelm(input) ? helmFrom(source) : []),
    ...cniProgramsFrom(source, input.cluster),
    ...dnsCacheFrom(source, input.cluster, runsDnsCache(input)),
  ];
}

function runsDnsCache({ snapshot: { cluster }, restoration }: Pick<DeployInput, 'snapshot' | 'restoration'>): boolean {
  const isInBackup = restoration?.network?.agents.some(({ workload }) => workload === DNS_CACHE_WORKLOAD) === true;
  return isInBackup || (cluster.state === 'known' && DNS_CACHE_WORKLOAD in cluster.value.workloads);
}

/**
 * The image of NodeLocal DNSCache, unless nodes must pull it. A cache that is off may still be there, and then runs on
 * new nodes too. Throws `bundle-unfit` if it is on, and the source is a bundle that could have the image.
 */
export function dnsCacheFrom(
  { names, bundle, words, maker }: Pick<ArtifactSource, 'names' | 'bundle' | 'words' | 'maker'>,
  { wide }: Pick<Cluster, 'wide'>,
  isStillThere = false,
): readonly ArtifactName[] {
  const isOn = wide.dns?.cache === true;
  if (maker === 'go' || !(isOn || isStillThere)) return [];
  if (bundle === undefined || names.includes(DNS_CACHE_ARCHIVE)) return [DNS_CACHE_ARCHIVE];
  if (!isOn) return [];
  throw new AppError('bundle-unfit', `${words} lacks ${DNS_CACHE_ARCHIVE}, which spec.dns.cache needs`, {
    hint: 'make the bundle for a cluster file with that key: kubewright artifacts bundle -f FILE -o DIR',
  });
}

/** Helm also removes the charts that have left the file. */
function needsHelm({ cluster, snapshot }: Pick<DeployInput, 'cluster' | 'snapshot'>): boolean {
  const records = snapshot.cluster.state === 'known' ? Object.values(snapshot.cluster.value.addonRecords ?? {}) : [];
  return hasCharts(cluster) || records.some(({ about }) => about.type === 'chart' && !about.isBootstrapOnly);
}

export const hasCharts = ({ addonSpecs = [] }: Pick<Cluster, 'addonSpecs'>): boolean =>
  addonSpecs.some(({ type }) => type === 'chart');

/** Throws `bundle-unfit` if the source is a bundle without Helm. */
export function helmFrom({ names, bundle, words }: ArtifactSource): readonly ArtifactName[] {
  if (bundle === undefined || chartArtifacts.every((name) => names.includes(name))) return chartArtifacts;
  throw new AppError('bundle-unfit', `${words} lacks Helm, which the charts need`, {
    hint: 'make the bundle for a cluster file with charts: kubewright artifacts bundle -f FILE -o DIR',
  });
}

/** Throws `bundle-unfit` if the source is a bundle without one of `spec.network.cniPrograms`. */
export function cniProgramsFrom(
  { names, bundle, words }: Pick<ArtifactSource, 'names' | 'bundle' | 'words'>,
  { wide }: Pick<Cluster, 'wide'>,
): readonly ArtifactName[] {
  const wanted = cniArtifactsOf(wide.network);
  const missing = wanted.filter((name) => !names.includes(name));
  if (bundle === undefined || missing.length === 0) return wanted;
  throw new AppError('bundle-unfit', `${words} lacks ${missing.join(', ')}, which spec.network.cniPrograms names`, {
    hint: 'make the bundle for a cluster file with that key: kubewright artifacts bundle -f FILE -o DIR',
  });
}

/** Announces that artifacts will be built or downloaded, for people. */
export function gettingWords(missing: number, { cost }: ArtifactSource, wanted: WantedArtifacts): string {
  // `ensure` reads neither the cluster file nor its lock, so it may get other files.
  return `getting ${count(missing, 'artifact')} that the cache lacks, because a plan contains digests: ${cost}. To get them earlier, run kubewright artifacts lock --arch ${[...wanted.keys()].join(',')}`;
}
