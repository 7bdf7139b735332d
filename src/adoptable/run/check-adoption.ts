import { cutOffWord } from '../../app/consents/allow.ts';
import { distinctConsents } from '../../app/consents/consent-words.ts';
import type { Consent } from '../../app/consents/consents.ts';
import { judgePreflight } from '../../app/deploy/preflight.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { readableSecrets } from '../../app/files/operator-secrets.ts';
import type { SettleContext } from '../../app/look/observe-settled.ts';
import { creatorProbes, isMadeByKubewright } from '../../app/refusals/refuse-foreign-cluster.ts';
import { presumedRelease } from '../../catalogue/catalogue.ts';
import { gravestFirst, verdictOf, type FindingJson, type ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { recordOn } from '../../facts/adoption/adoption-record.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import { otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { apiPauseReasons, pausesReadiness, untriedParts, type AdoptionTraits } from '../../model/adoption-risks.ts';
import { preflightProbes } from '../../rules/preflight/preflight-rules.ts';
import { flagsDropped } from '../../rules/control-plane/running-cluster.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { adoptionProbes } from '../plan/adoption-probes.ts';
import { adoptionTraitsOf } from '../plan/checks/adoption-traits.ts';
import { checkEtcdMove, checkMembership, moveWarnings } from '../plan/checks/check-etcd-move.ts';
import { checkEtcd, checkMembers, readEtcdFolders } from '../plan/checks/check-etcd.ts';
import { checkMachines, checkNodes } from '../plan/checks/check-nodes.ts';
import { compareSettings } from '../plan/checks/compare-settings.ts';
import { dnsLoop } from '../plan/checks/dns-loop.ts';
import { Notes } from '../plan/checks/notes.ts';
import { configurationOf, readClusterSettings } from '../plan/checks/read-cluster-settings.ts';
import { readFlags } from '../plan/checks/read-flags.ts';
import { readHardening } from '../plan/checks/read-hardening.ts';
import { readKubeProxy } from '../plan/checks/read-kube-proxy.ts';
import { readKubeVip } from '../plan/checks/read-kube-vip.ts';
import { readKubelets } from '../plan/checks/read-kubelets.ts';
import { noteNamesAndCas, readNodeNeeds } from '../plan/checks/read-node-needs.ts';
import { readRuntimes } from '../plan/checks/read-runtime.ts';
import type { FoundCluster } from '../plan/found-cluster.ts';
import { completeFile, poolsOf, resumedFile, type CompletedFile } from './complete-file.ts';
import { afterEtcdMove, leftOutWords, lookAtAll, seenPartOf, surveyNodes, withSurveys } from './look-for-adoption.ts';
import { readCompanyCa } from '../plan/checks/read-company-ca.ts';

/** As in `--allow api-pause`. */
const API_PAUSE = 'api-pause';

export interface AdoptionCheck extends Pick<CompletedFile, 'loaded'> {
  /** Its errors are the reasons against the adoption. It is not ok while a warning lacks its `--allow`. */
  readonly report: ReportJson;
  readonly found: FoundCluster;
  /** The consents that its warnings need. */
  readonly consents: readonly Consent[];
  /** An earlier run has done all stages. */
  readonly isConverted: boolean;
}

/**
 * Looks at the cluster, completes its file, and lists what an adoption converts and what prevents it. Changes nothing.
 * Throws `refused` if there is nothing to adopt.
 */
export async function checkAdoption(
  given: LoadedCluster,
  context: SettleContext,
  allowed: readonly Consent[],
): Promise<AdoptionCheck> {
  const look = await lookAtAll(given.cluster, [...preflightProbes, ...creatorProbes, ...adoptionProbes], context);
  const { snapshot, found } = withSurveys(look, await surveyNodes(given.cluster, look, context));
  const notes = new Notes();
  checkNodes(found, notes, given.cluster);
  const hasOtherNodes = notes.findings().length > 0;
  const resumed = resumedFile(given);
  const isResumed = isContinued(resumed.loaded, found, snapshot);
  checkMembership(found, notes);
  for (const line of leftOutWords(given.cluster, snapshot)) context.onProgress(line);
  const { loaded, findings } = isResumed ? resumed : readCluster(given, { found, snapshot }, notes);
  // Preflight would take the machines of other nodes for new ones.
  const preflight =
    loaded === undefined || hasOtherNodes || isResumed
      ? undefined
      : (
          await judgePreflight(
            { ...loaded, cluster: seenPartOf(loaded.cluster, snapshot) },
            afterEtcdMove(snapshot, found),
            { ...context, isAdopting: true },
            [],
          )
        ).report;
  const isConverted = adoptionStateOf(found.facts) === 'converted';
  const traits = adoptionTraitsOf(found);
  const all: readonly FindingJson[] = [
    ...[...notes.findings(), ...moveWarnings(found)].map(({ repair: _repair, ...finding }) => finding),
    ...(isResumed ? [] : untried(traits)),
    ...(isConverted ? [] : [...pauses(traits), ...readinessPause(traits.version), ...leftWorkers(given, found)]),
    // That rule takes the old path of the key for Secrets for a manual change. `readCluster` has judged every flag.
    ...(preflight?.findings ?? []).filter(({ code }) => code !== flagsDropped.code),
    ...dnsLoop(found),
    ...findings,
  ];
  const open = all.filter(
    ({ severity, code, node }) =>
      severity === 'warning' &&
      !allowed.some((consent) => consent.code === code && [undefined, node].includes(consent.node)),
  );
  const { report } = verdictOf(
    { findings: gravestFirst(all), unknown: preflight?.unknown ?? [] },
    { fails: (finding) => finding.severity === 'error' || open.includes(finding) },
  );
  return { loaded, report, found, isConverted, consents: distinctConsents(open.map(({ code }) => ({ code }))) };
}

/**
 * Whether an earlier run has started this adoption.
 * Then the cluster no longer shows its old settings, and the file has them.
 */
function isContinued(
  { cluster, desired, path }: LoadedCluster,
  { facts, nodes }: FoundCluster,
  snapshot: Snapshot,
): boolean {
  const state = adoptionStateOf(facts);
  const records = nodes.flatMap(({ host }) => recordOn(host) ?? []);
  const refuse = (message: string, hint: string): never => {
    throw new AppError('refused', message, { changed: 'nothing', hint });
  };
  if (state === 'undoing') refuse('an undo of the adoption is not finished', 'run kubewright adopt --undo');
  if (state === 'finishing') refuse('the cluster is adopted already', 'run kubewright adopt --finish again');
  if (state === 'finished' || (state === 'none' && records.length === 0 && isMadeByKubewright(cluster.nodes, snapshot)))
    refuse('kubewright keeps this cluster already', 'use kubewright apply');
  if (records.some((record) => record.desired !== desired))
    refuse(
      `${path} has changed since the adoption started`,
      state === 'converted'
        ? 'run kubewright adopt --finish, then apply'
        : 'put the earlier file back, or run kubewright adopt --undo',
    );
  return state !== 'none' || records.length > 0;
}

/** Completes the file from the cluster, and notes each reason against the adoption. */
export function readCluster(
  given: LoadedCluster,
  { found, snapshot }: { readonly found: FoundCluster; readonly snapshot: Snapshot },
  notes: Notes,
): CompletedFile {
  const held = configurationOf(found);
  notes.pools = poolsOf({ ...given, cluster: seenPartOf(given.cluster, snapshot) });
  checkMachines(found, given.cluster.wide.endpoint.port, notes);
  checkMembers(found, notes);
  checkEtcdMove(found, notes);
  checkEtcd(found, presumedRelease(plainVersion(found.facts.version)), notes);
  if (held === undefined) {
    notes.reject('adopt-setting', 'ConfigMap kube-system/kubeadm-config is missing or cannot be read', {
      fix: 'adopt takes only clusters that kubeadm has set up. Kubespray uses it too',
    });
    return { loaded: undefined, findings: [] };
  }
  readClusterSettings(found, held, notes);
  // The running plugin stays, so the entries that `import` wrote for the plugin of a new cluster are removed.
  for (const { type, name, needs } of given.cluster.addonSpecs?.filter(({ isNetwork }) => isNetwork) ?? [])
    for (const entry of type === 'chart' ? [name] : [name, ...needs])
      notes.set(['spec', 'addons', type === 'chart' ? 'charts' : 'manifests', entry], undefined);
  readFlags({ found, held, notes });
  readKubelets(found, notes);
  readHardening(found, notes);
  readKubeVip(
    found,
    (name, value) => readableSecrets([given.cluster.kubeVipSecrets?.get(name) ?? []].flat()).includes(value),
    notes,
  );
  readCompanyCa(found, given.cluster, notes);
  readEtcdFolders(found, notes);
  readKubeProxy(found, notes);
  readNodeNeeds(found, notes);
  noteNamesAndCas(found, given.cluster, notes);
  readRuntimes(found, notes);
  const completed = completeFile(given, notes);
  if (completed.loaded !== undefined)
    compareSettings({ cluster: seenPartOf(completed.loaded.cluster, snapshot), snapshot, found, held }, notes);
  return completed;
}

/** The warning for clusters whose other control planes cannot serve while one restarts. */
function pauses(traits: AdoptionTraits): readonly FindingJson[] {
  const evidence = apiPauseReasons(traits);
  if (evidence.length === 0) return [];
  return [
    {
      code: API_PAUSE,
      severity: 'warning',
      title: 'the API pauses while etcd or the API server restarts',
      evidence,
      why: 'pods keep running, but nothing can change for up to a minute each time',
      fix: `choose a quiet time, and add --allow ${API_PAUSE}`,
    },
  ];
}

/** They get kubewright's endpoint through the settings of kube-proxy, but not its proxy. */
function leftWorkers({ cluster }: LoadedCluster, { facts }: FoundCluster): readonly FindingJson[] {
  const names = otherWorkersOf(facts, cluster).map(({ name }) => name);
  if (names.length === 0) return [];
  const { host, port } = cluster.wide.endpoint;
  return [
    {
      code: cutOffWord.code,
      severity: 'warning',
      title: 'workers of spec.otherWorkers stay as they are, and need the new endpoint',
      evidence: [nameRanges(names)],
      why: `their kube-proxy reaches the API only at ${host}:${port} afterwards`,
      fix: `give them the hosts line and the API proxy (docs/other-workers.md), then add --allow ${cutOffWord.code}`,
    },
  ];
}

/** The warning for clusters whose pods leave their services while a kubelet restarts. */
function readinessPause(version: string): readonly FindingJson[] {
  if (!pausesReadiness(version)) return [];
  return [
    {
      code: 'readiness-pause',
      severity: 'warning',
      title: 'the pods of a node are not ready after its kubelet restarts, until their probes pass',
      evidence: [`the kubelets have ${version}, and only those of 1.35 or newer keep the readiness of their pods`],
      why: 'containers keep running, but services send them no new requests meanwhile. Up to a tenth of the workers restart together, and the next ones wait for their pods',
      fix: 'give services that must not pause pods on several nodes, choose a quiet time, and add --allow readiness-pause',
    },
  ];
}

/** The warning for conversions that have run only in the simulation. The cluster must still have its old layout. */
function untried(traits: AdoptionTraits): readonly FindingJson[] {
  const evidence = untriedParts(traits);
  if (evidence.length === 0) return [];
  return [
    {
      code: 'adopt-untried',
      severity: 'warning',
      title: 'the conversion of such a cluster has run only in a simulation',
      evidence,
      why: 'a fault in it can stop the control plane of this cluster',
      fix: 'try it on a copy of the cluster, and take a backup with your old tool. Then add --allow adopt-untried',
    },
  ];
}
