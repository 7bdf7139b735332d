import { expect, it } from 'vitest';
import { constant } from '../../model/scope.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';

it.each([
  ['flannel', ['pause', 'kube-proxy', 'flannel-cni-plugin', 'flannel', 'kube-router']],
  ['none', ['pause', 'kube-proxy']],
] as const)('only workers unpack the images of the network while they join: plugin %s', (plugin, roles) => {
  const cluster = clusterOf({ ...plainEntry, plugin });
  const input = inputFor(cluster, bareMachines(cluster));
  const joins = planDeploy(input).plan.steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'kubeadm-join' ? [action] : [])),
  );
  expect(Object.fromEntries(joins.map(({ node, firstImages = [] }) => [node, firstImages]))).toEqual({
    'cp-2': [],
    'cp-3': [],
    'w-1': roles.map((role) => input.release.images[role]),
  });
});

it('only control planes that wait for kubeadm init unpack those images before their join', () => {
  const cluster = clusterOf({ ...plainEntry, plugin: 'none' });
  const input = inputFor(cluster, bareMachines(cluster));
  // These are in the invented archive. The cluster does not run flannel.
  const release = {
    ...input.release,
    images: { ...input.release.images, pause: constant('pause:1'), flannel: constant('flannel:1') },
  };
  const unpacked = planDeploy({ ...input, release }).plan.steps.flatMap(({ id, actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'images' && action.firstImages ? [[id, action.firstImages]] : [])),
  );
  expect(Object.fromEntries(unpacked)).toEqual({ 'cp-2/images': ['pause:1'], 'cp-3/images': ['pause:1'] });
});
