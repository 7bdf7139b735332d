import { stripVTControlCharacters } from 'node:util';
import { expect, it } from 'vitest';
import type { EventFields } from '../contract/event.ts';
import { showProgress, type ProgressOptions } from './progress.ts';

type Body<T> = T extends unknown ? Omit<T, 'seq' | 'time'> : never;

const start = Date.parse('2026-01-01T00:00:00.000Z');
const prepare = { step: 'cp-1/prepare', title: 'Prepare the machine', node: 'cp-1' };
const join = { step: 'worker-1/join', title: 'Join the worker', node: 'worker-1' };

function eventsOf(...timed: readonly (readonly [number, Body<EventFields>])[]): readonly EventFields[] {
  return timed.map(([atMs, body], index) => ({ seq: index + 1, time: new Date(start + atMs).toISOString(), ...body }));
}

const events = eventsOf(
  [0, { type: 'run.started', runId: 'r', steps: 3 }],
  [0, { type: 'step.started', ...prepare }],
  [0, { type: 'step.waiting', ...join, why: 'the API does not answer' }],
  [900, { type: 'transfer.progressed', ...prepare, sentBytes: 30_000_000, totalBytes: 90_000_000 }],
  [2000, { type: 'action.started', ...prepare, action: 0, what: 'install packages', mostMs: 300_000 }],
  [2000, { type: 'action.output', ...prepare, action: 0, line: '\u001B[31munpacking\u001B[0m' }],
  [12_000, { type: 'step.finished', ...prepare, durationMs: 12_000 }],
  [13_000, { type: 'step.started', ...join }],
  [
    75_000,
    {
      type: 'step.failed',
      ...join,
      code: 'step-failed',
      message: 'kubeadm join ended with exit code 1',
      hint: 'mend the cause',
      details: Array.from({ length: 22 }, (_, index) => `line ${index}`),
    },
  ],
  [
    75_000,
    {
      type: 'step.skipped',
      step: 'proof',
      title: 'Prove identity',
      because: 'worker-1/join failed',
      failed: 'worker-1/join',
    },
  ],
  [75_000, { type: 'run.finished', result: 'failed', stepsRun: 2, durationMs: 75_000 }],
);

interface Shown {
  readonly writes: string[];
  readonly tick: (atMs: number) => void;
  readonly options: ProgressOptions;
}

function screen(
  fields: { readonly isTTY?: boolean; readonly columns?: number; readonly rows?: number },
  env: Record<string, string> = { NO_COLOR: '1' },
): Shown {
  const writes: string[] = [];
  let nowMs = start;
  let redraw: () => void = () => undefined;
  const repeat = (draw: () => void): (() => void) => {
    redraw = draw;
    return () => (redraw = () => undefined);
  };
  const tick = (atMs: number): void => {
    nowMs = start + atMs;
    redraw();
  };
  return {
    writes,
    tick,
    options: {
      stream: { ...fields, write: (text: string) => writes.push(text) },
      format: 'text',
      env,
      now: () => nowMs,
      repeat,
    },
  };
}

const ESCAPE = '\u001B';
const CLEAR = new RegExp(String.raw`^${ESCAPE}\[(\d+)A${ESCAPE}\[0J`);
const CURSOR = new RegExp(String.raw`${ESCAPE}\[\?25[lh]`, 'g');

/** The content of the screen, after all movements of the cursor. */
function onScreen(writes: readonly string[]): readonly string[] {
  let lines: string[] = [];
  for (const write of writes) {
    const match = CLEAR.exec(write);
    if (match) lines = lines.slice(0, lines.length - Number(match[1]));
    const text = write.slice(match?.[0].length ?? 0).replaceAll(CURSOR, '');
    lines.push(...text.split('\n').slice(0, -1));
  }
  return lines;
}

it('writes plain lines without a terminal', () => {
  const { writes, options } = screen({});
  const progress = showProgress(options);
  for (const event of events) progress.accept(event);
  progress.end();
  expect(writes.join('')).toMatchInlineSnapshot(`
    "started cp-1  Prepare the machine
    waiting worker-1  Join the worker  the API does not answer
    done    cp-1  Prepare the machine  12s
    started worker-1  Join the worker
    failed  worker-1  Join the worker  [step-failed]
            kubeadm join ended with exit code 1
            (2 lines before these not shown)
              line 2
              line 3
              line 4
              line 5
              line 6
              line 7
              line 8
              line 9
              line 10
              line 11
              line 12
              line 13
              line 14
              line 15
              line 16
              line 17
              line 18
              line 19
              line 20
              line 21
            next: mend the cause
    skipped Prove identity  worker-1/join failed
    failed: 2 steps in 1m 15s
    "
  `);
});

