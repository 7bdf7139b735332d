import { posix } from 'node:path';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { minors } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { isNodeDown } from '../../facts/decisions/down-nodes.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { faultWords, nextStartScript, parseNextStart, type StartFault } from '../../facts/next-start/next-start.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { Question } from '../../facts/question.ts';
import { CONTAINERD_PROGRAM, programPath } from '../../facts/runtime-program.ts';
import { hostOf, type Snapshot, type View } from '../../facts/snapshot.ts';
import type { Host } from '../../hosts/host.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { OnProgress } from '../../util/progress.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import { MACHINE } from '../../actions/effects.ts';

const MOST_LINES = 20;
const CHECKED: readonly string[] = [NODE_SERVICES.containerd, NODE_SERVICES.kubelet, MACHINE];

const nextStartQuestion = (
  units: readonly string[],
  reboots: boolean,
): Question<readonly StartFault[] | undefined> => ({
  id: 'next-start',
  script: nextStartScript(units, reboots),
  parse: parseNextStart,
  timeoutMs: 120_000,
  units,
  reboots,
});

interface Planned {
  readonly plan: DeployPlan;
  readonly snapshot: Snapshot;
}

interface Asking {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/** A node that the plan reboots, or on which it restarts containerd or the kubelet. */
interface Restarting {
  readonly node: HostId;
  /** For each unit and for `MACHINE`: the actions on the node until the end of the step that first restarts it. */
  readonly before: ReadonlyMap<string, readonly Action[]>;
}

/**
 * Throws `refused` if a node that works has files on its disk with which a restart of the plan is sure to fail.
 * Asks only the nodes with such a restart. For a node that is down, the restart may be the repair, so it only warns.
 */
export async function refuseFailingStarts(planned: Planned, asking: Asking): Promise<void> {
  const [{ plan, snapshot }, { fleet }] = [planned, asking];
  const answers = await Promise.all(
    restartingNodes(plan, snapshot).map(async (restarting) => ({
      ...restarting,
      faults: await faultsOf(restarting, fleet.get(restarting.node), asking.signal),
    })),
  );
  const refusals = answers.flatMap(({ node, before, faults }) =>
    faults.flatMap((fault) => {
      const actions = before.get(fault.unit);
      // A reboot empties /run.
      if (actions === undefined ? fault.file.startsWith('/run/') : mayCure(fault, changesBy(actions, node, planned)))
        return [];
      const words = faultWords(fault);
      if (fault.fault === 'unchecked') asking.onProgress(`not checked before the restart: ${node}: ${words}`);
      else if (isNodeDown(snapshot, node)) asking.onProgress(`${node}: ${words}`, 'warning');
      else return [{ node, line: `${node}: ${words}`, reboots: before.has(MACHINE) }];
      return [];
    }),
  );
  if (refusals.length > 0) throw refusalOf(refusals);
}

function refusalOf(refusals: readonly { node: string; line: string; reboots: boolean }[]): AppError {
  const nodes = nameRanges([...new Set(refusals.map(({ node }) => node))]);
  const reboots = refusals.some((each) => each.reboots);
  const lines = refusals.map(({ line }) => line);
  const byHand = '. To reboot a node as it is, run kubewright node drain, reboot it, and run kubewright node uncordon';
  return new AppError(
    'refused',
    `${nodes} would not work after ${reboots ? 'a reboot' : 'the restart of containerd or the kubelet'}`,
    {
      changed: 'nothing',
      details: [
        ...lines.slice(0, MOST_LINES),
        ...(lines.length > MOST_LINES ? [`and ${lines.length - MOST_LINES} more`] : []),
      ],
      hint: `correct these files, and run the command again${reboots ? byHand : ''}`,
    },
  );
}

/** As in a restore. */
const startsFromNothing = (action: Action): boolean =>
  kindOf(action)
    .nodes()
    .some(({ does }) => does === 'founds' || does === 'joins');

/** Only members count. A machine that joins has nothing to lose, and preflight judges it. */
function restartingNodes({ steps }: DeployPlan, { cluster }: Snapshot): readonly Restarting[] {
  const members = cluster.state === 'known' ? cluster.value.nodes : {};
  const nodes = new Map<HostId, { readonly actions: Action[]; readonly before: Map<string, readonly Action[]> }>();
  for (const { on, actions: planned } of steps) {
    if (!('hostId' in on) || members[on.hostId] === undefined) continue;
    const node = nodes.get(on.hostId) ?? { actions: [], before: new Map<string, readonly Action[]>() };
    nodes.set(on.hostId, node);
    node.actions.push(...planned.map(({ action }) => action));
    for (const unit of planned.flatMap(({ action }) => kindOf(action).restarts()))
      if (CHECKED.includes(unit) && !node.before.has(unit)) node.before.set(unit, [...node.actions]);
  }
  return [...nodes]
    .filter(([, { actions, before }]) => before.size > 0 && !actions.some(startsFromNothing))
    .map(([node, { before }]) => ({ node, before }));
}

async function faultsOf(
  { before }: Restarting,
  host: Host | undefined,
  signal: AbortSignal,
): Promise<readonly StartFault[]> {
  const unchecked = (detail: string): readonly StartFault[] => [
    { fault: 'unchecked', unit: MACHINE, file: 'its files', detail },
  ];
  if (host === undefined) return unchecked('kubewright has no connection to it');
  const reboots = before.has(MACHINE);
  const question = nextStartQuestion(reboots ? Object.values(NODE_SERVICES) : [...before.keys()], reboots);
  try {
    return (await askNode(host, question, signal)) ?? unchecked('the answer is incomplete');
  } catch (error) {
    const fact = unseenFact(error, signal);
    return fact.state === 'known' ? [] : unchecked(fact.why);
  }
}

interface Changes {
  /** New texts by path. A text is empty if the file goes, and undefined if the plan does not know it. */
  readonly files: ReadonlyMap<string, string | undefined>;
  readonly installsPackages: boolean;
}

/** Compares the predictions of the actions with the facts, so a kind declares nothing more. */
function changesBy(actions: readonly Action[], node: HostId, { plan, snapshot }: Planned): Changes {
  const now: View = { host: hostOf(snapshot, node), cluster: snapshot.cluster };
  const later = actions.reduce((view, action) => kindOf(action).predict(view), now);
  const [old, predicted] = [now, later].map(({ host }) => (host.state === 'known' ? host.value : undefined));
  const textOf = (file: FileFact): string | undefined =>
    file.type === 'file' ? plan.texts[file.sha256] : file.type === 'absent' ? '' : undefined;
  const files = Object.entries(predicted?.files ?? {})
    .filter(([path, file]) => stateOf(file) !== stateOf(old?.files[path]))
    .map(([path, file]) => [path, textOf(file)] as const);
  return { files: new Map(files), installsPackages: predicted?.packages !== old?.packages };
}

function stateOf(file: FileFact | undefined): string | undefined {
  if (file?.type === 'file') return `${file.sha256} ${file.mode}`;
  return file?.type === 'link' ? file.target : file?.type;
}

/** In doubt, it is true. The step still has its own checks, and its rollback. */
function mayCure({ fault, unit, file, detail }: StartFault, changes: Changes): boolean {
  const named = [file, ...detail.split(/[\s"':,]+/)].filter((word) => word.startsWith('/'));
  const isNamed = (path: string): boolean => named.some((word) => `${path}/`.startsWith(`${word}/`));
  const paths = [...changes.files.keys()];
  return paths.some((path) => isNamed(path) || overrides(path, unit, file)) || CURES[fault]?.(changes, detail) === true;
}

type Cure = (changes: Changes, detail: string) => boolean;

/** The detail ends with the name of a program or a unit. */
const bringsIt: Cure = ({ files, installsPackages }, detail) =>
  installsPackages || [...files.keys()].some((path) => posix.basename(path) === detail.split(' ').at(-1));

/** The detail starts with the name of a runtime. */
const setsRuntime: Cure = ({ files }, detail) => {
  const words = ['default_runtime_name', ...detail.split(' ', 1)];
  return [...files].some(
    ([path, text]) => path.endsWith('.toml') && (text === undefined || words.some((word) => text.includes(word))),
  );
};

const KUBELET_PROGRAM = programPath('kubelet');

/** Cures besides a change of the files that the fault names. */
const CURES: Partial<Record<StartFault['fault'], Cure>> = {
  'no-program': bringsIt,
  'no-environment': bringsIt,
  'no-unit': bringsIt,
  'no-runtime': (changes, detail) => changes.installsPackages || setsRuntime(changes, detail),
  'no-runtime-program': (changes, detail) => bringsIt(changes, detail) || setsRuntime(changes, detail),
  'rejected-config': ({ files }, why) => files.has(CONTAINERD_PROGRAM) && why.includes('version'),
  'rejected-flag': ({ files }, why) => files.has(KUBELET_PROGRAM) && !isFlagOfNoRelease(why),
  'rejected-value': ({ files }) => [KUBELET_PROGRAM, KUBELET_CONFIG, KUBELET_DROP_IN].some((path) => files.has(path)),
};

/** Whether the path hides this file of the unit, or is one of the user's that can change the unit's command. */
function overrides(path: string, unit: string, file: string): boolean {
  const name = unit.replace('.service', '');
  if (path === `/etc/default/${name}` || path === `/etc/sysconfig/${name}`) return true;
  if (!path.includes(`/systemd/system/${unit}`)) return false;
  const isOwn = path.endsWith(unit) || path === KUBELET_DROP_IN || path.includes('kubewright');
  return !isOwn || posix.basename(path) === posix.basename(file);
}

function isFlagOfNoRelease(why: string): boolean {
  const flag = /unknown flag: --(\S+)/.exec(why)?.[1];
  return flag !== undefined && !minors.some(({ settings }) => settings.flags.kubelet.includes(flag));
}
