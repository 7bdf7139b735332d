import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { kubeletVersionKey } from '../../facts/node-versions.ts';
import type { Content } from '../../plan/plan.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { doneIf, inputsOf, type Kind, type MeansKind } from '../kind.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';
import { withHost, withNode } from '../predict.ts';
import { upgradeShell, writtenAgain } from './kubeadm-upgraded.ts';

/**
 * The running kubelet has this version, and its node is Ready.
 * If that fails, the kubelet gets the program back that this step has replaced.
 */
export interface KubeletVersionAction {
  readonly kind: 'kubelet-version';
  readonly node: string;
  /** With its leading `v`. */
  readonly version: string;
}

const READY_SECONDS = 180;
/** systemd starts a kubelet again that ends. From this restart on, it counts as one that does not start. */
const MOST_RESTARTS = 5;
const [KUBELET, KUBECTL] = ['/usr/local/bin/kubelet', '/usr/local/bin/kubectl'];

/** The kubelet writes both in the same update. */
const STATUS = 'jsonpath={.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}';

const ask = (node: string): string => askAsKubelet(5, 'get', 'node', node, '-o', STATUS);

export const kubeletVersionKind: Kind<KubeletVersionAction> = {
  words: ({ node, version }) => `wait until the kubelet of ${node} runs ${version} and the node is Ready`,
  details: ({ node }) => ({ command: `kubectl get node ${node}` }),
  progress: ({ node, version }, reading) => doneIf(reading.read(kubeletVersionKey(node)), (value) => value === version),
  lasts: () => ({ mostSeconds: READY_SECONDS }),
  script: ({ node, version }) => ({
    shell: [
      `is_new() { [ "$(${ask(node)} 2>/dev/null)" = ${quote(`${version} True`)} ]; }`,
      'restarts() { systemctl show -p NRestarts --value kubelet.service; }',
      `end=$(($(date +%s) + ${limit(READY_SECONDS)}))`,
      'until is_new; do',
      `  if [ "$(date +%s)" -ge "$end" ] || [ "$(restarts)" -ge ${MOST_RESTARTS} ]; then`,
      `    printf '%s\\n' ${quote(`${node} did not become Ready with the kubelet ${version}. Its messages:`)}`,
      '    journalctl -u kubelet --no-pager -o cat -n 200 2>&1 | ' +
        "grep -E '^[EF][0-9]{4}|err=|[Ee]rror' | tail -n 4 | cut -c 1-400",
      // An earlier run may have installed it. Then this step has nothing to restore.
      `    kw_program_back ${KUBELET} || exit 1`,
      `    kw_program_back ${KUBECTL} || :`,
      '    systemctl restart kubelet.service',
      `    old="$(${KUBELET} --version | cut -d' ' -f2) True"`,
      `    is_back() { [ "$(${ask(node)} 2>/dev/null)" = "$old" ]; }`,
      `    kw_until ${READY_SECONDS} ${quote(`${node} to be Ready again with its old kubelet`)} is_back`,
      "    printf 'kubewright restored the old kubelet. " +
        `%s takes no pods until an upgrade succeeds, or until: kubectl uncordon %s\\n' ${quote(node)} ${quote(node)}`,
      '    exit 1',
      '  fi',
      '  sleep 1',
      'done',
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
  details: ({ config }) => ({
    command: 'kubeadm upgrade node --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  script: ({ config }) => ({ shell: upgradeShell(config), inputs: inputsOf(config) }),
  predict: (_action, view) => withHost(view, ({ files }) => ({ files: writtenAgain([KUBELET_CONFIG], files) })),
};
