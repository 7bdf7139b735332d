import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { labList } from '../../src/lab/lab-list.ts';
import { labPaths } from '../../src/lab/lab-paths.ts';
import { mustKubewright } from './kubewright.ts';
import { clearLab, machinesOf, raiseLab, type TestLab } from './test-lab.ts';

/** For work on a stage: takes the running machines as they are, saves nothing, and leaves them running. */
const IS_LIVE = process.env['KUBEWRIGHT_TEST_LIVE'] === '1';
const PASSED = 'passed.json';

interface Staging {
  /** Creates the machines. Default: `raiseLab`. */
  readonly raise?: (() => Promise<unknown>) | undefined;
  /** Saves after a stage only if the last save is this old. */
  readonly saveEveryMs?: number;
  /** Written when the lab is created. A run that continues reads them with `keptText`. */
  readonly texts?: Readonly<Record<string, string>>;
}

export interface StagedLab {
  /** The files of the workstation. They are saved and restored with the machines. */
  readonly directory: string;
  /**
   * Defined once after the machines were restored or paused. Containers that count as serving have started after the
   * returned time.
   */
  readonly takePause: () => number | undefined;
}

function directoriesOf({ name }: TestLab): { readonly directory: string; readonly saved: string } {
  const paths = labPaths(name);
  return { directory: join(paths.directory, 'workstation'), saved: join(paths.saved, 'workstation') };
}

/** A text of the run that the next one will continue. */
export function keptText(lab: TestLab, name: string): string | undefined {
  const { directory, saved } = directoriesOf(lab);
  const path = join(IS_LIVE ? directory : saved, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/**
 * Makes each test of the calling group a stage that builds on the earlier ones, and saves the lab after it.
 * After a failure, the next run restores it and skips the stages that have passed.
 * The lab goes away after the last stage, or with `lab down`.
 */
export function stagedLab(lab: TestLab, { raise, saveEveryMs = 0, texts = {} }: Staging = {}): StagedLab {
  const { directory, saved } = directoriesOf(lab);
  const record = join(directory, PASSED);
  let [stages, savedAtMs] = [Infinity, Date.now()];
  let pause: number | undefined;
  const passed = (): readonly string[] =>
    existsSync(record) ? (JSON.parse(readFileSync(record, 'utf8')) as string[]) : [];

  beforeAll(async () => {
    if (IS_LIVE && existsSync(directory) && (await labList(lab.name)).some(({ state }) => state === 'running')) return;
    if (existsSync(saved)) {
      pause = Date.now();
      await mustKubewright(['lab', 'restore', '--name', lab.name]);
      rmSync(directory, { recursive: true, force: true });
      return cpSync(saved, directory, { recursive: true });
    }
    await clearLab(lab);
    await (raise ?? (() => raiseLab(lab)))();
    mkdirSync(directory);
    for (const [name, text] of Object.entries(texts)) writeFileSync(join(directory, name), text);
  });

  afterAll(async () => {
    if (IS_LIVE) return;
    if (passed().length === stages) return clearLab(lab);
    for (const { name } of await machinesOf(lab.name)) await mustKubewright(['lab', 'cut', `${lab.name}/${name}`]);
  });

  beforeEach(({ task, skip }) => {
    stages = task.suite!.tasks.length;
    const earlier = task.suite!.tasks.indexOf(task);
    const hasPassedEarlier = passed().length > earlier;
    Object.assign(task.meta, { hasPassedEarlier });
    skip(hasPassedEarlier, 'passed in an earlier run');
    skip(passed().length < earlier, 'an earlier stage has not passed');
  });

  afterEach(async ({ task }) => {
    if (task.result?.state !== 'pass') return;
    writeFileSync(record, JSON.stringify([...passed(), task.name]));
    if (IS_LIVE || passed().length === stages || Date.now() - savedAtMs < saveEveryMs) return;
    await mustKubewright(['lab', 'save', '--name', lab.name]);
    cpSync(directory, saved, { recursive: true });
    [savedAtMs, pause] = [Date.now(), 0];
  });

  const takePause = (): number | undefined => {
    const taken = pause;
    pause = undefined;
    return taken;
  };
  return { directory, takePause };
}
