import { presumedRelease } from '../../catalogue/catalogue.ts';
import type { FindingJson, ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { downAmong, otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { PodViewPatience } from '../../facts/pod-view/await-probes.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { API_SERVER_PORT, roles, type Cluster } from '../../model/cluster.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { memberNodesOf } from '../../rules/damage/member-nodes.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';
import { controlPlanesOf, expectedOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { stoppedServices } from '../../rules/machine/machines.ts';
import { nodeSettingsProbes } from '../../rules/machine/settings.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import { verifyPlaces, verifyProbes } from '../../rules/verify/verify-rules.ts';
import { ChannelOf } from '../../util/channel.ts';
import { count } from '../../util/count.ts';
import { plainVersion } from '../../util/plain-version.ts';
import type { OnProgress } from '../../util/progress.ts';
import { diagnoseSettled, type Diagnosis, type DiagnosisRequest } from '../damage/diagnose-damage.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { readinessOf } from '../look/api-readiness.ts';
import { HEAD_START_MS, runsApiServer } from '../look/look-at-fleet.ts';
import { observeFleet } from '../look/observe-fleet.ts';
import { observePodView } from '../look/observe-pod-view.ts';
import { observeReach } from '../look/observe-reach.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { observeAddons } from './observe-addons.ts';
import { heldAndDown } from '../../facts/decisions/held-nodes.ts';
import { mayBeSymptom } from '../../rules/verify/causes.ts';
import { symptomsOfChecks } from '../../rules/verify/symptoms-of-checks.ts';
import { surveyMembers } from '../damage/survey-members.ts';
import { finalReport, NO_PODS, reportOf, type Advise, type Checked } from './verify-report.ts';
import { DNS_CACHE_ADDRESS } from '../../model/dns-cache.ts';
import { settingChecks } from '../../planners/machine/settings/node-settings.ts';
import { clusterHost } from '../fleet/api-servers.ts';

/**
 * Enough for an image that the node already has, and for two scrapes of metrics-server.
 * Shorter if a node is not Ready, because it will have neither.
 */
const PATIENCE: PodViewPatience = { seconds: 60, secondsUnready: 15 };

/** A request for checks from pods. */
interface PodsRequest extends Required<Omit<VerifyRequest, 'withPods' | 'onEarlyFindings' | 'advise' | 'compare'>> {
  /** Nodes that cannot start containers. */
  readonly unable: ReadonlySet<string>;
  /**
   * Versions of the API servers. Until an upgrade is complete, the cluster file has another one,
   * whose images the nodes may lack.
   */
  readonly versions: ReadonlyMap<HostId, string>;
  readonly needless?: AbortSignal;
}

export interface FileComparison extends Pick<VerifyRequest, 'fleet' | 'signal'> {
  /** The first look of `verify`. */
  readonly snapshot: Snapshot;
}

export interface VerifyRequest {
  readonly cluster: Cluster;
  /** Nodes that are not in it are checked only through the API. */
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  /** Receives one line per activity. */
  readonly onProgress?: OnProgress;
  /**
   * Default: true. Without probe pods, nothing changes in the cluster, and the report lacks the checks that need them.
   */
  readonly withPods?: boolean;
  /** Receives what the machines and the API show, if the probe pods have not answered by then. */
  readonly onEarlyFindings?: (findings: ReportJson['findings']) => void;
  readonly advise?: Advise;
  /** Finds manual and pending changes. The checks after a run have none, because its plan has shown what it leaves. */
  readonly compare?: (request: FileComparison) => Promise<VerifyInput['drift']>;
  /** Workers that were down before a run, each with the evidence. No check contacts them or waits for them. */
  readonly leftOut?: ReadonlyMap<string, string>;
  readonly isAfterRun?: boolean;
}

/**
 * Compares the cluster with the cluster file: on every host, through the API of a healthy control plane, and from
 * inside the cluster. Only `compare` uses what a planner makes. Throws `cluster-unreachable` if no machine that answers is in a
 * cluster. Throws `locked` while another run holds the control plane that is asked. Throws `interrupted` on abort.
 */
export async function verifyCluster(request: VerifyRequest): Promise<ReportJson> {
  const fleet = new Map([...request.fleet].filter(([hostId]) => request.leftOut?.has(hostId) !== true));
  return finalReport(await checkCluster({ ...request, fleet }), { ...request, fleet });
}

interface Comparison extends AsyncDisposable {
  readonly driftIn: (diagnosis: Diagnosis & { readonly look: Outside }) => Promise<VerifyInput['drift']>;
}

/** Compares the first look with the file while its damages are diagnosed, because most clusters have none. */
function compareAhead(first: Outside, compare: VerifyRequest['compare'], { fleet, signal }: PodsRequest): Comparison {
  const driftOf = async ({ snapshot }: Outside, stop: AbortSignal): Promise<VerifyInput['drift']> =>
    snapshot.cluster.state === 'known' ? compare?.({ snapshot, fleet, signal: stop }) : undefined;
  const needless = new AbortController();
  const ahead = driftOf(first, AbortSignal.any([signal, needless.signal]));
  // The error is thrown where the answer is awaited.
  const ended = ahead.catch(() => undefined);
  return {
    driftIn: async ({ look, damages }) => {
      if (damages.length === 0 && look === first) return ahead;
      needless.abort();
      // A damage has its own finding, with the repair.
      return damages.length === 0 ? driftOf(look, signal) : undefined;
    },
    [Symbol.asyncDispose]: async () => {
      needless.abort();
      await ended;
    },
  };
}

const withDefaults = ({
  cluster,
  fleet,
  signal,
  onProgress = () => undefined,
  leftOut = new Map(),
  isAfterRun = false,
}: VerifyRequest): Omit<PodsRequest, 'unable' | 'versions'> => ({
  cluster,
  fleet,
  signal,
  onProgress,
  leftOut,
  isAfterRun,
});

async function checkCluster({ withPods = true, onEarlyFindings, compare, ...given }: VerifyRequest): Promise<Checked> {
  const common = withDefaults(given);
  const { cluster, fleet, onProgress } = common;
  const expected = expectedOf(cluster);
  onProgress(`inspecting ${count(fleet.size, 'machine')} and the cluster`);
  const controlPlanes = controlPlaneIds(expected.nodes);
  const apiServers = new ChannelOf<HostId>();
  const unable = new Set<string>();
  const versions = new Map<HostId, string>();
  const onHost = (hostId: HostId, fact: Fact<HostFacts>): void => {
    if (fact.state === 'known' && stoppedServices(fact.value).some((name) => name !== 'the API proxy'))
      unable.add(hostId);
    if (!controlPlanes.includes(hostId) || fact.state !== 'known' || !runsApiServer(fact.value)) return;
    versions.set(hostId, versionIn(fact.value));
    apiServers.push(hostId);
  };
  const request = { ...common, unable, versions };
  const fromOutside = observeFromOutside(request, expected, { onHost, onHostsSeen: () => apiServers.end() });
  const needless = new AbortController();
  const fromPods = withPods ? observeUnlessNeedless(request, apiServers, needless.signal) : Promise.resolve(undefined);
  const early = await Promise.race([fromOutside, fromPods.then(() => undefined)]);
  const first = await fromOutside;
  const seen = nodesSeen(expected, first.snapshot.hosts);
  await using comparison = compareAhead(first, compare, request);
  const diagnosis = await diagnose(first, request, { triesPaths: true, onWaiting: () => needless.abort() });
  const { look: outside, damages } = diagnosis;
  if (damages.length === 0 && seen !== undefined && !seen.some(holdsMember)) throw noCluster(seen.length);
  // Probe pods would only wait for what is down, and then blame healthy nodes.
  if (damages.some((each) => each.isDown && !each.isStarting && !mayBeSymptom(each))) {
    needless.abort();
    return { input: { ...outside, podView: unknown(NO_PODS), now: new Date() }, diagnosis, cleaned: fromPods };
  }
  if (early !== undefined && versions.size > 0)
    onEarlyFindings?.(reportOf({ ...outside, podView: unknown(NO_PODS), now: new Date() }, diagnosis, fleet).findings);
  const { snapshot } = outside;
  // It runs while the probe pods start.
  const [drift, seenByPods] = await Promise.all([comparison.driftIn(diagnosis), fromPods]);
  const pods = seenByPods ?? (withPods ? await observeFromPods(request, expected, controlPlanes) : undefined);
  const podView = pods === undefined ? unknown(NO_PODS) : await fromTrusted(pods, snapshot, { request, expected });
  const addons = await addonFacts(request, snapshot, podView.state === 'known');
  const input = { ...addons, ...outside, podView, drift, now: new Date() };
  return await withSecondLook(reportOf(input, diagnosis, fleet), input, diagnosis, request);
}

/** The cause may have begun during the wait, such as an API server that failed, or only the pods may show it. */
async function withSecondLook(
  report: ReportJson,
  input: VerifyInput,
  diagnosis: Diagnosis,
  request: PodsRequest,
): Promise<Checked> {
  const { snapshot, podView, expected } = input;
  const late = unexplainedPods(report, podView, snapshot);
  const isUnexplained = late.length > 0;
  // Damage that only shows at the next start explains no failed check.
  const named = diagnosis.damages.some(({ isDown }) => isDown) ? undefined : blamedNodes(report, diagnosis);
  const symptoms = symptomsOfChecks(report.findings, input);
  const judged =
    symptoms.length === 0 ? diagnosis : await surveyMembers(diagnosis.damages, snapshot, { ...request, symptoms });
  const { notices = [] } = judged;
  if (judged.damages.some(({ condition }) => condition) || (!isUnexplained && named === undefined))
    return { input, diagnosis: { ...diagnosis, ...judged } };
  const why = isUnexplained ? 'a probe pod did not start' : 'a check failed';
  request.onProgress(`inspecting the machines again, because ${why}`);
  const again = await observeFromOutside(request, expected);
  const look = { ...again, snapshot: withEarlierFacts(again.snapshot, snapshot) };
  // The probe pods need only one replica of an add-on, and the other may still be starting.
  const latest = await diagnose(look, request, { named: [...(named ?? []), ...late], waitsForPods: !isUnexplained });
  return {
    input: { ...input, ...latest.look, now: new Date() },
    diagnosis: { ...latest, ...(latest.damages.length === 0 && { notices }) },
  };
}

type Outside = Pick<VerifyInput, 'expected' | 'reach' | 'parts' | 'settings' | 'snapshot' | 'leftOut' | 'isAfterRun'>;

function diagnose(
  first: Outside,
  request: PodsRequest,
  more: Pick<DiagnosisRequest, 'named' | 'onWaiting' | 'waitsForPods' | 'triesPaths'>,
): Promise<Diagnosis & { readonly look: Outside }> {
  const release = presumedRelease(request.cluster.wide.kubernetesVersion);
  const looks = {
    lookAgain: () => observeFromOutside({ ...request, onProgress: () => undefined }, first.expected),
    factsOf: ({ snapshot }: Outside) => ({ snapshot, release }),
  };
  return diagnoseSettled(first, looks, { ...request, ...more, comparesData: 'if-small' });
}

/** Nodes with errors that a second look may explain. Undefined if it would explain nothing. */
function blamedNodes({ findings }: ReportJson, { seen }: Diagnosis): readonly string[] | undefined {
  const symptoms = findings.filter((each) => each.severity === 'error' && verifyPlaces.symptomsOf(each).length > 0);
  const isReached = ({ node }: FindingJson): boolean =>
    node === undefined || hostOfNode(seen.snapshot, node).state === 'known';
  return symptoms.some(isReached) && memberNodesOf(seen).length > 0
    ? symptoms.flatMap(({ node }) => node ?? [])
    : undefined;
}

/** Undefined if `needless` has ended it. */
async function observeUnlessNeedless(
  request: PodsRequest,
  apiServers: AsyncIterable<HostId>,
  needless: AbortSignal,
): Promise<PodsSeen | undefined> {
  const seen = await observeFromPods({ ...request, needless }, expectedOf(request.cluster), apiServers);
  return needless.aborted ? undefined : seen;
}

/** A look that reaches less must not take back what an earlier one has found. */
function withEarlierFacts(later: Snapshot, earlier: Snapshot): Snapshot {
  const seen = Object.entries(later.hosts).filter(([, fact]) => fact.state === 'known');
  return {
    ...(later.cluster.state === 'known' ? later : earlier),
    hosts: { ...earlier.hosts, ...Object.fromEntries(seen) },
  };
}

/** Nodes whose probe pod is not ready, although the machine has answered and no finding explains it. */
function unexplainedPods(report: ReportJson, podView: Fact<PodViewFacts>, snapshot: Snapshot): readonly string[] {
  const pods = podView.state === 'known' ? podView.value.probePods : [];
  const unseen = new Set(report.unknown.map(({ node }) => node));
  return pods.flatMap(({ node, isReady }) =>
    !isReady && unseen.has(node) && hostOfNode(snapshot, node).state === 'known' ? node : [],
  );
}

interface HostListener {
  readonly onHost?: (hostId: HostId, fact: Fact<HostFacts>) => void;
  readonly onHostsSeen?: () => void;
}

/** Looks at the machines and the cluster, and asks each machine what it reaches of the API. */
async function observeFromOutside(
  { cluster, fleet, signal, onProgress, leftOut, isAfterRun }: PodsRequest,
  expected: ExpectedCluster,
  { onHost = () => undefined, onHostsSeen }: HostListener = {},
): Promise<Outside> {
  const settings = settingChecks();
  const ofSettings = nodeSettingsProbes(expected, settings);
  const probes = [...roles.flatMap((role) => verifyProbes({ role })), ...ofSettings, ...damageProbes];
  const controlPlanes = controlPlaneIds(expected.nodes);
  const targets = {
    endpointHost: expected.endpoint.host,
    apiPort: API_SERVER_PORT,
    virtualAddress: expected.virtualAddress,
    controlPlanes: controlPlanesOf(expected),
    kubelets: expected.nodes.flatMap(({ name, isHeld }) => (isHeld === true || leftOut.has(name) ? [] : name)),
  };
  const look = { signal, controlPlanes, headStartMs: HEAD_START_MS, onHost, onProgress };
  const [seen, reach] = await Promise.all([
    observeFleet(fleet, probes, look).finally(onHostsSeen),
    observeReach(fleet, targets, signal),
  ]);
  const away = [...leftOut].map(([name, why]) => [name, { state: 'unreachable', why }] as const);
  const snapshot = { ...seen, hosts: { ...seen.hosts, ...Object.fromEntries(away) } };
  return { expected, snapshot, reach, leftOut, isAfterRun, settings, parts: partListsOf(cluster, snapshot) };
}

async function addonFacts(
  { cluster, fleet, signal, onProgress, leftOut }: PodsRequest,
  snapshot: Snapshot,
  withPods: boolean,
): ReturnType<typeof observeAddons> {
  if (cluster.addonSpecs === undefined) return {};
  if (snapshot.cluster.state !== 'known') return { addons: snapshot.cluster };
  const seen = snapshot.cluster.value;
  const [host, release] = [clusterHost(fleet, snapshot), presumedRelease(plainVersion(seen.version))];
  if (host === undefined || release === undefined)
    return { addons: unknown(`the catalogue has no images for Kubernetes ${seen.version}`) };
  onProgress('checking the add-ons');
  const heldDown = [...heldAndDown(cluster.nodes, snapshot, leftOut), ...downAmong(otherWorkersOf(seen, cluster))]
    .length;
  return observeAddons({ cluster, host, heldDown, records: seen.addonRecords ?? {}, signal }, release, withPods);
}

/** Returns what the pods saw. If the control plane that was asked has another CA than most, asks another one. */
async function fromTrusted(
  { via, fact }: PodsSeen,
  { hosts }: Snapshot,
  { request, expected }: { readonly request: PodsRequest; readonly expected: ExpectedCluster },
): Promise<Fact<PodViewFacts>> {
  const { trusted, split } = compareAuthorities(hosts, controlPlaneIds(expected.nodes));
  if (split.length > 0) return unknown(splitWords(split));
  if (via === undefined || trusted.includes(via)) return fact;
  return (await observeFromPods(request, expected, trusted)).fact;
}

/** All machines that answered. Undefined if a control plane did not answer, because it may have a cluster. */
function nodesSeen(expected: ExpectedCluster, hosts: Snapshot['hosts']): readonly HostFacts[] | undefined {
  const factOf = (name: string): Fact<HostFacts> | undefined => hosts[toHostId(name)];
  if (expected.nodes.some(({ name, role }) => role === 'control-plane' && factOf(name)?.state !== 'known'))
    return undefined;
  return expected.nodes.flatMap(({ name }) => {
    const fact = factOf(name);
    return fact?.state === 'known' ? [fact.value] : [];
  });
}

const COMPONENTS = new Set(['kubelet', 'kube-apiserver', 'etcd']);

/** A machine that never joined, or was reset, runs no component and has no etcd data. */
function holdsMember({ hasEtcdData, processes }: HostFacts): boolean {
  return hasEtcdData || processes.some(({ name }) => COMPONENTS.has(name));
}

function noCluster(reached: number): AppError {
  return new AppError(
    'cluster-unreachable',
    `there is no cluster to verify: ${count(reached, 'machine')} answered, and none runs a kubelet or has data of etcd`,
    {
      hint: 'create the cluster with kubewright apply. If it already exists, check the machines with systemctl status kubelet',
    },
  );
}

/** The version in the manifest of the API server. Empty if it has none. */
function versionIn({ files }: HostFacts): string {
  const manifest = files[manifestPath('kube-apiserver')];
  return imageVersion(imageIn(manifest?.type === 'file' ? (manifest.text ?? '') : ''));
}

interface PodsSeen {
  /** The control plane that was asked. Undefined if none was ready. */
  readonly via?: HostId;
  readonly fact: Fact<PodViewFacts>;
}

/**
 * Uses the first of these control planes whose API server is ready. It does not wait until all machines have answered.
 */
async function observeFromPods(
  { cluster, fleet, signal, onProgress, unable, versions, needless, leftOut }: PodsRequest,
  { nodes }: ExpectedCluster,
  apiServers: AsyncIterable<HostId> | Iterable<HostId>,
): Promise<PodsSeen> {
  const { dnsDomain, ipv6 } = cluster.wide.network;
  const ask = {
    dnsDomain,
    nodes: nodes.length,
    clusterDNS: cluster.wide.dns?.cache === true ? [DNS_CACHE_ADDRESS] : cluster.wide.dns?.clusterDNS,
    isDualStack: ipv6 !== undefined,
    nodesWithMetrics: partListsOf(cluster).hasMetrics ? nodes.length : 0,
    patience: PATIENCE,
    leftOut: [...leftOut.keys()],
    ...(needless !== undefined && { needless }),
  };
  for await (const hostId of apiServers) {
    const host = fleet.get(hostId);
    if (host === undefined || (await readinessOf(host, undefined, signal)) !== 'ready') continue;
    const release = presumedRelease(versions.get(hostId) ?? '') ?? presumedRelease(cluster.wide.kubernetesVersion);
    if (release === undefined)
      return {
        via: hostId,
        fact: unknown(`the catalogue has no probe image for Kubernetes ${cluster.wide.kubernetesVersion}`),
      };
    return {
      via: hostId,
      fact: await observePodView(
        host,
        { ...ask, image: release.images.agnhost, unable: [...unable] },
        signal,
        onProgress,
      ),
    };
  }
  return { fact: unknown('no reachable API server is ready') };
}
