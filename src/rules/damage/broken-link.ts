import type { Inspection, SeenComponent } from '../../facts/damage/inspection.ts';
import { kubeletLogins } from '../../facts/expiring-certificates.ts';
import { STATIC_PODS, type StaticPod, ETCD_DATA, manifestPath } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { wordsOf } from '../machine/machine-causes.ts';
import type { Link, SeenCluster } from './damage.ts';
import { hasNoMember, type MemberNode } from './member-nodes.ts';
import { textOn } from './flaws-of-node.ts';

/** How a link fails, in the words of a report. */
export const STATE_WORDS = {
  stopped: 'does not run',
  ending: 'is crash-looping',
  starting: 'is not ready yet',
  unready: 'runs, but is not ready',
  unable: 'runs, but starts no pod',
  absent: 'does not start',
  silent: 'does not report to the cluster',
  'no-data': 'has no data',
  empty: 'has started without the data of the cluster',
  'no-member': 'has no vote in the cluster',
  diverged: 'has different data from the other members',
} as const;

export interface BrokenLink {
  readonly link: Link;
  readonly state: keyof typeof STATE_WORDS;
  /** Its own last error. Empty if it has logged none. */
  readonly quote: string;
  /** A signal has ended its container, as for a lack of memory. Its log then says nothing about the cause. */
  readonly wasKilled?: true;
  /** systemd fails before it runs the program, and the quote is its reason. */
  readonly cannotStart?: true;
}

/** A component gets this time after its own start, and after that of all that it needs. */
export const SETTLE_SECONDS = 40;
/** A process that fails within this time has failed at its start. An API server waits 20 s for etcd. */
const SHORT_LIFE_SECONDS = 60;

/** A unit that cannot start ends within this time. */
const FIRST_SECONDS = 15;
/** The exit code after SIGKILL. */
const KILLED = 137;
const UNSEEN: SeenComponent = { works: false, wasRestarted: false, error: '', containers: [] };

interface Seen {
  readonly inspection: Inspection;
  readonly cluster: SeenCluster | undefined;
  /** The data of its member differs from that of the majority. */
  readonly isDiverged: boolean;
  /** It serves a cluster that was founded after the real one. */
  readonly isEmpty?: boolean;
}

/**
 * The first link of a node that is broken. Those after it need it, so their state says nothing.
 * Missing etcd data comes before all, because the start of any other link would start etcd without it.
 */
export function brokenLinkOf(memberNode: MemberNode, seen: Seen): BrokenLink | undefined {
  const { inspection } = seen;
  if (seen.isEmpty === true) return { link: 'etcd', state: 'empty', quote: '' };
  const ofUnits = (['containerd', 'kubelet', 'the API proxy'] as const).map((link) => brokenUnit(link, inspection));
  const ofPods = memberNode.role === 'worker' ? [] : [lostMember(memberNode, seen), brokenPod(inspection)];
  return [
    missingData(memberNode, inspection),
    ...ofUnits,
    unableRuntime(inspection),
    ...ofPods,
    silentKubelet(memberNode, seen),
  ].find((broken) => broken !== undefined);
}

function brokenUnit(link: keyof typeof NODE_SERVICES, { trouble, components }: Inspection): BrokenLink | undefined {
  const unit = NODE_SERVICES[link];
  const { works, wasRestarted, ageSeconds = 0, error, refusal = '' } = components[unit] ?? UNSEEN;
  const service = trouble.services[unit];
  if (service === undefined) return undefined;
  if (service.active === 'failed' || service.sub === 'auto-restart')
    return endingUnit(link, error, service.result, refusal);
  if (service.active === 'inactive') return { link, state: 'stopped', quote: refusal };
  // A kubelet reports that it is ready before it reads its state.
  if (wasRestarted && ageSeconds < FIRST_SECONDS) return { link, state: 'starting', quote: wordsOf(error) };
  if (works || link === 'the API proxy') return undefined;
  // The user may have moved the port of the kubelet's health. `silentKubelet` judges one that has run for long.
  if (ageSeconds >= SETTLE_SECONDS && link === 'kubelet') return undefined;
  // A process that hangs logs nothing, so its last error is about something else.
  return ageSeconds < SETTLE_SECONDS
    ? { link, state: 'starting', quote: wordsOf(error) }
    : { link, state: 'unready', quote: '' };
}

const endingUnit = (link: Link, error: string, result: string, refusal: string): BrokenLink =>
  result !== 'resources' || refusal === ''
    ? { link, state: 'ending', quote: wordsOf(error) }
    : { link, state: 'ending', quote: refusal, cannotStart: true };

/** One error may come from a boot. The kubelet tries again within seconds. */
function unableRuntime({ sandboxErrors: [, repeated], components }: Inspection): BrokenLink | undefined {
  // The errors may be from before its restart.
  const isYoung = (components[NODE_SERVICES.containerd]?.ageSeconds ?? Infinity) < FIRST_SECONDS;
  if (repeated === undefined) return undefined;
  return { link: 'containerd', state: isYoung ? 'starting' : 'unable', quote: wordsOf(repeated) };
}

