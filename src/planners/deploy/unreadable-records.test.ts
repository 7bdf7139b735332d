import { describe, expect, it } from 'vitest';
import type { FileFact } from '../../facts/host-facts.ts';
import { foreign } from '../../model/foreign.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { KUBELET_PATCH, componentPatch } from '../documents/patches.ts';
import { planDeploy, type DeployAnswer } from './plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, withCluster, withFiles } from '../testing/running.ts';

const cluster = clusterOf(plainEntry);
const running = runningSnapshot(cluster);
const plan = (snapshot: Snapshot): DeployAnswer => planDeploy(inputFor(cluster, snapshot));

const patchFile = (text: string): FileFact => ({
  type: 'file',
  sha256: 'f00d',
  sizeBytes: 1,
  mode: '600',
  owner: 'root:root',
  text,
});

const withEntry = (configMap: string, entry: string, text: string): Snapshot =>
  withCluster(running, ({ configMaps }) => ({
    configMaps: { ...configMaps, [configMap]: { ...configMaps[configMap], [entry]: foreign(text) } },
  }));

describe('an entry of the cluster that cannot be read is named, and nothing runs', () => {
  it.each([
    ['kube-system/kubeadm-config', 'ClusterConfiguration', 'a: b: c\n d'],
    ['kube-system/kubeadm-config', 'ClusterConfiguration', 'only words'],
    ['kube-system/kubeadm-config', 'ClusterConfiguration', 'apiServer: { certSANs: 7 }'],
    ['kube-system/kubeadm-config', 'ClusterConfiguration', 'scheduler: { extraArgs: profiling }'],
    ['kube-system/kubewright', 'applied.json', '{'],
    ['kube-system/kubewright', 'applied.json', '[]'],
    ['kube-system/kubewright', 'applied.json', '{"networkPlugin":"flannel"}'],
  ])('%s, %s: %j', (configMap, entry, text) => {
    const { unsupported } = plan(withEntry(configMap, entry, text));
    expect(unsupported).toEqual([
      { where: configMap, why: expect.stringContaining(`${entry} cannot be read`), isBroken: true },
    ]);
  });
});

it('a missing kubeadm-config is a broken object, and says how to get it back', () => {
  const { unsupported } = plan(
    withCluster(running, ({ configMaps }) => ({
      configMaps: Object.fromEntries(Object.entries(configMaps).filter(([name]) => !name.endsWith('/kubeadm-config'))),
    })),
  );
  expect(unsupported).toMatchObject([{ why: expect.stringContaining('upload-config'), isBroken: true }]);
});

describe.each([
  ['kube-system/kubelet-config', 'kubelet', 'cluster/kubelet-settings'],
  ['kube-system/kube-proxy', 'config.conf', 'cluster/kube-proxy-settings'],
])('the plan names %s if it cannot be read, and skips its step', (configMap, entry, id) => {
  it.each(['a: b: c\n d', 'only words'])('%j', (text) => {
    const answer = plan(withEntry(configMap, entry, text));
    expect(answer.unsupported).toEqual([]);
    expect(answer.refused).toMatchObject([
      { id, why: expect.stringContaining(`${configMap}: ${entry} cannot be read`) },
    ]);
  });
});

it.each(['nftables', 'ipvs'] as const)('a broken kube-proxy configuration is no change to the mode %s', (mode) => {
  const wanted = { ...cluster, wide: { ...cluster.wide, kubeProxyMode: mode } };
  const answer = planDeploy(inputFor(wanted, withEntry('kube-system/kube-proxy', 'config.conf', 'a: b: c\n d')));
  expect(answer.unsupported).toEqual([]);
  expect(answer.changes).not.toContainEqual(expect.objectContaining({ field: 'spec.kubeProxy.mode' }));
  expect(answer.plan.steps.filter(({ id }) => id.includes('kube-proxy'))).toEqual([]);
});

it.each([
  ['a worker', 'w-1', KUBELET_PATCH],
  ['a control plane', 'cp-2', componentPatch('apiServer')],
])('a patch file of %s that cannot be read keeps no plan from being made', (_, node, path) => {
  for (const text of ['a: b: c\n d', 'only words', '7', '[null]'])
    expect(() => plan(withFiles(running, node, { [path]: patchFile(text) }))).not.toThrow();
});
