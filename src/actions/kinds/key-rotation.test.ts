import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PLAIN_TEXT, encryptionConfig, encryptionKeysIn } from '../../model/encryption-config.ts';
import { parseReported } from '../../model/reported.ts';
import { slotId, type Planned, type Slot } from '../../plan/plan.ts';
import type { Action } from '../action.ts';
import { DRIFTED_EXIT } from '../kind.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
});
afterEach(() => root.remove());

const means = (action: Action): Planned<Action> => ({ role: 'means', action });
const slot: Slot<'text'> = { slot: slotId('encryption-key'), type: 'text', secret: true, shown: 'the new key' };
const OLD = { name: 'key-0a1b2c3d', secret: `${'aZ9+/'.repeat(8)}AAA=` };
const NEXT = { name: 'key-4e5f6071', secret: `${'bY8/+'.repeat(8)}BBB=` };

describe('the keys of a control plane', () => {
  const path = (): string => root.at('encryption.json');
  const hold = (...keys: readonly (typeof OLD)[]): void => writeFileSync(path(), encryptionConfig(keys));
  const give = (keys: readonly string[], isGiven = false) =>
    root.run(
      [means({ kind: 'encryption-keys', path: path(), keys, ...(isGiven && { given: { name: NEXT.name, slot } }) })],
      { [slot.slot]: NEXT.secret },
    );

  it('change in three rounds, of which only the first needs the new key', () => {
    hold(OLD);
    const rounds = [
      { keys: [OLD, NEXT], isGiven: true },
      { keys: [NEXT, OLD], isGiven: false },
      { keys: [NEXT], isGiven: false },
    ];
    for (const { keys, isGiven } of rounds) {
      expect(
        give(
          keys.map(({ name }) => name),
          isGiven,
        ),
      ).toMatchObject({ exitCode: 0, output: [] });
      expect(encryptionKeysIn(readFileSync(path(), 'utf8'))).toEqual(keys);
      expect(statSync(path()).mode & 0o777).toBe(0o600);
    }
  });

  it('begin with plain text in a cluster that adopts encryption', () => {
    const secretbox = { secretbox: { keys: [NEXT] } };
    const rounds = [
      { keys: [PLAIN_TEXT], providers: [{ identity: {} }] },
      { keys: [PLAIN_TEXT, NEXT.name], providers: [{ identity: {} }, secretbox] },
      { keys: [NEXT.name, PLAIN_TEXT], providers: [secretbox, { identity: {} }] },
      { keys: [NEXT.name], providers: [secretbox] },
    ];
    for (const [round, { keys, providers }] of rounds.entries()) {
      expect(give(keys, round === 1)).toMatchObject({ exitCode: 0, output: [] });
      expect(JSON.parse(readFileSync(path(), 'utf8'))).toMatchObject({
        resources: [{ resources: ['secrets'], providers }],
      });
      expect(encryptionKeysIn(readFileSync(path(), 'utf8'))?.map(({ name }) => name)).toEqual(keys);
    }
  });

  it('stay as they are where one is missing', () => {
    hold(OLD);
    expect(give([NEXT.name, OLD.name])).toMatchObject({ exitCode: DRIFTED_EXIT, output: [`${path()} lacks a key`] });
    expect(encryptionKeysIn(readFileSync(path(), 'utf8'))).toEqual([OLD]);
  });

  it('are made new, or read from the control plane that has them', () => {
    hold(OLD, NEXT);
    const valueOf = (from?: string): string => {
      const { markers } = root.run([
        means({ kind: 'encryption-secret', key: NEXT.name, slot, ...(from !== undefined && { from }) }),
      ]);
      return markers
        .flatMap((marker) => (marker.type === 'slot' ? [Buffer.from(marker.base64, 'base64').toString()] : []))
        .join();
    };
    expect(valueOf(path())).toBe(NEXT.secret);
    const made = valueOf();
    expect(parseReported('encryption-secret', made)).toBe(made);
    expect(valueOf()).not.toBe(made);
  });
});

