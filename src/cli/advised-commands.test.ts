import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command, RouteMap } from '@stricli/core';
import { expect, it } from 'vitest';
import { allowRegistry, wordsOf } from '../app/consents/allow-registry.ts';
import { commandGroups } from './command-list.ts';
import type { CliContext } from './context.ts';
import { runOnBench } from './testing/cli-bench.ts';

const SOURCES = join(import.meta.dirname, '..');
/** Stands for each `${...}` of a message. */
const COMPUTED = '§';

/** The code without comments. The expressions of templates follow at the end, as they may have messages too. */
function textsOf(code: string): string {
  const inner: string[] = [];
  let text = code.replaceAll(/^\s*(\/\/|\/?\*).*$/gm, '');
  for (let before = ''; before !== text;) {
    before = text;
    text = text.replaceAll(/\$\{([^{}]*)\}/g, (_all, computed: string) => (inner.push(computed), COMPUTED));
  }
  return [text, ...inner].join('\n');
}

const sources = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(tsx?|sh)$/.test(path) && !/\.test\.|(^|\/)(testing|sim)\//.test(path))
  .map((path) => readFileSync(join(SOURCES, path), 'utf8'));
const texts = sources.filter((code) => /kubewright |--allow /.test(code)).map(textsOf);

type Target = Command<CliContext> | RouteMap<CliContext>;
const COMMANDS = new Map(Object.values(commandGroups).flatMap((group) => Object.entries<Target>(group)));

/** Words that follow "run kubewright" in sentences about the program as a whole. */
const PROSE = new Set(['again', 'as', 'from', 'in', 'on', 'with', 'without']);

/** For values that a message computes or leaves to the reader. */
const SAMPLES: Readonly<Record<string, string>> = {
  '--arch': 'amd64',
  '--host': 'root@10.0.0.11',
  '--kubernetes': '1.37.2',
  '--node': 'w-1=10.0.0.21',
  '--port': '6443',
  '--source': 'bundle:folder',
};

function takesValue(command: Target | undefined, flag: string): boolean {
  if (command === undefined || !('parameters' in command)) return false;
  const { flags = {}, aliases = {} } = command.parameters as { flags?: object; aliases?: Record<string, string> };
  const name = aliases[flag.slice(1)] ?? flag.slice(2).replaceAll(/-(.)/g, (_all, next: string) => next.toUpperCase());
  const found = (flags as Record<string, { readonly kind: string } | undefined>)[name];
  return found !== undefined && found.kind !== 'boolean';
}

function valueOf(flag: string, word = ''): string {
  if (flag === '--allow') return word.replace(/=.*/, '=w-1').replace(/§+$/, '');
  return /^[^A-Z§]+$/.test(word) ? word : (SAMPLES[flag] ?? 'w-1');
}

/** The flags at the start of these words. Names of nodes and files may come between them, and a sentence after them. */
function flagsIn(command: Target | undefined, [word = '', ...rest]: readonly string[]): readonly string[] {
  const flag = word.replace(/§.*/, '');
  if (!/^--?[a-z]/.test(flag)) return /[A-Z§\d]/.test(word) ? flagsIn(command, rest) : [];
  if (!takesValue(command, flag)) return [flag, ...flagsIn(command, rest)];
  const value = valueOf(flag, rest[0]);
  return [...(value === '' ? [] : [flag, value]), ...flagsIn(command, rest.slice(1))];
}

function commandLineOf([first = '', ...rest]: readonly string[]): readonly string[] {
  const [name, second] = [first.replace(/§.*/, ''), rest[0]?.replace(/§.*/, '') ?? ''];
  const target = COMMANDS.get(name);
  if (target === undefined || 'parameters' in target) return [name, ...flagsIn(target, rest)];
  const [inner, byDefault] = [target.getRoutingTargetForInput(second), target.getDefaultCommand()];
  return inner === undefined && (byDefault !== undefined || second === '')
    ? [name, ...flagsIn(byDefault, rest)]
    : [name, second, ...flagsIn(inner, rest.slice(1))];
}

