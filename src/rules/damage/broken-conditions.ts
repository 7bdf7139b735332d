import type { HostFacts } from '../../facts/host-facts.ts';
import type { Survey } from '../../facts/surroundings/survey.ts';
import type { Finding } from '../finding.ts';
import { symptomsOfPaths } from '../network/member-paths.ts';
import type { FreshMachine, PreflightInput, PreflightView } from '../preflight/preflight-input.ts';
import { memberRules } from '../preflight/preflight-rules.ts';
import { findingOf, type Effect, type OnMembers } from '../rule.ts';
import { from, type Subject, type Symptom } from '../subjects.ts';
import { priced } from './costs.ts';
import { NO_CURE, type Damage, type DamageInput } from './damage.ts';
import { hasItsAddress, joinedNodes, memberNodesOf } from './member-nodes.ts';

export type MemberInput = Pick<PreflightInput, 'wide' | 'parts' | 'snapshot' | 'kubeletFlags'> &
  Pick<DamageInput, 'expected'>;

/** The members as preflight's rules see them. */
export function memberView(input: MemberInput, surveys: ReadonlyMap<string, Survey> = new Map()): PreflightView {
  const members = [...memberNodesOf(input), ...joinedNodes(input).filter((node) => !hasItsAddress(node))];
  const fresh = members.flatMap(({ host, health: _health, ...node }): readonly FreshMachine[] => {
    if (host.surroundings === undefined) return [];
    const { clockMs, member } = host.surroundings;
    const latest = surveys.get(node.name)?.surroundings ?? host.surroundings;
    // Only the first look has the workstation's time with the node's, and the settings from before the probe pods:
    // the CNI plugin turns forwarding on for each new pod.
    const preflight = {
      ...latest,
      clockMs,
      ...(latest.member && member && { member: { ...latest.member, settingsOff: member.settingsOff } }),
    };
    return [{ node, preflight, host: { ...host, preflight } satisfies HostFacts }];
  });
  const hosts = Object.fromEntries(
    fresh.map(({ node, host }) => [node.name, { state: 'known', value: host } as const]),
  );
  return {
    ...input,
    fresh,
    surveys,
    nodes: fresh.map(({ node }) => node),
    snapshot: { ...input.snapshot, hosts },
    architectures: [],
    packages: { from: 'mirror' },
    network: undefined,
    addresses: new Map(),
  };
}

interface Broken extends Effect, Pick<OnMembers, 'isCheap' | 'needsSurvey'> {
  readonly finding: Finding;
}

/** In the order of the rules. A rule that is not cheap judges only members with a full survey. */
export function brokenConditions(view: PreflightView): readonly Broken[] {
  const surveyed = { ...view, fresh: view.fresh.filter(({ node }) => view.surveys?.get(node.name)?.surroundings) };
  return memberRules
    .flatMap((rule) =>
      rule
        .judge(rule.onMembers?.isCheap ? view : surveyed)
        .flatMap((each) => ('evidence' in each ? { ...rule.onMembers, ...each, finding: findingOf(rule, each) } : [])),
    )
    .filter(({ finding }) => finding.severity !== 'notice');
}

const failuresOf = ({ node, fails = [] }: Damage): readonly Symptom[] => fails.map((subject) => ({ subject, node }));

/** Whether no component is down, or something for which its own files and data show no reason. */
export function isCauseOpen(damages: readonly Damage[]): boolean {
  const down = damages.filter(({ isDown }) => isDown);
  return areComponentsUp(damages) || down.some(({ fails }) => fails !== undefined);
}

const areComponentsUp = (damages: readonly Damage[]): boolean =>
  damages.every(({ isDown, code, lowest }) => !isDown || code === 'addon-down' || lowest !== undefined);

/** While a component is down, all that needs it fails too, and says nothing about the conditions. */
export function symptomsIn(
  damages: readonly Damage[],
  view: PreflightView,
  others: readonly Symptom[],
): readonly Symptom[] {
  const explained = damages.flatMap(({ isDown, fails, lowest }) => (isDown && !fails && lowest ? from(lowest) : []));
  const seen = areComponentsUp(damages) ? [...symptomsOfPaths(view), ...others] : [];
  return [...damages.flatMap(failuresOf), ...seen.filter(({ subject }) => !explained.includes(subject))];
}

function shows({ finding, breaks = [], peers = [], isCheap }: Broken, { subject, node, isDoubtful }: Symptom): boolean {
  const isThere = node === undefined || node === finding.node || peers.includes(node);
  return breaks.includes(subject) && isThere && (isCheap === true || isDoubtful !== true);
}

/** Whether a survey may turn the condition into a cause. */
export const mayBeCause = ({ breaks = [], isFailure, needsSurvey }: Broken): boolean =>
  breaks.length > 0 || isFailure === true || needsSurvey === true;

