import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import type { KubeProxyMode } from '../../model/kube-proxy-mode.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';

/** Deletes the pod of kube-proxy on one node. The next one starts with the current configuration. */
export interface KubeProxyReplacedAction {
  readonly kind: 'kube-proxy-replaced';
  readonly node: string;
}

/** On a node: waits until kube-proxy runs in this mode, and removes the rules of all other modes. */
export interface KubeProxyRulesAction {
  readonly kind: 'kube-proxy-rules';
  readonly mode: KubeProxyMode;
  /**
   * An image of kube-proxy that the node has. It contains the programs for all modes, which the node itself may lack.
   */
  readonly image: string;
}

const WAIT_SECONDS = 120;

const deletion = ({ node }: KubeProxyReplacedAction): string =>
  kubectl(
    '-n',
    'kube-system',
    'delete',
    'pods',
    '--selector',
    'k8s-app=kube-proxy',
    '--field-selector',
    `spec.nodeName=${node}`,
  );

export const kubeProxyReplacedKind: MeansKind<KubeProxyReplacedAction> = {
  words: ({ node }) => `replace the pod of kube-proxy on ${node}`,
  details: (action) => ({ command: deletion(action), restarts: `kube-proxy on ${action.node}` }),
  probes: () => [],
  lasts: () => ({ mostSeconds: WAIT_SECONDS }),
  script: (action) => ({ shell: `${deletion(action)} --timeout=${limit(WAIT_SECONDS)}s`, inputs: [] }),
  startsPods: true,
  needsPodsOf: () => [KUBEADM_ADDONS['kube-proxy'].workload],
};

const CLEANUP = '/usr/local/bin/kube-proxy --cleanup';

/**
 * `modes` prints the modes that have rules on this machine. Every mode has rules at least for the service `kubernetes`.
 */
const functions = (image: string): string => `in_image() {
  ctr -n k8s.io run --rm --privileged --net-host --mount type=bind,src=/lib/modules,dst=/lib/modules,options=rbind:ro \
${quote(image)} "kubewright-kube-proxy-$$" "$@" < /dev/null
}
containers() { crictl ps --quiet --name '^kube-proxy$' --label io.kubernetes.pod.namespace=kube-system; }
modes() {
  tables=$(in_image nft list tables) || return 1
  for save in iptables-nft-save iptables-legacy-save; do \
$save 2> /dev/null || :; done | grep -q '^:KUBE-SVC-' && printf ' iptables'
  printf '%s\\n' "$tables" | grep -q ' kube-proxy$' && printf ' nftables'
  [ ! -e /sys/class/net/kube-ipvs0 ] || printf ' ipvs'
}`;

const ENDED = `has_ended() { running=$(containers) && [ -z "$running" ]; }
kw_pause=1 kw_until ${WAIT_SECONDS} 'the end of kube-proxy' has_ended
[ -z "$(modes)" ] || in_image ${CLEANUP} || :`;

/**
 * kube-proxy itself removes the old rules only on the way to nftables and back (kubernetes, cmd/kube-proxy,
 * platformCleanup). Otherwise its cleanup removes all rules, also the new ones, so it must start once more.
 * The exit code of the cleanup says little, because it also fails for modes that the kernel lacks.
 */
const switched = (mode: KubeProxyMode): string => `runs() {
  [ "$(curl --silent --noproxy '*' --max-time ${limit(2)} http://127.0.0.1:10249/proxyMode)" = ${mode} ] \
&& case $(modes) in *${mode}*) ;; *) false ;; esac
}
await() {
  kw_pause=1 kw_until ${WAIT_SECONDS} 'the rules of kube-proxy in the mode ${mode}' runs && return
  crictl logs --tail 5 "$(crictl ps --all --quiet --latest --name '^kube-proxy$')" 2>&1 || :
  exit 1
}
await
if [ "$(modes)" != ' ${mode}' ]; then
  in_image ${CLEANUP} || :
  crictl stop $(containers) > /dev/null
  await
fi`;

export const kubeProxyRulesKind: MeansKind<KubeProxyRulesAction> = {
  words: ({ mode }) =>
    mode === 'none'
      ? 'remove the rules of kube-proxy'
      : `wait for the rules of kube-proxy in the mode ${mode}, and remove those of other modes`,
  details: () => ({ command: `${CLEANUP}   # if old rules are left` }),
  probes: () => [],
  lasts: () => ({ mostSeconds: 2 * WAIT_SECONDS }),
  script: ({ mode, image }) => ({
    shell: [
      functions(image),
      mode === 'none' ? ENDED : switched(mode),
      'left=$(modes)',
      `[ "$left" = ${quote(mode === 'none' ? '' : ` ${mode}`)} ] || ` +
        '{ echo "the node has rules of these modes:$left. Reboot it, then run the command again"; exit 1; }',
    ].join('\n'),
    inputs: [],
  }),
};
