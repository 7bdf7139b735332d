import { expect, it } from 'vitest';
import { statusJson, type StatusJson } from '../contract/status.ts';
import { paintFor } from './paint.ts';
import { renderStatus } from './status.ts';

const MB = 1_000_000;
const plain = statusJson({
  ...{
    cluster: 'demo',
    time: '2026-06-01T12:00:00.000Z',
    kubernetes: 'v1.36.3',
    via: 'cp-1',
    nodes: [],
    etcd: [],
    lastRun: null,
    locks: [],
    working: [],
    unknown: [],
  },
  endpoint: { server: 'https://api.demo.kubewright.internal:7443', apiServers: ['cp-1'] },
});

/** The lines between the tables of nodes and the last run. */
function linesOf(status: StatusJson, begin: string): string {
  const all = renderStatus(status, paintFor(false));
  return all.slice(all.indexOf(begin), all.indexOf('\nlast run'));
}

it('shows how full and how fragmented etcd is, and what to do about an alarm', () => {
  const member = { learner: false, healthy: true, alarms: [] };
  const etcd: StatusJson['etcd'] = [
    {
      ...member,
      id: 'a0',
      name: 'cp-1',
      leader: true,
      database: { sizeBytes: 2000 * MB, usedBytes: 500 * MB, quotaBytes: 2000 * MB },
      alarms: ['NOSPACE'],
    },
    { ...member, id: 'a1', name: 'cp-2', leader: false, database: { sizeBytes: 20 * MB, usedBytes: 20 * MB } },
    { ...member, id: 'a2', name: 'cp-3', leader: false, healthy: false },
    { ...member, id: 'a3', name: '', address: '10.0.0.14', leader: false, learner: true, healthy: false },
  ];
  expect(linesOf({ ...plain, etcd }, 'ETCD MEMBER')).toMatchInlineSnapshot(`
    "ETCD MEMBER              ID  ROLE      HEALTHY  DATABASE                       FRAGMENTED
    cp-1                     a0  leader    yes      2000.0 MB of 2000.0 MB (100%)  75%
    cp-2                     a1  follower  yes      20.0 MB                        0%
    cp-3                     a2  follower  NO
    10.0.0.14 (not started)  a3  learner   NO
    alarm NOSPACE of cp-1: etcd accepts no changes, because its database has reached its quota. Next: kubewright etcd defrag
    "
  `);
});

it('shows the age of the last good upload, and why others failed', () => {
  const node = (name: string, fields: Partial<StatusJson['nodes'][number]>): StatusJson['nodes'][number] => ({
    ...{
      name,
      role: 'control-plane',
      inFile: true,
      ready: true,
      schedulable: true,
      conditions: [],
      reached: true,
      components: [],
      firstToExpire: null,
    },
    ...fields,
  });
  const nodes = [
    node('cp-1', {
      lastUpload: { time: '2026-06-01T02:00:00Z', sizeBytes: 20 * MB, name: 'a' },
      failedUpload: { time: '2026-06-01T11:50:00Z', why: 'the object store answered 403 AccessDenied' },
    }),
    node('cp-2', { lastUpload: { time: '2026-06-01T09:00:00Z', sizeBytes: 21 * MB, name: 'b' } }),
  ];
  const lines = (fields: Partial<StatusJson>): string =>
    linesOf({ ...plain, snapshotsEveryHours: 6, uploadsTo: 's3://backups/prod', ...fields }, 'uploads to');
  expect(lines({ nodes })).toBe(
    'uploads to s3://backups/prod: the last good one is of 3h ago, 21.0 MB from cp-2\n' +
      '  cp-1 failed 10m ago: the object store answered 403 AccessDenied\n',
  );
  expect(lines({})).toBe('uploads to s3://backups/prod: none yet\n');
  expect(renderStatus({ ...plain, nodes }, paintFor(false))).not.toContain('upload');
});

it('shows the age of the last good snapshot of etcd, and that the next one is overdue', () => {
  const node = (name: string, time: string): StatusJson['nodes'][number] => ({
    ...{
      name,
      role: 'control-plane',
      inFile: true,
      ready: true,
      schedulable: true,
      conditions: [],
      reached: true,
      components: [],
      firstToExpire: null,
    },
    lastSnapshot: { time, sizeBytes: 21 * MB, kept: 7 },
  });
  const nodes = [node('cp-1', '2026-06-01T02:00:00Z'), node('cp-2', '2026-06-01T09:00:00Z')];
  const line = (fields: Partial<StatusJson>): string => linesOf({ ...plain, ...fields }, 'snapshots of etcd').trim();
  expect(line({ nodes, snapshotsEveryHours: 6 })).toBe(
    'snapshots of etcd: last good one 3h ago on cp-2, 21.0 MB; cp-2 has 7, cp-1 has 7',
  );
  expect(line({ nodes, snapshotsEveryHours: 1 })).toContain('The next one is overdue');
  expect(line({ snapshotsEveryHours: 1 })).toBe('snapshots of etcd: none yet');
  expect(renderStatus(plain, paintFor(false))).not.toContain('snapshots');
});

it('names the command that continues a run that was interrupted', () => {
  const run = { startedAt: plain.time, command: 'apply', stepsRun: 3, unfinished: [], journal: 'j' };
  const linesAfter = (result: 'cancelled' | 'succeeded'): string =>
    renderStatus({ ...plain, lastRun: { ...run, result } }, paintFor(false)).split('last run')[1] ?? '';
  expect(linesAfter('cancelled')).toContain('  to continue, run kubewright apply\n');
  expect(linesAfter('succeeded')).not.toContain('to continue');
});

it.each<[NonNullable<StatusJson['nodes'][number]['renewalTimer']>, string]>([
  [{ active: false }, 'its timer is stopped'],
  [{ active: true }, 'its timer has not run yet'],
  [{ active: true, warning: 'it failed' }, 'its timer has not run yet\n    warning: it failed. Next: journalctl'],
  [{ active: true, last: { time: '2026-06-01T09:00:00Z', result: 'failed', why: 'no key' } }, 'failed 3h ago: no key'],
  [
    { active: true, last: { time: '2026-06-01T09:00:00Z', result: 'not-due', renewedAt: '2026-06-01T08:00:00Z' } },
    'not due 3h ago, renewed 4h ago',
  ],
])('shows the timer for certificates %j', (renewalTimer, words) => {
  const node = { name: 'cp-1', role: 'control-plane', inFile: true, ready: true, schedulable: true } as const;
  const nodes = [{ ...node, conditions: [], reached: true, components: [], firstToExpire: null, renewalTimer }];
  expect(renderStatus({ ...plain, nodes }, paintFor(false))).toContain(`renewal of certificates:\n  cp-1: ${words}`);
});
