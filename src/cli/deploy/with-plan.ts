import type { SourceWish } from '../../app/artifacts/artifact-source.ts';
import { concernedFleet } from '../../app/look/concerned-fleet.ts';
import type { OpenFleet } from '../../app/look/open-fleet.ts';
import type { Consents } from '../../app/deploy/preflight.ts';
import type { PlanContext, PlannedCluster } from '../../app/deploy/plan-cluster.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { artifactNarrator } from '../../app/artifacts/artifact-narrator.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import type { SummaryView } from '../../render/summary.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { CliContext } from '../context.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import type { Terminal } from '../terminal.ts';
import { say } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';

export interface PlanWithFleet {
  readonly planned: PlannedCluster;
  readonly fleet: OpenFleet['fleet'];
}

interface Planned extends PlanWithFleet {
  /** Plans again for the same file, after a run has reached this version of Kubernetes. */
  readonly planNext: (reached: string) => Promise<PlannedCluster>;
}

interface PlanWish {
  readonly file: string | undefined;
  readonly source: SourceWish | undefined;
  readonly sudo: SudoFlags;
  readonly collect: boolean;
  readonly consents?: Consents;
  readonly takeOver?: string | undefined;
  readonly dead?: readonly string[] | undefined;
  readonly edits?: readonly FileEdit[] | undefined;
  readonly changed?: ReadonlySet<string> | undefined;
  readonly until?: string | undefined;
  /** Default: `planCluster`. */
  readonly planWith?: PlanWith | undefined;
}

export type PlanWith = (loaded: LoadedCluster, context: PlanContext) => Promise<PlannedCluster>;

/** Plans for a cluster file, and keeps the machines reachable until `use` has ended. */
export async function withPlan(
  context: CliContext,
  { file, source, sudo, collect, consents, takeOver, dead, edits, changed, until, planWith }: PlanWish,
  use: (planned: Planned) => Promise<void>,
): Promise<void> {
  await withFleet(context, { file, sudo, onlyLooks: !collect, secrets: true, judgesFile: true, edits }, async ({ loaded, fleet, reach }) => {
    // The logins run while the planners load and find their probes.
    await Promise.all([...concernedFleet(loaded.cluster, fleet, changed).values()].flatMap((host) => host.connectAhead?.(context.interruption.signal) ?? []));
    const plan = planWith ?? (await context.verbs.plan()).planCluster;
    const onProgress = (line: string): void => say(context.terminal, line);
    const always: PlanContext = {
      ...{ fleet, reach, signal: context.interruption.signal, onProgress, onArtifact: artifactNarrator(onProgress), collect, source, until },
      ...(consents !== undefined && { consents }),
    };
    const planned = await plan(loaded, { ...always, takeOver, dead, changed });
    const { edited: _saved, ...saved } = loaded;
    await use({ planned, fleet, planNext: (reached) => plan(saved, { ...always, reached }) });
  });
}

/** Values that differ between nodes even if their steps are the same. */
export function ownValuesOf({ cluster }: LoadedCluster): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(cluster.nodes.map((node) => [node.name, [node.address.openFor(node.name)]]));
}

/** Data for the summary of a plan, in addition to its steps. */
export function summaryViewOf({ snapshot: { cluster }, consentsNeeded }: PlannedCluster): Pick<SummaryView, 'members' | 'consents'> {
  return { members: cluster.state === 'known' ? Object.keys(cluster.value.nodes) : [], consents: consentsNeeded };
}

/** Reports steps that are not in the plan, because facts that they need were not seen. Steps that several nodes lack for the same reason are reported once. */
export function sayRefused(terminal: Terminal, refused: PlannedCluster['refused']): void {
  const groups = new Map<string, PlannedCluster['refused'][number][]>();
  for (const step of refused.filter(({ isImplied }) => isImplied !== true)) {
    const key = JSON.stringify([withoutNode(step, step.id), withoutNode(step, step.why)]);
    groups.set(key, [...(groups.get(key) ?? []), step]);
  }
  for (const [first, ...others] of groups.values()) {
    if (first === undefined) continue;
    const nodes = [first, ...others].flatMap(({ lane }) => lane ?? []);
    const line = others.length === 0 ? `${first.id}: ${first.why}` : `${withoutNode(first, first.id)} on ${nameRanges(nodes)}: ${withoutNode(first, first.why)}`;
    say(terminal, line, 'skipped');
  }
}

/** `prepare` for `w-1/prepare`. */
function withoutNode({ lane }: PlannedCluster['refused'][number], text: string): string {
  return lane === undefined ? text : text.replaceAll(`${lane}/`, '');
}
