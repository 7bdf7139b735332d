import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { anyHost, anyPlatform } from '../../facts/testing/fact-arbitraries.ts';
import type { Cluster } from '../../model/cluster.ts';
import { checkPlan } from '../../plan/check-plan.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId, type Slot, type TextRef } from '../../plan/plan.ts';
import { planDeploy } from './plan-deploy.ts';
import { cases } from '../testing/cases.ts';
import { anyClusterEntry, clusterOf, type ClusterEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor, requestsFor } from '../testing/deploy-input.ts';
import { foldPlan, settle } from '../testing/fold-plan.ts';

// Tests many large clusters, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000 });
const RUNS = cases(10);

const references = {
  slotsOf: (action: Action) =>
    kindOf(action)
      .script()
      .inputs.filter((input): input is Slot => 'slot' in input),
  textsOf: (action: Action) =>
    kindOf(action)
      .script()
      .inputs.filter((input): input is TextRef => 'text' in input),
};

/** A cluster, and different machines on which nothing is installed. */
interface Beginning {
  readonly entry: ClusterEntry;
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

const anyBeginning: fc.Arbitrary<Beginning> = anyClusterEntry({ controlPlanes: 5, workers: 6 }).chain((entry) => {
  const cluster = clusterOf(entry);
  const bare = bareMachines(cluster);
  return fc
    .array(anyPlatform, { minLength: cluster.nodes.length, maxLength: cluster.nodes.length })
    .map((platforms) => {
      const hosts = Object.entries(bare.hosts).map(([hostId, fact], index) => {
        if (fact.state !== 'known') return [hostId, fact] as const;
        const { platform, ...facts } = fact.value;
        return [hostId, known({ ...facts, platform: { ...platform, ...platforms[index] } })] as const;
      });
      return { entry, cluster, snapshot: { ...bare, hosts: Object.fromEntries(hosts) } };
    });
});

describe('a plan from machines on which nothing is installed', () => {
  it('is well-formed, and refuses nothing', async () => {
    await fc.assert(
      fc.property(anyBeginning, ({ cluster, snapshot }) => {
        const { plan, refused, unsupported, unobserved } = planDeploy(inputFor(cluster, snapshot));
        expect(checkPlan(plan, references)).toEqual([]);
        expect({ refused, unsupported, unobserved }).toEqual({ refused: [], unsupported: [], unobserved: undefined });
        expect(plan.steps.flatMap(({ id }) => (/\/(init|join)$/.test(id) ? id : [])).toSorted()).toEqual(
          cluster.nodes.map(({ name, role }) => `${name}/${role === 'worker' ? 'join' : 'init'}`).toSorted(),
        );
      }),
      RUNS,
    );
  });

  it('leaves nothing to do: planned again from what it predicts there is no step', async () => {
    await fc.assert(
      fc.property(anyBeginning, ({ cluster, snapshot }) => {
        const { plan } = planDeploy(inputFor(cluster, snapshot));
        const after = foldPlan(plan, snapshot);
        for (const facts of [after, settle(after)]) {
          const again = planDeploy(inputFor(cluster, facts));
          expect(again.plan.steps.map(({ id, why }) => `${id}: ${why}`)).toEqual([]);
          expect(again.refused).toEqual([]);
          expect(again.unsupported).toEqual([]);
        }
      }),
      RUNS,
    );
  });

  it('is the same bytes whatever the order of nodes in the file', async () => {
    const shuffled = anyBeginning.chain((beginning) =>
      fc
        .shuffledSubarray([...beginning.entry.nodes], { minLength: beginning.entry.nodes.length })
        .map((nodes) => ({ ...beginning, other: clusterOf({ ...beginning.entry, nodes }) })),
    );
    await fc.assert(
      fc.property(shuffled, ({ cluster, other, snapshot }) => {
        const hosts = Object.fromEntries(Object.entries(snapshot.hosts).reverse());
        expect(JSON.stringify(planDeploy(inputFor(other, { ...snapshot, hosts })))).toBe(
          JSON.stringify(planDeploy(inputFor(cluster, snapshot))),
        );
      }),
      RUNS,
    );
  });
});

describe('on any facts', () => {
  const anySituation = anyClusterEntry({ controlPlanes: 3, workers: 2 }).chain((entry) => {
    const cluster = clusterOf(entry);
    const requests = requestsFor(cluster);
    const hosts = fc.record(
      Object.fromEntries(cluster.nodes.map(({ name }) => [name, anyHost(name, requests).map(known)])),
    );
    return hosts.map((all) => ({ cluster, snapshot: { hosts: all, cluster: unknown('no API server answered') } }));
  });

  it('asks for no fact that the observation was not told to bring', async () => {
    await fc.assert(
      fc.property(anySituation, ({ cluster, snapshot }) => {
        const missed: string[] = [];
        const watched = Object.fromEntries(
          Object.entries(snapshot.hosts).map(([hostId, fact]) => [
            hostId,
            fact.state === 'known' ? known(watch(fact.value, missed)) : fact,
          ]),
        );
        planDeploy(inputFor(cluster, { ...snapshot, hosts: watched }));
        expect(missed).toEqual([]);
      }),
      RUNS,
    );
  });

  it('is well-formed or says why there is no plan', async () => {
    await fc.assert(
      fc.property(anySituation, ({ cluster, snapshot }) => {
        const { plan } = planDeploy(inputFor(cluster, snapshot));
        expect(checkPlan(plan, references)).toEqual([]);
      }),
      RUNS,
    );
  });
});

/** The facts. Notes each question that they do not answer. */
function watch(facts: HostFacts, missed: string[]): HostFacts {
  const watched = <T extends object>(what: string, map: T): T =>
    new Proxy(map, {
      get: (target, key, receiver): unknown => {
        if (typeof key === 'string' && !Object.hasOwn(target, key)) missed.push(`${what} ${key}`);
        return Reflect.get(target, key, receiver);
      },
    });
  const { files, units, sysctls, packages } = facts;
  return {
    ...facts,
    files: watched('file', files),
    units: watched('unit', units),
    sysctls: watched('sysctl', sysctls),
    packages: watched('package', packages),
  };
}

describe('secrets', () => {
  it('stand in no plan: neither values nor their patterns, only slots', async () => {
    await fc.assert(
      fc.property(anyBeginning, ({ cluster, snapshot }) => {
        const { plan } = planDeploy(inputFor(cluster, snapshot));
        const json = JSON.stringify(plan);
        expect(json).not.toMatch(/\b[a-z0-9]{6}\.[a-z0-9]{16}\b/);
        // The timer has the name of that field in a pattern for sed.
        expect(json).not.toMatch(/PRIVATE KEY|client-key-data(?!: \*\/\/p)|sha256:[0-9a-f]{64}"?,"?token/);
        for (const [digest, text] of Object.entries(plan.texts))
          expect(text, digest).not.toMatch(/KUBEWRIGHT-SLOT|token: (?!$)\S/);
        const provided = new Set(plan.steps.flatMap(({ provides }) => provides));
        const secrets = plan.steps.flatMap(({ actions }) =>
          actions.flatMap(({ action }) => references.slotsOf(action).filter(({ secret }) => secret)),
        );
        for (const { slot } of secrets) expect(provided).toContain(slot);
      }),
      RUNS,
    );
  });
});

describe('machines that were observed as something', () => {
  it('keep their hosts: every step runs on a node of the file or on any control plane', async () => {
    await fc.assert(
      fc.property(anyBeginning, ({ cluster, snapshot }) => {
        const hostIds = new Set(cluster.nodes.map(({ name }) => toHostId(name)));
        for (const { on } of planDeploy(inputFor(cluster, snapshot)).plan.steps)
          expect('hostId' in on ? hostIds.has(on.hostId) : on.anyOf === 'control-planes').toBe(true);
      }),
      RUNS,
    );
  });
});
