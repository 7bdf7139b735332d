import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unknown } from '../../plan/fact.ts';
import type { NodeEdit } from '../../spec/edit/node-edit.ts';
import { checkUnlisted } from '../consents/check-consents.ts';
import { DEMO_FILE } from '../testing/demo-cluster.ts';
import { readClusterFile } from './continued-edit.ts';
import { journalDirectory, lastRun, startJournal } from './run-journal.ts';

const { signal } = new AbortController();
const time = '2026-01-31T12:00:00.000Z';
let directory = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kubewright-edit-'));
  vi.stubEnv('XDG_STATE_HOME', directory);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const read = (text: string, edits: readonly NodeEdit[]) => {
  writeFileSync(join(directory, 'cluster.yaml'), text);
  return readClusterFile(join(directory, 'cluster.yaml'), signal, { edits });
};

function lastRunWas(name: string, result: 'killed' | 'failed' | 'succeeded'): void {
  mkdirSync(journalDirectory(name), { recursive: true });
  const journal = startJournal(journalDirectory(name), 'run', () => undefined);
  journal.append({ type: 'run.started', seq: 1, time, steps: 1 });
  if (result !== 'killed') journal.append({ type: 'run.finished', seq: 2, time, result, stepsRun: 1, durationMs: 1 });
  journal.close();
}

const added = (address: string): NodeEdit => ({ edit: 'add', node: { name: 'w-9', address, role: 'worker' } });
const replaced = (address: string): readonly NodeEdit[] => [
  { edit: 'set', name: 'w-1', field: 'address', value: address, isOtherMachine: true },
  { edit: 'set', name: 'w-1', field: 'name', value: 'w-9' },
];

describe.each<[string, readonly NodeEdit[]]>([
  ['node add', [added('10.0.0.99')]],
  ['node remove', [{ edit: 'remove', name: 'w-1' }]],
  ['node replace', replaced('10.0.0.99')],
])('%s, repeated', (_command, edits) => {
  it.each(['killed', 'failed'] as const)('continues a run that was %s', async (result) => {
    const { text, cluster } = await read(DEMO_FILE, edits);
    lastRunWas(cluster.wide.name, result);
    const again = await read(text, edits);
    expect([again.text, again.edited]).toEqual([text, undefined]);
  });

  it('continues a run whose closing checks have failed', async () => {
    const { text, cluster } = await read(DEMO_FILE, edits);
    lastRunWas(cluster.wide.name, 'succeeded');
    writeFileSync(`${lastRun(journalDirectory(cluster.wide.name))!.path}.failed-checks`, 'w-2 is not Ready');
    expect((await read(text, edits)).text).toBe(text);
  });

  it('is an error after a run that has succeeded, and without a journal', async () => {
    const { text, cluster } = await read(DEMO_FILE, edits);
    // A removal fails only when the cluster lacks the node too.
    const repeated = async () => checkUnlisted(await read(text, edits), { hosts: {}, cluster: unknown('it is down') });
    await expect(repeated()).rejects.toMatchObject({ code: 'usage' });
    lastRunWas(cluster.wide.name, 'succeeded');
    await expect(repeated()).rejects.toMatchObject({ code: 'usage' });
  });
});

it('removes the nodes that the file has, and leaves the other names to the cluster', async () => {
  const { cluster, unlisted } = await read(DEMO_FILE, [
    { edit: 'remove', name: 'spot-1' },
    { edit: 'remove', name: 'w-1' },
  ]);
  expect([unlisted, cluster.nodes.some(({ name }) => name === 'w-1')]).toEqual([['spot-1'], false]);
});

it.each([
  [[added('10.0.0.99')], [added('10.0.0.98')]],
  [replaced('10.0.0.99'), replaced('10.0.0.98')],
])('does not continue with another address', async (first, second) => {
  const { text, cluster } = await read(DEMO_FILE, first);
  lastRunWas(cluster.wide.name, 'killed');
  await expect(read(text, second)).rejects.toMatchObject({ code: 'usage' });
});
