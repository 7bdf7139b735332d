import { expect, it } from 'vitest';
import { corefileWith, defaultCorefile, parseCorefile } from './corefile.ts';
import type { CorefileSettings } from './dns.ts';
import { constant } from './scope.ts';

const settings: CorefileSettings = {
  upstreams: [constant('192.0.2.1'), constant('192.0.2.2:5353')],
  stubDomains: [{ domain: constant('corp.example'), servers: [constant('192.0.2.53')] }],
  extraPlugins: constant('log\n'),
  extraServers: constant('blocked.example {\n  template ANY ANY {\n    answer "{{ .Name }} 60 IN A 0.0.0.0"\n  }\n}'),
};
const textOf = (corefile: string, wanted: CorefileSettings): string =>
  (corefileWith(corefile, wanted) as { text: string }).text;

const edited = defaultCorefile('cluster.local').replace(
  '    loop\n',
  '    loop\n    rewrite name a.example b.example # mine {\n',
);
const corefiles = [
  defaultCorefile('corp.local'),
  `${edited}mine.example {\n    whoami\n}`,
  '. {\n  forward . 8.8.8.8 # mine\n}\n',
  'dns://.:53 {\n\twhoami\n}\n',
];

it.each(corefiles)('adds the settings once, and gives back the same text without them: %#', (corefile) => {
  const text = textOf(corefile, settings);
  const blocks = parseCorefile(text)!;
  expect(blocks[0]!.inner.filter(({ words }) => words[0] === 'forward').map(({ words }) => words)).toEqual([
    ['forward', '.', '192.0.2.1', '192.0.2.2:5353'],
  ]);
  expect(blocks[0]!.inner.at(-1)!.words).toEqual(['log']);
  expect(blocks.slice(-2).map(({ words }) => words[0])).toEqual(['corp.example:53', 'blocked.example']);
  expect(textOf(text, settings)).toBe(text);
  expect(textOf(text, {})).toBe(corefile);
});

it('keeps the options of forward', () =>
  expect(textOf(edited, settings)).toContain('forward . 192.0.2.1 192.0.2.2:5353 {\n       max_concurrent 1000'));

it('leaves a text that it cannot read as it is, if the file sets nothing', () => expect(textOf('. {', {})).toBe('. {'));

it.each([
  ['. {', 'braces'],
  ['.:53 { forward . 8.8.8.8 }', 'one plugin on each line'],
  [`${edited}Corp.Example.:53 {\n}\n`, 'already has a server block for corp.example'],
  [textOf(edited, settings).replace(/.*end of spec.dns\n/, ''), 'no longer complete'],
])('says why it cannot change a Corefile: %#', (corefile, why) =>
  expect(corefileWith(corefile, settings)).toEqual({ why: expect.stringContaining(why) }),
);
