import { expect, it } from 'vitest';
import { imported, type Files } from '../testing/import-bench.ts';

const hosts = (more = '', third = ''): string =>
  '[kube_control_plane]\ncp-1 ip=192.0.2.11\n[etcd]\ncp-1\n' +
  `[kube_node]\nw-1 ip=192.0.2.21\nw-2 ip=192.0.2.22\nw-3 ip=192.0.2.23 ${third}\n` +
  `${more}\n[all:vars]\nansible_user=admin\nkube_version=1.36.3\n`;

async function poolsOf(files: Files) {
  const { spec, report, text } = await imported({ 'hosts.ini': hosts(), ...files });
  expect(text).not.toContain('TODO');
  const workers = (spec!['nodes'] as Record<string, unknown>[]).slice(1);
  const own = workers.map(({ name: _name, address: _address, role: _role, ssh: _ssh, ...rest }) => rest);
  return { pools: spec!['pools'], own, report };
}

it("gives a group's label, taint and reservation to a pool", async () => {
  const { pools, own, report } = await poolsOf({
    'group_vars/kube_node.yml':
      "node_labels: { example.com/tier: batch }\nnode_taints: ['example.com/tier=batch:NoSchedule']\nkube_memory_reserved: 4Gi",
  });
  expect(pools).toMatchObject({
    'kube-node': {
      role: 'worker',
      labels: { 'example.com/tier': 'batch' },
      taints: ['example.com/tier=batch:NoSchedule'],
      kubelet: { config: { kubeReserved: { memory: '4Gi', cpu: '100m' } } },
    },
  });
  expect(own).toEqual([{ pool: 'kube-node' }, { pool: 'kube-node' }, { pool: 'kube-node' }]);
  expect(report).toContain('kubewright node add --pool kube-node');
});

it('names a pool after the most specific group with settings, and gives it those of the other groups', async () => {
  const { pools, own } = await poolsOf({
    'hosts.ini': hosts('[GPU_hosts]\nw-3\n[rack]\nw-2\nw-3'),
    'group_vars/all.yml': 'node_labels: { site: a }',
    'group_vars/GPU_hosts.yml': 'node_taints: ["gpu:NoSchedule"]',
  });
  expect(pools).toEqual({
    'kube-control-plane': { role: 'control-plane', labels: { site: 'a' } },
    'kube-node': { role: 'worker', labels: { site: 'a' } },
    'gpu-hosts': { role: 'worker', labels: { site: 'a' }, taints: ['gpu:NoSchedule'] },
  });
  expect(own).toEqual([{ pool: 'kube-node' }, { pool: 'kube-node' }, { pool: 'gpu-hosts' }]);
});

it('keeps a host out of the pool if it has dropped a setting of its group, but not for another value', async () => {
  const { own } = await poolsOf({
    'group_vars/kube_node.yml': 'node_taints: ["a:NoSchedule"]\nkubelet_max_pods: 50',
    'host_vars/w-2.yml': 'kubelet_max_pods: 60',
    'host_vars/w-3.yml': 'node_taints: []',
  });
  expect(own).toEqual([
    { pool: 'kube-node' },
    { pool: 'kube-node', kubelet: { config: { maxPods: 60 } } },
    { kubelet: { config: { maxPods: 50 } } },
  ]);
});

it("never moves a host's own value into a pool", async () => {
  const { pools, own } = await poolsOf({
    'hosts.ini': hosts('[one]\nw-3', 'kubelet_max_pods=60'),
    'group_vars/one.yml': 'node_labels: { a: b, host: "{{ inventory_hostname }}", at: "{{ ip }}" }',
  });
  expect(pools).toEqual({ one: { role: 'worker', labels: { a: 'b' } } });
  expect(own[2]).toEqual({
    pool: 'one',
    labels: { host: 'w-3', at: '192.0.2.23' },
    kubelet: { config: { maxPods: 60 } },
  });
});

it('leaves out only the setting of a group that the cluster file rejects', async () => {
  const { pools, report } = await poolsOf({
    'group_vars/kube_node.yml': 'node_labels: { a: b, "no key": c }\nnode_taints: [nonsense, "a:NoSchedule"]',
  });
  expect(pools).toEqual({ 'kube-node': { role: 'worker', labels: { a: 'b' }, taints: ['a:NoSchedule'] } });
  expect(report).toMatch(/left out: node_labels \(no key\)[^]*left out: node_taints \(item 1\)/);
});

it('makes no pool without such settings', async () => {
  expect((await poolsOf({ 'group_vars/all.yml': 'kubelet_max_pods: 50' })).pools).toBeUndefined();
});
