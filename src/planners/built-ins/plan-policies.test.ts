import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../../facts/snapshot.ts';
import { foreign } from '../../model/foreign.ts';
import { policies } from '../../parts/addons/policies/policies.ts';
import { planDeploy, plannedParts } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined, withCluster } from '../testing/running.ts';
import { FLANNEL_WORKLOAD } from '../../parts/network/flannel/flannel-objects.ts';
import { POLICY_WORKLOAD } from '../../parts/addons/policies/policy-objects.ts';

const POLICY_STEP = 'cluster/network-policies';

const fileWith = (policy?: 'enabled' | 'disabled') => {
  const cluster = clusterOf(plainEntry satisfies ClusterEntry);
  return {
    ...cluster,
    wide: { ...cluster.wide, network: { ...cluster.wide.network, ...(policy !== undefined && { policy }) } },
  };
};
const bare = bareMachines(fileWith());
/** A cluster of kubewright 0.1.0: without the controller, and without a version of the defaults in its record. */
const older = withCluster(runningSnapshot(fileWith('disabled')), ({ configMaps }) => ({
  configMaps: {
    ...configMaps,
    'kube-system/kubeadm-config': { ClusterConfiguration: foreign('{}') },
    'kube-system/kubewright': {
      'applied.json': foreign('{"networkPlugin":"flannel","kubelet":{}}'),
      digest: foreign('0'),
    },
  },
}));
const enforced = runningSnapshot(fileWith('enabled'));

function stepsFor(policy: 'enabled' | 'disabled' | undefined, snapshot: Snapshot): readonly string[] {
  const { plan } = planDeploy(inputFor(fileWith(policy), snapshot));
  return plan.steps
    .filter(({ id }) => id === POLICY_STEP)
    .flatMap(({ actions }) => actions.map(({ action }) => action.kind));
}

describe('network policies are enforced', () => {
  it.each<readonly [what: string, policy: 'enabled' | 'disabled' | undefined, snapshot: Snapshot, isEnforced: boolean]>(
    [
      ['in a new cluster', undefined, bare, true],
      ['not in a new cluster whose file says so', 'disabled', bare, false],
      ['not in a running cluster of kubewright 0.1.0', undefined, older, false],
      ['in that one when its file says so', 'enabled', older, true],
    ],
  )('%s', (_what, policy, snapshot, isEnforced) => {
    expect(stepsFor(policy, snapshot)).toEqual(isEnforced ? ['objects'] : []);
    expect(plannedParts({ cluster: fileWith(policy), snapshot }).addons.includes(policies)).toBe(isEnforced);
  });

  it.each([
    ['enabled', ['objects']],
    [undefined, []],
  ] as const)("next to the user's own flannel with policy: %s", (policy, kinds) => {
    const withOwnPlugin = ({ wide, ...rest }: ReturnType<typeof fileWith>) => ({
      ...rest,
      wide: { ...wide, network: { ...wide.network, plugin: 'none' as const } },
    });
    const running = runningSnapshot(withOwnPlugin(fileWith()));
    const { plan } = planDeploy(inputFor(withOwnPlugin(fileWith(policy)), running));
    const actions = plan.steps.find(({ id }) => id === POLICY_STEP)?.actions ?? [];
    expect(actions.map(({ action }) => action.kind)).toEqual(kinds);
  });

  it.each(['w-1', 'cp-3'])('on %s before the run ends in which it joins', (node) => {
    const { plan } = planDeploy(inputFor(fileWith('enabled'), neverJoined(enforced, fileWith('enabled'), node)));
    const awaited = plan.steps
      .find(({ id }) => id === 'cluster/ready')
      ?.actions.flatMap(({ action }) => (action.kind === 'rolled-out' ? [action.workload] : []));
    expect(awaited).toEqual(['kube-system/DaemonSet/kube-proxy', FLANNEL_WORKLOAD, POLICY_WORKLOAD]);
  });

  it('until the file switches them off: then the rules go before their controller', () => {
    expect(enforced.cluster).toMatchObject({ value: { workloads: { [POLICY_WORKLOAD]: {} } } });
    expect(stepsFor('enabled', enforced)).toEqual([]);
    expect(stepsFor('disabled', enforced)).toEqual(['objects', 'rolled-out', 'objects-absent']);
    const { plan } = planDeploy(inputFor(fileWith('disabled'), enforced));
    expect(plan.steps.find(({ id }) => id === POLICY_STEP)?.actions[1]?.action).toMatchObject({ needsEveryNode: true });
  });

  it('and the pods that remove the rules stay while a node is down', () => {
    const withDown = withCluster(enforced, ({ nodes }) => ({
      nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, isReady: false } },
    }));
    // The plan may bring back a node that it reaches. Otherwise the wait fails.
    expect(stepsFor('disabled', withDown)).toEqual(['objects', 'rolled-out', 'objects-absent']);
    const file = fileWith('disabled');
    const nodes = file.nodes.map((node) => (node.name === 'w-1' ? { ...node, isHeld: true as const } : node));
    const { plan, refused } = planDeploy(inputFor({ ...file, nodes }, withDown));
    const actions = plan.steps.find(({ id }) => id === POLICY_STEP)?.actions;
    expect(actions?.map(({ action }) => action.kind)).toEqual(['objects', 'rolled-out']);
    expect(refused).toMatchObject([{ id: `${POLICY_STEP}-cleanup`, why: expect.stringContaining('w-1') as unknown }]);
  });
});

it.each([
  ['none', ['closed-pod-network'], true],
  ['none', [], false],
  ['flannel', ['closed-pod-network'], false],
] as const)(
  'with the plugin %s and the defaults %j, the plan says that nothing closes: %s',
  (plugin, defaults, isSaid) => {
    const file = fileWith();
    const wide = { ...file.wide, defaults, network: { ...file.wide.network, plugin } };
    const { risks } = planDeploy(inputFor({ ...file, wide }, older));
    expect(risks.some((line) => line.startsWith('closed-pod-network does not'))).toBe(isSaid);
  },
);
