import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { codeSpans, readRepository } from './documents.ts';

const PAGE = 'docs/environment.md';
/** Tests, and folders in which `env` is that of a container. */
const NOT_THE_WORKSTATION = /\.test\.|(^|\/)testing\/|^(sim|model|planners)\//;
const NAME = '[A-Z][A-Z0-9_]*';

/** The files that compute the name of a variable, with the names. Users choose those of secrets. */
const COMPUTED: Readonly<Record<string, readonly string[]>> = {
  'app/files/operator-secrets.ts': [],
  'artifacts/upstream/http/proxy-for.ts': ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'],
  'main/cli.ts': [],
};

/** The variables that this code reads. A name that it computes is undefined. */
function variablesIn(code: string): readonly (string | undefined)[] {
  const all = (pattern: string, text = code): readonly string[] =>
    [...text.matchAll(new RegExp(pattern, 'g'))].map(([, found = '']) => found);
  const indexed = all(String.raw`\benv(?:\?\.)?\[([^\]*]+)\]`).map(
    (index) =>
      /^'(\w+)'$/.exec(index)?.[1] ?? (/^\w+$/.test(index) ? all(`const ${index} = '(${NAME})'`)[0] : undefined),
  );
  return [
    ...indexed,
    ...all(String.raw`\benv\??\.(${NAME})\b`),
    ...all(String.raw`\{([^{}]*)\} = (?:\w+\.)?env\b`).flatMap((names) => all(String.raw`\b(${NAME})\b`, names)),
    ...(code.includes('homedir()') ? ['HOME'] : []),
    ...(code.includes('tmpdir()') ? ['TMPDIR'] : []),
  ];
}

const sources = readdirSync(join(import.meta.dirname, '../../src'), { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.tsx?$/.test(path) && !NOT_THE_WORKSTATION.test(path))
  .map((path) => ({ path, variables: variablesIn(readRepository(`src/${path}`)) }));

it('the tables have exactly the variables that kubewright reads', () => {
  const read = sources.flatMap(({ path, variables }) => variables.flatMap((name) => name ?? COMPUTED[path] ?? []));
  const [text = ''] = readRepository(PAGE).split('## Variables that kubewright sets');
  const firstCells = text.match(/^\|[^|]*/gm)!.join('\n');
  const listed = codeSpans({ path: PAGE, text: firstCells }).map(({ line }) => line);
  expect(listed.toSorted()).toEqual([...new Set(read)].toSorted());
});

it('knows each file that computes the name of a variable', () => {
  const computing = sources.filter(({ variables }) => variables.includes(undefined)).map(({ path }) => path);
  expect(computing.toSorted()).toEqual(Object.keys(COMPUTED));
});

it.each([
  ["process.env['NEW']", 'NEW'],
  ['terminal.env.NEW', 'NEW'],
  ["const VARIABLE = 'NEW'; env[VARIABLE]", 'NEW'],
  ['const { NEW: value } = process.env;', 'NEW'],
  ['env[prefix + name]', undefined],
])('would notice %s', (code, name) => {
  expect(variablesIn(code)).toEqual([name]);
});
