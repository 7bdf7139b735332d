import { askNode } from '../../app/fleet/ask-node.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Question } from '../../facts/question.ts';
import { onNode, podIn } from '../facts/found-pod.ts';
import {
  parseSurvey,
  SURVEY_READS,
  adoptionSurveyScript,
  type SurveyRequest,
  FOR_LATER_NODES,
  SURVEYED_FILES,
  type Survey,
} from '../facts/survey.ts';
import { recordOn } from '../../facts/adoption/adoption-record.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { manifestPath, type StaticPod } from '../../facts/kubernetes-paths.ts';
import { componentOf, valueOf } from '../../facts/machine/components.ts';
import { kubeletConfigPath } from '../../facts/machine/kubelet-files.ts';
import { afterMissedAdoption } from '../../facts/left-behind.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../model/control-plane-components.ts';
import { FILE_FLAGS } from '../../model/control-plane-files.ts';
import { ENCRYPTION_FLAG } from '../../model/encryption-config.ts';
import { parseReported } from '../../model/reported.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { unusualResolvers } from '../plan/checks/dns-loop.ts';
import { REPLACED_UNIT_FILES } from '../plan/checks/read-kubelets.ts';
import { movesEtcd, withEtcdParts } from '../plan/etcd-move.ts';
import {
  BALANCER_SETTINGS,
  controlPlanesOf,
  hasEtcdUnit,
  type FoundCluster,
  type FoundNode,
  etcdFolderOf,
} from '../plan/found-cluster.ts';
import { peerURLOf } from '../../planners/planning/planning.ts';
import { OWN_MEMBER } from '../../shell/kubectl.ts';
import { count } from '../../util/count.ts';
import { observeStarted } from '../../app/look/observe-started.ts';
import type { SettleContext } from '../../app/look/observe-settled.ts';
import { refuseUnseenNodes } from '../../app/plans/whole-cluster-plan.ts';
import { refuseDisputed } from '../../app/refusals/refuse-disputed.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { admissionPaths } from '../plan/admission-files.ts';

const surveyQuestion = (request: SurveyRequest, role: FoundNode['role']): Question<Survey> => ({
  id: 'adoption-survey',
  script: adoptionSurveyScript(request),
  ...(role === 'control-plane' && { reads: SURVEY_READS }),
  parse: parseSurvey,
  timeoutMs: 60_000,
  texts: [...SURVEYED_FILES, ...request.paths],
  publicFiles: FOR_LATER_NODES,
});

/** A look at which every node and an API server have answered. */
export interface WholeLook {
  readonly snapshot: Snapshot;
  readonly facts: ClusterFacts;
}

/**
 * Looks at all nodes. Throws `host-unreachable` and `cluster-unreachable`,
 * because an adoption and its rollback change every node. The look lacks workers that are on hold and down.
 */
export async function lookAtAll(
  { nodes }: Pick<Cluster, 'nodes'>,
  probes: readonly ProbeRequest[],
  context: SettleContext,
): Promise<WholeLook> {
  context.onProgress(`inspecting ${count(context.fleet.size, 'machine')}`);
  const whole = await observeStarted(probes, { ...context, controlPlanes: controlPlaneIds(nodes) });
  const leftOut = nodes.flatMap(({ name, isHeld }) => (isHeld === true && isLeftOut(whole, name) ? name : []));
  const snapshot = withoutNodes(whole, leftOut);
  refuseUnseenNodes(snapshot.hosts, 'its turn', '. To go on without a worker that is down, give it hold: true');
  refuseDisputed(nodes, snapshot);
  if (snapshot.cluster.state !== 'known')
    throw new AppError('cluster-unreachable', `no API server answers: ${snapshot.cluster.why}`, {
      hint: 'a control plane needs kubectl and a working /etc/kubernetes/admin.conf',
      retry: 'safe',
    });
  return { snapshot, facts: snapshot.cluster.value };
}

/** Whether a worker on hold gets no turn. One that has returned since the adoption began has no record of it. */
function isLeftOut(snapshot: Snapshot, name: string): boolean {
  if (snapshot.cluster.state !== 'known') return false;
  const [facts, host] = [snapshot.cluster.value, hostOfNode(snapshot, name)];
  if (host.state === 'known' && recordOn(host.value) !== undefined) return false;
  return facts.nodes[name]?.isReady === false || !['none', 'finished'].includes(adoptionStateOf(facts));
}

function withoutNodes(snapshot: Snapshot, names: readonly string[]): Snapshot {
  const { hosts, cluster } = snapshot;
  if (names.length === 0 || cluster.state !== 'known') return snapshot;
  const rest = <T>(all: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name)));
  return { ...snapshot, hosts: rest(hosts), cluster: known({ ...cluster.value, nodes: rest(cluster.value.nodes) }) };
}

/** The file without the workers that the look has left out. */
export const seenPartOf = (cluster: Cluster, { hosts }: Snapshot): Cluster => ({
  ...cluster,
  nodes: cluster.nodes.filter(({ name }) => name in hosts),
});

/** What each of those workers needs when it returns. */
export const leftOutWords = ({ nodes }: Cluster, { hosts }: Snapshot): readonly string[] =>
  nodes.flatMap(({ name }) =>
    name in hosts
      ? []
      : `${name} is on hold and stays as it is. When it returns, ${afterMissedAdoption(name)}. Then remove its hold, and run kubewright apply`,
  );

