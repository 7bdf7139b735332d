import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { Content } from '../../plan/plan.ts';
import { inputsOf, type MeansKind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { upgradeShell, writtenAgain } from './kubeadm-upgraded.ts';

/**
 * Lets kubeadm write the configuration for the new kubelet of a worker.
 * The version of the kubelet shows whether this is still to be done.
 */
export interface KubeletPreparedAction {
  readonly kind: 'kubelet-prepared';
  readonly node: string;
  /** An UpgradeConfiguration. */
  readonly config: Content;
}

export const kubeletPreparedKind: MeansKind<KubeletPreparedAction> = {
  words: ({ node }) => `write the configuration for the new kubelet of ${node} with kubeadm`,
  details: ({ config }) => ({
    command: 'kubeadm upgrade node --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  probes: () => [],
  script: ({ config }) => ({ shell: upgradeShell(config), inputs: inputsOf(config) }),
  predict: (_action, view) => withHost(view, ({ files }) => ({ files: writtenAgain([KUBELET_CONFIG], files) })),
};
