import { clusterKey } from '../../facts/keys.ts';
import { KUBELET_ADDRESSES } from '../../facts/kubelet-addresses.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { count } from '../../util/count.ts';
import type { Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';

/** The only nodes and addresses for which kubelets may have serving certificates. */
export interface KubeletAddressesAction {
  readonly kind: 'kubelet-addresses';
  /** By node. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The unit that reads them. */
  readonly approver: string;
}

const { namespace, name } = KUBELET_ADDRESSES;
const FULL_NAME = `${namespace}/${name}`;

export const kubeletAddressesKind: Kind<KubeletAddressesAction> = {
  words: ({ addresses }) =>
    `list the addresses of ${count(Object.keys(addresses).length, 'node')} ` +
    'for the serving certificates of their kubelets',
  details: () => ({ command: kubectl('-n', namespace, 'replace', 'configmap', name) }),
  probes: () => [],
  progress: ({ addresses }, reading) => {
    const fact = reading.read(
      clusterKey(
        `${FULL_NAME} lists these nodes`,
        ({ configMaps }) => canonicalJson(configMaps[FULL_NAME] ?? {}) === canonicalJson(addresses),
        String,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  script: ({ addresses, approver }) => {
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data: addresses };
    return {
      shell: [
        `${command('printf', '%s', JSON.stringify(map))} > "$KW_IN/addresses.json"`,
        // Does not use `kubectl apply`, which would keep entries that somebody has added.
        `write() { ${kubectl()} "$1" --validate=false -f "$KW_IN/addresses.json"; }`,
        "said=$(write replace 2>&1) || case $said in *'(NotFound)'*) write create ;; " +
          `*) printf '%s\\n' "$said"; exit 1 ;; esac`,
        // The approver looks rarely at requests that stay pending, and often after a start.
        command('systemctl', 'try-restart', approver),
      ].join('\n'),
      inputs: [],
    };
  },
  predict: ({ addresses }, view) =>
    withCluster(view, ({ configMaps }) => ({
      configMaps: { ...configMaps, ...foreignObjects({ [FULL_NAME]: addresses }) },
    })),
};
