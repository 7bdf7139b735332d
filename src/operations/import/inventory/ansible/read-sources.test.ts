import { describe, expect, it } from 'vitest';
import { readHostVariables } from './host-variables.ts';
import { readSources } from './read-sources.ts';
import { resolveReferences } from './resolve-references.ts';
import { isDictionary, isList, type Value } from './variable.ts';

type Texts = Readonly<Record<string, string>>;

const plain = (value: Value): unknown =>
  isDictionary(value)
    ? Object.fromEntries([...value].map(([key, entry]) => [key, plain(entry.value)]))
    : isList(value)
      ? value.map(plain)
      : value;
const filesOf = (texts: Texts) =>
  new Map(Object.entries(texts).map(([name, text]) => [name, [{ path: `${name}.yml`, text }]]));

function read(text: string, path = 'hosts', groups: Texts = {}, hosts: Texts = {}) {
  const inventory = readSources(path, [{ path, text }]);
  const dictionariesOf = readHostVariables(inventory, [{ groups: filesOf(groups), hosts: filesOf(hosts) }]);
  return Object.fromEntries(
    [...inventory.hosts].map(([name, host]) => [
      name,
      {
        groups: inventory.groupsOf(host).map((group) => group.name),
        variables: plain(new Map([...dictionariesOf(host)].reverse().flatMap((dictionary) => [...dictionary]))),
      },
    ]),
  );
}