const etcdQuote = ({ components }: Inspection): string =>
  wordsOf(
    components['etcd']?.containers.find(({ hasFailed, exitCode }) => hasFailed && exitCode !== KILLED)?.error ?? '',
  );

/** A manual restore may leave the data in a folder that kubewright does not look at. */
export function usesOtherFolder(memberNode: MemberNode): boolean {
  const text = textOn(memberNode, manifestPath('etcd')) ?? '';
  const folders = [/--data-dir=(\/[^\s"']+)/, /path: (\/\S+)\s+type: \w+\s+name: etcd-data/];
  return folders.some((pattern) => (pattern.exec(text)?.[1] ?? ETCD_DATA) !== ETCD_DATA);
}

function missingData(memberNode: MemberNode, inspection: Inspection): BrokenLink | undefined {
  const isMissing = memberNode.role === 'control-plane' && (!memberNode.host.hasEtcdData || inspection.lacksLog);
  const isElsewhere = inspection.components['etcd']?.works === true && usesOtherFolder(memberNode);
  return isMissing && !isElsewhere ? { link: 'etcd', state: 'no-data', quote: etcdQuote(inspection) } : undefined;
}

function lostMember(memberNode: MemberNode, { inspection, cluster, isDiverged }: Seen): BrokenLink | undefined {
  const quote = etcdQuote(inspection);
  // Every API server creates `cluster-admin`, also in an empty etcd.
  if (inspection.bindings.join() === 'cluster-admin') return { link: 'etcd', state: 'empty', quote: '' };
  if (cluster !== undefined && hasNoMember(cluster, memberNode)) return { link: 'etcd', state: 'no-member', quote };
  return isDiverged ? { link: 'etcd', state: 'diverged', quote: '' } : undefined;
}

function brokenPod({ components, trouble }: Inspection): BrokenLink | undefined {
  const link = STATIC_PODS.find((name) => components[name]?.works !== true);
  if (link === undefined) return undefined;
  const needed = [NODE_SERVICES.kubelet, ...STATIC_PODS.slice(0, Math.min(2, STATIC_PODS.indexOf(link)))];
  const settledSeconds = Math.min(...needed.map((name) => components[name]?.ageSeconds ?? 0));
  const { state, error } = podState(components[link] ?? UNSEEN, settledSeconds);
  const ofKubelet = state === 'absent' ? trouble.kubeletLog.findLast((line) => line.includes(link)) : undefined;
  const failure = components[link]?.containers.find(({ hasFailed }) => hasFailed);
  if (state === 'ending' && failure?.exitCode === KILLED) return { link, state, quote: '', wasKilled: true };
  return { link, state, quote: wordsOf(ofKubelet ?? error) };
}

interface PodState extends Pick<BrokenLink, 'state'> {
  readonly error: string;
}

/** `settledSeconds`: for how long all that it needs has been running. Earlier failures may have been theirs. */
function podState({ containers, isBeingReplaced }: SeenComponent, settledSeconds: number): PodState {
  const [newest] = containers;
  const failure = containers.find(
    ({ hasFailed, startedAgoSeconds, endedAgoSeconds }) =>
      hasFailed && endedAgoSeconds < settledSeconds && startedAgoSeconds - endedAgoSeconds < SHORT_LIFE_SECONDS,
  );
  if (settledSeconds < SETTLE_SECONDS) return { state: 'starting', error: (failure ?? newest)?.error ?? '' };
  if (isBeingReplaced && failure === undefined) return { state: 'starting', error: '' };
  if (newest === undefined) return { state: 'absent', error: '' };
  if (newest.isRunning && newest.startedAgoSeconds >= SETTLE_SECONDS) return { state: 'unready', error: newest.error };
  if (failure !== undefined) return { state: 'ending', error: failure.error };
  const isPaused = newest.isRunning || newest.hasFailed || newest.endedAgoSeconds < SETTLE_SECONDS;
  return { state: isPaused ? 'starting' : 'absent', error: newest.error };
}

function silentKubelet({ name, host }: MemberNode, { inspection, cluster }: Seen): BrokenLink | undefined {
  if (cluster?.nodes[name]?.isSilent !== true) return undefined;
  // No restart helps then. `certificate-not-yet-valid` names the cause, and the usual plan renews the certificate.
  if (kubeletLogins(host).some(({ startsAt }) => startsAt !== undefined)) return undefined;
  const ages = [NODE_SERVICES.kubelet, 'kube-apiserver' satisfies StaticPod].map(
    (component) => inspection.components[component]?.ageSeconds ?? Infinity,
  );
  const quote = wordsOf(inspection.components[NODE_SERVICES.kubelet]?.error ?? '');
  return { link: 'kubelet', state: Math.min(...ages) < SETTLE_SECONDS ? 'starting' : 'silent', quote };
}

const NAMES: Readonly<Partial<Record<Link, string>>> = { 'kube-apiserver': 'the API server' };

export const linkWords = (link: Link): string => NAMES[link] ?? link;

export const quoteLines = (who: string, quote: string): readonly string[] =>
  quote === '' ? [] : [`${who} says: ${quote}`];

export const unitOf = (link: Link): string | undefined =>
  Object.entries(NODE_SERVICES).find(([name]) => name === link)?.[1];
