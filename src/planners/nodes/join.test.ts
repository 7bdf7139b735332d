import { expect, it } from 'vitest';
import { ALL_FEATURES } from '../../model/features.ts';
import { constant } from '../../model/scope.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';

it.each([
  ['flannel', ['pause', 'kube-proxy', 'flannel-cni-plugin', 'flannel', 'kube-router']],
  ['none', ['pause', 'kube-proxy']],
] as const)('new nodes unpack the images of the network while kubeadm runs: plugin %s', (plugin, roles) => {
  const cluster = clusterOf({ ...plainEntry, plugin });
  const input = inputFor(cluster, bareMachines(cluster));
  const joins = planDeploy(input).plan.steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'kubeadm-join' || action.kind === 'kubeadm-init' ? [action] : [])),
  );
  const images = roles.map((role) => input.release.images[role]);
  expect(joins.map(({ node, firstImages }) => [node, firstImages])).toEqual(
    cluster.nodes.map(({ name }) => [name, images]),
  );
});

it('only control planes that wait for a restore unpack those images before their join', () => {
  const cluster = clusterOf({ ...plainEntry, plugin: 'none' });
  const input = inputFor(cluster, bareMachines(cluster));
  // These are in the invented archive. The cluster does not run flannel.
  const release = {
    ...input.release,
    images: { ...input.release.images, pause: constant('pause:1'), flannel: constant('flannel:1') },
  };
  const restoration = {
    backup: 'b',
    blob: { artifact: 'snapshot', sha256: 'd7', sizeBytes: 1 },
    sizeBytes: 1,
    bumpRevisions: 1,
    waitingPods: [],
    keyFiles: [],
    defaults: ALL_FEATURES,
  };
  const unpacked = planDeploy({ ...input, release, restoration }).plan.steps.flatMap(({ id, actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'images' && action.firstImages ? [[id, action.firstImages]] : [])),
  );
  expect(Object.fromEntries(unpacked)).toEqual({ 'cp-2/images': ['pause:1'], 'cp-3/images': ['pause:1'] });
});
