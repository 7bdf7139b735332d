import type { HostFacts } from '../../facts/host-facts.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { PLAIN_SYSTEM, type NodeSystem } from '../../model/node-system.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import type { BrokenCase } from './broken-case.ts';
import { healthyInput, withHost } from './healthy-snapshot.ts';
import { readyInput, withMachine } from './preflight-bare.ts';
import type { PreflightCase } from './preflight-case.ts';
import { KUBELET_CLIENT_CERTIFICATE } from '../../facts/kubernetes-paths.ts';
import { withCertificate } from './broken-inputs.ts';

const onWorker = (nodes: readonly ExpectedNode[], system: Partial<NodeSystem>): readonly ExpectedNode[] =>
  nodes.map((node) => (node.name === 'w-1' ? { ...node, system: { ...PLAIN_SYSTEM, ...system } } : node));

export function verifying(
  system: Partial<NodeSystem>,
  change: (host: HostFacts) => Partial<HostFacts> = () => ({}),
): VerifyInput {
  const input = withHost('w-1', change);
  return { ...input, expected: { ...input.expected, nodes: onWorker(input.expected.nodes, system) } };
}

export const runningRuntime = ({ units }: HostFacts): Partial<HostFacts> => ({
  units: {
    ...units,
    'containerd.service': {
      load: 'loaded',
      active: 'active',
      enabled: 'enabled',
      mainPid: 7,
      startedWith: `${OWN_DROP_IN} absent\n`,
    },
  },
});

export const systemCases: readonly BrokenCase[] = [
  [
    'a full disk for logs',
    withHost('cp-1', () => ({
      resources: {
        load: 1,
        freeMemoryBytes: 1e9,
        pods: 4,
        disks: [{ mountPoint: '/var/log', paths: ['/var/log/pods'], sizeBytes: 1e9, freeBytes: 0, lacks: 'space' }],
      },
    })),
    'disk-full',
    'cp-1',
    '/var/log/pods',
  ],
  [
    'a certificate that starts in ten hours',
    withCertificate('w-1', KUBELET_CLIENT_CERTIFICATE, { startsAt: '2026-06-01T10:00:00.000Z' }),
    'certificate-not-yet-valid',
    'w-1',
    'is not valid before 2026-06-01T10:00:00.000Z',
  ],
  [
    'a missing package',
    verifying({ packages: ['open-iscsi'] }),
    'node-settings',
    'w-1',
    'package open-iscsi is not installed',
  ],
  [
    'a kernel setting that something has changed',
    verifying({ sysctls: { 'net.ipv4.tcp_rmem': '1 2 3' } }, () => ({ sysctls: { 'net.ipv4.tcp_rmem': '1\t2\t4' } })),
    'node-settings',
    'w-1',
    'is 1 2 4, not 1 2 3',
  ],
  [
    'a containerd that has not restarted',
    verifying({ containerdConfig: 'version = 3\n' }, runningRuntime),
    'node-settings',
    'w-1',
    'started with other settings',
  ],
];

/** A cluster whose worker has these files of containerd. */
function member(runtime: NonNullable<HostFacts['runtime']>, system: Partial<NodeSystem> = {}): PreflightCase[1] {
  const { cluster } = healthyInput.snapshot;
  const file = { type: 'file', sha256: '', sizeBytes: 1, mode: '600', owner: 'root:root' } as const;
  const input = withMachine('w-1', ({ files }) => ({
    runtime,
    files: { ...files, '/etc/kubernetes/kubelet.conf': file, '/var/lib/kubelet/config.yaml': file },
  }));
  return {
    ...input,
    nodes: onWorker(input.nodes, system).filter(({ name }) => name === 'w-1'),
    snapshot: { ...input.snapshot, cluster },
    network: undefined,
  };
}

export const systemPreflightCases: readonly PreflightCase[] = [
  [
    'a runtime in the main file',
    member([{ path: CONTAINERD_CONFIG, runtimes: ['runc', 'nvidia'] }]),
    'runtime-dropped',
    'warning',
    'w-1',
    'runtime nvidia',
  ],
  [
    'a misspelt default runtime',
    member([], { containerdConfig: 'default_runtime_name = "nvida"\n' }),
    'runtime-undefined',
    'warning',
    'w-1',
    'default runtime nvida',
  ],
  [
    'a drop-in that is no TOML',
    member([{ path: '/etc/containerd/conf.d/50.toml', runtimes: [], invalidLine: 2 }]),
    'runtime-undefined',
    'warning',
    'w-1',
    'line 2 of /etc/containerd/conf.d/50.toml',
  ],
  [
    'another data folder',
    member([{ path: CONTAINERD_CONFIG, runtimes: [] }], { containerdDataDir: '/data/containerd' }),
    'data-folder-changed',
    'error',
    'w-1',
    '/data/containerd in the cluster file, and /var/lib/containerd on the node',
  ],
  [
    'a misspelt kernel setting',
    {
      ...withMachine('w-1', () => ({ sysctls: { 'vm.max_map_cuont': undefined } })),
      nodes: onWorker(readyInput.nodes, { sysctls: { 'vm.max_map_cuont': '1' } }),
    },
    'kernel-setting-unfit',
    'error',
    'w-1',
    'vm.max_map_cuont',
  ],
];
