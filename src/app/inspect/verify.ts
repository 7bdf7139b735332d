import { presumedRelease } from '../../catalogue/catalogue.ts';
import type { FindingJson, ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { downAmong, otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { memberNodesOf } from '../../rules/damage/member-nodes.ts';
import { expectedOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { stoppedServices } from '../../rules/machine/machines.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import { verifyPlaces } from '../../rules/verify/verify-rules.ts';
import { ChannelOf } from '../../util/channel.ts';
import { count } from '../../util/count.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { diagnoseSettled, type Diagnosis, type DiagnosisRequest } from '../damage/diagnose-damage.ts';
import { runsApiServer } from '../look/look-at-fleet.ts';
import { observeAddons } from './observe-addons.ts';
import { heldAndDown } from '../../facts/decisions/held-nodes.ts';
import { mayBeSymptom } from '../../rules/verify/causes.ts';
import { symptomsOfChecks } from '../../rules/verify/symptoms-of-checks.ts';
import { surveyMembers } from '../damage/survey-members.ts';
import { finalReport, NO_PODS, reportOf, type Checked } from './verify-report.ts';
import { clusterHost } from '../fleet/api-servers.ts';
import { compareAhead } from './compare-ahead.ts';
import { observeFromOutside, type Outside } from './verify-from-outside.ts';
import { fromTrusted, observeFromPods, observeUnlessNeedless } from './verify-from-pods.ts';
import type { PodsRequest, VerifyRequest } from './verify-request.ts';

/**
 * Compares the cluster with the cluster file: on every host, through the API of a healthy control plane, and from
 * inside the cluster. Only `compare` uses what a planner makes. Throws `cluster-unreachable` if no machine that answers is in a
 * cluster. Throws `locked` while another run holds the control plane that is asked. Throws `interrupted` on abort.
 */
export async function verifyCluster(request: VerifyRequest): Promise<ReportJson> {
  const fleet = new Map([...request.fleet].filter(([hostId]) => request.leftOut?.has(hostId) !== true));
  return finalReport(await checkCluster({ ...request, fleet }), { ...request, fleet });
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
