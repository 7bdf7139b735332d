import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import type { CliContext } from '../../../cli/context.ts';
import { say } from '../../../cli/terminal.ts';
import { writeNewClusterFile } from '../../../app/files/write-new-cluster-file.ts';
import type { importInventory as convert } from '../run/import-inventory.ts';

type Imported = Awaited<ReturnType<typeof convert>>;

export interface ImportFlags {
  readonly out: string;
  readonly name?: string;
  readonly playbookDir?: string;
}

const STANDARD_OUTPUT = '-';
const EXAMPLES = 3;

export async function runImport(this: CliContext, { out, ...flags }: ImportFlags, inventory: string): Promise<void> {
  const { terminal } = this;
  const { importInventory } = await this.verbs.import();
  const imported = await importInventory(inventory, { ...flags, signal: this.interruption.signal });
  const { text, nodeCount, notes, otherDefaults, converted } = imported;
  const isFile = out !== STANDARD_OUTPUT;
  if (isFile) await writeNewClusterFile(out, text);
  else terminal.stdout.write(text);
  for (const line of leftOutLines(imported)) say(terminal, line);
  for (const note of notes) say(terminal, `note: ${note}`);
  if (otherDefaults.length > 0) say(terminal, 'note: a new cluster differs from these defaults of Kubespray');
  for (const line of otherDefaults) say(terminal, `  ${line}`);
  const todos = imported.todos.filter(({ keyForAdopt }) => keyForAdopt === undefined);
  for (const todo of todos) say(terminal, `${isFile ? `${out}:` : 'line '}${todo.line}: TODO: ${todo.text}`);
  for (const line of adoptTodoLines(imported)) say(terminal, line);
  if (converted.length > 0) say(terminal, `converted: ${converted.join(', ')}`);
  for (const line of countLines(imported)) say(terminal, line);
  const check = `kubewright adopt --check -f ${quote(out)}`;
  const next = todos.length === 0 ? check : `resolve ${count(todos.length, 'TODO')}, then run ${check}`;
  if (isFile)
    say(
      terminal,
      `wrote ${out} with ${count(nodeCount, 'node')}${imported.isVersionRejected ? '' : `; next: ${next}`}`,
    );
  for (const line of verdictLines(imported)) say(terminal, line);
}

function leftOutLines({ leftOut, foreign }: Imported): readonly string[] {
  const counted = foreign.map(({ file, names }) => {
    const examples = `${names.slice(0, EXAMPLES).join(', ')}${names.length > EXAMPLES ? ', ...' : ''}`;
    return `left out: ${count(names.length, 'variable')} that import does not know as Kubespray's  ${file}  ${examples}`;
  });
  return [
    ...leftOut.map(({ names, places, why }) => `left out: ${names.join(', ')}  ${placeOf(places)}  ${why}`),
    ...counted,
  ];
}

const placeOf = (places: readonly string[]): string =>
  `${places[0]}${places.length > 1 ? ` and ${count(places.length - 1, 'other place')}` : ''}`;

function adoptTodoLines({ todos }: Imported): readonly string[] {
  const times = new Map<string, number>();
  for (const { keyForAdopt: key } of todos) if (key !== undefined) times.set(key, (times.get(key) ?? 0) + 1);
  const keys = [...times].map(([key, number]) => (number === 1 ? key : `${key} (${number} times)`));
  return keys.length === 0 ? [] : [`TODO for a new cluster: ${keys.join(', ')}. adopt asks the running cluster`];
}

function countLines({ defaultCount, harmlessCount }: Imported): readonly string[] {
  const counts = [
    ...(defaultCount === 0 ? [] : [`${count(defaultCount, 'variable')} with Kubespray's default`]),
    ...(harmlessCount === 0 ? [] : [`${count(harmlessCount, 'variable')} with no effect`]),
  ];
  return counts.length === 0 ? [] : [`not listed: ${counts.join(', ')}`];
}

function verdictLines({ obstacles, consents, unread }: Imported): readonly string[] {
  const lineOf = ({ name, places, why }: Imported['obstacles'][number]): string =>
    `  ${name}  ${placeOf(places)}  ${why}`;
  if (unread.length > 0)
    return [
      'verdict: none, because import has not read all variables. adopt --check decides',
      ...unread.map((line) => `  ${line}`),
      ...obstacles.map(lineOf),
    ];
  const groups = [true, false].flatMap((isCertain) => {
    const group = obstacles.filter((obstacle) => obstacle.isCertain === isCertain);
    if (group.length === 0) return [];
    return [
      `verdict: ${count(group.length, 'setting')} ${isCertain ? 'will' : 'may'} block adopt. adopt --check decides`,
      ...group.map(lineOf),
    ];
  });
  return [
    ...(groups.length === 0 ? ['verdict: import found nothing that blocks adopt. adopt --check decides'] : groups),
    ...consents.map(({ code, why, isCertain }) => `adopt ${isCertain ? 'needs' : 'may need'} --allow ${code}: ${why}`),
  ];
}
