import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import type { DeployStep } from '../board/step-types.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined, someFile, withFiles, withHost } from '../testing/running.ts';

const CONFIG = '/etc/containerd/config.toml';

function clusterOfSize(controlPlanes: number): Cluster {
  const nodes = Array.from({ length: controlPlanes }, (_, index) => ({
    name: `cp-${index + 1}`,
    address: `10.0.0.${11 + index}`,
    role: 'control-plane' as const,
    labels: {},
    taints: [],
  }));
  const workers = [1, 2].map((number) => ({
    name: `w-${number}`,
    address: `10.0.0.${20 + number}`,
    role: 'worker' as const,
    labels: {},
    taints: [],
  }));
  return clusterOf({ ...plainEntry, nodes: [...nodes, ...workers] });
}

const clusters = new Map([1, 3, 5].map((size) => [size, clusterOfSize(size)] as const));

/** A running cluster in which the runtime's configuration of some machines has changed. */
const anyDrift = fc.constantFrom(...clusters.keys()).chain((size) => {
  const cluster = clusters.get(size)!;
  return fc.record({
    cluster: fc.constant(cluster),
    drifted: fc.subarray(
      cluster.nodes.map(({ name }) => name as string),
      { minLength: 1 },
    ),
  });
});

const needsOf = ({ needs }: DeployStep): readonly string[] => needs.map(({ step }) => step);
const isOfControlPlane = ({ id }: DeployStep): boolean => id.startsWith('cp-');

/** The runtime has another configuration, and was started with it. */
function withOtherRuntime(snapshot: Snapshot, name: string): Snapshot {
  const changed = withFiles(snapshot, name, { [CONFIG]: someFile });
  return withHost(changed, name, ({ units }) => ({
    units: { ...units, [CONTAINERD_UNIT]: { ...units[CONTAINERD_UNIT]!, startedWith: 'other inputs' } },
  }));
}

function prepareSteps(
  cluster: Cluster,
  drifted: readonly string[],
  running = runningSnapshot(cluster),
): readonly DeployStep[] {
  const snapshot = drifted.reduce((before, name) => withOtherRuntime(before, name), running);
  return planDeploy(inputFor(cluster, snapshot)).plan.steps.filter(({ id }) => id.endsWith('/prepare'));
}

describe('changed runtimes of a running cluster', () => {
  it('are restarted on one control plane at a time, each while the others have the quorum', async () => {
    await fc.assert(
      fc.property(anyDrift, ({ cluster, drifted }) => {
        const steps = prepareSteps(cluster, drifted);
        expect(steps.map(({ id }) => id).sort()).toEqual(drifted.map((name) => `${name}/prepare`).sort());
        const turns = steps.filter(isOfControlPlane);
        const canary = steps.find((step) => !isOfControlPlane(step));
        for (const [index, step] of turns.entries()) {
          expect(needsOf(step).includes(canary?.id ?? '')).toBe(canary !== undefined);
          expect(needsOf(step).filter((id) => id !== canary?.id)).toEqual(
            turns
              .slice(0, index)
              .slice(-1)
              .map(({ id }) => id),
          );
          const others = cluster.nodes.filter(({ role }) => role === 'control-plane').length - 1;
          const gated = others === 0 ? [] : [`etcd-spared ${step.id.replace('/prepare', '')}`];
          const ofQuorum = step.gates.filter(({ gate }) => gate !== 'change-works');
          expect(ofQuorum.map((gate) => ('node' in gate ? `${gate.gate} ${gate.node}` : gate.gate))).toEqual(gated);
        }
      }),
      { numRuns: 25 },
    );
  });

  it('restart on one worker first, and on the others after the control planes', () => {
    const cluster = clusters.get(3)!;
    const running = neverJoined(runningSnapshot(cluster), cluster, 'cp-3');
    const steps = prepareSteps(cluster, ['cp-1', 'w-1', 'w-2'], running);
    expect(steps.map((step) => [step.id, needsOf(step), step.gates.map(({ gate }) => gate)])).toEqual([
      ['w-1/prepare', [], []],
      ['cp-1/prepare', ['w-1/prepare'], ['etcd-spared', 'change-works']],
      ['cp-3/prepare', ['w-1/prepare'], []],
      ['w-2/prepare', ['w-1/prepare', 'cp-1/prepare'], ['change-works']],
    ]);
  });

  it('take no turns where there is no cluster yet', () => {
    const cluster = clusters.get(3)!;
    const steps = planDeploy(inputFor(cluster, bareMachines(cluster))).plan.steps.filter(({ id }) =>
      id.endsWith('/prepare'),
    );
    expect(steps.flatMap((step) => [...needsOf(step), ...step.gates])).toEqual([]);
  });
});
