import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { platformKey } from '../../facts/keys.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { canonicalIPv6 } from '../../model/ipv6.ts';
import { parseReported, reportedIn } from '../../model/reported.ts';
import { quote, command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';

/** The kubelet of this host serves with a certificate of the cluster's CA for its address. */
export interface KubeletCertificateAction {
  readonly kind: 'kubelet-certificate';
  readonly node: string;
  readonly address: string;
  readonly deadlineSeconds: number;
  /** With a cloud controller, the certificate must be for every address of the Node. */
  readonly cloud?: CloudAddresses;
}

export interface CloudAddresses {
  readonly own: readonly string[];
  /** `extraAddresses` of the cluster file. */
  readonly extra: readonly string[];
  /** Those of them that the Node had when the plan was made. */
  readonly given: readonly string[];
}

const certificateAfter = ({ node, address, cloud }: KubeletCertificateAction): CertificateFact => ({
  subject: `O=system:nodes, CN=system:node:${node}`,
  issuer: 'CN=kubernetes',
  names: [node, ...(cloud?.given ?? []).filter((name) => parseReported('address', name) === undefined)],
  addresses: [address, ...reportedIn('address', cloud?.given ?? [])],
  notAfter: '',
  fingerprint: '',
});

const IS_FOR = `is_for() {
  [ -e ${KUBELET_SERVING_CERTIFICATE} ] || return 1
  for name; do
    case $name in *:*) check=-checkip ;; *[!0-9.]*) check=-checkhost ;; *) check=-checkip ;; esac
    openssl x509 -in ${KUBELET_SERVING_CERTIFICATE} -noout "$check" "$name" 2>/dev/null \
| grep -q 'does match' || return 1
  done
}`;

const eachPattern = (names: readonly string[]): string => command(...names.flatMap((name) => ['-e', name]));

/** Fails at once if the Node has an address that the file lacks, because no approver takes that request. */
function isForNodeShell(node: string, { own, extra }: CloudAddresses): string {
  const format = 'jsonpath={range .status.addresses[*]}{.address}{"\\n"}{end}';
  const get = askAsKubelet(5, 'get', 'node', node, '-o', format);
  const advice = `its kubelet asks for addresses that the cluster file lacks. If they belong to ${node}, write this in its entry`;
  return `is_for_node() {
  all=$(${get} 2> /dev/null | grep -xE '[A-Za-z0-9.:-]+') || return 1
  further=$(printf '%s\\n' "$all" | grep -vxF ${eachPattern([node, ...own])} | sort -u)
  if printf '%s' "$further" | grep -qvxF ${eachPattern([node, ...extra])}; then
    printf '%s: extraAddresses: [%s]\\n' ${quote(advice)} "$(echo $further | sed 's/ /, /g')"
    exit 1
  fi
  is_for $all
}`;
}

export const kubeletCertificateKind: Kind<KubeletCertificateAction> = {
  words: ({ node }) => `wait for the serving certificate of ${node}'s kubelet`,
  effects: { onlyWaits: true },
  details: () => ({}),
  probes: () => [{ probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE }],
  progress: ({ address, cloud }, reading) => {
    const wanted = [address, ...(cloud?.given ?? [])];
    const fact = reading.read(
      platformKey(`the kubelet has a serving certificate for ${wanted.join(' ')}`, ({ certificates }) => {
        const { names = [], addresses = [] } = certificates[KUBELET_SERVING_CERTIFICATE] ?? {};
        return wanted.every((name) => [...names, ...addresses.map(canonicalIPv6)].includes(name));
      }),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: ({ node, address, deadlineSeconds, cloud }) => ({
    shell: [
      IS_FOR,
      ...(cloud === undefined ? [] : [isForNodeShell(node, cloud)]),
      `end=$(($(date +%s) + ${limit(deadlineSeconds)}))`,
      `until ${cloud === undefined ? command('is_for', address) : 'is_for_node'}; do`,
      `  [ "$(date +%s)" -lt "$end" ] || { echo 'no control plane has approved its request. ` +
        "For the reason, run journalctl -u kubewright-kubelet-approver on the control planes'; exit 1; }",
      `  sleep ${cloud === undefined ? 0.2 : 1}`,
      'done',
    ].join('\n'),
  }),
  predict: (action, view) =>
    withHost(view, ({ certificates }) => ({
      certificates: { ...certificates, [KUBELET_SERVING_CERTIFICATE]: certificateAfter(action) },
    })),
};
