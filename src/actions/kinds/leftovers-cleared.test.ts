import { existsSync, mkdirSync, readlinkSync, statSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { userInfo } from 'node:os';
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isAsBefore } from '../../facts/ledger/ledger-facts.ts';
import type { Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import type { Action } from '../action.ts';
import { FakeRoot } from '../testing/run-compiled.ts';
import { fileAction } from './file.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

const OWNER = `${userInfo().username}:${execFileSync('id', ['-gn'], { encoding: 'utf8' }).trim()}`;
const goal = (action: Action): Planned<Action> => ({ role: 'goal', action });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('systemctl');
});
afterEach(() => root.remove());

/** Does what a reset does to everything that has changed. */
function giveBack(): void {
  const items = root.ledgerFacts().items.filter((item) => !isAsBefore(item) && item.what !== 'links');
  expect(root.run([goal({ kind: 'given-back', items })])).toMatchObject({ exitCode: 0 });
}

describe('leftovers without data', () => {
  it('go, and a reset makes the empty directories again', () => {
    root.forgetLedger();
    root.standIn('ip', `rmdir "${root.path}/sys/class/net/$3"`);
    const lost = root.at('var', 'lib', 'etcd', 'lost+found');
    mkdirSync(lost, { recursive: true, mode: 0o700 });
    mkdirSync(root.at('sys', 'class', 'net', 'cni0'), { recursive: true });
    const clear = goal({ kind: 'leftovers-cleared', links: ['cni0', 'flannel.1'], directories: [lost] });
    expect(root.run([clear])).toMatchObject({ exitCode: 0 });
    expect([existsSync(lost), existsSync(dirname(lost)), root.calls()]).toEqual([false, true, ['ip link delete cni0']]);
    expect(root.run([clear])).toMatchObject({ exitCode: 0 });
    giveBack();
    expect(statSync(lost).mode & 0o777).toBe(0o700);
  });

  it('stay where a file has come since the plan was made', () => {
    const directory = root.at('var', 'lib', 'etcd', 'lost+found');
    mkdirSync(`${directory}/inode`, { recursive: true });
    execFileSync('touch', [`${directory}/inode/data`]);
    const { exitCode } = root.run([goal({ kind: 'leftovers-cleared', links: [], directories: [directory] })]);
    expect([exitCode === 0, existsSync(`${directory}/inode/data`)]).toEqual([false, true]);
  });
});

describe('the file of a masked unit', () => {
  const UNIT = '[Service]\n';
  const wanted = (path: string) => ({ path, mode: '644', owner: OWNER, content: [{ text: sha256(UNIT) }] });

  it('takes the place of the link, and a reset masks the unit again', () => {
    const path = root.at('etc', 'containerd.service');
    mkdirSync(dirname(path), { recursive: true });
    symlinkSync('/dev/null', path);
    const write = goal(fileAction(wanted(path), { type: 'link', target: '/dev/null', targetSizeBytes: 0 }));
    expect(root.run([write], { [sha256(UNIT)]: UNIT })).toMatchObject({ exitCode: 0 });
    expect(root.read('etc', 'containerd.service')).toBe(UNIT);
    giveBack();
    expect(readlinkSync(path)).toBe('/dev/null');
  });

  it('is not written where the link leads elsewhere by now', () => {
    const path = root.at('containerd.service');
    symlinkSync('/opt/theirs', path);
    const { exitCode } = root.run(
      [goal(fileAction(wanted(path), { type: 'link', target: '/dev/null', targetSizeBytes: 0 }))],
      { [sha256(UNIT)]: UNIT },
    );
    expect([exitCode, readlinkSync(path)]).toEqual([75, '/opt/theirs']);
  });
});