it.each([false, true])('says in one line for each reason how many steps it has skipped; terminal: %s', (isTTY) => {
  const { writes, options } = screen({ isTTY });
  const progress = showProgress(options);
  const [skipped, finished] = [events.find(({ type }) => type === 'step.skipped')!, events.at(-1)!];
  for (let index = 0; index < 37; index += 1) progress.accept({ ...skipped, step: `${index}` } as typeof skipped);
  progress.accept({ ...skipped, because: 'cp-1/prepare failed' } as typeof skipped);
  progress.accept(finished);
  expect(writes.join('').match(/skipped.*/g)).toEqual([
    'skipped 37 steps  worker-1/join failed',
    'skipped Prove identity  cp-1/prepare failed',
  ]);
});

it('names an action in a log once it has been silent for ten seconds', () => {
  const { writes, options, tick } = screen({});
  const progress = showProgress(options);
  const own = { step: 'w-2/drain', title: 'Drain', node: 'w-2' };
  const timed = eventsOf(
    [0, { type: 'action.started', ...prepare, action: 0, what: 'install packages', mostMs: 300_000 }],
    [0, { type: 'action.started', ...join, action: 0, what: 'write a file' }],
    [0, { type: 'action.started', ...own, action: 0, what: 'drain w-2' }],
    [1000, { type: 'action.output', ...prepare, action: 0, line: 'unpacking' }],
    [1000, { type: 'action.finished', ...join, action: 0 }],
    [1000, { type: 'action.output', ...own, action: 0, line: 'kubewright: waiting for pod web/a' }],
  );
  for (const event of timed) progress.accept(event);
  tick(9000);
  expect(writes).toEqual(['waiting w-2  Drain  pod web/a\n']);
  tick(10_000);
  tick(30_000);
  expect(writes.slice(1)).toEqual(['running cp-1  Prepare the machine  install packages (up to 5m 00s)\n']);
});

it('says the cause of a failure and what to do about it before the output', () => {
  const { writes, options } = screen({});
  const cause = { code: 'disk-full', node: 'worker-1' };
  const details = ['import 5 images: exit code 1 on worker-1', 'no space left on device'];
  const failed = {
    type: 'step.failed',
    ...join,
    code: 'step-failed',
    message: 'the disk at /var of worker-1 is full',
    hint: 'free space there',
    details,
    cause,
  } as const;
  for (const event of eventsOf([0, failed])) showProgress(options).accept(event);
  expect(writes.join('')).toMatchInlineSnapshot(`
    "failed  worker-1  Join the worker  [step-failed]
            the disk at /var of worker-1 is full
            next: free space there
              import 5 images: exit code 1 on worker-1
              no space left on device
    "
  `);
});

it('draws one line per working node on a terminal, and leaves only what ended', () => {
  const { writes, tick, options } = screen({ isTTY: true, columns: 60, rows: 10 });
  const progress = showProgress(options);
  for (const event of events.slice(0, 4)) progress.accept(event);
  tick(1000);
  expect(onScreen(writes)).toMatchInlineSnapshot(`
    [
      "  cp-1      Prepare the machine  1.0s  sending 33% of 90.0…",
      "  worker-1  Join the worker  1.0s  waiting: the API does n…",
      "  0 of 3 steps, 1.0s, sending 33% of 90.0 MB",
    ]
  `);
  for (const event of events.slice(4, 6)) progress.accept(event);
  tick(2500);
  expect(onScreen(writes)[0]).toMatchInlineSnapshot(`"  cp-1      Prepare the machine  2.5s  up to 5m 00s: insta…"`);
  progress.accept(events[6]!);
  tick(13_000);
  expect(onScreen(writes)).toMatchInlineSnapshot(`
    [
      "done    cp-1  Prepare the machine  12s",
      "  worker-1  Join the worker  13s  waiting: the API does no…",
      "  1 of 3 steps, 13s",
    ]
  `);
  for (const event of events.slice(7)) progress.accept(event);
  progress.end();
  expect(onScreen(writes)).toMatchInlineSnapshot(`
    [
      "done    cp-1  Prepare the machine  12s",
      "failed  worker-1  Join the worker  [step-failed]",
      "        kubeadm join ended with exit code 1",
      "        (2 lines before these not shown)",
      "          line 2",
      "          line 3",
      "          line 4",
      "          line 5",
      "          line 6",
      "          line 7",
      "          line 8",
      "          line 9",
      "          line 10",
      "          line 11",
      "          line 12",
      "          line 13",
      "          line 14",
      "          line 15",
      "          line 16",
      "          line 17",
      "          line 18",
      "          line 19",
      "          line 20",
      "          line 21",
      "        next: mend the cause",
      "skipped Prove identity  worker-1/join failed",
      "failed: 2 steps in 1m 15s",
    ]
  `);
  const before = writes.length;
  progress.accept(events[6]!);
  expect(writes).toHaveLength(before);
});

