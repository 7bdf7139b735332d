import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../engine/events.ts';
import type { PlanStepJson } from '../contract/plan.ts';
import { reportJson } from '../contract/report.ts';
import { statusJson } from '../contract/status.ts';
import { AppError } from '../errors/app-error.ts';
import { toHostId } from '../plan/plan.ts';
import { sha256 } from '../util/sha256.ts';
import { runOnBench, type CliRun } from './testing/cli-bench.ts';
import { plannedWorld } from './testing/planned-cluster.ts';
import type { FakeVerbs } from '../app/testing/fake-verbs.ts';

/**
 * Texts that nodes may send in place of words. They move the cursor, hide text, reverse its direction,
 * and start new lines.
 */
const pieces = [
  ...['ok', 'cp-1', ' ', '\n', '\r\n', '\r', '\t', '\u0007', '\b', '\u007F', '\u0085', '\u009B2J', '\u2028', '\u2029'],
  ...[
    '\u001B[2J',
    '\u001B[1A',
    '\u001B[32mok\u001B[0m',
    '\u001B]0;title\u0007',
    '\u001B]8;;http://x\u001B\\',
    '\u001B',
    '\u001B\u001B[31m[31m',
  ],
  ...['\u202E', '\u2066', '\u2069', '\u200F', '\u061C', '\uFEFF', '\u{E0041}', '\nerror: forged'],
];
const hostile = fc
  .array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 6 })
  .map((words) => `a${words.join('')}z`);

/**
 * Everything from nodes that people may see, with `text` wherever nodes choose the words.
 * `lines` contains the fields that may have several lines.
 */
function verbsSaying(text: string, lines: string): FakeVerbs {
  const step: PlanStepJson = {
    ...{
      id: text,
      on: { lane: text },
      title: text,
      why: text,
      needs: [{ step: `other ${text}`, when: 'succeeded' }],
      gates: [text],
      effect: {},
    },
    actions: [
      { kind: 'command', role: 'goal', title: text, command: lines, restarts: text, knownAfter: text },
      {
        kind: 'file',
        role: 'goal',
        title: text,
        file: {
          path: text,
          mode: text,
          owner: text,
          before: `old\n${lines}`,
          isNew: false,
          content: [{ text: sha256('new') }],
        },
      },
    ],
  };
  const unknown = [{ node: text, what: text, why: text }];
  const finding = {
    code: text,
    severity: 'error',
    node: text,
    title: text,
    evidence: [text, text],
    why: text,
    fix: text,
  } as const;
  const report = reportJson([finding], [{ node: text, what: text, why: text, advice: [text] }]);
  const status = statusJson({
    ...{
      cluster: text,
      time: '2026-06-01T00:00:00.000Z',
      kubernetes: text,
      via: text,
      endpoint: { server: text, apiServers: [text] },
      unknown,
      working: [{ node: text, step: text }],
    },
    nodes: [
      {
        name: text,
        role: 'worker',
        address: text,
        inFile: true,
        ready: true,
        schedulable: true,
        conditions: [text],
        reached: true,
        components: [{ name: 'kubelet', version: text, running: true }],
        firstToExpire: null,
      },
    ],
    etcd: [{ id: text, name: text, leader: true, learner: false, healthy: true, alarms: [] }],
    lastRun: {
      startedAt: '2026-06-01T00:00:00.000Z',
      command: text,
      result: null,
      stepsRun: null,
      unfinished: [text],
      journal: text,
    },
    locks: [{ node: text, owner: text, runId: text, since: text, expires: text }],
  });
  const ofStep = { step: text, title: text, node: toHostId(text) };
  const events: readonly RunEvent[] = [
    { seq: 1, time: '2026-06-01T00:00:00.000Z', type: 'step.waiting', ...ofStep, why: text },
    {
      seq: 2,
      time: '2026-06-01T00:00:00.000Z',
      type: 'step.failed',
      ...ofStep,
      code: text,
      message: text,
      hint: text,
      details: [lines],
    },
    { seq: 3, time: '2026-06-01T00:00:00.000Z', type: 'step.skipped', ...ofStep, because: text },
  ];
  const { verbs } = plannedWorld({
    ...{
      steps: [step],
      texts: { [sha256('new')]: `new\n${lines}\n` },
      refused: [{ id: text, why: text }],
      warnings: [text],
    },
    carryOut: async ({ emit, onWarning }) => {
      events.forEach((event) => emit?.(event));
      onWarning?.(text);
      return { traffic: [{ host: text, roundTrips: 1, bytesSent: 1, bytesReceived: 1 }], journal: text };
    },
  });
  return {
    ...verbs,
    status: async () => ({ clusterStatus: async () => status }),
    verify: async () => ({
      verifyCluster: async ({ onProgress }) => {
        onProgress?.(text);
        return report;
      },
    }),
    lab: async () => Promise.reject(new AppError('remote-failed', text, { hint: text, details: [lines] })),
  };
}

/** The effects of the output on a terminal, whatever its words are. */
function effectsOf({ stdout, stderr }: CliRun): unknown {
  const all = `${stdout}\u0000${stderr}`;
  return all.match(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\p{Cf}](?:\[[\d?;]*[A-Za-z])?/gu);
}

const commands = ['status', 'plan', 'verify', 'apply --yes', 'lab list'].map((command) => ({
  command,
  words: command.split(' '),
}));
const isTerminal = { isTerminal: true, env: { TERM: 'xterm' } };

describe('words of nodes do nothing to a terminal but stand there', () => {
  // Live lines depend on the clock, and have a test of their own.
  it.each(commands)('in $command', async ({ words }) => {
    const options = words[0] === 'apply' ? { isTerminal: true } : isTerminal;
    const plain = effectsOf(await runOnBench(words, { ...options, verbs: verbsSaying('words', 'one line') }));
    await fc.assert(
      fc.property(hostile, async (text) => {
        expect(effectsOf(await runOnBench(words, { ...options, verbs: verbsSaying(text, 'one line') }))).toEqual(plain);
      }),
      { numRuns: 40 },
    );
  });

  it.each(commands)('in the JSON of $command, which keeps them', async ({ words }) => {
    await fc.assert(
      fc.property(hostile, async (text) => {
        const { stdout } = await runOnBench([...words, '-o', 'json'], {
          ...isTerminal,
          verbs: verbsSaying(text, text),
        });
        expect(stdout.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\p{Cf}]/u);
        expect(
          stdout
            .split(/\n(?=\{)/)
            .map((line) => JSON.stringify(JSON.parse(line)))
            .join(),
        ).toContain(JSON.stringify(text));
      }),
      { numRuns: 20 },
    );
  });

  it('nor do texts of several lines, whose lines are all marked as theirs', async () => {
    const { stdout } = await runOnBench(['plan', '--details'], {
      verbs: verbsSaying('words', 'a\u202Eb\n\u001B[2Jforged'),
    });
    expect(stdout.split('\n').filter((line) => line.includes('forged'))).toMatchInlineSnapshot(`
      [
        "         $ forged",
        "           -<U+001B>[2Jforged",
        "           +<U+001B>[2Jforged",
      ]
    `);
  });
});
