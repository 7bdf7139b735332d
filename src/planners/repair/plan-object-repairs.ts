import type { Damage, DamageInput } from '../../rules/damage/damage.ts';
import type { ObjectDamage } from '../../rules/damage/wanted.ts';
import type { Action } from '../../actions/action.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { type DraftNeed, type SomeStep, after } from '../board/step-handle.ts';
import { CONTROL_PLANES, means } from '../board/step-types.ts';
import type { ObjectRepairedAction } from '../../actions/kinds/object-repaired.ts';
import { shownText } from '../../facts/machine/credentials.ts';
import { hasCredential } from '../../model/corefile.ts';

export const json = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** `spared`: workloads whose own repair is withheld. */
export function planObjects(
  board: DraftBoard,
  objects: readonly ObjectDamage[],
  { workloads, spared }: Pick<DamageInput, 'workloads'> & { readonly spared: readonly string[] },
  needs: readonly DraftNeed[],
): SomeStep {
  if (objects.length === 0) return undefined;
  // A service takes effect at once, and a workload that changes replaces its pods itself.
  const isReadAtStart = ({ ref: { kind } }: ObjectDamage): boolean => /ConfigMap|ServiceAccount|^Cluster/.test(kind);
  const restarted = [...new Set(objects.filter(isReadAtStart).flatMap(({ workload }) => workload ?? []))];
  const woken = workloads.map(({ name }) => name).filter((name) => ![...restarted, ...spared].includes(name));
  const hasPods = objects.some(({ workload }) => workload !== undefined);
  return board.addMeans({
    id: 'cluster/repair',
    title: `restore ${objects.map(({ ref: { kind, name } }) => `${kind} ${name}`).join(', ')}`,
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [
      ...objects.map((object) => means(repairOf(object, board))),
      ...(hasPods ? [means({ kind: 'pods-replaced', restarted, woken })] : []),
    ],
  });
}

/** Restarts the pods that have lost their work on a node. Nodes take turns, and share the restart of a Deployment. */
export function planPodRestarts(
  board: DraftBoard,
  damages: readonly Damage[],
  first: readonly DraftNeed[],
): ReadonlyMap<Damage, SomeStep> {
  const steps = new Map<string, SomeStep>();
  const entries = damages.flatMap((damage) => {
    const { cure, node = '' } = damage;
    if (cure.by !== 'pods') return [];
    const isOfNode = cure.workloads.every((name) => name.includes('/DaemonSet/'));
    const id = `${isOfNode ? node : 'cluster'}/restart-pods`;
    const draft = {
      id,
      on: { anyOf: CONTROL_PLANES } as const,
      needs: [...first, ...after([...steps.values()].at(-1))],
      title: `restart ${cure.workloads.map((name) => name.split('/').at(-1)).join(' and ')}${isOfNode ? ` on ${node}` : ''}`,
      actions: [means({ kind: 'pods-replaced', restarted: cure.workloads, woken: [], ...(isOfNode && { node }) })],
    };
    steps.set(id, steps.get(id) ?? board.addMeans(draft));
    return [[damage, steps.get(id)] as const];
  });
  return new Map(entries);
}

function repairOf({ ref: object, document, fields }: ObjectDamage, { texts }: DraftBoard): Action {
  const about = { kind: 'object-repaired', object, ...shownChange(fields, texts) } as const;
  if (fields.length === 0) return { ...about, how: 'create', content: texts.add(json(document)) };
  if (fields.some(({ path }) => path[0] === 'roleRef'))
    return { ...about, how: 'replace', content: texts.add(json(document)) };
  // A ConfigMap without entries has no field into which a JSON patch could add one.
  if (object.kind === 'ConfigMap') return { ...about, how: 'merge', content: texts.add(json(document)) };
  const pointerOf = (path: readonly string[]): string =>
    path.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  const patch = fields.map(({ path, wanted }) => ({ op: 'add', path: pointerOf(path), value: wanted }));
  return { ...about, how: 'json', content: texts.add(json(patch)) };
}

/** The fields before and after. Nothing if they may hold a credential, because plans are shared. */
function shownChange(fields: ObjectDamage['fields'], texts: DraftBoard['texts']): Pick<ObjectRepairedAction, 'change'> {
  const textOf = (side: 'found' | 'wanted'): string =>
    fields
      .map(
        ({ path, [side]: value }) => `# ${path.join('.')}\n${typeof value === 'string' ? value : json(value ?? null)}`,
      )
      .join('\n');
  const before = textOf('found');
  const isSecret = hasCredential(before) || shownText(before) !== before || SECRET_FIELD.test(before);
  return fields.length === 0 || isSecret ? {} : { change: { before, after: texts.add(textOf('wanted')) } };
}

/** A broken text cannot be parsed, so any such name counts. */
const SECRET_FIELD = /(token|password|secret|key-data)["']?\s*[:=,]/i;
