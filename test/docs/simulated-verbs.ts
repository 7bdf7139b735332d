import { applyCluster } from '../../src/app/run/apply-cluster.ts';
import * as clusterFile from '../../src/app/files/cluster-file.ts';
import * as editedFile from '../../src/app/files/save-edited-file.ts';
import type { Reach } from '../../src/app/fleet/fleet.ts';
import * as reset from '../../src/app/reset/plan-cluster-reset.ts';
import { planWithArtifacts } from '../../src/sim/plan-with-artifacts.ts';
import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';
import { reportJson } from '../../src/contract/report.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { madeFor } from '../../src/sim/deployment.ts';
import { pollClockOf } from '../../src/app/run/poll-clock.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import type { SimWorld } from '../../src/sim/sim-world.ts';
import { NO_PACKING } from '../../src/artifacts/packed-artifacts.ts';
import { planNodeCordons, planNodeReboots } from '../../src/operations/reboot/run/plan-maintenance.ts';

/**
 * The verbs of one command line, with a real cluster file and simulated machines.
 * The checks after a run need pods, so they find nothing here.
 */
export function simulatedVerbs(world: SimWorld): FakeVerbs {
  const { clock } = world;
  const operator = new SimOperator(world);
  const reach: Reach = (wanted) =>
    new Map(
      wanted.flatMap(({ name, address }) =>
        [...world.machines]
          .filter(([, machine]) => machine.hasAddress(address))
          .map(([hostId]) => [toHostId(name), operator.fleet.get(hostId)!] as const),
      ),
    );
  return {
    clusterFile: async () => clusterFile,
    editedFile: async () => editedFile,
    openFleet: async () => ({
      openFleet: ({ nodes }) => ({
        fleet: reach(nodes.map(({ name, address }) => ({ name, address: address.openFor(name) }))),
        reach,
        [Symbol.asyncDispose]: async () => operator.kill(),
      }),
    }),
    plan: async () => ({ planCluster: (loaded, context) => clock.drive(planWithArtifacts(loaded, madeFor, context)) }),
    // Simulated runs leave no journals.
    estimate: async () => ({ withEstimate: (planned) => planned }),
    reset: async () => ({
      ...reset,
      planClusterReset: (loaded, context) => clock.drive(reset.planClusterReset(loaded, context)),
    }),
    maintenance: async () => ({
      planNodeReboots: (loaded, request) =>
        clock.drive(planNodeReboots(loaded, { ...request, clock: pollClockOf(clock) })),
      planNodeCordons: (loaded, request) => clock.drive(planNodeCordons(loaded, request)),
    }),
    apply: async () => ({
      applyCluster: (planned, context) => {
        world.steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
        const openJournal = () => ({ path: 'memory', append: () => undefined, close: () => undefined });
        return clock.drive(applyCluster(planned, { ...context, clock, openJournal, packing: NO_PACKING }));
      },
    }),
    verifyApplied: async () => ({ verifyApplied: async () => ({ report: reportJson([], []), exitCode: 0 }) }),
  };
}
