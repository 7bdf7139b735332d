import { fixFirst, orAllowing } from '../../../errors/advice.ts';
import { allowFlags, wordsOfConsent } from '../../../app/consents/consent-words.ts';
import type { ReportJson } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { hasMovedEtcd } from '../../../facts/adoption/adoption-record.ts';
import { NO_FEATURES, withAsked } from '../../../model/features.ts';
import { partsOf } from '../../../parts/parts-of.ts';
import { adoptionProbes } from '../../../adoptable/plan/adoption-probes.ts';
import { unreachedMembers } from '../../../adoptable/plan/checks/check-etcd-move.ts';
import { etcdImageFor } from '../../../adoptable/plan/etcd-image.ts';
import { movesEtcd } from '../../../adoptable/plan/etcd-move.ts';
import {
  controlPlanesOf,
  etcdVersionsOf,
  getsEtcdPod,
  type FoundCluster,
} from '../../../adoptable/plan/found-cluster.ts';
import { keyOf } from '../../../adoptable/plan/found-keys.ts';
import { planAdoption } from '../plan/plan-adoption.ts';
import { KEY_SLOT } from '../plan/plan-beginning.ts';
import { deployProbes } from '../../../planners/deploy/plan-deploy.ts';
import { proxyHasIpset } from '../../../catalogue/release.ts';
import { NO_IPSET } from '../../../planners/settings/kube-proxy-risks.ts';
import { count } from '../../../util/count.ts';
import { publishedFor, type ArtifactSource } from '../../../app/releases/artifact-source.ts';
import { gettingWords, cniProgramsFrom, neededArtifacts } from '../../../app/artifacts/needed-artifacts.ts';
import { artifactRefsOf, filesOf } from '../../../app/artifacts/planned-artifact-refs.ts';
import { wantedBy } from '../../../app/artifacts/wanted-artifacts.ts';
import { lockedSources } from '../../../app/deploy/locked-sources.ts';
import type { PlanRequest, PlannedCluster } from '../../../app/deploy/plan-context.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { runnableFor } from '../../../app/plans/runnable-plan.ts';
import { judgeOf, operatorSecrets } from '../../../app/files/operator-secrets.ts';
import { checkAdoption, type AdoptionCheck } from '../../../adoptable/run/check-adoption.ts';
import { LATER_CODE } from '../../../adoptable/run/later-keys.ts';
import { lookAtAll, seenPartOf, withSurveys } from '../../../adoptable/run/look-for-adoption.ts';
import { allowedIn } from '../../../app/consents/consents.ts';

export interface PlannedAdoption extends PlannedCluster {
  /** What is converted, and what stays. */
  readonly report: ReportJson;
  /** False if etcd moves to other machines, or has moved. */
  readonly canUndo: boolean;
  /** Members of etcd that the plan removes, and that the user must stop. */
  readonly unreachedMembers: readonly string[];
  /** Keys of the file that only the first `apply` carries out. */
  readonly laterKeys: readonly string[];
}

/** Checks the cluster and plans its conversion. Changes nothing. Throws `refused` with the report of the check. */
export async function planClusterAdoption(given: LoadedCluster, context: PlanRequest): Promise<PlannedAdoption> {
  const { purpose } = context;
  const check = await checkAdoption(given, context, purpose.kind === 'run' ? purpose.consents.allowed : []);
  const loaded = await passed(check, context);
  const sources =
    context.artifacts === undefined
      ? await lockedSources(loaded, context)
      : { last: context.artifacts, withNewLock: (planned: PlannedCluster) => planned };
  const planned = sources.withNewLock(await planWith(loaded, check, sources.last, context));
  const { found, report } = check;
  return {
    ...planned,
    report,
    canUndo: !movesEtcd(found) && !found.nodes.some(({ host }) => hasMovedEtcd(host)),
    unreachedMembers: unreachedMembers(found),
    laterKeys: report.findings.find(({ code }) => code === LATER_CODE)?.evidence ?? [],
  };
}

