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
 * Splits the workers of a rollout into batches. Groups follow one another. Other workers of a group that are not Ready
 * count as unavailable, so they make its batches smaller.
 * Workers that an interrupted run drained come first, because no others may be drained before they are back.
 */
export function batchesOf(
  todo: ReadonlySet<string>,
  groups: readonly RolloutGroup[],
  states: WorkerStates,
): readonly (readonly string[])[] {
  return groups.flatMap((group) => {
    const own = group.workers.filter((name) => todo.has(name));
    const away = group.workers.filter((name) => !todo.has(name) && states.get(name)?.isReady === false);
    const isDrained = (name: string): boolean => states.get(name)?.isDrained === true;
    const sorted = [
      ...own.filter(isDrained),
      ...acrossZones(
        own.filter((name) => !isDrained(name)),
        states,
      ),
    ];
    const size = Math.max(1, mostUnavailable(group) - away.length);
    return Array.from({ length: Math.ceil(sorted.length / size) }, (_, index) =>
      sorted.slice(index * size, (index + 1) * size),
    );
  });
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
