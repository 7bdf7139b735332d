import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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
const CLUSTER = readFileSync(new URL('../../../examples/opentofu/cluster.yaml', import.meta.url), 'utf8');

/** Returns the path of a cluster file with this list. */
function placed(list: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'kw-nodes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'cluster.yaml'), CLUSTER);
  writeFileSync(join(folder, 'nodes.json'), list);
  return join(folder, 'cluster.yaml');
}

const load = (list: string, ...edits: readonly NodeEdit[]): Promise<LoadedCluster> =>
  readClusterFile(placed(list), undefined, { edits });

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

it.each(['labels: { gpu: }', 'kubelet: { extraArgs: { v: } }', 'pool: '])(
  'reports %s as in spec.nodes',
  async (field) => {
    const list = `[{ name: cp-1, address: 10.0.0.1, role: control-plane, ${field} }]`;
    const text = CLUSTER.replace('nodesFrom: nodes.json', `nodes: ${list}`);
    const [, words] = /error: (.*)/.exec(await errorOf(readClusterFile('cluster.yaml', undefined, { text })))!;
    expect(await errorOf(load(list))).toContain(words);
  },
);

it('reads the output of OpenTofu for 5,000 nodes', async () => {
  const value = Array.from({ length: 5000 }, (_, index) => {
    const address = `10.0.${Math.floor(index / 250)}.${(index % 250) + 1}`;
    const labels = { 'topology.kubernetes.io/zone': 'fsn1-dc14', 'node.kubernetes.io/instance-type': 'ccx33' };
    const ssh = { host: `node-${index}.machines.example.com` };
    return { name: `node-${index}`, address, role: index < 3 ? 'control-plane' : 'worker', labels, ssh };
  });
  const item = { name: 'string', address: 'string', role: 'string', labels: ['map', 'string'], ssh: ['map', 'string'] };
  const type = ['tuple', value.map(() => ['object', item])];
  const output = JSON.stringify({ kubewright_nodes: { sensitive: false, type, value } }, undefined, 2);
  const text = `${CLUSTER}  network: { podCIDR: 10.128.0.0/11 }\n`;
  expect((await readClusterFile(placed(output), undefined, { text })).cluster.nodes).toHaveLength(5000);
}, 120_000);

it('names a shorter output if the file is too large', async () => {
  expect(await errorOf(load(' '.repeat(9 * 1024 * 1024)))).toMatch(/8 MiB[^]*tofu output -json kubewright_nodes/);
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
