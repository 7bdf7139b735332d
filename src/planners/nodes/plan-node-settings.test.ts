import { expect, it, test } from 'vitest';
import { kindOf } from '../../actions/kinds.ts';
import type { NodeSettingsAction } from '../../actions/kinds/node-settings.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { recordOf } from '../../facts/node-record.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { clusterOf, plainEntry, type NodeEntry } from '../testing/any-cluster.ts';
import { inputFor } from '../testing/deploy-input.ts';
import { foldPlan, settle } from '../testing/fold-plan.ts';
import { runningSnapshot, neverJoined, withCluster } from '../testing/running.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';

const CONTROL_PLANE_TAINT = { key: 'node-role.kubernetes.io/control-plane', value: '', effect: 'NoSchedule' };
const GPU = { key: 'gpu', value: '', effect: 'NoExecute' };

const clusterWith = (fields: Partial<NodeEntry>) =>
  clusterOf({
    ...plainEntry,
    nodes: plainEntry.nodes.map((node) => (node.name === 'w-1' ? { ...node, ...fields } : node)),
  });
const cluster = clusterWith({});
const running = runningSnapshot(cluster);

function withNode(snapshot: Snapshot, name: string, fields: Partial<NodeFact>): Snapshot {
  return withCluster(snapshot, ({ nodes }) => {
    const node = nodes[name];
    if (node === undefined) throw new Error(`no node ${name}`);
    return { nodes: { ...nodes, [name]: { ...node, ...fields } } };
  });
}

/** A cluster of a version that kept its records in annotations. Nothing shows that they have moved. */
function asBefore(snapshot: Snapshot): Snapshot {
  return withCluster(snapshot, ({ configMaps }) => ({
    configMaps: {
      ...configMaps,
      ...foreignObjects({
        'kube-system/kubewright': { 'applied.json': configMaps['kube-system/kubewright']?.['applied.json'] ?? '' },
      }),
    },
  }));
}

function settingsOf(snapshot: Snapshot, of = cluster): readonly NodeSettingsAction[] {
  const { plan } = planDeploy(inputFor(of, snapshot));
  return plan.steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'node-settings' ? [action] : [])),
  );
}

const annotated = (labels: string, taints: string): NodeFact['annotations'] => ({
  'kubewright.dev/labels': labels,
  'kubewright.dev/taints': taints,
});

test.each([
  ['of today', running],
  ['of an earlier version', asBefore(running)],
])('an annotation takes no taint from a control plane, in a cluster %s', (_, snapshot) => {
  const attacked = withNode(snapshot, 'cp-1', {
    taints: [CONTROL_PLANE_TAINT, GPU],
    annotations: annotated('', 'node-role.kubernetes.io/control-plane:NoSchedule,gpu:NoExecute'),
  });
  expect(settingsOf(attacked).flatMap(({ dropTaints }) => dropTaints)).toEqual([]);
});

it('an annotation takes no label or taint of Kubernetes from a worker', () => {
  const labels = {
    'kubernetes.io/hostname': 'w-1',
    'node.kubernetes.io/zone': 'a',
    'cluster.x-k8s.io/owner': 'b',
    'topology.kubernetes.io/region': 'c',
  };
  const taints = [{ key: 'node.kubernetes.io/unschedulable', value: '', effect: 'NoSchedule' }];
  const attacked = withNode(asBefore(running), 'w-1', {
    labels,
    taints,
    annotations: annotated(Object.keys(labels).join(','), 'node.kubernetes.io/unschedulable:NoSchedule'),
  });
  expect(settingsOf(attacked)).toMatchObject([{ node: 'w-1', dropLabels: [], dropTaints: [] }]);
});

it('in a cluster with records, annotations are not read at all', () => {
  const attacked = withNode(running, 'w-1', {
    labels: { theirs: '1' },
    taints: [GPU],
    annotations: annotated('theirs', 'gpu:NoExecute'),
  });
  expect(settingsOf(attacked)).toEqual([]);
});

it(
  'the annotations of an earlier version count once: what has left the ' + 'file goes from the node, and so do they',
  () => {
    const before = withNode(asBefore(running), 'w-1', {
      labels: { disk: 'fast', old: '1', theirs: '1' },
      taints: [GPU],
      annotations: { ...annotated('disk,old', 'gpu:NoExecute'), other: 'x' },
    });
    const wanted = clusterWith({ labels: { disk: 'fast' } });
    const [action, ...others] = settingsOf(before, wanted);
    expect(others).toEqual([]);
    expect(action).toMatchObject({
      node: 'w-1',
      dropLabels: ['old'],
      dropTaints: ['gpu:NoExecute'],
      dropsAnnotations: true,
    });
    expect(kindOf(action!).details().command).toContain(
      'annotate node w-1 kubewright.dev/labels- kubewright.dev/taints-',
    );
    const after = settle(foldPlan(planDeploy(inputFor(wanted, before)).plan, before));
    expect(after.cluster).toMatchObject({
      value: {
        nodes: {
          'w-1': {
            labels: { disk: 'fast', theirs: '1' },
            taints: [],
            annotations: { other: 'x' },
            record: recordOf('disk', ''),
          },
        },
      },
    });
    expect(planDeploy(inputFor(wanted, after)).plan.steps).toEqual([]);
  },
);

it('what has left the file goes from the node by its record', () => {
  const recorded = withNode(running, 'w-1', {
    labels: { old: '1', theirs: '1' },
    taints: [GPU],
    record: recordOf('old', 'gpu:NoExecute'),
  });
  expect(settingsOf(recorded)).toMatchObject([{ node: 'w-1', dropLabels: ['old'], dropTaints: ['gpu:NoExecute'] }]);
});

it('a node more or less changes no record of others', () => {
  const labels = { disk: 'fast' };
  const all = clusterOf({
    ...plainEntry,
    nodes: [
      ...plainEntry.nodes.map((node) => ({ ...node, labels })),
      { name: 'w-9', address: '10.0.0.99', role: 'worker', labels, taints: [] },
    ],
  });
  expect(settingsOf(neverJoined(runningSnapshot(all), all, 'w-9'), all).map(({ node }) => node)).toEqual(['w-9']);
});
