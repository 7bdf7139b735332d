import type { Action } from '../../action.ts';
import { actionExamples } from '../../testing/action-examples.ts';

type Of<K> = Extract<Action, { readonly kind: K }>;

/** The example of a kind, with other values. */
export const exampleWith = <K extends Action['kind']>(kind: K, values: Partial<Of<K>> = {}): Of<K> => ({
  ...actionExamples.find((each): each is Of<K> => each.kind === kind)!,
  ...values,
});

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