describe('Secrets that another key has encrypted', () => {
  const by = ({ name }: typeof OLD): string => `k8s:enc:secretbox:v1:${name}:`;
  const store = (secrets: Readonly<Record<string, string>>): void =>
    writeFileSync(
      root.at('etcd'),
      Object.entries(secrets)
        .map((entry) => `${entry.join(' ')}\n`)
        .join(''),
    );
  const stored = (): readonly string[] => [
    ...new Set(
      root
        .read('etcd')
        .trim()
        .split('\n')
        .map((line) => line.split(' ')[1] ?? ''),
    ),
  ];
  const run = () => root.run([means({ kind: 'secrets-encrypted', key: NEXT.name })]);

  /**
   * An etcdctl that shows the lines of a file in pages, and a kubectl that encrypts what it patches.
   * It does not encrypt `default/stuck`, and does not find `default/gone`.
   */
  beforeEach(() => {
    root.standIn('sleep');
    root.standIn(
      'etcdctl',
      `eval "from=\\\${$(($# - 1))}"; limit=$(printf '%s\\n' "$@" | sed -n 's/^--limit=//p')
awk -v from="$from" '("/registry/secrets/" $1) >= from' ${root.at('etcd')} \
| head -n "$limit" | while read -r name value; do
  printf '"Key" : "/registry/secrets/%s"\\n"Version" : 1\\n"Value" : "%s\\\\x00\\\\n\\\\"Key"\\n' "$name" "$value"
done`,
    );
    root.standIn(
      'kubectl',
      `sed 's/.*"namespace":"\\([^"]*\\)","name":"\\([^"]*\\)".*/\\1\\/\\2/' > ${root.at('named')}
echo 'Error from server (NotFound): secrets "gone" not found' >&2
awk 'FNR == NR { named[$1]; next } $1 == "default/gone" { next } ($1 in named) \
&& $1 != "default/stuck" { $2 = "${by(NEXT)}" } 1' ${root.at('named')} ${root.at('etcd')} > ${root.at('next')}
mv ${root.at('next')} ${root.at('etcd')}; exit 1`,
    );
  });

  it('are written again, in pages, though some end meanwhile', () => {
    const names = Array.from({ length: 450 }, (_, index) => `default/s-${1000 + index}`);
    store({
      'default/gone': by(OLD),
      ...Object.fromEntries(names.map((name) => [name, by(OLD)])),
      'kube-system/plain': 'k8s',
    });
    expect(run()).toMatchObject({ exitCode: 0, output: [] });
    expect(stored()).toEqual([by(NEXT)]);
    expect(root.calls().filter((call) => call.startsWith('kubectl'))).toHaveLength(5);
  });

  it.each([
    ['echo secret/a', 0, 'kubewright: waiting for the Secrets: 4 of 450 are written'],
    [':', 1, 'timed out waiting for: the Secrets: 0 of 450 are written'],
  ])('take as long as they need, unless none is written (%s)', (answer, exitCode, line) => {
    store(Object.fromEntries(Array.from({ length: 450 }, (_, index) => [`default/s-${1000 + index}`, by(OLD)])));
    root.standIn('kubectl', `${root.read('bin', 'kubectl').split('\n').slice(2).join('\n').replace('exit 1', answer)}`);
    root.standIn('date', `echo $((200 * $(grep -c ^kubectl ${root.at('calls')})))`);
    expect(run()).toMatchObject({ exitCode, output: expect.arrayContaining([line]) as unknown });
  });

  it('are left alone where there are none', () => {
    store({ 'default/a': by(NEXT) });
    expect(run().exitCode).toBe(0);
    expect(root.calls().filter((call) => call.startsWith('kubectl'))).toEqual([]);
  });

  it('end the step with their names where they cannot be written', () => {
    store({ 'default/a': by(OLD), 'default/stuck': by(OLD) });
    const { exitCode, output } = run();
    expect(exitCode).toBe(1);
    expect(output.at(-1)).toContain('default/stuck');
  });

  it('are not taken for none where etcd does not answer', () => {
    root.standIn('etcdctl', 'exit 1');
    expect(run()).toMatchObject({ exitCode: 1, output: ['etcd could not be read'] });
  });
});
