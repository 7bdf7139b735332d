import { expect, it } from 'vitest';
import { reportJson, type FindingJson, type ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { bareSnapshot } from '../../facts/bare-host.ts';
import type { PollClock } from '../../util/poll.ts';
import type { VerifyRequest } from '../inspect/verify-request.ts';
import { demoCluster } from '../testing/demo-cluster.ts';
import { verifyApplied, type AppliedRequest } from './verify-applied.ts';

const finding: FindingJson = {
  code: 'node-ready',
  severity: 'error',
  title: 'a node is not Ready',
  evidence: [],
  why: 'no pods there',
  fix: 'look at it',
};
const well = reportJson([], []);
const ill = reportJson([finding], []);
const locked = new AppError('locked', 'another verify is at work through cp-1');

/** Gives these answers one after another, and repeats the last one. Each look takes ten seconds. */
function verifying(...answers: readonly (ReportJson | AppError)[]): {
  readonly looks: () => number;
  readonly after: Parameters<typeof verifyApplied>[1];
} {
  let [nowMs, looks] = [0, 0];
  const clock: PollClock = {
    now: () => nowMs,
    delay: async (ms) => {
      nowMs += ms;
    },
  };
  const verify = async (): Promise<ReportJson> => {
    const answer = answers[Math.min(looks, answers.length - 1)]!;
    looks += 1;
    nowMs += 10_000;
    if (answer instanceof AppError) throw answer;
    return answer;
  };
  return { looks: () => looks, after: { verify, clock } };
}

const request: AppliedRequest = {
  cluster: demoCluster,
  fleet: new Map(),
  signal: new AbortController().signal,
  planned: { snapshot: bareSnapshot([]), plan: { steps: [] }, refused: [] },
};

it.each([
  ['is well', [well], 0, 1],
  ['needed a moment', [ill, well], 0, 2],
  ['is not well', [ill], 7, 3],
  ['could not be seen whole', [reportJson([], [{ what: 'metrics', why: 'no answer' }])], 4, 3],
  ['was checked by another verify first', [locked, well], 0, 2],
  ['is in the hands of another run', [locked], 8, 3],
] as const)('tells that the cluster %s', async (_what, answers, exitCode, looks) => {
  const { after, looks: looked } = verifying(...answers);
  const verification = await verifyApplied(request, after);
  expect([verification.exitCode, verification.report.ok, looked()]).toEqual([exitCode, exitCode === 0, looks]);
});

it('looks again if the first look outlasts the time, because most of its facts are from its start', async () => {
  const { after, looks } = verifying(ill, well);
  const verify = async (asked: VerifyRequest): Promise<ReportJson> => {
    await after!.clock!.delay(35_000, undefined);
    return after!.verify!(asked);
  };
  expect([(await verifyApplied(request, { ...after, verify })).exitCode, looks()]).toEqual([0, 2]);
});

it('reports why the checks did not run', async () => {
  const { report } = await verifyApplied(request, verifying(locked).after);
  expect(report.unknown).toEqual([
    { what: 'the health of the cluster', why: locked.message, advice: [`next: ${locked.hint}`] },
  ]);
});

it.each([
  ['the first', []],
  ['a later', [ill]],
])('passes on a defect of %s look', async (_, before) => {
  await expect(
    verifyApplied(request, verifying(...before, new AppError('internal', 'a defect')).after),
  ).rejects.toThrow('a defect');
});

it.each([
  [finding.code, 0],
  ['another', 7],
])('after a run that leaves %s to a later one, the exit code is %d', async (leaves, exitCode) => {
  const verification = await verifyApplied({ ...request, leaves }, verifying(ill).after);
  expect(verification).toMatchObject({ exitCode, report: { findings: [{ code: finding.code }] } });
});
