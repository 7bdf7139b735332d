import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runProgram } from '../../src/process/run-program.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const root = join(import.meta.dirname, '../..');
const BASIC_PROGRAMS = ['sh', 'make', 'dirname', 'sed', 'awk', 'tr', 'touch', 'env'];
const LAB = ['systemd-container', 'mmdebstrap', 'uidmap'];
const COMPILERS = ['gcc', 'libc6-dev', 'pkg-config', 'libseccomp-dev'];
const diskWith = (freePercent: number): string => `echo Filesystem; echo /dev/sda 100000000 0 ${freePercent}000000`;
/** Programs by their shell. A test removes one with an empty text. */
const FIT_HOST = { id: 'echo 0', uname: 'echo Linux', getconf: 'echo 2', df: diskWith(16) };

describe('make on a new machine', () => {
  const scratch = scratchDirectory();

  /** Runs the real Makefile and setup.sh. Installers and the scripts of the targets only write their arguments down. */
  async function make(target: string, system: 'Debian' | 'without dpkg', programs = {}, env = {}) {
    const checkout = mkdtempSync(join(scratch, 'checkout-'));
    const [bin, trace] = [join(checkout, 'path'), join(checkout, 'trace')];
    const program = (path: string, text: string): void => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    };
    const traced = (name: string): string => `echo "${name} $*" >> '${trace}'`;
    mkdirSync(join(checkout, 'scripts'));
    for (const path of ['Makefile', 'scripts/setup.sh', 'scripts/host-packages.txt'])
      copyFileSync(join(root, path), join(checkout, path));
    mkdirSync(join(checkout, 'node_modules'));
    program(join(bin, 'npm'), traced('npm'));
    writeFileSync(trace, '');
    for (const [name, text] of Object.entries({ ...FIT_HOST, node: `[ "$1" = -e ] || ${traced('node')}`, ...programs }))
      if (text !== '') program(join(bin, name), text);
    if (system === 'Debian') {
      program(join(bin, 'dpkg-query'), 'exit 1');
      program(join(bin, 'apt-get'), traced('apt-get'));
    }
    for (const name of BASIC_PROGRAMS)
      symlinkSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(), join(bin, name));
    const { exitCode, stdout } = await runProgram('make', [target], {
      cwd: checkout,
      env: { PATH: bin, MAKEFLAGS: undefined, MAKELEVEL: undefined, ...env },
      expect: 'any',
    });
    const lines = readFileSync(trace, 'utf8').split('\n').slice(0, -1);
    const installed = lines.flatMap((line) => line.split('--no-install-recommends ')[1]?.split(' ') ?? []);
    return { exitCode, stdout, ran: lines.map((line) => line.split(' ')[0]), installed };
  }

  it.each(['Debian', 'without dpkg'] as const)('setup installs only the npm packages: %s', async (system) => {
    expect(await make('setup', system)).toMatchObject({ exitCode: 0, ran: ['npm'] });
  });

  it('demo installs the lab, and no compiler before it knows that it builds', async () => {
    const { installed } = await make('demo', 'Debian');
    expect(installed).toEqual(expect.arrayContaining(LAB));
    expect(installed.filter((name) => COMPILERS.includes(name))).toEqual([]);
  });

  it('demo continues on another Linux, and names the packages', async () => {
    const { exitCode, ran, stdout } = await make('demo', 'without dpkg');
    expect({ exitCode, ran }).toEqual({ exitCode: 0, ran: ['npm', 'node'] });
    expect(stdout).toContain('systemd-container');
  });

  it('demo reports all that the host lacks, before it downloads anything', async () => {
    const unfit = { node: '', id: 'echo 1000', sudo: 'exit 1', getconf: 'echo 1', df: diskWith(14) };
    const { exitCode, ran, stdout } = await make('demo', 'Debian', unfit, { HTTPS_PROXY: 'secret' });
    expect({ exitCode, ran }).toEqual({ exitCode: 1, ran: [] });
    expect(stdout).toMatch(/Node 26[^]*2 processors[^]*15%[^]*mmdebstrap[^]*needs root/);
    expect(stdout).toMatch(/sudo --preserve-env=\S*HTTPS_PROXY\S* env "PATH=\$PATH:\S+" make demo\n$/);
    expect(stdout).not.toContain('secret');
  });

  it.each([
    ['sudo hides Node', { node: '' }, 'env "PATH=$PATH:/usr/sbin:/sbin" make demo'],
    ['there is no sudo', { id: 'echo 1000' }, 'su -c'],
    ['this is no Linux', { uname: 'echo Darwin' }, 'needs Linux'],
  ])('demo says what to do if %s', async (_what, programs, advice) => {
    const { ran, stdout } = await make('demo', 'Debian', programs, { SUDO_USER: 'ada' });
    expect(ran).toEqual([]);
    expect(stdout).toContain(advice);
  });

  it('test-fast installs only the npm packages, so it needs no root', async () => {
    expect(await make('test-fast', 'Debian')).toMatchObject({ exitCode: 0, ran: ['npm', 'node'] });
  });

  it('test-no-lab installs neither the lab nor compilers', async () => {
    const { installed } = await make('test-no-lab', 'Debian');
    expect(installed).toContain('openssl');
    expect(installed.filter((name) => [...LAB, ...COMPILERS].includes(name))).toEqual([]);
  });

  it('soak installs every package of the list, once, and test all but those for long tests', async () => {
    const listed = readFileSync(join(root, 'scripts/host-packages.txt'), 'utf8').match(/^[a-z]\S*/gm);
    const all = [...new Set(listed)];
    expect((await make('soak', 'Debian')).installed).toEqual(all);
    expect((await make('test', 'Debian')).installed).toEqual(
      all.filter(
        (name) =>
          !['qemu-system-x86', 'e2fsprogs', 'qemu-utils', 'genisoimage', 'fdisk', 'tinyproxy-bin', 'buildah'].includes(
            name,
          ),
      ),
    );
  });
});
