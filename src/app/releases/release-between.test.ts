import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { clusterArtifacts } from '../../artifacts/artifact.ts';
import { writeRecord } from '../../artifacts/artifact-record.ts';
import { makerGraph } from '../../artifacts/maker.ts';
import { release } from '../../catalogue/catalogue.ts';
import { releaseBetween } from './release-between.ts';
import { rememberTags } from './remembered-tags.ts';

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'releases-'));
});
afterEach(() => rm(root, { recursive: true }));

it('an upgrade goes through the newest release in the cache, else through the newest known one', async () => {
  expect(await releaseBetween('1.30', root)).toBeUndefined();
  expect(await releaseBetween('1.36', root)).toEqual({
    version: '1.36.3',
    why: 'the newest 1.36 that this workstation knows',
  });
  await rememberTags(root, '1.36.10', release('1.36.3').tags);
  await rememberTags(root, '1.36.9', release('1.36.3').tags);
  expect((await releaseBetween('1.36', root))?.version).toBe('1.36.10');
  const graph = makerGraph('go', release('1.36.3'), { root });
  for (const name of clusterArtifacts) {
    const dir = graph.dirOf(name);
    await mkdir(dir, { recursive: true });
    await writeFile(join(dir, 'file'), '');
    await writeRecord(dir, { name, version: '1.36.3', file: 'file' }, new AbortController().signal);
  }
  expect(await releaseBetween('1.36', root)).toEqual({ version: '1.36.3', why: 'the newest 1.36 in the cache' });
});
