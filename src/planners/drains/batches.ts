import { mostUnavailable, type RolloutGroup } from '../../model/rollout.ts';

/** A worker as the cluster reports it. */
export interface WorkerState {
  /** Empty if its Node object has no label for it. */
  readonly zone: string;
  readonly isReady: boolean;
  /** An earlier run has moved its pods away. */
  readonly isDrained: boolean;
}

export type WorkerStates = ReadonlyMap<string, WorkerState>;

/**
 * Splits the workers of a rollout into batches. Groups follow one another. A worker that is not Ready counts as
 * unavailable until its own turn is over, so it makes the batches of its group smaller.
 * Workers that an interrupted run drained come first, because no others may be drained before they are back.
 * `outOf`: the workers that count against a limit that the user has set.
 */
export function batchesOf(
  todo: ReadonlySet<string>,
  groups: readonly RolloutGroup[],
  states: WorkerStates,
  outOf: (group: RolloutGroup) => readonly string[] = () => [],
): readonly (readonly string[])[] {
  return groups.flatMap((group) => {
    const own = group.workers.filter((name) => todo.has(name));
    const isDrained = (name: string): boolean => states.get(name)?.isDrained === true;
    const sorted = [
      ...own.filter(isDrained),
      ...acrossZones(
        own.filter((name) => !isDrained(name)),
        states,
      ),
    ];
    if (group.isSet === true && own.length > 0)
      return splitWithin(sorted, new Set(outOf(group)), mostUnavailable(group));
    const down = new Set(group.workers.filter((name) => states.get(name)?.isReady === false));
    return split(sorted, down, mostUnavailable(group));
  });
}

function split(names: readonly string[], down: ReadonlySet<string>, most: number): readonly (readonly string[])[] {
  const batches: string[][] = [];
  let downLater = down.size;
  for (const name of names) {
    if (down.has(name)) downLater -= 1;
    const last = batches.at(-1);
    if (last !== undefined && last.length + downLater < most) last.push(name);
    else batches.push([name]);
  }
  return batches;
}

/** Workers that are out come first, because their turn may bring them back. The later batches do not rely on that. */
function splitWithin(names: readonly string[], out: ReadonlySet<string>, most: number): readonly (readonly string[])[] {
  const [first, serving] = [names.filter((name) => out.has(name)), names.filter((name) => !out.has(name))];
  return [...split(first, new Set(), most), ...split(serving, new Set(), most - out.size)];
}

/** Takes one worker of each zone in turn. So a batch takes as little as possible from each zone. */
function acrossZones(names: readonly string[], states: WorkerStates): readonly string[] {
  const zones = new Map<string, string[]>();
  for (const name of names) {
    const zone = states.get(name)?.zone ?? '';
    const members = zones.get(zone);
    if (members === undefined) zones.set(zone, [name]);
    else members.push(name);
  }
  const longest = Math.max(0, ...[...zones.values()].map(({ length }) => length));
  return Array.from({ length: longest }, (_, turn) =>
    [...zones.values()].flatMap((members) => members[turn] ?? []),
  ).flat();
}
