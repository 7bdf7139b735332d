import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { kubeletVersionKey } from '../../facts/node-versions.ts';
import type { Content } from '../../plan/plan.ts';
import { quote } from '../../shell/quote.ts';
import { doneIf, inputsOf, type Kind, type MeansKind } from '../kind.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';
import { withHost, withNode } from '../predict.ts';
import { awaitKubelet } from './kubelet-settings.ts';
import { upgradeShell, writtenAgain } from './kubeadm-upgraded.ts';

/** The running kubelet has this version, and its node is Ready. */
export interface KubeletVersionAction {
  readonly kind: 'kubelet-version';
  readonly node: string;
  /** With its leading `v`. */
  readonly version: string;
}

const READY_SECONDS = 180;
const MOST_RESTARTS = 5;

/** The kubelet writes both in the same update. */
const STATUS = 'jsonpath={.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}';

const ask = (node: string): string => askAsKubelet(5, 'get', 'node', node, '-o', STATUS);

export const kubeletVersionKind: Kind<KubeletVersionAction> = {
  words: ({ node, version }) => `wait until the kubelet of ${node} runs ${version} and the node is Ready`,
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: `kubectl get node ${node}` }),
  progress: ({ node, version }, reading) => doneIf(reading.read(kubeletVersionKey(node)), (value) => value === version),
  lasts: () => ({ mostSeconds: READY_SECONDS }),
  script: ({ node, version }) => ({
    shell: [
      `is_ready() { [ "$(${ask(node)} 2>/dev/null)" = ${quote(`${version} True`)} ]; }`,
      `${awaitKubelet(`${node} did not become Ready with the kubelet ${version}`, READY_SECONDS, MOST_RESTARTS)} || {`,
      `  echo ${quote(`A drained node takes no pods until an upgrade succeeds, or until: kubectl uncordon ${node}`)}; exit 1`,
      '}',
    ].join('\n'),
  }),
  predict: ({ node, version }, view) => withNode(view, node, (now) => ({ ...now, kubeletVersion: version })),
};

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
  effects: { overwrites: () => [{ path: KUBELET_CONFIG, isOfUpgrade: true }] },
  details: ({ config }) => ({
    command: 'kubeadm upgrade node --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  script: ({ config }) => ({ shell: upgradeShell(config), inputs: inputsOf(config) }),
  predict: (_action, view) => withHost(view, ({ files }) => ({ files: writtenAgain([KUBELET_CONFIG], files) })),
};
