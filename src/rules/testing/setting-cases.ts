import { ETCD_SNAPSHOTS_UNIT } from '../../facts/etcd-snapshots.ts';
import { SWITCH_DUE_ANNOTATION } from '../../facts/kube-proxy-state.ts';
import { CONTROL_PLANE_TAINT } from '../../facts/schedulable.ts';
import type { ExpectedCluster } from '../verify/expected-cluster.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import type { BrokenCase } from './broken-case.ts';
import { withNode } from './broken-inputs.ts';
import { healthyClusterFacts, healthyInput, withCluster, withHost } from './healthy-snapshot.ts';
import { known } from '../../plan/fact.ts';

const asking = (settings: Partial<ExpectedCluster>, input: VerifyInput): VerifyInput => ({
  ...input,
  expected: { ...input.expected, ...settings },
});

const taint = { key: CONTROL_PLANE_TAINT, value: '', effect: 'NoSchedule' };
const oneTainted = Object.fromEntries(
  Object.entries(healthyClusterFacts.nodes).map(([name, node]) => [
    name,
    { ...node, taints: name === 'cp-2' ? [taint] : [] },
  ]),
);

const OPEN = ['--bind-address=0.0.0.0', '--listen-metrics-urls=http://0.0.0.0:2381'];
const openHosts = ['cp-1', 'cp-2', 'cp-3'].map((node) => {
  const { hosts } = withHost(node, ({ processes }) => ({
    processes: processes.map((running) => ({ ...running, args: [...running.args, ...OPEN] })),
  })).snapshot;
  return Object.entries(hosts).filter(([id]) => id === node);
});
const openControlPlanes = {
  ...healthyInput,
  snapshot: {
    ...healthyInput.snapshot,
    hosts: { ...healthyInput.snapshot.hosts, ...Object.fromEntries(openHosts.flat()) },
  },
};

/** Clusters that lack a setting of their file. */
export const settingCases: readonly BrokenCase[] = [
  [
    'a manual change',
    { ...healthyInput, drift: known({ edits: [{ node: 'w-1', line: 'a file differs' }], pending: [] }) },
    'drift',
    'w-1',
    'a file differs',
  ],
  [
    'a change that is not applied',
    { ...healthyInput, drift: known({ edits: [], pending: [{ what: 'labels.a', nodes: ['w-1'] }] }) },
    'change-pending',
    undefined,
    'labels.a on w-1',
  ],
  [
    'kube-proxy in another mode',
    asking({ kubeProxyMode: 'nftables' }, healthyInput),
    'kube-proxy-mode',
    undefined,
    'the cluster has the mode iptables, the file has nftables',
  ],
  [
    'kube-proxy although the file has none',
    asking({ kubeProxyMode: 'none' }, healthyInput),
    'kube-proxy-mode',
    undefined,
    'the file has none',
  ],
  [
    'a node that has not changed its mode',
    withNode('w-1', { annotations: { [SWITCH_DUE_ANNOTATION]: 'iptables' } }),
    'kube-proxy-mode',
    'w-1',
    'has not finished',
  ],
  [
    'a schedulable control plane with its taint',
    asking({ isSchedulable: true }, withCluster({ nodes: oneTainted })),
    'control-plane-tainted',
    'cp-2',
    'NoSchedule',
  ],
  [
    'a control plane without the service for snapshots',
    withHost('cp-2', ({ units: { [ETCD_SNAPSHOTS_UNIT]: _gone, ...units } }) => ({ units })),
    'etcd-snapshots',
    'cp-2',
    'is not installed',
  ],
  [
    'metrics of kube-proxy on loopback',
    asking({ exposesMetrics: true }, openControlPlanes),
    'metrics-not-exposed',
    undefined,
    'metricsBindAddress',
  ],
];
