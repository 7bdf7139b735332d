import type { Action, ActionByKind, ActionKind } from '../../action.ts';
import { actionExamples } from '../../testing/action-examples.ts';

/** The example of a kind, with other values. */
export function exampleWith<K extends ActionKind>(kind: K, values: Partial<ActionByKind[K]> = {}): ActionByKind[K] {
  const example: object = { ...actionExamples.find((each) => each.kind === kind), ...(values as object) };
  return example as ActionByKind[K];
}

const images = { 'kube-system/Deployment/coredns': 'coredns:2', 'kube-system/DaemonSet/kube-proxy': 'proxy:2' };
const restartDue = { workload: 'kube-system/DaemonSet/kube-proxy', digest: '0123' };
const config = [{ text: 'config' }];

/** Actions whose optional fields add writes, or replace some. */
export const writeExamples: readonly Action[] = [
  { kind: 'addons-upgraded', images, config, dnsConfig: config, kubeProxyPatch: [{ text: 'patch' }] },
  { kind: 'addons-upgraded', images, config, dnsConfig: config, isRollback: true },
  exampleWith('kubeadm-upgraded', { hidesClusterInfo: true, deletes: ['clusterrolebinding/kubeadm:get-nodes'] }),
  exampleWith('kubeadm-upgraded', {
    pods: [{ name: 'kube-scheduler', image: 'a', health: { server: 'b', path: 'c' } }],
  }),
  exampleWith('config-map-entry', { restartDue }),
  exampleWith('shared-entry', { restartDue }),
  { kind: 'entry-restored', configMap: 'kube-system/kube-proxy', key: 'kubeconfig.conf', restartDue },
  { kind: 'node-drained', node: 'w-1', stays: true, mayVanish: true },
  { kind: 'dns-settings', changes: [], patch: { text: 'patch' }, fields: '', isProven: true },
];
