import { expect, it } from 'vitest';
import { kindOf } from '../actions/kinds.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { SimWorld } from './sim-world.ts';

const old = clusterOf(plainEntry);
const world = new SimWorld(old, new VirtualClock());
await applyOn(world, loadedOf(old));
const planned = async (version: string) => {
  const { plan } = await planOn(world, loadedOf(clusterOf({ ...plainEntry, version })));
  return { texts: plan.texts, step: plan.steps.find(({ id }) => id === 'cluster/upgrade-addons')! };
};

it.each([
  ['1.37.2', 'upgrade CoreDNS from 1.14.2 to 1.14.6 and kube-proxy from 1.36.3 to 1.37.2'],
  ['1.36.77', 'upgrade kube-proxy from 1.36.3 to 1.36.77'],
])('the plan for %s shows which add-ons change', async (version, title) =>
  expect((await planned(version)).step.title).toBe(title),
);

it('CoreDNS gets only its image, so that its replicas, resources, volumes and Corefile stay', async () => {
  const { step } = await planned('1.37.2');
  const shell = step.actions.map(({ action }) => kindOf(action).script().shell).join('\n');
  expect(shell).toContain('set image deployment/coredns coredns=registry.k8s.io/coredns/coredns:v1.14.6');
  expect(shell).not.toMatch(/phase addon coredns (?!--print-manifest)/);
  expect(step.actions.map(({ action }) => action)).not.toContainEqual(
    expect.objectContaining({ digestHolder: 'kube-system/Deployment/coredns' }),
  );
});

it('kube-proxy gets its CPU request back before its new pods reach all nodes', async () => {
  const { texts, step } = await planned('1.37.2');
  const { shell, inputs } = kindOf(step.actions[0]!.action).script();
  expect(shell).toMatch(
    /phase addon kube-proxy .*\ncat .*\n.* patch daemonset\/kube-proxy .*\n[^]*await_rollout \d+ \S+\/kube-proxy/,
  );
  expect(Object.entries(texts).findLast(([digest]) => JSON.stringify(inputs.at(-1)).includes(digest))?.[1]).toContain(
    'cpu: 100m',
  );
  expect(step.actions.at(-1)?.action).toMatchObject({
    kind: 'objects',
    digestHolder: 'kube-system/DaemonSet/kube-proxy',
  });
});
