import { minorOf } from '../../catalogue/catalogue.ts';
import type { Question } from '../../facts/question.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { INVENTORY_SCRIPT, parseInventory, type Inventory } from '../../facts/surroundings/inventory.ts';
import { parseSurvey, SURVEY_MS, surveyScript, type Survey, type Path } from '../../facts/surroundings/survey.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import {
  brokenConditions,
  damageOfFinding,
  isCauseOpen,
  mayBeCause,
  memberView,
  stopsNode,
  symptomsIn,
  withConditions,
  type Judged,
  type MemberInput,
} from '../../rules/damage/broken-conditions.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import { hintsOf } from '../../rules/damage/hints.ts';
import { pathsFrom } from '../../rules/network/member-paths.ts';
import type { FreshMachine, PreflightView } from '../../rules/preflight/preflight-input.ts';
import type { Symptom } from '../../rules/subjects.ts';
import { expectedOf } from '../../rules/verify/expected-cluster.ts';
import { machineBare } from '../../rules/machine/machines.ts';
import type { OnProgress } from '../../util/progress.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { hostOfNode } from '../../facts/observed.ts';

/** All of them try each other. */
const MOST_SURVEYED = 24;
const MOST_COMPARED = 3;

const surveyQuestion = (tried: readonly Path[], isFull: boolean): Question<Survey> => ({
  id: 'surroundings',
  script: surveyScript(tried, isFull),
  parse: (answer) => parseSurvey(answer, tried, isFull),
  timeoutMs: SURVEY_MS,
});

const INVENTORY: Question<Inventory | undefined> = {
  id: 'inventory',
  script: INVENTORY_SCRIPT,
  parse: parseInventory,
  timeoutMs: SURVEY_MS,
};

export interface SurveyRequest {
  readonly cluster: Cluster;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress?: OnProgress | undefined;
  /** What other checks have found to fail. */
  readonly symptoms?: readonly Symptom[];
  /** Tries the paths of pods also if nothing is known to be wrong. */
  readonly triesPaths?: boolean;
}

function inputOf(cluster: Cluster, snapshot: Snapshot): MemberInput {
  const { wide } = cluster;
  const kubeletFlags = minorOf(wide.kubernetesVersion)?.settings.flags.kubelet ?? [];
  return { wide, snapshot, kubeletFlags, expected: expectedOf(cluster), parts: partListsOf(cluster, snapshot) };
}

/** A node that does not answer is left out, and changes no exit code. */
async function askEach<T>(
  machines: readonly FreshMachine[],
  { fleet, signal }: SurveyRequest,
  questionFor: (machine: FreshMachine) => Question<T | undefined>,
): Promise<ReadonlyMap<string, T>> {
  const answers = machines.map(async (machine) => {
    const host = fleet.get(toHostId(machine.node.name));
    try {
      const answer = host && (await askNode(host, questionFor(machine), signal));
      return answer === undefined ? [] : [[machine.node.name, answer] as const];
    } catch (error) {
      unseenFact(error, signal);
      return [];
    }
  });
  return new Map((await Promise.all(answers)).flat());
}

function survey(
  all: PreflightView,
  concerned: readonly (string | undefined)[],
  request: SurveyRequest,
): Promise<ReadonlyMap<string, Survey>> {
  const rankOf = ({ node, preflight }: FreshMachine): number =>
    [
      node.role === 'control-plane',
      concerned.includes(node.name),
      preflight.member?.dnsPods[0] !== undefined,
      true,
    ].indexOf(true);
  const view = { ...all, fresh: all.fresh.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, MOST_SURVEYED) };
  const isFull = concerned.length > 0;
  return askEach(view.fresh, request, (machine) => surveyQuestion(pathsFrom(machine, view, isFull), isFull));
}

/** Adds the causes around the components. It asks the nodes only if something fails, or if a cheap condition may. */
export async function surveyMembers(
  found: readonly Damage[],
  snapshot: Snapshot,
  request: SurveyRequest,
): Promise<Judged> {
  const { cluster, triesPaths = false } = request;
  const symptoms = request.symptoms?.filter(({ node }) => !node || hostOfNode(snapshot, node).state === 'known') ?? [];
  const input = inputOf(cluster, snapshot);
  const nodes = input.expected.nodes.filter(({ isHeld }) => isHeld !== true);
  const bare = machineBare.check({ snapshot, expected: { ...input.expected, nodes } }).findings;
  const damages = [...found, ...bare.map(damageOfFinding)];
  const concernedIn = (view: PreflightView): readonly (string | undefined)[] =>
    [
      ...symptomsIn(damages, view, symptoms),
      ...brokenConditions(view).flatMap((each) => (mayBeCause(each) ? each.finding : [])),
    ].map(({ node }) => node);
  let view = memberView(input);
  const first = withConditions(damages, view);
  const isCertain = brokenConditions(view).some(stopsNode);
  if (view.fresh.length === 0 || isCertain || !isCauseOpen(damages)) return first;
  if (triesPaths && concernedIn(view).length === 0) view = memberView(input, await survey(view, [], request));
  const concerned = concernedIn(view);
  if (concerned.length === 0) return first;
  request.onProgress?.('checking the machines and the network between them');
  // Only what fails again counts.
  return withConditions(damages, memberView(input, await survey(view, concerned, request)), symptoms);
}

/** `failing`: the nodes to explain, or none for the whole cluster. `ill`: all nodes with an error. */
export async function hintsAbout(
  { failing, ill }: Readonly<Record<'failing' | 'ill', readonly string[]>>,
  snapshot: Snapshot,
  request: SurveyRequest,
): Promise<readonly string[]> {
  const { fresh } = memberView(inputOf(request.cluster, snapshot));
  const pools = new Map<string, string>(request.cluster.nodes.map(({ name, role, pool }) => [name, pool ?? role]));
  const own = fresh.filter(({ node }) => failing.length === 0 || failing.includes(node.name));
  const healthy = fresh.filter((each) => !own.includes(each) && !ill.includes(each.node.name));
  const alike = healthy.filter(({ node }) => pools.get(node.name) === pools.get(failing[0] ?? ''));
  const inventories = (machines: readonly FreshMachine[]) => askEach(machines, request, () => INVENTORY);
  const compared = own.length === 0 ? [] : (alike.length > 0 ? alike : healthy).slice(0, MOST_COMPARED);
  return hintsOf(...(await Promise.all([inventories(own.slice(0, 2 * MOST_COMPARED)), inventories(compared)])));
}
