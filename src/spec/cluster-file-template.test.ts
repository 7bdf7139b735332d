import { describe, expect, it } from 'vitest';
import { minors } from '../catalogue/catalogue.ts';
import { clusterFileTemplate, type ClusterFileChoices } from './cluster-file-template.ts';
import { editNodes } from './edit/edit-nodes.ts';
import { loadCluster } from './load-cluster.ts';
import { DEFAULT_RANGES } from './network-schema.ts';

const choices: ClusterFileChoices = {
  name: 'demo',
  kubernetesVersion: '1.36.3',
  ...DEFAULT_RANGES,
  user: 'root',
  identityFile: '~/.ssh/id_ed25519',
  nodes: [
    { name: 'cp-1', address: '10.0.0.11', role: 'control-plane' },
    { name: 'w-1', address: '10.0.0.21', role: 'worker' },
  ],
};
const load = (text: string) => loadCluster(text, 'cluster.yaml', { minors, home: '/home/ops' });

describe('clusterFileTemplate', () => {
  it('is a file that people can read', () => {
    expect(clusterFileTemplate(choices)).toMatchInlineSnapshot(`
      "# kubewright plan shows the steps for this cluster, and kubewright apply runs them.
      # kubewright explain lists further keys, and kubewright explain KEY describes one.

      apiVersion: kubewright.dev/v1alpha1
      kind: Cluster
      metadata:
        # The name cannot change later.
        name: demo
      spec:
        # Nodes reach each other at these addresses. If SSH needs another one, add ssh.host.
        nodes:
          - { name: cp-1, address: 10.0.0.11, role: control-plane }
          - { name: w-1, address: 10.0.0.21, role: worker }

        # To upgrade the cluster, raise this version.
        kubernetes:
          version: 1.36.3

        # The CIDRs must not overlap the node network, and cannot change later.
        network:
          plugin: flannel
          podCIDR: 10.244.0.0/16
          serviceCIDR: 10.96.0.0/16

        # Your ssh configuration applies too, except its User. For a bastion, add jump.
        ssh:
          user: root
          identityFile: ~/.ssh/id_ed25519

        # A load balancer for the API. For a virtual IP, set virtualAddress instead.
        # endpoint: { external: k8s.example.com:6443 }

        # Upstream DNS servers. By default, those of the nodes.
        # dns: { upstreams: [10.0.0.53] }

        # Snapshots of etcd on each control plane. By default, one a day.
        # backup: { everyHours: 6 }
      "
    `);
  });

  it('is valid, and says what was chosen', () => {
    const result = load(clusterFileTemplate(choices));
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    expect(result.cluster.nodes.map(({ name, role, address }) => [name, role, address.openFor(name)])).toEqual(
      choices.nodes.map(({ name, role, address }) => [name, role, address]),
    );
    expect(result.cluster.ssh).toMatchObject({ user: 'root', identityFile: '/home/ops/.ssh/id_ed25519' });
  });

  it('is valid with everything that is commented out, too', () => {
    const text = clusterFileTemplate(choices).replaceAll(/^ {2}# ( *(?:[a-z][\w.-]*:( .+)?|- .+))$/gm, '  $1');
    expect(text).toMatch(/^ {2}endpoint: [\s\S]*^ {2}dns: [\s\S]*^ {2}backup: /m);
    expect(load(text)).toMatchObject({ ok: true, warnings: [] });
  });

  it('fits 100 columns, also with a host key and without workers', () => {
    const hostKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINr0PbwCuewsONDdiaVSH6ImnyOjYIC1prt4d3M22GR+';
    const text = clusterFileTemplate({
      ...choices,
      nodes: [{ name: 'cp-1', address: '10.0.0.11', role: 'control-plane', host: 'cp-1.example.com', hostKey }],
    });
    expect(text.split('\n').filter((line) => line.length > 100)).toEqual([]);
    expect(text).toContain(`hostKey: ${hostKey}\n`);
    expect(load(text)).toMatchObject({ ok: true });
  });

  it('keeps the comments below the nodes when the last node changes', () => {
    const [first, last] = choices.nodes;
    const shorter = clusterFileTemplate({ ...choices, nodes: [first!] }).replace(/\n.*no workers.*\n.*\n.*\n/, '');
    const whole = clusterFileTemplate(choices);
    expect(editNodes(whole, [{ edit: 'remove', name: last!.name }])).toMatchObject({ text: shorter });
    expect(editNodes(shorter, [{ edit: 'add', node: last! }])).toMatchObject({ text: whole });
  });

  it('keeps words that other readers of YAML take for something else', () => {
    expect(clusterFileTemplate({ ...choices, name: 'on' })).toContain('name: "on"');
  });
});
