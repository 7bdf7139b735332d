import { describe, expect, it } from 'vitest';
import { SWITCH_DUE_ANNOTATION } from '../../facts/kube-proxy-state.ts';
import { KUBE_PROXY_WORKLOAD } from '../../facts/shared-names.ts';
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
    expect(unsupported).toEqual([{ about: { configMap }, why: expect.stringContaining(`${entry} cannot be read`) }]);
  });
});

it('a missing kubeadm-config is a broken object, and says how to get it back', () => {
  const { unsupported } = plan(
    withCluster(running, ({ configMaps }) => ({
      configMaps: Object.fromEntries(Object.entries(configMaps).filter(([name]) => !name.endsWith('/kubeadm-config'))),
    })),
  );
  expect(unsupported).toMatchObject([
    { why: expect.stringContaining('upload-config'), about: { configMap: 'kube-system/kubeadm-config' } },
  ]);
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

it.each(['kind: A\nkind: A\n', 'kind: A\n---\n'])('skips nothing for %j, which kubeadm reads', (text) => {
  expect(plan(withEntry('kube-system/kubelet-config', 'kubelet', text)).refused).toEqual([]);
  expect(plan(withEntry('kube-system/kube-proxy', 'config.conf', text)).refused).toEqual([]);
});

describe('while kube-proxy runs with a broken configuration', () => {
  const broken = withCluster(withEntry('kube-system/kube-proxy', 'config.conf', 'a: b: c\n d'), ({ workloads }) => ({
    workloads: { ...workloads, [KUBE_PROXY_WORKLOAD]: Object.values(workloads)[0]! },
  }));

  it('an unfinished change of its mode waits, and no node loses its rules', () => {
    const annotations = { [SWITCH_DUE_ANNOTATION]: 'iptables' };
    const answer = plan(
      withCluster(broken, ({ nodes }) => ({ nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, annotations } } })),
    );
    expect(answer.plan.steps.filter(({ id }) => id.includes('kube-proxy'))).toEqual([]);
    expect(answer.refused).toMatchObject([{ why: expect.stringContaining('config.conf cannot be read') }]);
  });

  it('the file can still remove it', () => {
    const answer = planDeploy(inputFor({ ...cluster, wide: { ...cluster.wide, kubeProxyMode: 'none' } }, broken));
    expect(answer.plan.steps.map(({ title }) => title)).toContain('remove kube-proxy');
  });
});
