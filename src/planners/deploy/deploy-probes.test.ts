import { expect, it } from 'vitest';
import type { HostFacts } from '../../facts/host-facts.ts';
import { mergeProbes } from '../../facts/probe-request.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { known } from '../../plan/fact.ts';
import { NO_FEATURES } from '../../model/features.ts';
import { deployProbes, planDeploy } from './plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { inputFor, requestsFor } from '../testing/deploy-input.ts';
import { runningSnapshot, withHost } from '../testing/running.ts';

const cluster = clusterOf(plainEntry);

const only = <T>(facts: Readonly<Record<string, T>>, asked: readonly string[]): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(facts).filter(([name]) => asked.includes(name)));

/** The snapshot as an observation returns it, without facts that nobody asked for. */
function asObserved(snapshot: Snapshot): Snapshot {
  const asked = mergeProbes(requestsFor(cluster));
  const seen = (facts: HostFacts): HostFacts => ({
    ...facts,
    files: only(facts.files, asked.files),
    units: only(facts.units, asked.units),
    sysctls: only(facts.sysctls, asked.sysctls),
    packages: only(facts.packages, asked.packages),
  });
  return {
    ...snapshot,
    hosts: Object.fromEntries(
      Object.entries(snapshot.hosts).map(([hostId, fact]) => [
        hostId,
        fact.state === 'known' ? known(seen(fact.value)) : fact,
      ]),
    ),
  };
}

it('everything that a plan for a running cluster reads was asked for', () => {
  const { plan, refused, unsupported, unobserved } = planDeploy(
    inputFor(cluster, asObserved(runningSnapshot(cluster))),
  );
  expect({ steps: plan.steps.map(({ id }) => id), refused, unsupported, unobserved }).toEqual({
    steps: [],
    refused: [],
    unsupported: [],
    unobserved: undefined,
  });
});

it('everything is asked for by which units are seen to run with other files', () => {
  const running = cluster.nodes.reduce(
    (snapshot, { name }) =>
      withHost(snapshot, name, ({ units }) => ({
        units: Object.fromEntries(
          Object.entries(units).map(([unit, fact]) => [unit, { ...fact, startedWith: 'other files' }]),
        ),
      })),
    runningSnapshot(cluster),
  );
  const { plan, refused } = planDeploy(inputFor(cluster, asObserved(running)));
  expect(refused).toEqual([]);
  expect(plan.steps.map(({ id }) => id)).toEqual(
    expect.arrayContaining(
      cluster.nodes.flatMap(({ name }) => [`${name}/prepare`, `${name}/proxy`, `${name}/kubelet`]),
    ),
  );
});

it('a restore asks all that apply asks, because it may continue with a running cluster', () => {
  const input = inputFor(cluster, runningSnapshot(cluster));
  const blob = { artifact: 'snapshot', sha256: 'd7', sizeBytes: 1 };
  const sizes = { sizeBytes: 1, bumpRevisions: 1 };
  const restoration = { backup: 'ab', blob, ...sizes, waitingPods: [], keyFiles: [], defaults: NO_FEATURES };
  const asked = new Set(deployProbes({ ...input, restoration }).map((probe) => JSON.stringify(probe)));
  expect(deployProbes(input).filter((probe) => !asked.has(JSON.stringify(probe)))).toEqual([]);
});
