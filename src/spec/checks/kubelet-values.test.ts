import { expect, it } from 'vitest';
import { loadCluster } from '../load-cluster.ts';
import { clusterText, controlPlane, loadOptions, worker, type ClusterParts } from '../testing/cluster-texts.ts';

const config = (fields: string): string => `kubelet: { config: { ${fields} } }`;

function warningsOf(parts: ClusterParts): readonly string[] {
  const result = loadCluster(clusterText(parts), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.warnings.flatMap(({ code, line, message, fix }) =>
    code === 'field-value-rejected' ? [`${line}: ${message} -> ${fix}`] : [],
  );
}

it.each([
  ['maxPods: -5', 'maxPods is -5 -> write a whole number from 0'],
  ['maxPods: 1.5', 'write a whole number'],
  ['cpuManagerPolicy: Static', '-> write static'],
  ['memoryManagerPolicy: static', '-> write Static'],
  ['cpuManagerPolicy: static', 'no CPU is reserved'],
  ['memoryManagerPolicy: Static', 'add reservedMemory'],
  ['systemReserved: { memory: 1GB }', 'systemReserved memory is "1GB" -> write an amount'],
  ['kubeReserved: { mem: 1Gi }', 'unknown key "mem"'],
  ['evictionHard: { memory.available: "<100Mi" }', 'or a percentage'],
  ['evictionHard: { memory.availble: 100Mi }', '-> write memory.available'],
  ['evictionSoft: { memory.available: 1Gi }', 'add evictionSoftGracePeriod'],
  ['imageMaximumGCAge: 7d', 'like 30s or 168h'],
  ['imageGCHighThresholdPercent: 70', 'the low threshold (80)'],
  ['containerLogMaxSize: 50MB', 'like 50Mi'],
  ['containerLogMaxFiles: 1', 'from 2'],
  ['podLogsDir: logs', 'an absolute path'],
])('warns once about %s', (fields, words) =>
  expect(warningsOf({ spec: config(fields) })).toEqual([expect.stringContaining(words)]),
);

it.each([
  'cpuManagerPolicy: static, kubeReserved: { cpu: 500m, memory: 1.5Gi, pid: "1000" }',
  'evictionSoft: { nodefs.available: 12.5%, memory.available: 0% }, ' +
    'evictionSoftGracePeriod: { nodefs.available: 1m30s }',
  'imageGCHighThresholdPercent: 70, imageGCLowThresholdPercent: 60',
  'shutdownGracePeriod: "0", maxPods: 0, topologyManagerPolicy: ""',
])('accepts %s', (fields) => expect(warningsOf({ spec: config(fields) })).toEqual([]));

it('lets each node add what a shared setting needs', () => {
  const reserved = config('reservedSystemCPUs: "0"');
  const spec = config('cpuManagerPolicy: static');
  expect(warningsOf({ spec, nodes: [controlPlane(1, reserved), worker(reserved)] })).toEqual([]);
  expect(warningsOf({ spec, nodes: [controlPlane(1), worker(reserved)] })).toEqual([
    expect.stringMatching(/^7: cpuManagerPolicy/),
  ]);
});

it('warns once at the pool that sets the value', () => {
  const nodes = [controlPlane(1, 'pool: a'), worker('pool: a')];
  expect(warningsOf({ spec: `pools: { a: { ${config('maxPods: -1')} } }`, nodes })).toEqual([
    expect.stringMatching(/^7: maxPods/),
  ]);
});
