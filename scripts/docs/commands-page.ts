import { verbs } from '../../src/app/verbs.ts';
import { runCli } from '../../src/cli/run-cli.ts';

async function helpOf(words: readonly string[]): Promise<string> {
  const printed: string[] = [];
  const output = { isTTY: false, columns: 0, write: (text: string): unknown => printed.push(text) };
  const never = new AbortController().signal;
  await runCli([...words, '--help'], {
    streams: { stdin: { isTTY: false }, stdout: output, stderr: output, env: {}, hasReader: () => true },
    interruption: {
      signal: never,
      hardSignal: never,
      exitCode: () => undefined,
      divert: () => ({ [Symbol.dispose]: () => undefined }),
    },
    verbs,
    version: '',
    ask: async () => false,
    askSecret: async () => undefined,
    takeVariable: () => undefined,
  });
  return printed.join('').trimEnd();
}

/** Names in the last section of a group's help. */
function commandsIn(help: string): readonly string[] {
  const [, rows = ''] = help.split(/^COMMANDS$/m);
  return [...rows.matchAll(/^ {2}(?<name>[a-z-]+) /gm)].flatMap(({ groups }) => groups?.['name'] ?? []);
}

async function sectionsOf(words: readonly string[]): Promise<readonly string[]> {
  const help = await helpOf(words);
  const names = commandsIn(help);
  if (names.length === 0) return [`## kubewright ${words.join(' ')}\n\n\`\`\`text\n${help}\n\`\`\``];
  return (await Promise.all(names.map((name) => sectionsOf([...words, name])))).flat();
}

/** `docs/commands.md`: the help of every command. */
export async function commandsPage(): Promise<string> {
  return (
    [
      '# Commands',
      'Generated from the help of each command by `make generate`: do not edit.',
      ...(await sectionsOf([])),
    ].join('\n\n') + '\n'
  );
}
