import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../util/poll.ts';
import { sectionsOf } from './observe/sections.ts';
import { OWN_DIRECTORY, sectionAnswer, sectionScript, sectionsShell } from './section-script.ts';

let directory: string;
beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'kw-sections-'))));
afterAll(() => rmSync(directory, { recursive: true }));

function runScript(script: string, place = join(directory, 'run')) {
  return spawnSync('sh', ['-s'], { input: script.replaceAll('/run/kubewright', place), encoding: 'utf8' });
}

it('gives what each section printed, its exit code, and the last words of those that complained', () => {
  const sections = sectionsOf(
    runScript(
      sectionScript([
        { name: 'well', shell: "printf 'a\\nb'" },
        { name: 'ill', shell: 'echo no >&2; exit 3' },
      ]),
    ).stdout,
  );
  expect(sectionAnswer(sections, 'well')).toEqual({ exitCode: 0, output: 'a\nb', complaint: '' });
  expect(sectionAnswer(sections, 'ill')).toEqual({ exitCode: 3, output: '', complaint: 'no' });
  expect(sectionAnswer(sections, 'unasked')).toBeUndefined();
});

it('lets later sections read what the first have printed', () => {
  const script = OWN_DIRECTORY;
  const shell = sectionsShell([{ name: 'first', shell: 'echo seen' }], [{ name: 'then', shell: 'cat "$d/first"' }]);
  expect(sectionAnswer(sectionsOf(runScript(`${script}\n${shell}`).stdout), 'then')?.output).toBe('seen\n');
});

it('writes nothing anywhere, and answers nothing, where it gets no directory of its own', () => {
  const full = join(directory, 'full');
  writeFileSync(full, '');
  // Without a directory of its own, a section would write to the root directory.
  const name = `kw-section-test-${process.pid}`;
  const { status, stdout } = runScript(sectionScript([{ name, shell: 'echo lost' }]), join(full, 'below'));
  const strays = [`/${name}`, `/${name}.exit`, `/${name}.error`].filter((path) => existsSync(path));
  for (const stray of strays) rmSync(stray);
  expect({ status, stdout, strays }).toEqual({ status: 1, stdout: '', strays: [] });
});

describe('what a script keeps in memory', () => {
  const place = (): string => mkdtempSync(join(directory, 'place-'));
  const blocked = sectionScript([{ name: 'slow', shell: 'exec sleep 30' }]);

  /** Starts a script like a host does, under `timeout`, and waits until it works. */
  async function start(run: string) {
    const child = spawn('timeout', ['-k', '5', '60', 'sh', '-c', blocked.replaceAll('/run/kubewright', run)], {
      stdio: 'ignore',
      detached: true,
    });
    await pollUntil(async () => readdirSync(run)[0], {
      what: 'the script to begin',
      deadlineMs: 5000,
      everyMs: 10,
      signal: new AbortController().signal,
    });
    const ended = once(child, 'exit');
    return (signal: 'SIGTERM' | 'SIGKILL') => {
      process.kill(signal === 'SIGKILL' ? -child.pid! : child.pid!, signal);
      return ended;
    };
  }

  it('goes when it is stopped', async () => {
    const run = place();
    await (
      await start(run)
    )('SIGTERM');
    expect(readdirSync(run)).toEqual([]);
  });

  it('goes although a section has missed the signal, and goes on writing', () => {
    const run = place();
    const shell = `trap '' TERM; n=0; while : > "$d/$n"; do n=$((n + 1)); [ $n != 2000 ] || kill $$; [ $n -lt 50000 ] || exit; done`;
    expect(runScript(sectionScript([{ name: 'deaf', shell }]), run).status).toBe(1);
    expect(readdirSync(run)).toEqual([]);
  });

  it('goes with the next script when it was killed outright', async () => {
    const run = place();
    await (
      await start(run)
    )('SIGKILL');
    const [left = ''] = readdirSync(run);
    await pollUntil(async () => !existsSync(`/proc/${left.split('.').at(-1)}/cwd`) || undefined, {
      what: 'the script to die',
      deadlineMs: 5000,
      everyMs: 10,
      signal: new AbortController().signal,
    });
    runScript(sectionScript([]), run);
    expect(readdirSync(run)).toEqual([]);
  });

  it('stays while another script is at work', async () => {
    const run = place();
    const stop = await start(run);
    const [own = ''] = readdirSync(run);
    mkdirSync(join(run, 'read.Ab12Cd'));
    runScript(sectionScript([]), run);
    expect(readdirSync(run)).toEqual([own]);
    await stop('SIGTERM');
  });
});
