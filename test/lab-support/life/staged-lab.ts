import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { labList } from '../../../src/lab/lab-list.ts';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { mustKubewright } from '../kubewright.ts';
import { clearLab, machinesOf, raiseLab, type TestLab } from '../test-lab.ts';

/** For work on a stage: takes the running machines as they are, saves nothing, and leaves them running. */
const IS_LIVE = process.env['KUBEWRIGHT_TEST_LIVE'] === '1';
const PASSED = 'passed.json';

export interface StagedLab {
  /** The files of the workstation. They are saved and restored with the machines. */
  readonly directory: string;
  /** Undefined unless this run has restored the lab. */
  readonly restoredAtMs: () => number | undefined;
}

/**
 * Makes each test of the calling group a stage that builds on the earlier ones, and saves the lab after it.
 * After a failure, the next run restores it and skips the stages that have passed.
 * The lab goes away after the last stage, or with `lab down`.
 */
export function stagedLab(lab: TestLab): StagedLab {
  const paths = labPaths(lab.name);
  const directory = join(paths.directory, 'workstation');
  const savedDirectory = join(paths.saved, 'workstation');
  const record = join(directory, PASSED);
  let stages = Infinity;
  let restoredAtMs: number | undefined;
  const passed = (): readonly string[] =>
    existsSync(record) ? (JSON.parse(readFileSync(record, 'utf8')) as string[]) : [];

  beforeAll(async () => {
    if (IS_LIVE && existsSync(directory) && (await labList(lab.name)).some(({ state }) => state === 'running')) return;
    if (existsSync(savedDirectory)) {
      restoredAtMs = Date.now();
      await mustKubewright(['lab', 'restore', '--name', lab.name]);
      rmSync(directory, { recursive: true, force: true });
      return cpSync(savedDirectory, directory, { recursive: true });
    }
    await clearLab(lab);
    await raiseLab(lab);
    mkdirSync(directory);
  });

  afterAll(async () => {
    if (IS_LIVE) return;
    if (passed().length === stages) return clearLab(lab);
    for (const { name } of await machinesOf(lab.name)) await mustKubewright(['lab', 'cut', `${lab.name}/${name}`]);
  });

  beforeEach(({ task, skip }) => {
    stages = task.suite!.tasks.length;
    const earlier = task.suite!.tasks.indexOf(task);
    skip(passed().length > earlier, 'passed in an earlier run');
    skip(passed().length < earlier, 'an earlier stage has not passed');
  });

  afterEach(async ({ task }) => {
    if (task.result?.state !== 'pass') return;
    writeFileSync(record, JSON.stringify([...passed(), task.name]));
    if (IS_LIVE || passed().length === stages) return;
    await mustKubewright(['lab', 'save', '--name', lab.name]);
    cpSync(directory, savedDirectory, { recursive: true });
  });
  return { directory, restoredAtMs: () => restoredAtMs };
}