export interface Judged {
  readonly damages: readonly Damage[];
  /** Conditions that are broken, and explain no failure. */
  readonly notices: readonly Finding[];
}

/** Puts the first condition that explains a failure before the damages. `others`: what the checks of `verify` show. */
export function withConditions(
  damages: readonly Damage[],
  view: PreflightView,
  others: readonly Symptom[] = [],
): Judged {
  const [broken, symptoms] = [brokenConditions(view), symptomsIn(damages, view, others)];
  const causes = causesAmong(broken, symptoms, areComponentsUp(damages));
  const explained = damages.map((damage): Damage => {
    const cause = causes.find((each) => follows(damage, each));
    if (cause === undefined) return damage;
    // Another condition may be an old and harmless one, so the restart still gets its chance.
    if (!stopsNode(cause) && !(cause.isProven && damage.link === 'etcd')) return { ...damage, isConsequence: true };
    const { allow: _allow, costs: _costs, isStarting: _isStarting, stronger = [], ...rest } = damage;
    const asked = [damage, ...stronger].filter(({ allow }) => allow !== undefined);
    return { ...rest, fix: { text: cause.finding.fix }, cure: NO_CURE, stronger: asked, isConsequence: true };
  });
  // A short loss may have led to the survey. It must not decide what a healthy cluster's report has.
  const isWell = symptoms.length === 0 && broken.every(({ isCheap }) => isCheap !== true);
  const notices = isWell ? [] : broken.filter((each) => !causes.includes(each));
  return {
    damages: [...causes.map((each) => damageOf(each, damages, view)), ...explained],
    notices: notices.map(({ finding }) => ({ ...finding, severity: 'notice' })),
  };
}

/** No component can work with it. */
export const stopsNode = ({ isFailure, breaks = [] }: Effect): boolean =>
  isFailure === true && breaks.includes('runtime');

function follows(damage: Damage, cause: Broken): boolean {
  const isOpen = damage.isStarting === true || damage.fails !== undefined || damage.code === 'disk-full';
  const isOwn = isOpen && stopsNode(cause) && cause.finding.node === damage.node;
  return isOwn || failuresOf(damage).some((symptom) => shows(cause, symptom));
}

/** The condition that explains the lowest failure, on all nodes that fail or have just the same. */
function causesAmong(broken: readonly Broken[], symptoms: readonly Symptom[], areUp: boolean): readonly Broken[] {
  if (broken.some(stopsNode)) return broken.filter(stopsNode);
  // What is lost above a component that is down may come back with it.
  const explainsAt = (each: Broken, subject: Subject): boolean =>
    (areUp && each.isFailure === true && subject === (each.breaks?.[0] ?? 'dns')) ||
    symptoms.some((symptom) => symptom.subject === subject && shows(each, symptom));
  // A fault that a node has seen on itself comes before one that lost packets only suggest.
  const ranked = broken.toSorted((a, b) => Number(b.isFailure === true) - Number(a.isFailure === true));
  const failing = from('machine').flatMap((subject) => ranked.filter((each) => explainsAt(each, subject)));
  const first = failing[0]?.finding;
  const isSame = ({ finding, restarts, isFailure }: Broken): boolean =>
    restarts === undefined && isFailure === undefined && finding.evidence.join() === first?.evidence.join();
  return broken.filter((each) => each.finding.title === first?.title && (failing.includes(each) || isSame(each)));
}

/** Its cure is the usual plan, because a change of the cluster file may be the fix. */
export function damageOfFinding({ code, node, title, evidence, why, fix: text, command }: Finding): Damage {
  return {
    code,
    title,
    evidence,
    condition: { why },
    isDown: true,
    cure: { by: 'plan' },
    ...(node !== undefined && { node }),
    fix: { text, ...(command !== undefined && { command }) },
  };
}

function damageOf(cause: Broken, damages: readonly Damage[], { parts }: PreflightView): Damage {
  const { finding, restarts = [], breaks = [] } = cause;
  const effects = damages.filter((each) => follows(each, cause));
  const evidence = [...finding.evidence, ...effects.map((each) => [each.title, ...each.evidence.slice(-1)].join(': '))];
  const workloads = restarts.filter((workload) => parts.workloads.some(({ name }) => name === workload));
  const effect = `restarts ${workloads.map((name) => name.split('/').at(-1)).join(' and ')}`;
  const remedy = priced({ cure: { by: 'pods', workloads }, effect, costs: [] }, '');
  // Add-ons that fail count as a fault of the pod network, whatever they lack.
  const isOfPods = breaks.every((subject) => from('pod network').includes(subject));
  return {
    ...damageOfFinding(finding),
    ...(isOfPods && { lowest: 'pod network' }),
    evidence,
    ...(workloads.length > 0 && remedy),
  };
}
