import { minorOf } from '../../catalogue/catalogue.ts';
import type { ChangeJson, PlanJson } from '../../contract/plan.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { minorsOnTheWay } from '../../model/kubernetes-version.ts';
import { nextStage } from '../../planners/upgrade/next-stage.ts';
import { artifactsForPlan, gettingWords } from '../artifacts/needed-artifacts.ts';
import { wantedBy } from '../artifacts/wanted-artifacts.ts';
import type { Purpose } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { loadedAt } from '../files/loaded-at.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import type { ChosenRelease } from '../releases/release-between.ts';
import type { Seen } from './given-settings.ts';
import { refuseMissingFlags } from '../consents/missing-consents.ts';

/** Where an upgrade over several minor versions gets the releases between. */
export interface Between {
  /** Chooses a release of a minor version. Undefined if kubewright does not support it. */
  readonly choose: (minor: string) => Promise<ChosenRelease | undefined>;
  readonly sourceOf: (version: string) => Promise<ArtifactSource>;
}

export interface Sources {
  /** The source for the version in the file. */
  readonly last: ArtifactSource;
  /** Without it, there is no upgrade over several minor versions. */
  readonly between?: Between;
  /** Asks the programs of the last version about a plan with these changes. Absent if they are no real programs. */
  readonly refuseUnfit?: (seen: Seen, changes: readonly ChangeJson[]) => Promise<void>;
}

/** What this module reads of a plan. */
interface AnyPlanned {
  readonly plan: { readonly steps: readonly unknown[] };
  readonly json: PlanJson;
}

interface StageContext<P extends AnyPlanned> extends Sources {
  readonly purpose: Purpose;
  readonly until?: string | undefined;
  readonly onProgress: (line: string) => void;
  /** Plans for exactly the version in a cluster file. A trial prints and asks nothing, and throws only errors. */
  readonly plan: (loaded: LoadedCluster, source: ArtifactSource, isTrial: boolean) => Promise<P>;
}

/**
 * Plans for a version on the way to the one in the file.
 * Undefined if one plan reaches that version, or if there is no way.
 */
export async function planStage<P extends AnyPlanned>(
  loaded: LoadedCluster,
  seen: Snapshot,
  context: StageContext<P>,
): Promise<P | undefined> {
  const { between, last, purpose, until, onProgress, plan } = context;
  const stage = nextStage(loaded.cluster, seen);
  if (stage === undefined || between === undefined) return undefined;
  refuseMissingFlags(purpose);
  const { begun, from, minor, isOfWorkers } = stage;
  const chosen =
    begun === undefined ? await between.choose(minor) : { version: begun, why: 'the upgrade to it has begun' };
  if (chosen === undefined || minorOf(chosen.version) === undefined) return undefined;
  const to = loaded.cluster.wide.kubernetesVersion;
  onProgress(`upgrading from ${from} to ${to} through ${chosen.version}: ${chosen.why}`);
  const source = await between.sourceOf(chosen.version);
  const way = loadedAt(loaded, source.release);
  // If the last version cannot be had, nothing changes. Otherwise the cluster would stay halfway.
  if (purpose.kind === 'run')
    await obtainLast(loaded, seen, { last, onProgress, tryPlan: () => plan(way, source, true) });
  const planned = await plan(way, source, false);
  // Workers that cannot be upgraded now must not keep the others from the next version.
  if (isOfWorkers && planned.plan.steps.length === 0 && until === undefined) return undefined;
  return { ...planned, json: { ...planned.json, stages: [chosen.version, ...minorsOnTheWay(chosen.version, to), to] } };
}

interface Obtaining extends Pick<StageContext<AnyPlanned>, 'last' | 'onProgress'> {
  /** Throws the errors of the first plan. They must come before work that can take a quarter of an hour. */
  readonly tryPlan: () => Promise<unknown>;
}

async function obtainLast(
  { cluster }: LoadedCluster,
  snapshot: Snapshot,
  { last, onProgress, tryPlan }: Obtaining,
): Promise<void> {
  const wanted = wantedBy(
    { cluster, snapshot },
    artifactsForPlan(last, { cluster, snapshot, release: last.release }),
    last,
  );
  const missing = await last.countMissing(wanted);
  if (missing > 0) {
    await tryPlan();
    onProgress(gettingWords(missing, last, wanted));
  }
  await last.obtain(wanted);
}
