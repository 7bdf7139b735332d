import { expect, it } from 'vitest';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { HASHES_SCRIPT } from '../../facts/damage/member-hashes.ts';
import { printFileHealth } from '../../facts/testing/damage-answers.ts';
import { encoded } from '../../facts/testing/recorded-answers.ts';
import type { Host } from '../../hosts/host.ts';
import { known, unknown as unknownFact } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { applyOn, loadedOf, never } from '../../sim/deployment.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { verifyCluster } from '../inspect/verify.ts';
import { observeFleet } from '../look/observe-fleet.ts';
import { diagnoseDamage } from './diagnose-damage.ts';
import { expectedOf } from '../../rules/verify/expected-cluster.ts';
import { NO_PODS, reportOf } from '../inspect/verify-report.ts';
import { partListsOf } from '../look/part-lists-of.ts';

const cluster = clusterOf(plainEntry);
const world = new SimWorld(cluster, new VirtualClock());
await applyOn(world, loadedOf(cluster));

/** Each question for hashes takes the next answer, which has the last compaction of each member that answers. */
function requestWith(answers: (readonly number[])[]) {
  const entryOf = (revision: number, index: number): object => ({
    Endpoint: `https://10.0.0.1${index + 1}:2379`,
    HashKV: { hash: revision, compact_revision: revision },
  });
  const answering = (host: Host): Host => ({
    ...host,
    read: async (script, options) => {
      if (script === HASHES_SCRIPT) return JSON.stringify(answers.shift()!.map(entryOf));
      const answer = await host.read(script, options);
      const health = encoded({ filehealth: printFileHealth({ marks: ['installed'] }) });
      return answer.startsWith('{') ? JSON.stringify({ ...JSON.parse(answer), ...JSON.parse(health) }) : answer;
    },
  });
  const fleet = new Map([...new SimOperator(world).fleet].map(([name, host]) => [name, answering(host)]));
  return { cluster, fleet, signal: never(), withPods: false };
}

const [ALL, TWO, ONE_LAGS] = [
  [4, 4, 4],
  [4, 4],
  [4, 3, 4],
];

it.each([
  [[ALL], []],
  [[TWO, ALL], []],
  [[TWO, TWO], ['cp-3']],
  [[ONE_LAGS, ONE_LAGS], ['cp-2']],
])('after the answers %j, verify reports that it has not compared %j', async (answers, nodes) => {
  const later = Array.from({ length: answers.length * 2 }, () => answers.at(-1)!);
  const { unknown } = await world.clock.drive(verifyCluster(requestWith([...answers, ...later])));
  expect(unknown.filter(({ what }) => what === 'the data of etcd').map(({ node }) => node)).toEqual(nodes);
});

it.each([
  [50e6, 'if-small', 3],
  [1e9, 'if-small', 0],
  [1e9, true, 3],
] as const)(
  'with %d bytes in use and the wish %s, %d members hash their data',
  async (usedBytes, comparesData, size) => {
    const look = observeFleet(requestWith([]).fleet, damageProbes, {
      signal: never(),
      controlPlanes: [toHostId('cp-1')],
    });
    const { hosts, cluster: seen } = await world.clock.drive(look);
    if (seen.state !== 'known' || seen.value.etcdMembers.state !== 'known') throw new Error('there is no cluster');
    const members = seen.value.etcdMembers.value.map((each) => ({ ...each, database: { usedBytes, sizeBytes: 2e9 } }));
    const snapshot = { hosts, cluster: known({ ...seen.value, etcdMembers: known(members) }) };
    const diagnosis = await world.clock.drive(diagnoseDamage({ snapshot }, { ...requestWith([ALL]), comparesData }));
    expect(diagnosis.seen.hashes).toHaveLength(size);
    const [parts, podView] = [partListsOf(cluster), unknownFact(NO_PODS)];
    const input = { expected: expectedOf(cluster), snapshot, parts, settings: [], reach: {}, podView, now: new Date() };
    const notices = reportOf(input, diagnosis, new Map()).findings.filter(({ code }) => code === 'not-checked');
    expect(
      notices.map(({ severity, evidence }) => [severity, evidence.map((line) => line.includes('100 MB'))]),
    ).toEqual(size === 0 ? [['notice', [true]]] : []);
  },
);
