import { expect, it } from 'vitest';
import { scheduleOf } from '../model/snapshot-schedule.ts';
import { loadCluster } from './load-cluster.ts';
import { clusterText, loadOptions } from './testing/cluster-texts.ts';

it.each([
  ['', { everyHours: 24, keep: 7, reservePercent: 5 }],
  ['backup: { everyHours: 6 }', { everyHours: 6, keep: 7, reservePercent: 5 }],
  ['backup: { keep: 7 }', { everyHours: 24, keep: 7 }],
])('snapshots leave a reserve until the file chooses their number: %s', (spec, schedule) => {
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  expect(result.ok && scheduleOf(result.cluster.wide)).toEqual(schedule);
});
