import type { PlanJson, PlanStepJson } from '../contract/plan.ts';

/** A node, or "any of a pool", with its steps in the order of the plan. */
export interface Place {
  readonly label: string;
  /** The node. Absent for a pool. */
  readonly node?: string;
  readonly steps: readonly PlanStepJson[];
}

/** The places where a plan's steps run, in the order in which the plan first names them. */
export function placesOf({ steps, changes = [] }: Pick<PlanJson, 'steps' | 'changes'>): readonly Place[] {
  const workers = workersOf(changes);
  const places = new Map<string, Place>();
  for (const step of steps) {
    const place =
      'lane' in step.on ? { label: step.on.lane, node: step.on.lane } : { label: poolLabel(step.on.anyOf, workers) };
    const before = places.get(place.label)?.steps ?? [];
    places.set(place.label, { ...place, steps: [...before, step] });
  }
  return [...places.values()];
}

/** Workers that join or leave. One that joins again may have two names. */
function workersOf(changes: NonNullable<PlanJson['changes']>): ReadonlySet<string> {
  return new Set(
    changes.flatMap((change) => {
      if (!('role' in change) || change.role !== 'worker') return [];
      return 'to' in change ? [change.node, change.to] : [change.node];
    }),
  );
}

/** A pool leaves out the node that its steps change, also a worker. That stays in the JSON, for reviewed plans. */
function poolLabel(pool: string, workers: ReadonlySet<string>): string {
  const [whole = pool, leftOut = ''] = pool.split(' but ');
  return `any of ${workers.has(leftOut) ? whole : pool}`;
}

/**
 * Groups nodes whose output differs only in their names and own values.
 * The groups are in the order of their first nodes.
 */
export function groupEqual(
  places: readonly Place[],
  show: (place: Place) => string,
  ownValues: Readonly<Record<string, readonly string[]>>,
): readonly (readonly [Place, ...Place[]])[] {
  const groups = new Map<string, [Place, ...Place[]]>();
  for (const place of places) {
    const key =
      place.node === undefined ? place.label : withoutOwn(show(place), [place.node, ...(ownValues[place.node] ?? [])]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [place]);
    else group.push(place);
  }
  return [...groups.values()];
}

/** Replaces only whole words: `w-1` is not part of `w-10`, and `10.0.0.1` is not part of `10.0.0.11`. */
function withoutOwn(text: string, own: readonly string[]): string {
  return own.reduce(
    (left, value, index) =>
      left.replaceAll(new RegExp(String.raw`(?<![\w.-])${escapeForRegExp(value)}(?![\w-]|\.\w)`, 'g'), `\0${index}`),
    text,
  );
}

function escapeForRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
}
