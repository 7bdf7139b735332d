import type { Release } from '../../catalogue/release.ts';
import {
  INSPECTION_MS,
  inspectionReads,
  inspectionScript,
  type InspectionRequest,
} from '../../facts/damage/inspection-script.ts';
import { parseInspection, type Inspection } from '../../facts/damage/inspection.ts';
import type { Question } from '../../facts/question.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { NOTHING_WANTED, wantedOf } from '../../planners/repair/wanted-objects.ts';
import { SETTLE_SECONDS } from '../../rules/damage/broken-link.ts';
import type { Damage, DamageInput } from '../../rules/damage/damage.ts';
import { findDamage } from '../../rules/damage/find-damage.ts';
import { memberNodesOf } from '../../rules/damage/member-nodes.ts';
import { nodesOfFailingPods, suspectsOf } from '../../rules/damage/suspects.ts';
import { controlPlanesOf, expectedOf } from '../../rules/verify/expected-cluster.ts';
import { AppError } from '../../errors/app-error.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { pollUntil } from '../../util/poll.ts';
import { askNode } from '../fleet/ask-node.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { startingPod } from '../../rules/damage/shared-damage.ts';
import { askServed } from './ask-served.ts';
import type { Finding, Unseen } from '../../rules/finding.ts';
import { hashesOf, type ComparisonRequest } from './compare-members.ts';
import { surveyMembers, type SurveyRequest } from './survey-members.ts';
import { TROUBLE_READS_MS } from '../../facts/diagnosis/trouble-reads.ts';

const LOOK_EVERY_MS = 3000;

export const inspectionQuestion = (
  wish: InspectionRequest,
  timeoutMs = INSPECTION_MS,
): Question<Inspection | undefined> => ({
  id: 'inspection',
  script: inspectionScript(wish),
  reads: inspectionReads(wish),
  readsMs: TROUBLE_READS_MS,
  parse: (answer, fromApi) => parseInspection(answer, wish, fromApi),
  timeoutMs,
});

/** The causes of all that is broken, and the facts that show them. */
export interface Diagnosis {
  readonly damages: readonly Damage[];
  readonly seen: DamageInput;
  /** Conditions of the members that are broken, and explain no failure. */
  readonly notices?: readonly Finding[];
  /** Members of etcd that were asked for a hash in vain. */
  readonly uncompared?: readonly Unseen[];
  /** The notice that the members were not asked. */
  readonly skipped?: Finding | undefined;
}

export interface DiagnosisRequest extends ComparisonRequest, Pick<SurveyRequest, 'triesPaths'> {
  readonly cluster: Cluster;
  /** Nodes for whose starting components it waits even if another cause is known. */
  readonly awaited?: readonly string[];
  /** Nodes that other checks blame. */
  readonly named?: readonly string[] | undefined;
  /** Called before a wait for components that start. */
  readonly onWaiting?: () => void;
  /** `diagnoseSettled` also waits for pods of add-ons that start, unless something else is down. */
  readonly waitsForPods?: boolean;
  readonly timeoutMs?: number;
}

/** What the first look has shown. Without a release, objects and conditions are not judged. */
export type FirstLook =
  | { readonly snapshot: Snapshot; readonly release: Release | undefined }
  | { readonly snapshot: DamageInput['snapshot']; readonly release?: never };

/** Finds the causes in the components and around them. A healthy cluster costs a plan no round trip. */
export async function diagnoseDamage(look: FirstLook, request: DiagnosisRequest): Promise<Diagnosis> {
  const found = await diagnoseComponents(look, request);
  if (look.release === undefined || memberNodesOf(found.seen).length === 0) return found;
  return { ...found, ...(await surveyMembers(found.damages, look.snapshot, request)) };
}

