import { command, quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { READY_SECONDS, proofShell } from './upgrade-proof-shell.ts';
import type { KubeadmUpgradedAction } from './kubeadm-upgraded.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';

/** Proves that an upgraded control plane works: with its new kubelet, or after a run that died before its proof. */
export interface UpgradeProvenAction extends Pick<KubeadmUpgradedAction, 'node' | 'version' | 'pods'> {
  readonly kind: 'upgrade-proven';
}

const ADOPTED_SECONDS = 90;

/**
 * Waits until the kubelet knows the pod of each running component. A kubelet of another minor version may compute other
 * uids for static pods. It then replaces them some seconds after it reports Ready, and the old ones would pass the
 * proof. If the kubelet cannot be asked, that has happened by the end of this wait.
 */
function adoptedShell({ node, pods }: UpgradeProvenAction): string {
  return `are_adopted() {
  ${kubectl(timeFlag('--request-timeout', 5), 'get', '--raw', `/api/v1/nodes/${node}/proxy/pods`)} \
> "$KW_IN/pods" 2> /dev/null || return 1
  for uid in $(crictl ps -o json --name ${quote(`^(${pods.map(({ name }) => name).join('|')})$`)} \
| sed -n 's/.*"io.kubernetes.pod.uid": *"\\([^"]*\\)".*/\\1/p'); do grep -qF "$uid" "$KW_IN/pods" || return 1; done
}
kw_until ${ADOPTED_SECONDS} 'the kubelet to take over the static pods' are_adopted || :`;
}

export const upgradeProvenKind: MeansKind<UpgradeProvenAction> = {
  words: ({ node, version }) => `wait until the control plane of ${node} works with ${version}`,
  effects: { onlyWaits: true },
  details: ({ pods }) => ({
    command: pods
      .map(({ health: { server, path } }) => command('kubectl', '--server', server, 'get', '--raw', path))
      .join('\n'),
  }),
  lasts: ({ pods }) => ({ mostSeconds: (pods.length + 1) * READY_SECONDS }),
  script: (action) => ({
    shell:
      `${adoptedShell(action)}\n${proofShell(action)}\nkw_works || ` +
      `{ printf '%s does not work on %s with %s\\n' "$failed" ${quote(action.node)} ${action.version}; exit 1; }`,
  }),
};