async function passed({ loaded, report, consents }: AdoptionCheck, { purpose }: PlanRequest): Promise<LoadedCluster> {
  const errors = report.findings.filter(({ severity }) => severity === 'error');
  if (errors.length > 0 || loaded === undefined)
    throw new AppError('refused', `adopt found ${count(errors.length, 'reason')} against the adoption`, {
      changed: 'nothing',
      hint: `${errors[0] === undefined ? 'complete the cluster file' : fixFirst(errors[0])}. Then run the command again`,
      answer: report,
    });
  if (consents.length > 0 && purpose.kind === 'run' && (await purpose.consents.ask?.(report)) !== true)
    throw new AppError('refused', 'the adoption has warnings', {
      changed: 'nothing',
      hint: `follow the fix of each warning. Then, to continue despite them, add ${allowFlags(...consents)}`,
      ...orAllowing(consents.map(wordsOfConsent)),
      answer: report,
    });
  return loaded;
}

async function planWith(
  loaded: LoadedCluster,
  check: AdoptionCheck,
  source: ArtifactSource,
  context: PlanRequest,
): Promise<PlannedCluster> {
  const { cluster, desired } = loaded;
  const { release } = source;
  // The import replaces the image that kube-proxy has now, and its pods restart.
  if (cluster.wide.kubeProxyMode === 'ipvs' && !proxyHasIpset(release))
    throw new AppError('refused', 'kube-proxy would not work with these images', {
      changed: 'nothing',
      details: [NO_IPSET],
      hint: 'get newer images, and run the command again',
    });
  const obtained = await obtain(loaded, check.found, source, context);
  const [key] = controlPlanesOf(check.found).flatMap((node) => keyOf(node) ?? []);
  const given = new Map([
    ...operatorSecrets(cluster),
    ...(key === undefined ? [] : [[KEY_SLOT.slot, Buffer.from(key.secret)] as const]),
  ]);
  const input = {
    cluster,
    desired,
    release,
    artifacts: artifactRefsOf(obtained, cluster.wide.pull && publishedFor(source, cluster.wide.pull)),
    isContent: judgeOf(given),
  };
  const { snapshot, found } = withSurveys(
    await lookAtAll(cluster, [...deployProbes(input), ...adoptionProbes], context),
    check.found.nodes,
  );
  const seen = { cluster: seenPartOf(cluster, snapshot), file: cluster, snapshot, found };
  const { plan, refused } = planAdoption({ ...input, ...seen });
  if (refused.length > 0)
    throw new AppError('refused', 'not every step of the adoption can run', {
      changed: 'nothing',
      details: refused.map(({ id, why }) => `${id}: ${why}`),
      hint: `remove what prevents the step ${refused[0]?.id}: ${refused[0]?.why}. Then run the command again`,
    });
  checkWellFormed(plan, new Set(given.keys()));
  const consentsNeeded = context.purpose.kind === 'run' ? [] : check.consents;
  const json = {
    ...toJson(cluster.wide.name, plan),
    allow: consentsNeeded.map(wordsOfConsent),
  };
  return {
    ...runnableFor(cluster, snapshot),
    allowed: allowedIn(context.purpose),
    loaded,
    consentsNeeded,
    given,
    plan,
    json,
    refused,
    snapshot,
    obtained,
    artifacts: filesOf(obtained),
  };
}

async function obtain(
  { cluster }: LoadedCluster,
  found: FoundCluster,
  source: ArtifactSource,
  { onProgress }: PlanRequest,
): Promise<PlannedCluster['obtained']> {
  const image = found.nodes.some(getsEtcdPod) ? etcdImageFor(etcdVersionsOf(found), source.release) : 'etcd';
  if (image === undefined)
    throw new AppError('refused', 'kubewright has no image for the etcd that runs, or no member answers', {
      changed: 'nothing',
      hint: 'check etcd.service on the machines of etcd',
    });
  const parts = partsOf({ wide: cluster.wide, defaults: withAsked(NO_FEATURES, cluster.wide.defaults) });
  const hosts = Object.fromEntries(
    found.nodes.map(({ name, host }) => [name, { state: 'known', value: host } as const]),
  );
  const names = neededArtifacts(source, { parts, etcdBridge: image === 'etcd-bridge', uploads: false });
  const wanted = wantedBy(
    { cluster, snapshot: { hosts, cluster: { state: 'known', value: found.facts } } },
    [...names, ...cniProgramsFrom(source, cluster)],
    source,
  );
  const missing = await source.countMissing(wanted);
  if (missing > 0) onProgress(gettingWords(missing, source, wanted));
  return source.obtain(wanted);
}
