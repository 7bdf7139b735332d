import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { runProgram } from '../../../src/process/run-program.ts';
import { ROOT } from '../../lab-support/kubewright.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';

/** npm clones the last commit, so uncommitted changes do not count. */
describe('npm install --global from a git URL', () => {
  const prefix = scratchDirectory();
  const options = { cwd: prefix, env: { KUBEWRIGHT_CACHE: join(prefix, 'cache') } };
  const kubewright = (...words: readonly string[]) => runProgram(join(prefix, 'bin/kubewright'), words, options);

  it.each(['into an empty prefix', 'over the first installation'])('installs a working program %s', async () => {
    const flags = ['--global', '--prefix', prefix, '--prefer-offline', '--no-audit', '--no-fund'];
    await runProgram('npm', ['install', ...flags, `git+file://${ROOT}`], options);
    expect((await lstat(join(prefix, 'lib/node_modules/kubewright'))).isDirectory()).toBe(true);
    // Fails if a dependency is missing.
    await runProgram('npm', ['ls', '--all', ...flags], options);
    expect((await kubewright('version')).stdout).toBe(`kubewright ${manifest.version}\n`);
    expect((await kubewright('artifacts', 'list', '--source', 'go')).stdout).toMatch(/^pause .* missing/m);
  });
});
