import { chmodSync, chownSync, existsSync, lstatSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Action } from '../../../actions/action.ts';
import { OWNER, giveBack, put } from '../../../actions/testing/ledger-steps.ts';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';
import { bareHost } from '../../../facts/bare-host.ts';
import type { FileFact } from '../../../facts/host-facts.ts';
import { USER_FILE_LIST } from '../../../facts/machine/user-file-list.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { PLAIN_SYSTEM, type UserFile } from '../../../model/node-system.ts';
import { NodeScoped, type NodeName } from '../../../model/scope.ts';
import { known, unknown } from '../../../plan/fact.ts';
import { toHostId } from '../../../plan/plan.ts';
import { sha256 } from '../../../util/sha256.ts';
import { runDetails } from '../../../util/testing/run-details.ts';
import { DraftBoard } from '../../board/draft-board.ts';
import { means } from '../../board/step-types.ts';
import type { Planning } from '../../planning/planning.ts';
import { decideWhatGoes } from '../../reset/what-goes.ts';
import { userFileActions, userFileSlot } from './user-files.ts';
import { withStepRollback } from '../step-rollback.ts';

/** The bytes, mode and owner of a file, or undefined. */
type State = { readonly text: string; readonly mode: string; readonly owner: string } | undefined;
type Entry = { readonly text: string; readonly isSecret: boolean; readonly mode?: string };
type Event =
  | { readonly is: 'apply'; readonly entry: Entry | undefined; readonly fails: boolean }
  | { readonly is: 'edit'; readonly text: string | undefined; readonly mode: string };

const HOST = toHostId('w-1');
const FAILS = means({ kind: 'sysctl', name: 'none.such', value: '1' });

/** A node with one path. The real planner and the real shell change it. */
class Node {
  readonly root = new FakeRoot();
  readonly path = put(this.root.at('etc/own.conf'), '');
  /** Kinds of actions that a mutant loses. */
  lost: readonly Action['kind'][] = [];

  constructor() {
    rmSync(this.path);
    this.root.moves('/etc/kubewright');
    for (const name of ['systemctl', 'systemd-run']) this.root.standIn(name);
    // Users other than root cannot give a file to root.
    if (process.getuid?.() !== 0) this.root.standIn('chown');
  }

  state(path = this.path): State {
    if (!existsSync(path)) return undefined;
    const { mode, uid, gid } = lstatSync(path);
    return { text: readFileSync(path, 'latin1'), mode: (mode & 0o7777).toString(8), owner: `${uid}:${gid}` };
  }

  edit(text: string | undefined, mode: string): void {
    rmSync(this.path, { force: true });
    if (text === undefined) return;
    writeFileSync(this.path, text, 'latin1');
    chmodSync(this.path, mode);
  }

  apply(entry: Entry | undefined, { fails = false, owner = undefined as string | undefined } = {}) {
    const content = entry?.isSecret === true ? { secret: 'key' } : { text: entry?.text ?? '' };
    const file = { path: this.path, content, mode: entry?.mode, owner } as UserFile;
    const system = new NodeScoped('w-1' as NodeName, { ...PLAIN_SYSTEM, files: entry === undefined ? [] : [file] });
    const context = { node: { name: 'w-1', system } } as unknown as NodeContext;
    const files = { [this.path]: this.#fact(this.path), [USER_FILE_LIST]: this.#fact(this.root.at(USER_FILE_LIST)) };
    const board = new DraftBoard({ hosts: { [HOST]: known({ ...bareHost('w-1'), files }) }, cluster: unknown('') });
    const isContent = (_parts: unknown, digest: string): boolean => digest === sha256(entry?.text ?? '');
    const planning = { board, isContent, release: { images: { pause: 'pause' } } } as unknown as Planning;
    const actions = userFileActions(planning, context).filter(({ action }) => !this.lost.includes(action.kind));
    const guarded = withStepRollback(planning, context, [...actions, ...(fails ? [FAILS] : [])], actions);
    board.add({ id: 'step', title: '', on: { hostId: HOST }, actions: guarded });
    const values = { ...board.texts.all(), [userFileSlot('key').slot]: entry?.text ?? '' };
    const [step] = board.steps();
    return step && this.root.run(step.actions, values);
  }

  reset() {
    const items = decideWhatGoes(this.root.ledgerFacts()).items.filter(({ path }) => path === this.path);
    return this.root.run([giveBack(items)]);
  }

  #fact(path: string): FileFact {
    const state = this.state(path);
    if (state === undefined) return { type: 'absent' };
    const { text, mode } = state;
    const owner = path === this.path ? OWNER : 'root:root';
    return { type: 'file', text, mode, owner, sha256: sha256(readFileSync(path)), sizeBytes: text.length };
  }
}

function withNode(test: (node: Node) => void): void {
  const node = new Node();
  try {
    test(node);
  } finally {
    node.root.remove();
  }
}

