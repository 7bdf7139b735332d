import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { PAGE_READER, wantedWords } from './page-reader.ts';

const ADDRESS = '10.0.0.1';

function read(input: string, address = ADDRESS) {
  const variables = [
    '-v',
    `wanted=${wantedWords([address])}`,
    '-v',
    'tokenFile=/dev/stderr',
    '-v',
    'listFile=/dev/null',
  ];
  return spawnSync('awk', [...variables, PAGE_READER], { input, encoding: 'utf8' });
}

/** Each hit as its name and fields. */
function hitsIn(kind: string, items: readonly object[], address?: string): readonly string[] {
  const { stdout, status } = read(JSON.stringify({ kind: `${kind}List`, metadata: {}, items }), address);
  expect(status).toBe(0);
  return stdout
    .split('\n')
    .filter((line) => line.startsWith('hit'))
    .map((line) => line.split('\t').slice(5).join(' '));
}

describe.each([
  [
    ADDRESS,
    ['@', 'https://u:p@@:6443', 'at @.', '{"a":"\\","b":"@"}', '1\n@\n2', '<@>', '@2,@', 'é @'],
    ['@2', '1@', '@.5', '5.@', '10a0b0c1'],
  ],
  ['fd00::1', ['@', '[@]:6443'], ['@a', '@:2', 'a:@']],
])('%s counts only as a whole', (address, whole, parts) => {
  const textsOf = (forms: readonly string[]): readonly string[] =>
    forms.flatMap((form) => [0, 1, 2, 7, 8, 9].map((pad) => ' '.repeat(pad) + form.replaceAll(/@(?!@)/g, address)));

  it.each([
    ['ConfigMap', 'utf8'],
    ['Secret', 'base64'],
  ] as const)('in a %s, at each offset', (kind, encoding) => {
    const items = textsOf([...whole, ...parts]).map((text, index) => ({
      metadata: { name: String(index) },
      data: { before: '\\"}]\\', key: Buffer.from(text).toString(encoding) },
    }));
    expect(hitsIn(kind, items, address)).toEqual(textsOf(whole).map((_text, index) => `${index} data.key`));
  });
});

it('names variables, and leaves out status, copies, exceptions of proxies and pods of controllers', () => {
  const env = ['NO_PROXY', 'HOST'].map((name) => ({ name, value: ADDRESS }));
  const spec = { containers: [{ name: 'agent', args: ['-v', ADDRESS], env }] };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(spec) };
  const items = [
    { metadata: { name: 'owned', ownerReferences: [{ kind: 'Job' }] }, spec },
    { metadata: { name: 'bare', annotations }, spec, status: { hostIP: ADDRESS } },
  ];
  expect(hitsIn('Pod', items)).toEqual(['bare spec.containers[agent].args[1] spec.containers[agent].env[HOST].value']);
});

it('takes the token from the list and not from an object, and gives none for half a page', () => {
  const page = JSON.stringify({ metadata: { continue: 'next' }, items: [{ metadata: { continue: 'no' } }] });
  expect(read(page).stderr).toBe('next\n');
  expect([read(page.slice(0, -1)).stderr, read('').stderr]).toEqual(['', '']);
});
