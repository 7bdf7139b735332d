import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { keepFigures } from '../lab-support/figures.ts';
import { ROOT, kubewright, start } from '../lab-support/kubewright.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { SHARED_LAB, clearLab } from '../lab-support/test-lab.ts';

const round = (seconds: number): number => Math.round(seconds * 10) / 10;

describe('figures of the demo', () => {
  const caches = scratchDirectory();
  // Starts without results of earlier builds, and without the caches of the compiler.
  const env = { KUBEWRIGHT_CACHE: join(caches, 'kubewright'), GOCACHE: join(caches, 'go-build'), GOMODCACHE: join(caches, 'go-mod') };
  const figures: Record<string, unknown> = {};
  let isOurs = false;

  beforeAll(async () => {
    const { stdout } = await kubewright(['lab', 'list', '-o', 'json']);
    const { machines } = JSON.parse(stdout) as { readonly machines: readonly { readonly lab: string }[] };
    if (machines.some(({ lab }) => lab === 'demo')) throw new Error('there is a lab demo, and somebody may work with it: remove it with kubewright lab down --name demo');
    isOurs = true;
    // Nothing else may run during measurements. No test after this one needs the shared cluster.
    await clearLab(SHARED_LAB);
  });

  afterAll(async () => {
    if (!isOurs) return;
    keepFigures('demo', figures);
    await kubewright(['lab', 'down', '--name', 'demo']);
  });

  it.each([
    ['coldSeconds', 'with nothing built'],
    ['againSeconds', 'with all there'],
    ['warmSeconds', 'with all built and no machine'],
  ])('%s: %s', async (name) => {
    if (name === 'warmSeconds') await kubewright(['lab', 'down', '--name', 'demo']);
    const { exitCode, stdout, stderr, seconds } = await start('make', ['demo'], { cwd: ROOT, env }).ended;
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr.slice(-3000)}`).toBe(0);
    figures[name] = round(seconds);
  });
});
