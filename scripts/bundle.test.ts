import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { clusterText } from '../src/spec/testing/cluster-texts.ts';
import { bundle } from './bundle.js';
import { runCounted, type CountedRun } from './testing/run-counted.ts';

const ROOT = join(import.meta.dirname, '..');
const BUNDLES_MS = 120_000;
const REJECTING_SSH = '#!/bin/sh\necho "Permission denied (publickey)." >&2\nexit 255\n';
const TELL_LOADED = `let made = 0;
Intl.Segmenter = class extends Intl.Segmenter { number = (made += 1); };
process.on('exit', () => console.error(\`segmenters: \${made}, undici: \${/undici/.test(process.moduleLoadList)}\`));`;

// Counting every call slows the program down.
vi.setConfig({ testTimeout: 120_000 });

describe.each([
  ['a checkout', 'bundle'],
  ['the package', 'external'],
] as const)('a start from %s', (_, packages) => {
  let home: string;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'bundle-'));
    for (const name of ['node_modules', 'assets', 'package.json']) symlinkSync(join(ROOT, name), join(home, name));
    mkdirSync(join(home, 'bin'));
    writeFileSync(join(home, 'bin/ssh'), REJECTING_SSH, { mode: 0o755 });
    writeFileSync(join(home, 'cluster.yaml'), clusterText({ spec: 'kubelet: { config: { cpuManagerPolicy: none } }' }));
    writeFileSync(join(home, 'wrong.yaml'), clusterText({ spec: 'netwrok: {}' }));
    await bundle({ root: ROOT, outDir: join(home, 'dist'), packages });
  }, BUNDLES_MS);
  afterAll(() => rmSync(home, { recursive: true }));

  const start = (command: string, ...ofNode: readonly string[]): Promise<CountedRun> =>
    runCounted([...ofNode, 'dist/cli.js', ...command.split(' ')], {
      cwd: home,
      // V8 does not count the calls of code that comes from a cache.
      env: {
        PATH: join(home, 'bin'),
        HOME: home,
        KUBEWRIGHT_CACHE: join(home, 'cache'),
        NODE_DISABLE_COMPILE_CACHE: '1',
      },
      expect: 'any',
    });

  it.each([
    ['--help', 20, 0.35, 'print the version'],
    ['status', 45, 3.65, 'rejected the login'],
    ['verify', 45, 3.65, 'could not be checked'],
    ['audit', 45, 3.95, 'rejected the login'],
    ['plan --source go', 46, 4.65, 'rejected the login'],
  ])('%s loads at most %d files and %d MB', async (command, mostFiles, mostMb, expected) => {
    const { output, files } = await start(command);
    expect(output).toContain(expected);
    expect(files.length).toBeLessThanOrEqual(mostFiles);
    expect(files.reduce((sum, { url }) => sum + statSync(new URL(url)).size, 0) / 1e6).toBeLessThan(mostMb);
  });

  it('loads neither the client for fetch nor the tables of Unicode for an answer in ASCII', async () => {
    const { output } = await start('status', '--import', `data:text/javascript,${encodeURIComponent(TELL_LOADED)}`);
    expect(output).toContain('segmenters: 0, undici: false');
  });

  it('looks for positions and similar words only in a file with a mistake', async () => {
    const forMessages = ['locate', 'editDistance', 'salvage'];
    const calledFor = async (file: string): Promise<readonly string[]> => {
      const { files } = await start(`validate -f ${file}`);
      const called = files.flatMap(({ functions }) => functions).filter(({ ranges }) => ranges[0]!.count > 0);
      // esbuild adds a number to a name that several modules use.
      return forMessages.filter((name) => called.some(({ functionName }) => functionName.replace(/\d+$/, '') === name));
    };
    expect(await calledFor('wrong.yaml')).toEqual(forMessages);
    expect(await calledFor('cluster.yaml')).toEqual([]);
  });
});
