import { expect, it } from 'vitest';
import { systemOf, type Cluster } from '../model/cluster.ts';
import { digestOfCluster } from '../model/cluster-digest.ts';
import { loadCluster } from './load-cluster.ts';
import { clusterText, controlPlane, loadOptions, worker } from './testing/cluster-texts.ts';

function load(spec: string, ofWorker = 'labels: {}'): Cluster {
  const result = loadCluster(
    clusterText({ spec, nodes: [controlPlane(1), worker(ofWorker)] }),
    'cluster.yaml',
    loadOptions,
  );
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.cluster;
}

it('merges the cluster, the pool and the node', () => {
  const { nodes } = load(
    `os: { packages: [nfs-common], sysctls: { vm.swappiness: 10, net.ipv4.tcp_rmem: "1   2 3" } }
containerd: { config: "[debug]\\nlevel = 'info'" }
pools:
  gpu:
    os: { packages: [open-iscsi], modules: [dm-crypt], sysctls: { vm.swappiness: 20 } }
    containerd: { dataDir: /data/containerd, defaultRuntime: nvidia, \
runtimes: { nvidia: { options: { BinaryName: /usr/bin/nvidia, IoUid: 5 } } } }
    kubelet: { dataDir: /data/kubelet, config: { maxPods: 50, systemReserved: { cpu: "1", memory: 1Gi } } }`,
    'pool: gpu, os: { sysctls: { vm.swappiness: 30 } }, kubelet: ' +
      '{ dataDir: /var/lib/kubelet, config: { systemReserved: { cpu: "2" } } }',
  );
  const [first, second] = [nodes[0]!, nodes[1]!];
  expect(systemOf(first)).toMatchObject({
    packages: ['nfs-common'],
    modules: [],
    sysctls: { 'vm.swappiness': '10', 'net.ipv4.tcp_rmem': '1 2 3' },
  });
  const { containerdConfig, ...rest } = systemOf(second);
  expect(rest).toEqual({
    packages: ['nfs-common', 'open-iscsi'],
    modules: ['dm_crypt'],
    sysctls: { 'net.ipv4.tcp_rmem': '1 2 3', 'vm.swappiness': '30' },
    containerdDataDir: '/data/containerd',
  });
  for (const line of [
    'version = 3',
    'root = "/data/containerd"',
    'level = "info"',
    'default_runtime_name = "nvidia"',
    'IoUid = 5',
    'SystemdCgroup = true',
  ])
    expect(containerdConfig?.split('\n')).toContain(line);
  expect(second.kubeletConfig.openFor(second.name)).toEqual({
    maxPods: 50,
    systemReserved: { cpu: '2', memory: '1Gi' },
  });
});

it('gives keys that say nothing the digest of a file without them', () => {
  const empty = load(
    'os: {}\ncontainerd: { dataDir: /var/lib/containerd, config: "version = 3" }\n' +
      'network: { nodePodPrefix: 24 }\npools: { a: {} }',
    'pool: a',
  );
  expect(digestOfCluster(empty)).toBe(digestOfCluster(load('ssh: {}')));
  expect(digestOfCluster(load('os: { modules: [nbd] }'))).not.toBe(digestOfCluster(empty));
});
