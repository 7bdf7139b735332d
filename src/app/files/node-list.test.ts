import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AppError } from '../../errors/app-error.ts';
import type { NodeEdit } from '../../spec/edit/node-edit.ts';
import { unmark } from '../../spec/testing/cluster-texts.ts';
import { readClusterFile, type LoadedCluster } from './cluster-file.ts';
import { nodeListFiles } from './node-list.ts';

/** What OpenTofu printed for examples/opentofu/existing, with two more outputs that contain "hunter2". */
const OUTPUT = readFileSync(new URL('../testing/tofu-output.txt', import.meta.url), 'utf8');

function load(list: string, ...edits: readonly NodeEdit[]): Promise<LoadedCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'kw-nodes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyFileSync(new URL('../../../examples/opentofu/cluster.yaml', import.meta.url), join(folder, 'cluster.yaml'));
  writeFileSync(join(folder, 'nodes.json'), list);
  return readClusterFile(join(folder, 'cluster.yaml'), undefined, { edits });
}

const namesOf = ({ cluster }: LoadedCluster): string => cluster.nodes.map(({ name }) => name).join(' ');
const errorOf = (loading: Promise<unknown>): Promise<string> =>
  loading.then(
    () => '',
    ({ message, details, hint }: AppError) => [message, ...details, hint].join('\n'),
  );

it('reads the same cluster from the output of OpenTofu, and from lists in JSON and YAML', async () => {
  const nodes = (JSON.parse(OUTPUT) as { kubewright_nodes: { value: object[] } }).kubewright_nodes.value;
  const loaded = await load(OUTPUT);
  expect([namesOf(loaded), loaded.warnings]).toEqual(['cp-1 cp-2 cp-3 w-1', []]);
  for (const list of [
    JSON.stringify(nodes, undefined, '\t'),
    nodes.map((node) => `- ${JSON.stringify(node)}\r\n`).join(''),
  ])
    expect((await load(list)).desired).toBe(loaded.desired);
});

it('copies the list without the other outputs', async () => {
  const { path, text, desired } = await load(OUTPUT);
  const [source, copy] = nodeListFiles(path, text)[0]!;
  expect(source).toBe(join(path, '../nodes.json'));
  expect(copy).not.toContain('hunter2');
  expect((await load(copy)).desired).toBe(desired);
});

it.each([
  ['address-invalid', OUTPUT.replace('"10.0.0.21"', '¦"10.0.0"')],
  ['key-unknown', OUTPUT.replace('"name": "w-1"', '¦"size": 1, $&')],
  ['key-missing', '- ¦{ name: cp-1, address: null, role: control-plane }'],
  ['no-control-plane', '\n¦[]'],
  ['nodes-from-unfit', `¦${OUTPUT.replace('kubewright_nodes', 'nodes')}`],
  ['nodes-from-unfit', '{ "kubewright_nodes": ¦{ "value": "hunter2" } }'],
  ['nodes-from-unfit', '{ "password": { "value": "hunter2¦'],
  ['nodes-from-unfit', '¦password = "hunter2"'],
])('reports %s at its place in the list, and shows no other output (%#)', async (code, marked) => {
  const { text, line, column } = unmark(marked);
  const error = await errorOf(load(text));
  expect(error).toMatch(new RegExp(`nodes.json:${line}:${column}: error: .*${code}`));
  expect(error).not.toContain('hunter2');
});

it('blames the item, not the list, for a bare address', async () => {
  expect(await errorOf(load('["10.0.0.1"]'))).toContain('an item of nodes is "10.0.0.1", not a map');
});

it.each<[NodeEdit, RegExp]>([
  [{ edit: 'remove', name: 'w-1' }, /take w-1 out of the list.*--allow remove=w-1/s],
  [{ edit: 'remove', name: 'w-9' }, /has no node w-9/],
  [{ edit: 'add', node: { name: 'w-2', address: '10.0.0.22' } }, /does not edit.*add \{"name":"w-2"/s],
  [{ edit: 'set', name: 'w-1', field: 'address', value: '10.0.0.22' }, /set address of w-1 to 10.0.0.22/],
])('says what to change instead of editing: %j', async (edit, words) => {
  expect(await errorOf(load(OUTPUT, edit))).toMatch(words);
});

it('lets commands work that write no edit', async () => {
  expect((await load(OUTPUT, { edit: 'set', name: 'w-1', field: 'name', value: 'w-1' })).edited).toBeUndefined();
  const node = { name: 'w-2', address: '10.0.0.22', role: 'worker' } as const;
  expect(namesOf(await load(OUTPUT, { edit: 'add', node, mayReplace: true }))).toContain('w-1 w-2');
});
