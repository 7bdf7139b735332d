import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import type { CliContext } from '../../../cli/context.ts';
import { say } from '../../../cli/terminal.ts';
import { writeNewClusterFile } from '../../../app/files/write-new-cluster-file.ts';

export interface ImportFlags {
  readonly out: string;
}

const STANDARD_OUTPUT = '-';

export async function runImport(this: CliContext, { out }: ImportFlags, inventory: string): Promise<void> {
  const { terminal } = this;
  const { importInventory } = await this.verbs.import();
  const { text, nodeCount, leftOut, notes, todos } = await importInventory(inventory, {
    signal: this.interruption.signal,
  });
  const isFile = out !== STANDARD_OUTPUT;
  if (isFile) await writeNewClusterFile(out, text);
  else terminal.stdout.write(text);
  for (const { why, variables } of leftOut) {
    say(terminal, `left out: ${why}`);
    for (const { name, places } of variables)
      say(
        terminal,
        `  ${name}  ${places[0]}${places.length > 1 ? ` and ${count(places.length - 1, 'other place')}` : ''}`,
      );
  }
  for (const note of notes) say(terminal, `note: ${note}`);
  for (const todo of todos) say(terminal, `${isFile ? `${out}:` : 'line '}${todo.line}: TODO: ${todo.text}`);
  const check = `kubewright adopt --check -f ${quote(out)}`;
  if (isFile)
    say(
      terminal,
      `wrote ${out} with ${count(nodeCount, 'node')}; ` +
        `next: ${todos.length === 0 ? check : `resolve ${count(todos.length, 'TODO')}, then run ${check}`}`,
    );
}