/** What a user expects. A text that the entry never had belongs to somebody else, and stays. */
function follow(node: Node, events: readonly Event[], end: 'remove' | 'reset'): void {
  let held: { readonly original: State; readonly texts: Set<string | undefined> } | undefined;
  const givenBack = (now: State): State =>
    held !== undefined && (now === undefined || held.texts.has(now.text)) ? held.original : now;
  for (const event of events) {
    const before = node.state();
    if (event.is === 'edit') {
      node.edit(event.text, event.mode);
      continue;
    }
    const { entry, fails } = event;
    const run = node.apply(entry, { fails });
    expect(run?.exitCode === 0 || run === undefined).toBe(!fails || run === undefined);
    if (fails) expect(node.state()).toEqual(before);
    else if (entry === undefined) {
      expect(node.state()).toEqual(givenBack(before));
      held = undefined;
    } else {
      held ??= { original: before, texts: new Set([before?.text]) };
      if (run !== undefined) held.texts.add(entry.text);
      expect(node.state()?.text).toBe(entry.text);
      expect(node.apply(entry)).toBeUndefined();
    }
  }
  expectEnd(node, end, { original: held?.original, wanted: givenBack(node.state()) });
}

function expectEnd(node: Node, end: 'remove' | 'reset', { original, wanted }: Record<string, State>): void {
  const last = node.state();
  if (end === 'reset') expect(node.reset()).toMatchObject({ exitCode: 0, output: [] });
  else node.apply(undefined);
  // A reset treats the original bytes with another mode as a change of others.
  if (end === 'reset' && last !== undefined && last.text === original?.text) return;
  expect(node.state()).toEqual(wanted);
  expect(readdirSync(node.root.at('etc')).filter((name) => name.startsWith('.'))).toEqual([]);
}

const mode = fc.constantFrom('600', '640', '644');
const entry = fc.record(
  { text: fc.constantFrom('a', 'b'), isSecret: fc.boolean(), mode },
  { requiredKeys: ['text', 'isSecret'] },
);
const event: fc.Arbitrary<Event> = fc.oneof(
  fc.record({ is: fc.constant('apply' as const), entry, fails: fc.constantFrom(false, false, true) }),
  fc.record({
    is: fc.constant('apply' as const),
    entry: fc.constant(undefined),
    fails: fc.constantFrom(false, false, true),
  }),
  fc.record({ is: fc.constant('edit' as const), text: fc.constantFrom('a', 'theirs', 'caf\u00e9', undefined), mode }),
);

const comesBack = (lost: Node['lost']) =>
  fc.property(fc.array(event, { minLength: 4, maxLength: 7 }), fc.constantFrom('remove', 'reset'), (events, end) =>
    withNode((node) => follow(Object.assign(node, { lost }), events, end)),
  );

describe("the user's file", { timeout: 240_000 }, () => {
  it('comes back as it was, after any entries, failures and edits', async () => {
    await expect(fc.assert(comesBack([]), { numRuns: 25 })).resolves.toBeUndefined();
  });

  it('does not if a mutant keeps no copy', async () => {
    expect((await runDetails(comesBack(['file-recorded']), { numRuns: 25, endOnFailure: true })).failed).toBe(true);
  });

  const plain = { text: 'ours', isSecret: false };
  it.each([false, true])('of a package survives a second entry. The first one failed: %s', (fails) =>
    withNode((node) => {
      node.apply(plain, { fails });
      node.apply(undefined);
      expect(node.root.ledger().filter(({ path }) => path === node.path)).toEqual([]);
      node.edit('package', '640');
      node.apply(plain);
      node.apply(undefined);
      expect(node.state()).toMatchObject({ text: 'package', mode: '640' });
    }),
  );

  it('survives the record of a removed entry that kubewright 0.3.0 has left', () =>
    withNode((node) => {
      const line =
        `{"path":"${node.path}","what":"file","sha256":"${sha256('ours')}",` +
        '"existed":false,"backup":"","was":"","run":"r"}\n';
      writeFileSync(node.root.at('state/ledger.jsonl'), line);
      node.edit('ours', '640');
      node.apply(plain);
      node.apply(undefined);
      expect(node.state()).toMatchObject({ text: 'ours', mode: '640' });
    }));

  it.each([
    ['a text', false, '600', '600'],
    ['a secret', true, '640', '640'],
    ['a secret', true, '644', '600'],
  ])('keeps its mode and owner for %s (secret: %s): %s gives %s', (_what, isSecret, before, after) =>
    withNode((node) => {
      node.edit('theirs', before);
      // No user has this number.
      if (process.getuid?.() === 0) chownSync(node.path, 54_321, 54_321);
      const original = node.state()!;
      node.apply({ text: 'ours', isSecret });
      expect(node.state()).toEqual({ text: 'ours', mode: after, owner: original.owner });
      node.apply(undefined);
      expect(node.state()).toEqual(original);
    }),
  );

  it('leaves no secret behind if its owner is unknown', () =>
    withNode((node) => {
      node.root.standIn('chown', '[ "$1" != nobody-here:nobody-here ]');
      expect(node.apply({ text: 'hunter2', isSecret: true }, { owner: 'nobody-here:nobody-here' })?.exitCode).toBe(1);
      expect(readdirSync(node.root.at('etc')).filter((name) => name.includes('own.conf'))).toEqual([]);
    }));
});