describe('an inventory', () => {
  it.each([
    ['INI', '; first\r\n[web] # the servers\r\na:2222 x=1\r\n[top:children]\r\nweb\r\n[top:vars]\r\ny = two words\r\n'],
    [
      'YAML',
      'all:\n  children:\n    top:\n      vars: { y: two words }\n      children:\n' +
        '        web:\n          hosts:\n            a:2222: { x: 1 }\n',
    ],
    [
      'JSON',
      '{"top": {"vars": {"y": "two words"}, "children": {"web": {"hosts": {"a": {"x": 1, "ansible_port": 2222}}}}}}',
    ],
    [
      'the list of ansible-inventory',
      '{"_meta": {"hostvars": {"a": {"x": 1, "ansible_port": 2222}}}, ' +
        '"top": {"children": ["web"], "vars": {"y": "two words"}}, "web": ["a"]}',
    ],
  ])('is read from %s', (_, text) =>
    expect(read(text)).toEqual({
      a: { groups: ['all', 'top', 'web'], variables: { ansible_port: 2222, x: 1, y: 'two words' } },
    }),
  );

  it.each([
    ['n[08:10].example', ['n08.example', 'n09.example', 'n10.example']],
    ['n[:4:2]', ['n0', 'n2', 'n4']],
    ['r[a:b]-[1:2]:22', ['ra-1', 'ra-2', 'rb-1', 'rb-2']],
    ['192.0.2.[9:10]', ['192.0.2.9', '192.0.2.10']],
    ['[2001:db8::1]:22', ['2001:db8::1']],
    ['2001:db8::1', ['2001:db8::1']],
  ])('expands %s', (pattern, names) => expect(Object.keys(read(`[g]\n${pattern}`))).toEqual(names));

  it('has literals of Python in INI', () => {
    const { a } = read(
      `[g]\na q="two words" n=007 t=True l="['x', 2]" d='{"k": "v"}' c=1#comment\n` +
        '[g:vars]\ns="quoted" # comment\nw=true # text',
    );
    expect(a?.variables).toEqual({
      q: 'two words',
      n: '007',
      t: true,
      l: ['x', 2],
      d: { k: 'v' },
      c: 1,
      s: 'quoted',
      w: 'true # text',
    });
  });

  it('has YAML 1.1 with merges and repeated keys', () => {
    const { a } = read('a', 'hosts', {
      all: 'x-base: &b { p: yes, q: n }\nm: { <<: *b, r: 010, s: 1:30 }\nv: 1\nv: "no"',
    });
    expect(a?.variables).toEqual({ 'x-base': { p: true, q: 'n' }, m: { p: true, q: 'n', r: 8, s: 90 }, v: 'no' });
  });

  it('lets the last of two merge keys win, and the first map of a list', () => {
    const { a } = read('a', 'hosts', { all: 'm: { <<: &a { p: 1 }, <<: &b { p: 2 } }\nl: { <<: [*a, *b] }' });
    expect(a?.variables).toEqual({ m: { p: 2 }, l: { p: 1 } });
  });

  it('takes an empty list for a file without variables', () =>
    expect(read('a', 'hosts', { all: '[]' })['a']?.variables).toEqual({}));

  it.each([
    ['x: [\n"a",\nb\n]', ['a', 'b']],
    ['x:\n  y: {\n  a: [1,\n2], # ]\n}\n  z: "a\nb"', { y: { a: [1, 2] }, z: 'a b' }],
    ["x:\r\n- 'a''\r\nb'\r\n- \"c\\\"\r\nd\"", ["a' b", 'c" d']],
    ['x:\n- "a"# one\n- [b]#two\n- c#d\n- |\n  "e"#[', ['a', ['b'], 'c#d', '"e"#[\n']],
    ['x: ["a\n# b"]', ['a # b']],
    ['x: "a\\"\n# b"', 'a" # b'],
  ])('has %j, which only PyYAML allows', (text, x) =>
    expect(read('a', 'hosts', { all: `${text}\nlast: 1` })['a']?.variables).toEqual({ x, last: 1 }),
  );

  it.each([
    ['hosts', '%YAML 1.1\n---\ng:\n  hosts: a'],
    ['hosts', 'g :\n  hosts: a'],
    ['hosts.yml', '  [g]\n  a'],
    ['hosts.yml', '#!/usr/bin/env ansible-playbook\ng:\n  hosts: a'],
  ])('is recognised in %s with %j', (path, text) => expect(Object.keys(read(text, path))).toEqual(['a']));

  it("has Ansible's precedence", () => {
    const text = [
      '[a]\nh host=line file=line\n[b]\nh\n[c]\nh\n[z:children]\na\nb\nc',
      '[z:vars]\ndepth=z\n[a:vars]\ndepth=a\nname=a\nall=a\n[c:vars]\n' +
        'name=c\npriority=c\n[b:vars]\npriority=b\nansible_group_priority=2',
    ].join('\n');
    const { h } = read(text, 'hosts', { all: 'all: all\ngroup: all', z: 'group: z\nhost: z' }, { h: 'file: file' });
    expect(h?.variables).toEqual({
      depth: 'a',
      name: 'c',
      priority: 'b',
      all: 'all',
      group: 'z',
      host: 'line',
      file: 'file',
    });
  });

  const aliases = Array.from(
    { length: 30 },
    (_, level) => `g${level + 1}: &g${level + 1} { children: { a: *g${level}, b: *g${level} } }`,
  ).join('\n');
  it.each([
    ['[g]\na password hunter2', 'hosts:2: expected NAME=VALUE'],
    ['[g]\na password="hunter2', 'hosts:2: a quote is not closed'],
    ['[g]\n[g:var]', 'hosts:2: a section must be'],
    ['[g]\n[my group]', 'hosts:2: the name of this section'],
    ['[g:children]\n\nmissing', 'hosts:3: this group has no section'],
    ['[g]\n[missing:vars]', 'hosts:2: this group has no section'],
    ['[a:children]\nb\n[b:children]\na', 'hosts:4: this group would contain itself'],
    ['[g]\nn[1:99999999999]', 'hosts:2: this range has more than 10000 hosts'],
    ['[g]\nn[1:999]-[1:999]', 'hosts:2: this range has more than 10000 hosts'],
    ['[g]\nn[01:100]', 'hosts:2: both ends'],
    ['[g]\nn[1:2:0]', 'hosts:2: a range of hosts must look like'],
    ['all:\n  vars:\n    password: @hunter2', 'hosts:3: this is not valid YAML'],
    ['all:\n  hosts:\n    a: hunter2', 'hosts:3: expected a map'],
    [`all: ${'['.repeat(100_000)}`, 'hosts:1: maps or lists nest'],
    [`g0: &g0 {}\n${aliases}`, 'stand for more than 2 MiB'],
    ['all:\n  hosts: [\na]\n  vars: @hunter2', 'hosts:4: this is not valid YAML'],
    ['all:\n  vars:\n    password: "hunter2\n  hosts: a', 'this is not valid YAML'],
    ['plugin: aws_ec2', 'hosts:1: the file configures a plugin'],
    ['#!/bin/sh\necho', 'hosts:1: the file is a script'],
    ['$ANSIBLE_VAULT;1.1;AES256\n6162', 'hosts:1: the file is encrypted'],
  ])('with mistake %# gets a located error without its text', (text, message) => {
    expect(() => read(text)).toThrow(message);
    expect(() => read(text)).not.toThrow('hunter2');
  });
});

describe('references', () => {
  const doubling = Array.from({ length: 30 }, (_, level): [string, Value] => [
    `d${level + 1}`,
    `{{ d${level} }}{{ d${level} }}`,
  ]);
  const known = new Map<string, Value>([
    ['net', '192.0.2'],
    ['ports', [22, '{{ net }}']],
    ['loop', '{{ loop }}'],
    ['db_password', 'hunter2'],
    ['d0', 'x'],
    ...doubling,
  ]);
  const unknown = (words: string): unknown => ({ unknown: expect.stringContaining(words) });

  it.each([
    ['{{ net }}.{{ports[0]}}', '192.0.2.22'],
    ['{{ ports }}', [22, '192.0.2']],
    ['{{ net | upper }}', unknown('template')],
    ['{% if net %}a{% endif %}', unknown('template')],
    ["{{ ansible_facts['eth1'].address }}", unknown('fact')],
    ['a{{ loop }}', unknown('cycle')],
    ['{{ db_password }}', unknown('secret')],
    ['{{ d30 }}', unknown('too large')],
  ])('%s', (text, value) => expect(resolveReferences(text, (name) => known.get(name))).toEqual(value));
});
