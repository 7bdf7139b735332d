import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { clusterFileOf, labClusterFile } from './lab-cluster-file.ts';
import { labPaths } from './lab-paths.ts';
import type { LabState } from './lab-state.ts';

const LAB: LabState = {
  name: 'demo',
  index: 3,
  subnet: '10.88.3.0/24',
  rootfs: '/cache/rootfs',
  machines: [
    { name: 'cp-1', role: 'control-plane', address: '10.88.3.11' },
    { name: 'w-1', role: 'worker', address: '10.88.3.21' },
  ],
};

it('describes the lab and nothing of the host but its key files', () => {
  const { identityFile, knownHostsFile } = labPaths('demo');
  expect(clusterFileOf(LAB).replace(identityFile, 'KEY').replace(knownHostsFile, 'KNOWN_HOSTS')).toMatchInlineSnapshot(`
    "apiVersion: kubewright.dev/v1alpha1
    kind: Cluster
    metadata:
      name: demo
    spec:
      kubernetes:
        version: 1.36.3
      endpoint:
        mode: local
      network:
        plugin: flannel
        podCIDR: 10.244.0.0/16
        serviceCIDR: 10.96.0.0/16
      ssh:
        user: root
        identityFile: KEY
        knownHostsFile: KNOWN_HOSTS
      addons:
        metricsServer:
          enabled: true
      nodes:
        - name: cp-1
          address: 10.88.3.11
          role: control-plane
        - name: w-1
          address: 10.88.3.21
          role: worker
    "
  `);
});

it('keeps the version a text', () => {
  expect(parse(clusterFileOf(LAB))).toMatchObject({ spec: { kubernetes: { version: '1.36.3' } } });
});

it('proposes no lab that could not be made', () =>
  expect(labClusterFile('t')).rejects.toMatchObject({
    code: 'usage',
    message: '"t" is not a valid name for a lab',
    hint: expect.stringContaining('2 to 31'),
  }));

it('logs in to an imitated system as the user of its cloud image', () => {
  const lab: LabState = { ...LAB, machines: [LAB.machines[0]!, { ...LAB.machines[1]!, system: 'ubuntu-26.04-like' }] };
  const { spec } = parse(clusterFileOf(lab)) as { spec: { nodes: { ssh?: object }[] } };
  expect(spec.nodes.map(({ ssh }) => ssh)).toEqual([undefined, { user: 'ubuntu' }]);
});

it.each([
  [{ isVm: true }, { swap: 'disable' }],
  [{ system: 'rocky-9-like' }, { firewall: 'open' }],
  [{ system: 'ubuntu-24.04-like' }, undefined],
  [{ system: 'almalinux-10' }, { firewall: 'open', selinux: 'label', kernelModules: 'install' }],
] as const)('lets kubewright prepare a machine with %j: %j', (kind, machines) => {
  const { spec } = parse(clusterFileOf({ ...LAB, machines: [LAB.machines[0]!, { ...LAB.machines[1]!, ...kind }] })) as {
    spec: { machines?: object };
  };
  expect(spec.machines).toEqual(machines);
});
