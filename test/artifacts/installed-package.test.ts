import { cp, mkdir, readFile, readdir, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runProgram } from '../../src/process/run-program.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const ROOT = join(import.meta.dirname, '../..');
const SOURCES = [
  'package.json',
  'package-lock.json',
  '.npmrc',
  'tsconfig.json',
  'README.md',
  'LICENSE',
  'scripts',
  'src',
  'assets',
];

/** This test is not among the fast ones, because npm asks its registry for the dependencies. */
describe('the packed file after npm install --global, without a checkout', () => {
  const scratch = scratchDirectory();
  const [prefix, home] = [join(scratch, 'prefix'), join(scratch, 'home')];
  const installed = join(prefix, 'lib/node_modules/kubewright');

  beforeAll(async () => {
    const checkout = join(scratch, 'checkout');
    for (const path of SOURCES) await cp(join(ROOT, path), join(checkout, path), { recursive: true });
    await symlink(join(ROOT, 'node_modules'), join(checkout, 'node_modules'));
    await runProgram('npm', ['pack', '--ignore-scripts=false', '--pack-destination', scratch], { cwd: checkout });
    await rm(checkout, { recursive: true });
    const [packed = ''] = (await readdir(scratch)).filter((name) => name.endsWith('.tgz'));
    await runProgram(
      'npm',
      ['install', '--global', '--prefix', prefix, '--prefer-offline', '--no-audit', '--no-fund', `./${packed}`],
      { cwd: scratch },
    );
    await symlink(process.execPath, join(prefix, 'bin/node'));
    await mkdir(home);
  });

  /** Only Node is on the PATH. */
  const env = {
    PATH: join(prefix, 'bin'),
    HOME: home,
    KUBEWRIGHT_CACHE: join(home, 'cache'),
    XDG_STATE_HOME: undefined,
  };
  const kubewright = (...words: readonly string[]) =>
    runProgram(join(prefix, 'bin/kubewright'), words, { cwd: home, env, expect: 'any' });

  it('has the version of the newest entry in the changelog', async () => {
    const [, newest] = /^## (\S+)/m.exec(await readFile(join(ROOT, 'CHANGELOG.md'), 'utf8')) ?? [];
    expect(await kubewright('version')).toMatchObject({ exitCode: 0, stdout: `kubewright ${newest}\n` });
  });

  it('writes a cluster file, and then lacks only ssh for a plan', async () => {
    expect(
      await kubewright('init', '--name', 'first', '--control-plane', '192.0.2.11', '--kubernetes', '1.36.3'),
    ).toMatchObject({ exitCode: 0 });
    const { stdout, stderr } = await kubewright('plan', '--source', 'upstream');
    expect(`${stdout}${stderr}`).toMatch(/ssh.* not installed/);
  });

  it('finds its assets', async () => {
    expect(await kubewright('artifacts', 'list', '--source', 'go')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^pause .* missing/m) as string,
    });
  });

  it('finds every package that any command loads', async () => {
    const chunks = (await readdir(join(installed, 'dist/chunks'))).map((name) => join(installed, 'dist/chunks', name));
    const texts = await Promise.all(chunks.map((path) => readFile(path, 'utf8')));
    const later = texts.flatMap((text) =>
      [...text.matchAll(/\bimport\("([^".][^"]*)"\)/g)].map(([, name]) => name ?? ''),
    );
    expect(later).toContain('s3mini');
    const script = 'for (const name of process.argv.slice(1)) await import(name);';
    expect(
      await runProgram(process.execPath, ['--input-type=module', '-e', script, ...chunks, ...later], {
        cwd: installed,
        env,
        expect: 'any',
      }),
    ).toMatchObject({ exitCode: 0 });
  });
});
