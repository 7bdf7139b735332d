import { describe, expect, it } from 'vitest';
import { AppError } from '../errors/app-error.ts';
import { slotId } from '../plan/plan.ts';
import { fakeStep, type FakeStep } from './testing/fake-world.ts';
import { after, doing, token, secret, tryRun } from './testing/try-run.ts';

describe('slots', () => {
  const make = fakeStep('make', { provides: [token.slot], actions: doing({ provides: { token: secret } }) });
  const leak = (fails: boolean): FakeStep =>
    fakeStep('leak', {
      needs: after('make'),
      actions: doing({
        fails,
        says: (outputs) => [
          `token ${Buffer.from(outputs.bytes(token)).toString()}`,
          `base64 ${Buffer.from(`x${secret}y`).toString('base64')}`,
        ],
      }),
    });

  it('gives values to later steps, redacts them everywhere, and zeroes them', async () => {
    const outcome = await tryRun({ steps: [make, leak(true)], slots: [token] });
    expect(outcome.events.flatMap((event) => (event.type === 'action.output' ? [event.line] : [])))
      .toMatchInlineSnapshot(`
      [
        "token [redacted]",
        "base64 eG[redacted]eQ==",
      ]
    `);
    expect(JSON.stringify([outcome.events, outcome.result])).not.toContain(secret);
    expect(outcome.result.failed[0]?.error.details[0]).toBe('token [redacted]');
    expect(outcome.world.provided.every((bytes) => bytes.every((byte) => byte === 0))).toBe(true);
  });

  it('redacts parts of a templated secret in output and errors, and keeps the names of steps', async () => {
    const actions = doing({ fails: true, says: () => ["unknown anchor 'shop9xyz' referenced"] });
    const given = new Map([[slotId('templated/shop/0'), Buffer.from('*shop9xyz')]]);
    const { events, result } = await tryRun({ steps: [fakeStep('shop', { actions })], given });
    expect(JSON.stringify(events)).not.toContain('9xyz');
    expect(events).toContainEqual(expect.objectContaining({ type: 'action.output', step: 'shop' }));
    expect(result.failed[0]?.error.details).toEqual(['unknown anchor [redacted] referenced']);
  });

  it.each([
    ['bad line: 2 MD5 hunter two', 'bad line: [redacted] [redacted] [redacted] [redacted]'],
    ['unknown pin "4711" in line 3', 'unknown pin [redacted] in line 3'],
    ['cannot parse `correct...`', 'cannot parse [redacted]'],
    ['exit code 1, pid 147110', 'exit code 1, pid 147110'],
  ])('redacts the parts of a secret file that a unit quotes: %s', async (line, shown) => {
    const given = new Map([[slotId('user-file/1'), Buffer.from('1 MD5 correcthorse\n2 MD5 hunter two\nkey=4711\n')]]);
    const steps = [fakeStep('files', { actions: doing({ fails: true, says: () => [line] }) })];
    const { events, result } = await tryRun({ steps, given });
    expect(events).toContainEqual(expect.objectContaining({ type: 'action.output', line: shown }));
    expect(result.failed[0]?.error.details).toEqual([shown]);
  });

  it('redacts a line of a secret file in the cause of a failure', async () => {
    const given = new Map([[slotId('user-file/1'), Buffer.from('A=1\nB=hunter2\n')]]);
    const cause = new AppError('step-failed', 'it ends: B=hunter2', { found: { code: 'kubelet-flags', node: 'n-1' } });
    const steps = [fakeStep('files', { actions: doing({ fails: true }) })];
    const { result } = await tryRun({ steps, given, explain: () => Promise.resolve(cause) });
    expect(result.failed[0]?.error.message).toBe('it ends: [redacted]');
  });

  it('keeps the ID of a step if a Secret has the same word, such as the name of a user', async () => {
    const actions = doing({ says: () => ['user postgres'] });
    const given = new Map([[slotId('templated/postgres/0'), Buffer.from('postgres')]]);
    const { events } = await tryRun({ steps: [fakeStep('addon-postgres', { actions })], given });
    expect(events).toContainEqual(expect.objectContaining({ step: 'addon-postgres', line: 'user [redacted]' }));
  });

  it('never zeroes what a step that was left may still be sending', async () => {
    const outcome = await tryRun({ steps: [make, leak(false)], slots: [token], abortAtMs: 1500, hardAtMs: 1600 });
    expect(outcome.world.provided.map((bytes) => Buffer.from(bytes).toString())).toEqual([secret]);
  });

  it('hands on, redacts and zeroes what the run brings along, before any step has ended', async () => {
    const bytes = new TextEncoder().encode(secret);
    const outcome = await tryRun({
      steps: [{ ...leak(false), needs: [] }],
      slots: [token],
      given: new Map([[token.slot, bytes]]),
    });
    expect(outcome.events.flatMap((event) => (event.type === 'action.output' ? [event.line] : []))[0]).toBe(
      'token [redacted]',
    );
    expect(JSON.stringify([outcome.events, outcome.result])).not.toContain(secret);
    expect(bytes.every((byte) => byte === 0)).toBe(true);
  });

  it('shows what the plan says is public', async () => {
    const outcome = await tryRun({ steps: [make, leak(false)], slots: [{ ...token, secret: false }] });
    expect(JSON.stringify(outcome.events)).toContain(secret);
  });

  it('takes a slot of which the plan says nothing for secret', async () => {
    const outcome = await tryRun({ steps: [make, leak(false)] });
    expect(JSON.stringify(outcome.events)).not.toContain(secret);
  });
});
