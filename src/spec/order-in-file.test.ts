import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../model/cluster.ts';
import { digestOfCluster } from '../model/cluster-digest.ts';
import { clusterText, controlPlane, worker } from './testing/cluster-texts.ts';
import { clusterOf } from './testing/valid-cluster.ts';

describe('order in the file', () => {
  const lines = [
    controlPlane(1, 'labels: { a: x, b: y }'),
    '{ role: control-plane, address: 10.0.0.12, name: cp-2, ' +
      'apiServer: { extraArgs: { bind-address: 10.0.0.12, external-hostname: cp-2.example.com } } }',
    controlPlane(3),
    worker('taints: ["b:NoSchedule", "a:NoSchedule"]'),
  ];
  const specs = [
    'network: { plugin: none }',
    'addons: { metricsServer: { enabled: false } }',
    'ssh: { identityFile: ~/.ssh/id }',
  ];
  const fields = ['maxPods: 100', 'readOnlyPort: 0', 'evictionHard: { memory.available: 5%, nodefs.available: 9% }'];
  const sans = ['a.example.com', 'b.example.com', '192.0.2.1'];
  const shuffled = <T>(list: readonly T[]): fc.Arbitrary<T[]> =>
    fc.shuffledSubarray([...list], { minLength: list.length });
  const textOf = (
    nodes: readonly string[],
    spec: readonly string[],
    names: readonly string[],
    settings: readonly string[],
  ): string =>
    clusterText({
      nodes,
      spec: [
        ...spec,
        `kubelet: { config: { ${settings.join(', ')} } }`,
        `controlPlane: { certSANs: [${names.join(', ')}] }`,
      ].join('\n'),
    });
  const plain = (cluster: Cluster): unknown => [
    cluster.wide,
    cluster.controlPlanes,
    cluster.nodes.map((node) => [
      node.name,
      node.role,
      ...[node.address, node.labels, node.taints, node.args].map((box) => box.openFor(node.name)),
    ]),
  ];

  it('means nothing', async () => {
    const expected = clusterOf(textOf(lines, specs, sans, fields));
    await fc.assert(
      fc.property(
        shuffled(lines),
        shuffled(specs),
        shuffled(sans),
        shuffled(fields),
        (nodes, spec, names, settings) => {
          const cluster = clusterOf(textOf(nodes, spec, names, settings));
          expect(plain(cluster)).toEqual(plain(expected));
          expect(digestOfCluster(cluster)).toBe(digestOfCluster(expected));
        },
      ),
      { numRuns: 50 },
    );
  });

  it.each([
    ['a label', { nodes: [controlPlane(1, 'labels: { a: z }'), ...lines.slice(1)] }],
    [
      'an address',
      { nodes: ['{ name: cp-1, address: 10.0.0.99, role: control-plane, labels: { a: x, b: y } }', ...lines.slice(1)] },
    ],
    ['a taint', { nodes: [...lines.slice(0, 3), worker('taints: ["b:NoSchedule"]')] }],
    ['a name', { metadata: 'name: other', nodes: lines }],
  ])('but %s changes the digest', (_what, parts) => {
    expect(digestOfCluster(clusterOf(clusterText(parts)))).not.toBe(
      digestOfCluster(clusterOf(clusterText({ nodes: lines }))),
    );
  });

  it('and how the machines are reached does not', () => {
    expect(digestOfCluster(clusterOf(clusterText({ spec: 'ssh: { identityFile: ~/.ssh/other }' })))).toBe(
      digestOfCluster(clusterOf(clusterText())),
    );
  });
});
