import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { isAsBefore, isChangedByOthers, type LedgerItem } from '../facts/ledger/ledger-facts.ts';
import type { Planned } from '../plan/plan.ts';
import { decideWhatGoes } from '../planners/reset/what-goes.ts';
import { goal } from '../planners/board/step-types.ts';
import { sha256 } from '../util/sha256.ts';
import type { Action } from './action.ts';
import { DRIFTED_EXIT } from './kind.ts';
import { OURS, OWNER, giveBack, hostForTest, itemAt, put, values, write } from './testing/ledger-steps.ts';
import type { FakeRoot } from './testing/run-compiled.ts';
import { ETCD_DATA } from '../facts/kubernetes-paths.ts';

// Starts programs and tests many cases, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => void (root = hostForTest()));

describe('giving a machine back', () => {
  const link: Planned<Action> = goal({
    kind: 'program',
    path: '',
    version: '1',
    blob: { artifact: 'x', sha256: 'beef', sizeBytes: 4 },
  });

  it('restores bytes, modes and links, removes new files, and leaves nothing to do', () => {
    const theirs = put(root.at('etc', 'theirs'), 'theirs');
    chmodSync(theirs, 0o640);
    const program = root.at('bin', 'kubectl');
    mkdirSync(root.at('etc', 'dir'), { recursive: true });
    symlinkSync('/opt/kubectl', program);
    put(root.at('state', 'blobs', 'beef'), 'ELF!');
    const made = root.at('etc', 'made', 'deep', 'file');
    root.run([write(theirs), write(made), { ...link, action: { ...link.action, path: program } as Action }], values);
    expect(readlinkSync(program)).toBe(root.at('store', 'beef', 'kubectl'));
    const { items } = root.ledgerFacts();
    const going = items.filter((item) => !isAsBefore(item) && !item.path.startsWith(root.at('store')));
    expect(root.run([giveBack(going)])).toMatchObject({ exitCode: 0 });
    expect([
      readFileSync(theirs, 'utf8'),
      statSync(theirs).mode & 0o777,
      readlinkSync(program),
      existsSync(root.at('etc', 'made')),
    ]).toEqual(['theirs', 0o640, '/opt/kubectl', false]);
    expect(
      root.ledgerFacts().items.filter((item) => !isAsBefore(item) && !item.path.startsWith(root.at('store'))),
    ).toEqual([]);
  });

  it.each<readonly [what: string, action: (items: readonly LedgerItem[]) => Planned<Action>]>([
    ['given back', giveBack],
    ['stopped', (items) => goal({ kind: 'node-stopped', units: ['kubelet.service'], items, others: [] })],
  ])('fails if a file differs from the plan, and nothing is %s', (_what, action) => {
    root.hidesProcesses();
    const [first, last] = [root.at('etc', 'a'), root.at('etc', 'z')];
    root.run([write(first), write(last)], values);
    const { items } = root.ledgerFacts();
    writeFileSync(last, 'somebody was here');
    const run = root.run([action(items.filter(({ what }) => what === 'file'))]);
    expect([run.exitCode, run.output]).toEqual([DRIFTED_EXIT, [expect.stringContaining(`${last}: expected`)]]);
    expect([readFileSync(first, 'utf8'), readFileSync(last, 'utf8'), existsSync(root.at('calls'))]).toEqual([
      OURS,
      'somebody was here',
      false,
    ]);
  });

  it('fails if a file changes while the units are disabled', () => {
    const path = root.at('etc', 'a');
    root.run([write(path)], values);
    const unit: LedgerItem = {
      path: 'ours.service',
      what: 'unit',
      existed: true,
      backup: '',
      was: 'disabled inactive',
      written: [],
      now: 'enabled inactive',
      digest: '',
    };
    const items = [unit, itemAt(root.ledgerFacts(), path)];
    root.standIn('systemctl', `echo theirs > ${path}`);
    expect(root.run([giveBack(items)]).exitCode).toBe(DRIFTED_EXIT);
    expect(readFileSync(path, 'utf8')).toBe('theirs\n');
  });

  it('fails if a file has become a link to the same bytes', () => {
    const path = root.at('etc', 'a');
    root.run([write(path)], values);
    const items = [itemAt(root.ledgerFacts(), path)];
    rmSync(path);
    symlinkSync(put(root.at('etc', 'b'), OURS), path);
    expect(root.run([giveBack(items)]).exitCode).toBe(DRIFTED_EXIT);
    expect(itemAt(root.ledgerFacts(), path)).toMatchObject({ now: `link ${root.at('etc', 'b')}`, digest: '' });
  });

  it.each(['a b', 'a\\b', "it's $HOME *", 'a|b'])(
    'removes a file with the name %j, and keeps the digests of files apart',
    (name) => {
      const [odd, other] = [root.at('etc', name), root.at('etc', 'a')];
      root.run([write(odd), write(other)], values);
      writeFileSync(other, 'theirs');
      const facts = root.ledgerFacts();
      expect([itemAt(facts, odd), itemAt(facts, other)]).toMatchObject(
        [OURS, 'theirs'].map((text) => ({ now: `file 600 ${OWNER}`, digest: sha256(text) })),
      );
      expect(root.run([giveBack([itemAt(facts, odd)])]).exitCode).toBe(0);
      expect(readdirSync(root.at('etc'))).toEqual(['a']);
    },
  );

  it('restores a kernel setting only if its module is loaded', () => {
    const [there, gone] = [put(root.at('proc/sys/net/there'), '0'), put(root.at('proc/sys/net/bridge/gone'), '0')];
    const set = (path: string) =>
      goal({ kind: 'sysctl', name: path.slice(root.at('proc/sys/').length).replaceAll('/', '.'), value: '1' });
    root.run([set(there), set(gone)]);
    const { items } = root.ledgerFacts();
    expect(items.map(({ was, now }) => [was, now])).toEqual([
      ['0', '1'],
      ['0', '1'],
    ]);
    rmSync(root.at('proc/sys/net/bridge'), { recursive: true });
    expect(itemAt(root.ledgerFacts(), gone)).toMatchObject({ now: 'absent' });
    expect(isAsBefore(itemAt(root.ledgerFacts(), gone))).toBe(true);
    expect(
      root.run([giveBack(items.map((item) => ({ ...item, path: item.path.slice(root.path.length) })))]).exitCode,
    ).toBe(0);
    expect([readFileSync(there, 'utf8').trim(), existsSync(gone)]).toEqual(['0', false]);
  });

  it('deletes its secret in a file of other software, which has no copy to restore', () => {
    const path = put(root.at('certs.d', 'hosts.toml'), 'old login');
    chmodSync(path, 0o600);
    const login = { slot: 'login' as never, type: 'text', secret: true, shown: 'login' } as const;
    root.run(
      [
        goal({
          kind: 'file',
          path,
          mode: '600',
          owner: OWNER,
          content: [login],
          was: { hidden: true, isAsWanted: false },
        }),
      ],
      { login: 'ours' },
    );
    const facts = root.ledgerFacts();
    const { items, copies } = decideWhatGoes(facts);
    expect([items.some((item) => item.path === path), copies]).toEqual([false, [path]]);
    // Ledgers of earlier versions do not show whose the content is.
    const earlier = decideWhatGoes({ ...facts, items: facts.items.map((item) => ({ ...item, written: [] })) });
    expect([earlier.copies, earlier.stays[0]]).toEqual([
      [],
      expect.stringContaining(`changed without a copy: ${path} (`),
    ]);
  });

  it('removes an unchanged secret, names a changed one, and shows the contents of neither', () => {
    const [kept, changed] = [root.at('certs.d', 'a.toml'), root.at('certs.d', 'b.toml')];
    const login = { slot: 'login' as never, type: 'text', secret: true, shown: 'login' } as const;
    const place = (path: string) =>
      goal({
        kind: 'file',
        path,
        mode: '600',
        owner: OWNER,
        content: [login],
        was: { hidden: true, isAsWanted: false },
      });
    root.run([place(kept), place(changed)], { login: 'OURS' });
    writeFileSync(changed, 'THEIRS');
    const { items, stays } = decideWhatGoes(root.ledgerFacts());
    expect([items.flatMap(({ path, what }) => (what === 'secret' ? [path] : [])), stays[0]]).toEqual([
      [kept],
      `changed later by other software: ${changed} (kubewright leaves them as they are)`,
    ]);
    expect(JSON.stringify([root.read('state', 'ledger.jsonl'), items])).not.toMatch(
      new RegExp(`OURS|THEIRS|${sha256('OURS')}|${sha256('THEIRS')}`),
    );
    writeFileSync(kept, 'THEIRS');
    const late = root.run([giveBack(items)]);
    expect([late.exitCode, late.output, readFileSync(kept, 'utf8')]).toEqual([
      DRIFTED_EXIT,
      [`${kept} has changed since kubewright made the plan`],
      'THEIRS',
    ]);
    writeFileSync(kept, 'OURS');
    expect(root.run([giveBack(items)]).exitCode).toBe(0);
    expect([existsSync(kept), readFileSync(changed, 'utf8')]).toEqual([false, 'THEIRS']);
  });

  it('keeps the original of a file that other software has changed, also after a second reset', () => {
    const path = put(root.at('etc', 'a'), 'theirs');
    root.run([write(path)], values);
    writeFileSync(path, 'somebody was here');
    const { stays, keeps } = decideWhatGoes(root.ledgerFacts());
    expect([keeps, stays[0]]).toEqual([
      [sha256('theirs')],
      `changed later by other software: ${path} (kubewright leaves it as it is. ` +
        `The earlier version: /var/lib/kubewright/kept/${sha256('theirs')})`,
    ]);
    root.standIn(
      'sync',
      `[ ! -e ${root.at('state', 'backup')} ] || echo 'before the copies go' >> ${root.at('calls')}`,
    );
    const close = (names: readonly string[]) =>
      root.run([goal({ kind: 'ledger-closed', stays, keeps: names })]).exitCode;
    expect([close(keeps), close(keeps), close([])]).toEqual([0, 0, 0]);
    expect(root.read('state', 'kept', sha256('theirs'))).toBe('theirs');
    expect([
      statSync(root.at('state', 'kept')).mode & 0o777,
      existsSync(root.at('state', 'backup')),
      root.calls()[1],
    ]).toEqual([0o700, false, 'before the copies go']);
  });

  it('leaves a file that other software has changed, and reports it', () => {
    const path = root.at('etc', 'a');
    root.run([write(path)], values);
    writeFileSync(path, 'somebody was here');
    const facts = root.ledgerFacts();
    expect(isChangedByOthers(itemAt(facts, path))).toBe(true);
    const { items, stays } = decideWhatGoes(facts);
    expect(items.map((item) => item.path)).not.toContain(path);
    expect(stays[0]).toBe(`changed later by other software: ${path} (kubewright leaves them as they are)`);
  });

  it('does not restore a removed file that somebody has written again', () => {
    const path = put(root.at('etc', 'a'), 'theirs');
    root.run([goal({ kind: 'absent', path, because: 'it must go', secret: false })]);
    const { items } = decideWhatGoes(root.ledgerFacts());
    expect(items.map((item) => item.path)).toContain(path);
    writeFileSync(path, 'theirs again');
    expect(decideWhatGoes(root.ledgerFacts())).toMatchObject({ items: [], keeps: [sha256('theirs')] });
  });

  it('removes only empty directories', () => {
    const path = root.at('etc', 'made', 'file');
    root.run([write(path)], values);
    put(root.at('etc', 'made', 'theirs'), 'x');
    expect(root.run([giveBack(root.ledgerFacts().items)]).exitCode).toBe(0);
    expect([existsSync(path), existsSync(root.at('etc', 'made', 'theirs'))]).toEqual([false, true]);
  });

  it('empties trees that were empty, and removes new ones', () => {
    const [empty, absent] = [root.at('var', 'empty'), root.at('var', 'absent')];
    for (const tree of [empty, absent]) put(`${tree}/pods/x/y`, 'data');
    chmodSync(empty, 0o700);
    const tree = (path: string, fields: Partial<LedgerItem>): LedgerItem => ({
      path,
      what: 'tree',
      existed: false,
      backup: '',
      was: '',
      written: [],
      now: '3',
      digest: '',
      ...fields,
    });
    expect(
      root.run([giveBack([tree(empty, { existed: true, was: `0 755 ${OWNER}` }), tree(absent, {})])]).exitCode,
    ).toBe(0);
    expect([existsSync(`${empty}/pods`), statSync(empty).mode & 0o777, existsSync(absent)]).toEqual([
      false,
      0o755,
      false,
    ]);
  });

  it.each(['directory', 'link'])('gives an empty %s back, after etcd had another folder', (type) => {
    root.forgetLedger();
    const [usual, folder] = [root.at(ETCD_DATA), root.at('data')];
    for (const path of [root.at('var/lib'), folder]) mkdirSync(path, { recursive: true, mode: 0o700 });
    if (type === 'link') symlinkSync(folder, usual);
    else mkdirSync(usual, 0o700);
    expect(root.run([goal({ kind: 'etcd-folder', folder, hasMember: false })])).toMatchObject({ exitCode: 0 });
    const item = (): LedgerItem => itemAt(root.ledgerFacts(), usual);
    expect(isAsBefore(item())).toBe(type === 'link');
    put(`${folder}/member/db`, 'data');
    expect(root.run([giveBack([item()])])).toMatchObject({ exitCode: 0 });
    expect(lstatSync(usual).isSymbolicLink()).toBe(type === 'link');
    expect([readdirSync(folder), isAsBefore(item())]).toEqual([[], true]);
  });

  it('disables kubewright’s units before it removes their files, and restarts other units', () => {
    root.standIn('systemctl');
    const unit = (path: string, was: string): LedgerItem => ({
      path,
      what: 'unit',
      existed: true,
      backup: '',
      was,
      written: [],
      now: 'enabled inactive',
      digest: '',
    });
    const path = put(root.at('ours.service'), OURS);
    const file: LedgerItem = {
      path,
      what: 'file',
      existed: false,
      backup: '',
      was: '',
      written: [sha256(OURS)],
      now: `file 644 ${OWNER}`,
      digest: sha256(OURS),
    };
    root.standIn('rm', 'exec /bin/rm "$@"');
    root.run([giveBack([file, unit('ours.service', 'disabled inactive'), unit('theirs.service', 'enabled active')])]);
    const calls = root.calls().map((call) => call.replace(root.path, ''));
    expect(calls).toEqual([
      'systemctl --no-reload disable -q ours.service',
      'rm -f -- /ours.service',
      'systemctl daemon-reload',
      'systemctl enable -q theirs.service',
      'systemctl restart theirs.service',
    ]);
  });
});