interface Advised {
  readonly line: string;
  /** It is the `command` of an advice, and has no computed part. Other lines may leave out what the reader knows. */
  readonly isComplete: boolean;
}

const MENTION = /(run |command: ['`]|runAdvice\(\s*['`])?kubewright ([a-z](?:[\w§=@/ -]|[.:](?=[\w§/]))*)/g;

function advisedIn(text: string): readonly Advised[] {
  return [...text.matchAll(MENTION)].flatMap(([, lead, found = '']) => {
    const words = found.trim().split(/ +/);
    const name = words[0]?.replace(/§.*/, '') ?? '';
    if (!COMMANDS.has(name) && (lead === undefined || PROSE.has(name))) return [];
    const isComplete = lead !== undefined && lead !== 'run ' && !found.includes(COMPUTED);
    return { line: (isComplete ? words : commandLineOf(words)).join(' '), isComplete };
  });
}

/** The bench ends a command when it starts its work. */
async function errorOf(line: string): Promise<string> {
  const { stdout, stderr } = await runOnBench(line.split(' '));
  return /^error: .*\[usage\]|"code":"usage".*/m.exec(`${stderr}${stdout}`)?.[0] ?? '';
}

async function whyRejected({ line, isComplete }: Advised): Promise<string> {
  const error = await errorOf(line);
  if (error === '' || isComplete) return error;
  const endings = [...(line.includes(' -') ? [] : ['--help']), 'w-1', 'w-1=10.0.0.21'];
  for (const ending of endings) if ((await errorOf(`${line} ${ending}`)) === '') return '';
  return error;
}

it('the command line accepts every command that a message names', async () => {
  const advised = new Map(texts.flatMap(advisedIn).map((each) => [JSON.stringify(each), each]));
  expect([...advised.values()]).toEqual(
    expect.arrayContaining([
      { line: 'etcd defrag', isComplete: true },
      { line: 'node remove --dead', isComplete: false },
      { line: 'recover --allow recover=w-1', isComplete: false },
    ]),
  );
  const rejected: string[] = [];
  for (const each of advised.values()) {
    const why = await whyRejected(each);
    if (why !== '') rejected.push(`kubewright ${each.line}: ${why}`);
  }
  expect(rejected).toEqual([]);
});

it.each([
  'run kubewright repair, which does not exist',
  'kubewright node delete ${name} removes it',
  'run kubewright apply --force. Then wait',
  'run kubewright node remove ${name} --gone',
  'run kubewright apply --allow rebuilt=${name}',
  "command: 'kubewright node remove --dead'",
])('would notice: %s', async (code) => {
  expect(await Promise.all(advisedIn(textsOf(code)).map(whyRejected))).toEqual([expect.stringContaining('[usage]')]);
});

it('some command takes each code that a message names for --allow', () => {
  const known = new Set(allowRegistry.flatMap(wordsOf).map(({ code }) => code));
  // Without a name or a hyphen, the word may continue the sentence.
  const named = texts.flatMap((text) => text.match(/(?<=--allow )([a-z-]+(?==)|[a-z]+(-[a-z]+)+)/g) ?? []);
  expect(named).toContain('rebuild');
  expect(named.filter((code) => !known.has(code))).toEqual([]);
});

/** The arguments of each refusal, up to the end of its statement. */
const refusals = sources.flatMap((code) => code.match(/new AppError\(\s*'refused',[^]*?\);\n/g) ?? []);

it('a refusal whose hint adds --allow has these flags as a value', () => {
  // Only the user knows the name for a `NODE`.
  const withFlags = refusals.filter((code) => /add (--allow(?! [a-z]+=NODE)|\$\{)/.test(code));
  expect(withFlags.length).toBeGreaterThan(5);
  expect(withFlags.filter((code) => !/[aA]llowing\b/.test(code))).toEqual([]);
});

it('no refusal only points at its list of problems', () => {
  const vague = /\bfix (what is listed|them,|the (errors|warnings|first one))|reasons above/g;
  expect(sources.flatMap((code) => code.match(vague) ?? [])).toEqual([]);
});
