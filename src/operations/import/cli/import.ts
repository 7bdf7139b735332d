import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import type { CliContext } from '../../../cli/context.ts';
import { say } from '../../../cli/terminal.ts';
import { writeNewClusterFile } from '../../../app/files/write-new-cluster-file.ts';
import type { importInventory as convert } from '../run/import-inventory.ts';

type Imported = Awaited<ReturnType<typeof convert>>;

export interface ImportFlags {
  readonly out: string;
}

const STANDARD_OUTPUT = '-';

export async function runImport(this: CliContext, { out }: ImportFlags, inventory: string): Promise<void> {
  const { terminal } = this;
  const { importInventory } = await this.verbs.import();
  const imported = await importInventory(inventory, {
    signal: this.interruption.signal,
  });
  const { text, nodeCount, notes, todos } = imported;
  const isFile = out !== STANDARD_OUTPUT;
  if (isFile) await writeNewClusterFile(out, text);
  else terminal.stdout.write(text);
  for (const line of variableLines(imported)) say(terminal, line);
  for (const note of notes) say(terminal, `note: ${note}`);
  for (const todo of todos) say(terminal, `${isFile ? `${out}:` : 'line '}${todo.line}: TODO: ${todo.text}`);
  const check = `kubewright adopt --check -f ${quote(out)}`;
  if (isFile)
    say(
      terminal,
      `wrote ${out} with ${count(nodeCount, 'node')}; ` +
        `next: ${todos.length === 0 ? check : `resolve ${count(todos.length, 'TODO')}, then run ${check}`}`,
    );
  for (const line of verdictLines(imported)) say(terminal, line);
}

const placeOf = (places: readonly string[]): string =>
  `${places[0]}${places.length > 1 ? ` and ${count(places.length - 1, 'other place')}` : ''}`;

function variableLines({ defaultCount, converted, leftOut }: Imported): readonly string[] {
  return [
    ...(defaultCount === 0 ? [] : [`not listed: ${count(defaultCount, 'variable')} with Kubespray's default`]),
    ...(converted.length === 0 ? [] : [`converted: ${converted.join(', ')}`]),
    ...leftOut.flatMap(({ why, variables }) => [
      `left out: ${why}`,
      ...variables.map(({ name, places }) => `  ${name}  ${placeOf(places)}`),
    ]),
  ];
}

function verdictLines({ obstacles }: Imported): readonly string[] {
  if (obstacles.length === 0) return ['verdict: import found nothing that blocks adopt. adopt --check decides'];
  return [true, false].flatMap((isCertain) => {
    const group = obstacles.filter((obstacle) => obstacle.isCertain === isCertain);
    if (group.length === 0) return [];
    return [
      `verdict: ${count(group.length, 'setting')} ${isCertain ? 'will' : 'may'} block adopt. adopt --check decides`,
      ...group.map(({ name, places, why }) => `  ${name}  ${placeOf(places)}  ${why}`),
    ];
  });
}
