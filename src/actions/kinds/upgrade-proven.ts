import { command, quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { READY_SECONDS, proofShell } from './upgrade-proof-shell.ts';
import type { KubeadmUpgradedAction } from './kubeadm-upgraded.ts';

/** Proves that a control plane works that an earlier run has upgraded. That run may have died before its proof, or the proof may have failed. */
export interface UpgradeProvenAction extends Pick<KubeadmUpgradedAction, 'node' | 'version' | 'pods'> {
  readonly kind: 'upgrade-proven';
}

export const upgradeProvenKind: MeansKind<UpgradeProvenAction> = {
  words: ({ node, version }) => `wait until the control plane of ${node} works with ${version}`,
  details: ({ pods }) => ({ command: pods.map(({ health: { server, path } }) => command('kubectl', '--server', server, 'get', '--raw', path)).join('\n') }),
  probes: () => [],
  lasts: ({ pods }) => ({ mostSeconds: (pods.length + 1) * READY_SECONDS }),
  script: (action) => ({
    shell: `${proofShell(action)}\nkw_works || { printf '%s does not work on %s with %s\\n' "$failed" ${quote(action.node)} ${action.version}; exit 1; }`,
    inputs: [],
  }),
};
