import { expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import { troubleAnswer } from '../../facts/diagnosis/testing/trouble-answer.ts';
import { UNANSWERED } from '../../facts/diagnosis/trouble-script.ts';
import type { Host } from '../../hosts/host.ts';
import { NOT_WRITABLE } from '../../hosts/upload-host.ts';
import { toHostId } from '../../plan/plan.ts';
import { readingHost } from '../testing/reading-host.ts';
import { explainFailures } from './explain-failure.ts';

const NEVER = new AbortController().signal;
const failure = new AppError('step-failed', 'join w-1 as a worker with kubeadm join: exit code 1 on w-1', {
  retry: 'safe',
  hint: 'look at w-1',
  details: ['timed out waiting for the condition'],
});
const unknownFlag = troubleAnswer({
  kubeletlog:
    'E1218 16:00:00.000000     123 run.go:72] "command failed" err="failed to parse kubelet flag: ' +
    'unknown flag: --container-runtime"\n',
  kubeletflags: '/etc/default/kubelet:--container-runtime\n',
});

function explained(
  hosts: Readonly<Record<string, Host>>,
  error = failure,
  { deadlineMs = 5000, hostId = 'w-1' } = {},
): Promise<AppError> | undefined {
  const fleet = new Map(Object.entries(hosts).map(([name, host]) => [toHostId(name), host]));
  return explainFailures({ fleet, controlPlanes: () => [toHostId('cp-1')], deadlineMs }).look(
    toHostId(hostId),
    error,
    NEVER,
  );
}

it('puts the cause and its remedy first, and what programs said behind them', async () => {
  const error = await explained({ 'w-1': readingHost('w-1', () => unknownFlag) });
  expect(error).toMatchObject({
    code: 'step-failed',
    retry: 'safe',
    message: 'the kubelet of w-1 does not start: it has no flag --container-runtime, which /etc/default/kubelet sets',
    hint: 'on w-1, remove --container-runtime from /etc/default/kubelet, then run the command again',
    found: { code: 'kubelet-flags', node: 'w-1' },
    details: [failure.message, expect.stringContaining('unknown flag'), 'timed out waiting for the condition'],
  });
});

it.each([
  ['hangs', { ...readingHost('w-1', () => ''), read: () => new Promise<string>(() => undefined) }],
  ['answers nonsense', readingHost('w-1', () => 'Welcome to w-1')],
  [
    'is gone',
    { ...readingHost('w-1', () => ''), read: () => Promise.reject(new AppError('host-unreachable', 'w-1 is gone')) },
  ],
])('leaves the error as it is where the machine %s', async (_what, host) => {
  const { code, message, hint, details, found } = (await explained({ 'w-1': host }, failure, { deadlineMs: 50 }))!;
  expect({ code, message, hint, details, found }).toEqual({
    code: 'step-failed',
    message: failure.message,
    hint: failure.hint,
    details: failure.details,
    found: undefined,
  });
});

it('tells what the node shows where no cause is known', async () => {
  const quiet = troubleAnswer({
    services: 'Id=kubelet.service\nLoadState=loaded\nActiveState=active\nSubState=running\n',
    kubeletlog: 'E1218 16:00:00.000000 1 x.go:1] "Odd"\n',
  });
  const error = await explained({ 'w-1': readingHost('w-1', () => quiet) });
  expect(error).toMatchObject({
    message: failure.message,
    details: [...failure.details, 'w-1: kubelet.service is active', expect.stringContaining('w-1: kubelet: ')],
  });
});

it('says which questions had no answer, but mentions events only for a step that waited', async () => {
  const hosts = {
    'w-1': readingHost('w-1', () => troubleAnswer({ 'containers.error': UNANSWERED })),
    'cp-1': readingHost('cp-1', () => troubleAnswer({ 'warnings.error': UNANSWERED })),
  };
  const late = 'w-1: these checks did not end in time: containers';
  expect((await explained(hosts))?.details).toEqual([
    ...failure.details,
    late,
    'kubewright could not read all Warning events, so it may miss the cause',
  ]);
  expect((await explained(hosts, new AppError('step-failed', 'import 1 images')))?.details).toEqual([late]);
});

it('blames no rejected pods for a step that did not wait for any', async () => {
  const warnings =
    '2026|DaemonSet/x|FailedCreate|"Error creating: admission webhook \\"a.example\\" denied the request: no"\n';
  const rejected = readingHost('w-1', () => troubleAnswer({ warnings }));
  const imported = new AppError('step-failed', 'import 1 images (images-node): exit code 1 on w-1', {
    details: ['ctr: failed to open database file'],
  });
  expect((await explained({ 'w-1': rejected }))?.found).toEqual({ code: 'pods-rejected', node: 'w-1' });
  expect((await explained({ 'w-1': rejected }, imported))?.message).toBe(imported.message);
});

it('looks at the nodes that a wait names as missing, not at those that are ready', async () => {
  const waited = new AppError('step-failed', 'wait until cp-1, w-1, w-2 are Ready: exit code 1 on cp-1', {
    details: ['node/w-1 condition met', 'error: timed out waiting for the condition on nodes/w-2'],
  });
  const asked: string[] = [];
  const host = (name: string): Host =>
    readingHost(name, () => (asked.push(name), name === 'w-2' ? unknownFlag : troubleAnswer({})));
  const error = await explained({ 'cp-1': host('cp-1'), 'w-1': host('w-1'), 'w-2': host('w-2') }, waited, {
    hostId: 'cp-1',
  });
  expect(error?.found).toEqual({ code: 'kubelet-flags', node: 'w-2' });
  expect(error?.message).toContain('the kubelet of w-2');
});

it('asks the cluster which of many awaited nodes are not Ready, and tells why', async () => {
  const names = ['cp-1', ...Array.from({ length: 9 }, (_, index) => `w-${index + 1}`)];
  const waited = new AppError('step-failed', `wait until ${names.join(', ')} are Ready: exit code 1 on cp-1`);
  const notReady = troubleAnswer({ conditions: 'w-9|Ready|KubeletNotReady|"container runtime network not ready"\n' });
  const asked: string[] = [];
  const hosts = names.map(
    (name) =>
      [name, readingHost(name, () => (asked.push(name), name === 'cp-1' ? notReady : troubleAnswer({})))] as const,
  );
  const error = await explained(Object.fromEntries(hosts), waited, { hostId: 'cp-1' });
  expect(asked).toEqual(['cp-1', 'w-9']);
  expect(error).toMatchObject({
    message: 'w-9 is not Ready: container runtime network not ready',
    found: { code: 'node-not-ready', node: 'w-9' },
  });
});

it.each(['drifted', 'refused', 'locked', 'host-unreachable', 'internal'] as const)(
  'looks at no machine where the error says all: %s',
  (code) => {
    expect(
      explained({ 'w-1': readingHost('w-1', () => unknownFlag) }, new AppError(code, 'it is so', { hint: 'fix it' })),
    ).toBeUndefined();
  },
);

it('looks at a machine that could not store what it got', async () => {
  const unstored = new AppError('artifact-failed', `w-1 could not store blob 0123: ${NOT_WRITABLE}`, {
    details: ['No space left on device'],
  });
  expect((await explained({ 'w-1': readingHost('w-1', () => troubleAnswer({})) }, unstored))?.found).toEqual({
    code: 'disk-full',
    node: 'w-1',
  });
});