it('says how long something usually takes, then at most, and passes on only its own words', () => {
  const { writes, tick, options } = screen({ isTTY: true, columns: 200 });
  const progress = showProgress(options);
  const shownAt = (atMs: number): string => (tick(atMs), onScreen(writes)[0]!);
  const [begun, acts, says] = eventsOf(
    [0, { type: 'step.started', ...prepare }],
    [
      1000,
      { type: 'action.started', ...prepare, action: 0, what: 'create the cluster', usualMs: 20_000, mostMs: 240_000 },
    ],
    [60_000, { type: 'action.output', ...prepare, action: 0, line: 'kubewright: another apt is at work' }],
  );
  progress.accept(begun!);
  progress.accept(acts!);
  expect([shownAt(2000), shownAt(30_000)]).toEqual([
    '  cp-1  Prepare the machine  2.0s  usually 20s: create the cluster',
    '  cp-1  Prepare the machine  30s  up to 4m 00s: create the cluster',
  ]);
  progress.accept(says!);
  expect(shownAt(60_000)).toBe('  cp-1  Prepare the machine  1m 00s  another apt is at work');
});

it.each([
  ['a terminal', { isTTY: true, columns: 120 }],
  ['a log', {}],
])('keeps a warning of a step that continues, in %s', (_, stream) => {
  const written: string[] = [];
  const display = showProgress({
    stream: { ...stream, write: (text) => written.push(text) },
    format: 'text',
    env: { NO_COLOR: '1' },
    repeat: () => () => undefined,
  });
  const output = (line: string) => ({ type: 'action.output', ...prepare, action: 0, line }) as const;
  for (const event of eventsOf(
    [0, { type: 'step.started', ...prepare }],
    [1, output('warning: of apt')],
    [2, output('kubewright: warning: CoreDNS is not ready')],
  ))
    display.accept(event);
  display.end();
  const lines = stripVTControlCharacters(written.join('')).split('\n');
  expect(lines.filter((line) => line.includes('warning'))).toEqual([
    `warning ${prepare.node}  ${prepare.title}  CoreDNS is not ready`,
  ]);
});

it('says a line beside the events, above the live ones; never among JSON', () => {
  const live = screen({ isTTY: true, columns: 60, rows: 10 });
  const progress = showProgress(live.options);
  for (const event of events.slice(0, 2)) progress.accept(event);
  progress.say('stopping');
  expect(onScreen(live.writes)).toEqual(['stopping', '  cp-1  Prepare the machine  0.0s', '  0 of 3 steps, 0.0s']);
  const json = screen({});
  showProgress({ ...json.options, format: 'json' }).say('stopping');
  expect(json.writes).toEqual([]);
});

it('never draws wider or higher than the terminal', () => {
  const { writes, tick, options } = screen({ isTTY: true, columns: 20, rows: 5 });
  const progress = showProgress(options);
  for (const event of eventsOf(
    ...Array.from(
      { length: 9 },
      (_, index) =>
        [
          index,
          { type: 'step.started', step: `s${index}`, title: '準備する準備する準備する', node: `n-${index}` },
        ] as const,
    ),
  ))
    progress.accept(event);
  tick(2000);
  expect(onScreen(writes)).toMatchInlineSnapshot(`
    [
      "  n-0  準備する準…",
      "  n-1  準備する準…",
      "  n-2  準備する準…",
      "  0 of 0 steps, 49…",
    ]
  `);
});

it('colours a terminal unless NO_COLOR is set', () => {
  const shownWith = (env: Record<string, string>): string => {
    const { writes, options } = screen({ isTTY: true }, env);
    const progress = showProgress(options);
    for (const event of events) progress.accept(event);
    return writes.join('');
  };
  expect(shownWith({})).toContain('\u001B[32mdone');
  // eslint-disable-next-line no-control-regex
  expect(shownWith({ NO_COLOR: '1' })).not.toMatch(/\u001B\[\d+m/);
});

it('writes one JSON value per line when asked for', () => {
  const { writes, options } = screen({ isTTY: true });
  const progress = showProgress({ ...options, format: 'json' });
  for (const event of events) progress.accept(event);
  progress.end();
  expect(writes.map((line) => JSON.parse(line) as unknown)).toEqual(
    events.map((event) => ({ apiVersion: 'kubewright.dev/v1alpha1', kind: 'Event', ...event })),
  );
});

it('draws as many live lines whatever a machine says', () => {
  const effectsOf = (words: string): unknown => {
    const { writes, tick, options } = screen({ isTTY: true, columns: 1000 }, {});
    const progress = showProgress(options);
    const ofStep = { step: 'cp-1/prepare', title: words, node: words };
    for (const event of eventsOf(
      [0, { type: 'step.started', ...ofStep }],
      [1, { type: 'action.output', ...ofStep, action: 0, line: `kubewright: ${words}` }],
    ))
      progress.accept(event);
    tick(2000);
    progress.say(words);
    progress.end();
    return writes.join('').match(/[\p{Cc}\p{Bidi_Control}](?:\[[\d?]*[A-Za-z])?/gu);
  };
  expect(effectsOf('a\nforged \u001B[2A\u001B[32mok\u001B[0m \u202Eko\rz')).toEqual(effectsOf('words'));
});
