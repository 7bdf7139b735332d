import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import * as files from '../../src/app/files/init-cluster-file.ts';
import { newestRelease } from '../../src/app/releases/available-releases.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { readmeCommands } from '../lab-support/readme-commands.ts';
import { blocksUnder } from './documents.ts';

/** The cache is empty, and the sources offer no release that is newer than kubewright. */
const sources = { root: join(import.meta.dirname, 'no-cache'), ask: async () => [] };
const verbs: FakeVerbs = {
  init: async () => ({ ...files, newestRelease: (query) => newestRelease({ ...query, ...sources }) }),
};

it("the README's cluster file is a part of what its init writes", async () => {
  const { stdout } = await runOnBench([...readmeCommands().init, '--out', '-'], { verbs });
  const shown = parse(blocksUnder('README.md#use-your-own-machines', 'yaml')[0]!) as object;
  expect(shown).toHaveProperty('spec.kubernetes.version');
  expect(parse(stdout)).toMatchObject(shown);
});
