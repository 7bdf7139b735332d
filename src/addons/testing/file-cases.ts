const ALIASES = Array.from({ length: 120 }, () => '*r');

/** Texts and their values. `test/artifacts/addon-files.test.ts` confirms each with real Helm and kubectl. */
export const YAML_CASES: readonly (readonly [what: string, text: string, value: unknown])[] = [
  ['brackets without indentation', 'a:\n  b: [\n  1,\n2\n]\n  c: 3\n', { a: { b: [1, 2], c: 3 } }],
  [
    'the same in a list',
    'a:\n- b: {\n  c: [one\ntwo, "x"],\n  }\n  d: |\n    e\n- f\n',
    { a: [{ b: { c: ['one two', 'x'] }, d: 'e\n' }, 'f'] },
  ],
  [
    'quotes without indentation',
    `a:\n  b: "one\n  two"\n  c: 'x\n\nz'\n  d: 1\n`,
    { a: { b: 'one two', c: 'x\nz', d: 1 } },
  ],
  ['tabs in brackets', 'a: [\n\t1,\n\t2\n]\n', { a: [1, 2] }],
  ['comments without a space', 'a: "x"# c\nb: [1]# c\nc: x#y\n', { a: 'x', b: [1], c: 'x#y' }],
  [
    'many aliases',
    `r: &r { cpu: 1 }\ns: [${ALIASES.join(', ')}]\n`,
    { r: { cpu: 1 }, s: ALIASES.map(() => ({ cpu: 1 })) },
  ],
  ['an anchor twice', 'a: &x 1\nb: &b [*x]\nc: &x 2\nd: *b\ne: *x\n', { a: 1, b: [1], c: 2, d: [1], e: 2 }],
  ['merge keys', 'a: { b: 1, <<: [{ b: 2, c: 2 }, { b: 3, d: 3 }], c: 1 }\n', { a: { b: 2, c: 1, d: 3 } }],
  [
    'tags',
    'a: !!binary aGVsbG8=\nb: !!str 123\nc: !!float 1\nd: !own 5\ne: !!int "7"\n',
    { a: 'hello', b: '123', c: 1, d: '5', e: 7 },
  ],
  ['booleans', 'a: [no, Y, Off, yEs, "no", ~]\n', { a: [false, true, false, 'yEs', 'no', null] }],
  [
    'numbers',
    'a: [0644, 0o17, -0X1f, 0b11, 1_000, 089, 1e3, .5, +1.]\n',
    { a: [420, 15, -31, 3, 1000, 89, 1000, 0.5, 1] },
  ],
  [
    'texts like numbers',
    'a: [2026-01-31, 12:30, 1.2.3, e2, 12e45678, 0x_, _1, .]\n',
    { a: ['2026-01-31', '12:30', '1.2.3', 'e2', '12e45678', '0x_', '_1', '.'] },
  ],
  ['keys that are no text', 'a: { on: 1, 010: 2, 1.50: 3 }\n', { a: { true: 1, 8: 2, 1.5: 3 } }],
  ['a key twice', 'a: { b: 1 }\na: { c: 2 }\n', { a: { c: 2 } }],
  ['line ends of Windows', 'a: |\r\n  b\r\n  c\r\nd: [\r\n1]\r\n', { a: 'b\nc\n', d: [1] }],
  ['no last line end', 'a: |\n  b', { a: 'b\n' }],
];

const configMap = (name: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { t: 'é"}\\' } });

/** Each contains the ConfigMaps `a` and `b`. */
export const MANIFEST_CASES: readonly (readonly [what: string, bytes: Buffer])[] = [
  ['lines of JSON', Buffer.from(`${configMap('a')}\n${configMap('b')}\n`)],
  ['JSON as documents', Buffer.from(`${configMap('a')}\n---\n${configMap('b')}\n`)],
  ['UTF-16', Buffer.from(`\uFEFF---\r\n${configMap('a')}\r\n---\r\n${configMap('b')}\r\n`, 'utf16le')],
];

export const IGNORE_CASE = {
  rules: '# editors\r\n*.sw[a-p]\r\n*~\n.idea/\nbuild/\n/top.txt\ndocs/*.md\n\\#*\n[^a-y]?.log\n',
  ignored: [
    '.values.yaml.swp',
    'templates/a.yaml~',
    'templates/.hidden',
    '.idea/x/y',
    'top.txt',
    'docs/a.md',
    '#a#',
    'z1.log',
  ],
  kept: ['a.swz', 'build', 'files/top.txt', 'docs/more/a.md', 'files/docs/a.md', 'a1.log'],
} as const;