/** Asks the nodes that look ill why they fail. */
export async function diagnoseComponents(look: FirstLook, request: DiagnosisRequest): Promise<Diagnosis> {
  const { cluster, named, onProgress } = request;
  const first: DamageInput = {
    ...(look.release === undefined ? NOTHING_WANTED : wantedOf(cluster, look.snapshot, look.release)),
    expected: expectedOf(cluster),
    snapshot: look.snapshot,
    inspections: new Map(),
    hashes: [],
    nowMs: Date.now(),
  };
  if (memberNodesOf(first).length === 0) return { damages: [], seen: first };
  const doubtsControlPlane = (): boolean =>
    request.timeoutMs === undefined && [...suspectsOf(first).values()].some(({ isControlPlane }) => isControlPlane);
  const [{ hashes, uncompared, skipped }, served] = await Promise.all([
    hashesOf(first, request),
    Boolean(request.comparesData) || doubtsControlPlane() ? askServed(first, request) : undefined,
  ]);
  const compared = { ...first, hashes, served };
  const suspects = [...suspectsOf(compared, named)];
  if (suspects.length > 0) onProgress?.(`checking the components of ${nameRanges(suspects.map(([node]) => node))}`);
  const examined = async (input: DamageInput, nodes: typeof suspects): Promise<DamageInput> => {
    const inspections = await Promise.all(nodes.map(([node, wish]) => examine(node, wish, request)));
    return { ...input, inspections: new Map([...input.inspections, ...inspections.flat()]) };
  };
  const asked = await examined(compared, suspects);
  // Only the first answers show on which node a pod of an add-on fails. A command with a time limit leaves that out.
  const hosts = request.timeoutMs === undefined ? [...suspectsOf(asked, nodesOfFailingPods(asked))] : [];
  const seen = await examined(
    asked,
    hosts.filter(([node]) => suspects.every(([other]) => other !== node)),
  );
  return { damages: findDamage(seen), seen, uncompared, skipped };
}

/**
 * Like `diagnoseDamage`, but looks again while the only fault is a component that has just started.
 * Returns the last look with its diagnosis.
 */
export async function diagnoseSettled<L>(
  first: L,
  { lookAgain, factsOf }: { readonly lookAgain: () => Promise<L>; readonly factsOf: (look: L) => FirstLook },
  request: DiagnosisRequest,
): Promise<Diagnosis & { readonly look: L }> {
  let last = { look: first, ...(await diagnoseDamage(factsOf(first), request)) };
  const latePod = (): string | undefined => (request.waitsForPods === true ? startingPod(last.seen) : undefined);
  const isAwaited = ({ node = '', isStarting }: Damage): boolean =>
    isStarting === true && request.awaited?.includes(node) === true;
  const causes = (): readonly Damage[] => last.damages.filter(({ isDown }) => isDown || request.waitsForPods !== true);
  const isSettled = (): boolean =>
    (hasCause(causes()) && !causes().some(isAwaited)) || (causes().length === 0 && latePod() === undefined);
  if (isSettled()) return last;
  request.onWaiting?.();
  request.onProgress?.(`waiting, because ${causes()[0]?.title ?? `the pod ${latePod() ?? ''} is not ready yet`}`);
  const again = async (): Promise<true | undefined> => {
    const look = await lookAgain();
    const named = last.damages.flatMap(({ node }) => node ?? []);
    last = { look, ...(await diagnoseDamage(factsOf(look), { ...request, named, onProgress: () => undefined })) };
    return isSettled() || undefined;
  };
  const time = { deadlineMs: scaled(2 * SETTLE_SECONDS * 1000), everyMs: LOOK_EVERY_MS, signal: request.signal };
  await pollUntil(again, { what: 'components that start', ...time }).catch((error: unknown) => {
    // The diagnosis says what is not ready.
    if (!(error instanceof AppError) || error.code !== 'gate-closed') throw error;
  });
  return last;
}

/** Whether so many control planes are broken that no wait brings the API back. */
export async function isMajorityBroken(look: FirstLook, request: DiagnosisRequest): Promise<boolean> {
  const { damages, seen } = await diagnoseComponents(look, request);
  const controlPlanes = controlPlanesOf(seen.expected);
  const broken = controlPlanes.filter(({ name }) =>
    damages.some(({ node, isDown, isStarting }) => node === name && isDown && isStarting !== true),
  );
  return 2 * broken.length >= controlPlanes.length;
}

/** Whether something is broken for a reason that no wait removes. */
const hasCause = (damages: readonly Damage[]): boolean => damages.some(({ isStarting }) => isStarting !== true);

/** A node that does not answer has no inspection. The first look has told what is known about it. */
async function examine(
  node: string,
  wish: InspectionRequest,
  { fleet, signal, timeoutMs }: DiagnosisRequest,
): Promise<readonly (readonly [string, Inspection])[]> {
  try {
    const host = fleet.get(toHostId(node));
    const inspection = host && (await askNode(host, inspectionQuestion(wish, timeoutMs), signal));
    return inspection === undefined ? [] : [[node, inspection]];
  } catch (error) {
    unseenFact(error, signal);
    return [];
  }
}
