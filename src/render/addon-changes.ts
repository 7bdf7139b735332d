import { diffArrays } from 'diff';
import type { AddonChangeJson, FieldChangeJson, ObjectChangeJson } from '../contract/addon-change.ts';
import { count } from '../util/count.ts';
import type { Paint } from './paint.ts';

const MARKS = { create: '+', update: '~', replace: '!', delete: '-', keep: '=' } as const;
const OPERATIONS = {
  install: 'install',
  upgrade: 'change',
  repair: 'repair',
  remove: 'remove',
  note: 'record',
  forget: 'forget',
} as const;
const LONGEST_VALUE = 100;
const BRIEF_LINES = 12;

/** What the plan does to each add-on. The brief form counts new objects, and ends after some lines. */
export function addonLines(
  addons: readonly AddonChangeJson[],
  paint: Paint,
  form: 'brief' | 'full',
): readonly string[] {
  return addons.flatMap(({ name, operation, why, objects, regenerated, hooks, notes }) => {
    const created = objects.filter(({ change }) => change === 'create');
    const isCounted = form === 'brief' && created.length > 3;
    const all = objects
      .filter((object) => !isCounted || !created.includes(object))
      .flatMap((object) => objectLines(object, paint, form));
    const more = form === 'brief' ? Math.max(0, all.length - BRIEF_LINES) : 0;
    const inner = [
      ...(isCounted ? [paint.green(`+ ${count(created.length, 'object')}`)] : []),
      ...all.slice(0, all.length - more),
      ...(more === 0 ? [] : [paint.dim(`and ${count(more, 'more line')}: see plan --details`)]),
      ...(regenerated.length === 0 ? [] : [paint.yellow(`makes these again: ${regenerated.join(', ')}`)]),
      ...(hooks.length === 0 ? [] : [`runs the hooks ${hooks.join(', ')}`]),
      ...notes.map((note) => paint.yellow(note)),
    ];
    return [
      `${paint.bold(`add-on ${name}`)}: ${OPERATIONS[operation]}, because ${why}`,
      ...inner.map((line) => `  ${line}`),
    ];
  });
}

function objectLines(
  { object, change, fields = [], moreFields, owners = [], restarts, unchecked }: ObjectChangeJson,
  paint: Paint,
  form: 'brief' | 'full',
): readonly string[] {
  const remarks = [
    ...(change === 'replace' ? ['deleted and made again'] : []),
    ...(change === 'keep' ? ['stays, without an owner'] : []),
    ...(restarts === true ? ['restarts its pods'] : []),
    ...(unchecked === undefined || (form === 'brief' && change === 'create') ? [] : [`not checked: ${unchecked}`]),
  ];
  const head = `${MARKS[change]} ${object}${remarks.length === 0 ? '' : ` (${remarks.join('; ')})`}`;
  const inner = [
    ...fields.flatMap(fieldLines),
    ...(moreFields === undefined ? [] : [`and ${count(moreFields, 'more field')}`]),
    ...owners.map((owner) => `takes ${owner}`),
  ];
  return [
    change === 'create' ? paint.green(head) : change === 'delete' || change === 'replace' ? paint.red(head) : head,
    ...inner.map((line) => `    ${line}`),
  ];
}

const short = (value: string): string => (value.length > LONGEST_VALUE ? `${value.slice(0, LONGEST_VALUE)}...` : value);

/** Long texts and lists show only the lines or items that differ. They stay JSON, so no value can forge a line. */
function fieldLines({ path, from, to }: FieldChangeJson): readonly string[] {
  const pieces = (value: string): string[] =>
    value.startsWith('[') ? value.slice(1, -1).split(/(?<="),(?=")/) : value.slice(1, -1).split(String.raw`\n`);
  const isLong =
    from !== undefined &&
    to !== undefined &&
    Math.max(from.length, to.length) > LONGEST_VALUE / 2 &&
    pieces(from).length + pieces(to).length > 2;
  if (!isLong) return [`${path}: ${short(from ?? '(absent)')} -> ${short(to ?? '(absent)')}`];
  const changed = diffArrays(pieces(from), pieces(to)).filter(({ added, removed }) => added || removed);
  return [
    `${path}:`,
    ...changed.flatMap(({ added, value }) => value.map((piece) => `  ${added ? '+' : '-'} ${short(piece)}`)),
  ];
}
