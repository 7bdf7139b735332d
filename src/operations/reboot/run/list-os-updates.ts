import { orAllowing } from '../../../errors/advice.ts';
import pLimit from 'p-limit';
import { askNode } from '../../../app/fleet/ask-node.ts';
import { familyOf } from '../../../catalogue/distributions.ts';
import { AppError } from '../../../errors/app-error.ts';
import {
  UPDATES_SCRIPTS,
  parseOsUpdates,
  type OsUpdates,
  type PackageManager,
} from '../../../facts/machine/os-updates.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import type { Question } from '../../../facts/question.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { toHostId } from '../../../plan/plan.ts';
import { count } from '../../../util/count.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { unseenFact } from '../../../app/look/unseen-fact.ts';

/** Permits an update although a source of packages does not answer. */
const DEAD_PACKAGE_SOURCE = 'dead-package-source';

/** All of them ask the same mirror. */
const AT_ONCE = 16;

const updatesQuestion = (manager: PackageManager): Question<OsUpdates> => ({
  id: 'os-updates',
  script: UPDATES_SCRIPTS[manager],
  parse: (answer) => parseOsUpdates(manager, answer),
  timeoutMs: 300_000,
});

/**
 * The available updates by node. Nodes that cannot list theirs are reported and left out.
 * Throws `refused` if a run would rely on lists that are out of date.
 */
export async function listOsUpdates(
  names: readonly string[],
  snapshot: Snapshot,
  context: SettleContext,
): Promise<ReadonlyMap<string, OsUpdates>> {
  context.onProgress(`asking ${count(names.length, 'node')} for updates`);
  const limit = pLimit(AT_ONCE);
  const updates = new Map(
    (await Promise.all(names.map((name) => limit(() => updatesOf(name, snapshot, context))))).flat(),
  );
  for (const program of new Set([...updates.values()].flatMap(({ rebooters }) => rebooters))) {
    const nodes = [...updates].flatMap(([name, { rebooters }]) => (rebooters.includes(program) ? [name] : []));
    context.onProgress(`${program} may reboot ${nameRanges(nodes)} by itself, while another node is down`, 'warning');
  }
  reportKeptBack(updates, context);
  judgeSources(updates, context);
  return updates;
}

/** Nodes with the same packages share a line. */
function reportKeptBack(updates: ReadonlyMap<string, OsUpdates>, { onProgress }: SettleContext): void {
  const lists = [...updates].map(([name, { keptBack }]) => ({ name, list: keptBack.join(', ') }));
  for (const list of new Set(lists.map((each) => each.list))) {
    if (list === '') continue;
    const nodes = nameRanges(lists.filter((each) => each.list === list).map(({ name }) => name));
    onProgress(`on ${nodes}, apt keeps these back because of a hold or their dependencies: ${list}`, 'warning');
  }
}

async function updatesOf(
  name: string,
  snapshot: Snapshot,
  { fleet, signal, onProgress }: SettleContext,
): Promise<readonly (readonly [string, OsUpdates])[]> {
  const [host, facts] = [fleet.get(toHostId(name)), hostOfNode(snapshot, name)];
  if (host === undefined || facts.state !== 'known') return [];
  const manager = familyOf(facts.value.platform)?.packageManager;
  try {
    if (manager === undefined) throw new AppError('remote-failed', 'its distribution uses neither apt nor dnf');
    return [[name, await askNode(host, updatesQuestion(manager), signal)]];
  } catch (error) {
    const fact = unseenFact(error, signal);
    if (fact.state !== 'known') onProgress(`${name}: ${fact.why}`);
    return [];
  }
}

/** Old lists would report a node as up to date. */
function judgeSources(updates: ReadonlyMap<string, OsUpdates>, { purpose, onProgress }: SettleContext): void {
  const allowed =
    purpose.kind === 'run' ? purpose.consents.allowed.filter(({ code }) => code === DEAD_PACKAGE_SOURCE) : [];
  const lacking = [...updates].filter(([, { deadSources }]) => deadSources.length > 0);
  const linesOf = (some: typeof lacking): readonly string[] =>
    some.map(([name, { deadSources }]) => `${name}: ${deadSources[0] ?? ''}`);
  const open = lacking.filter(([name]) => !allowed.some(({ node }) => node === undefined || node === name));
  if (purpose.kind === 'run' && open.length > 0)
    throw new AppError(
      'refused',
      `a source of packages does not answer on ${nameRanges(open.map(([name]) => name))}, so updates may be missing`,
      {
        changed: 'nothing',
        details: linesOf(open),
        hint: `correct the sources. To install what the others have, add --allow ${DEAD_PACKAGE_SOURCE}`,
        ...orAllowing([DEAD_PACKAGE_SOURCE]),
      },
    );
  for (const line of linesOf(lacking)) onProgress(`warning ${DEAD_PACKAGE_SOURCE} ${line}`);
}