/** The path on the node of the file that a flag names. */
function fileOf(host: HostFacts, program: Exclude<StaticPod, 'etcd'>, flag: string): string | undefined {
  const manifest = host.files[manifestPath(program)];
  const [pod, path] = [
    podIn(manifest?.type === 'file' ? manifest.text : undefined),
    valueOf(componentOf(host, program), flag),
  ];
  return pod === undefined || path === undefined ? undefined : onNode(pod, path)?.path;
}

function requestFor(host: HostFacts): SurveyRequest {
  const named = [...Object.values(FILE_FLAGS), { component: 'apiServer', flag: ENCRYPTION_FLAG } as const];
  const paths = [
    kubeletConfigPath(host),
    ...REPLACED_UNIT_FILES,
    ...BALANCER_SETTINGS.values(),
    ...[fileOf(host, 'kube-controller-manager', 'root-ca-file') ?? []].flat(),
    ...named.flatMap(({ component, flag }) => fileOf(host, CONTROL_PLANE_PROGRAMS[component], flag) ?? []),
  ];
  const [ca, certificate, key] = ['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'].map((flag) =>
    fileOf(host, 'kube-apiserver', flag),
  );
  const servers = parseReported('servers', valueOf(componentOf(host, 'kube-apiserver'), 'etcd-servers') ?? '')?.split(
    ',',
  ) ?? [OWN_MEMBER];
  return {
    paths: [...new Set(paths.filter((path) => path.startsWith('/')))],
    etcd:
      ca === undefined || certificate === undefined || key === undefined
        ? undefined
        : { login: [ca, certificate, key], servers },
  };
}

/** Asks each node for the files that its processes name. */
export async function surveyNodes(
  cluster: Cluster,
  { snapshot }: WholeLook,
  { fleet, signal }: SettleContext,
): Promise<readonly FoundNode[]> {
  const hosts = new Map(knownHosts(snapshot));
  const surveyed = seenPartOf(cluster, snapshot).nodes.map(
    async ({ name, role, address, pool }): Promise<FoundNode> => {
      const [host, machine] = [hosts.get(toHostId(name)), fleet.get(toHostId(name))];
      if (host === undefined || machine === undefined) throw new AppError('internal', `${name} was not inspected`);
      const ask = async (request: SurveyRequest): Promise<FoundNode> => {
        const survey = await askNode(machine, surveyQuestion(request, role), signal);
        return { name, role, pool, address: address.openFor(name), host, survey };
      };
      const request = requestFor(host);
      const node = await ask(request);
      const referred = [...admissionPaths(node), ...unusualResolvers(node)];
      return referred.length === 0 ? node : ask({ ...request, paths: [...request.paths, ...referred] });
    },
  );
  return Promise.all(surveyed);
}

/**
 * The look with the members of etcd that the survey has found. kubeadm's certificates for etcdctl may not exist yet.
 * A member that runs as a unit counts under the name of its node, which it gets in this run.
 */
export function withSurveys(
  { snapshot, facts }: WholeLook,
  surveyed: readonly FoundNode[],
): { readonly snapshot: Snapshot; readonly found: FoundCluster } {
  const hosts = new Map(knownHosts(snapshot));
  const seen = surveyed.map((node) => ({ ...node, host: hosts.get(toHostId(node.name)) ?? node.host }));
  const answers = controlPlanesOf({ nodes: seen }).map(({ survey }) => survey.members);
  const members = answers.find(({ state }) => state === 'known') ?? answers[0] ?? facts.etcdMembers;
  const nodes = withEtcdParts(seen, members.state === 'known' ? members.value : []);
  const nameOf = (peerURLs: readonly string[]): string | undefined =>
    nodes.find((node) => hasEtcdUnit(node) && peerURLs.includes(peerURLOf(node.address)))?.name;
  const etcdMembers =
    members.state === 'known'
      ? known(members.value.map((member) => ({ ...member, name: nameOf(member.peerURLs) ?? member.name })))
      : members;
  return {
    snapshot: { ...snapshot, cluster: known({ ...facts, etcdMembers }) },
    found: { facts: { ...facts, etcdMembers }, nodes },
  };
}

/**
 * The look as it will be after etcd has moved, and has its usual path.
 * Preflight takes a control plane without a member of its own for the remains of another cluster.
 */
export function afterEtcdMove(snapshot: Snapshot, found: FoundCluster): Snapshot {
  if (!movesEtcd(found) && found.nodes.every((node) => etcdFolderOf(node) === undefined)) return snapshot;
  const controlPlanes = controlPlanesOf(found);
  const members = controlPlanes.map(({ name, address }) => ({
    id: '',
    name,
    peerURLs: [peerURLOf(address)],
    clientURLs: [],
    isLearner: false,
    isHealthy: true,
    isLeader: false,
  }));
  const hosts = Object.fromEntries(
    controlPlanes.map(({ name, host }) => [name, known({ ...host, hasEtcdData: true })]),
  );
  return { hosts: { ...snapshot.hosts, ...hosts }, cluster: known({ ...found.facts, etcdMembers: known(members) }) };
}
