import { SWITCH_DUE_ANNOTATION } from '../../facts/kube-proxy-state.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import type { KubeProxyMode } from '../../model/kube-proxy-mode.ts';
import { IPVS_LINK, IPVS_SETS_AWAY } from '../../shell/ipvs-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { ALL_NODES } from '../edits/edit.ts';
import { editing } from '../edits/editing.ts';
import type { Kind, MeansKind } from '../kind.ts';
import { selectedPods } from '../writes/write-parts.ts';
import { deletion } from '../writes/script-writes.ts';
import { newPods } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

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

const podDeletion = ({ node }: KubeProxyReplacedAction): ScriptWrite =>
  deletion(selectedPods('kube-system', { labels: 'k8s-app=kube-proxy', fields: `spec.nodeName=${node}` }));

export const kubeProxyReplacedKind: MeansKind<KubeProxyReplacedAction> = {
  words: ({ node }) => `replace the pod of kube-proxy on ${node}`,
  effects: { writes: (action) => [podDeletion(action), newPods([KUBEADM_ADDONS['kube-proxy'].workload])] },
  details: (action) => ({ command: podDeletion(action).command, restarts: `kube-proxy on ${action.node}` }),
  lasts: () => ({ mostSeconds: WAIT_SECONDS }),
  script: (action) => ({ shell: `${podDeletion(action).command} --timeout=${limit(WAIT_SECONDS)}s` }),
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
  [ ! -e /sys/class/net/${IPVS_LINK} ] || printf ' ipvs'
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
  effects: 'none',
  details: () => ({ command: `${CLEANUP}   # if old rules are left` }),
  lasts: () => ({ mostSeconds: 2 * WAIT_SECONDS }),
  script: ({ mode, image }) => ({
    shell: [
      functions(image),
      mode === 'none' ? ENDED : switched(mode),
      'left=$(modes)',
      `[ "$left" = ${quote(mode === 'none' ? '' : ` ${mode}`)} ] || ` +
        '{ echo "the node has rules of these modes:$left. Reboot it, then run the command again"; exit 1; }',
      ...(mode === 'ipvs' ? [] : [IPVS_SETS_AWAY]),
    ].join('\n'),
  }),
};

/**
 * Deletes the kernel's entries of connections that a service has led to the API server of a node that has left.
 * kube-proxy deletes only those of UDP. An entry can outlive its connection by minutes, and a new connection from the
 * same source port would follow it to the old address.
 */
export interface ConnectionsForgottenAction {
  readonly kind: 'connections-forgotten';
  readonly node: string;
  readonly address: string;
}

const forget = (address: string): string =>
  command(
    'conntrack',
    '-D',
    '-p',
    'tcp',
    '--dst-nat',
    '--reply-src',
    address,
    '--reply-port-src',
    String(API_SERVER_PORT),
  );

const MOST_PASSES = 20;

/**
 * conntrack also ends with 1 if it finds no entry.
 * If an entry expires before its turn, conntrack ends early and leaves the others (projectcalico/felix#1006).
 */
const forgetAll = (address: string): string => `passes=1
until said=$(${forget(address)} 2>&1 > /dev/null); do
  case $said in
    *' 0 flow entries '*) break ;;
    *"such conntrack doesn't exist"*) [ "$passes" = ${MOST_PASSES} ] || { passes=$((passes + 1)); continue; } ;;
  esac
  printf '%s\\n' "$said"; exit 1
done`;

export const connectionsForgottenKind: MeansKind<ConnectionsForgottenAction> = {
  words: ({ node }) => `forget connections to the API server of ${node}`,
  effects: 'none',
  details: ({ address }) => ({ command: forget(address) }),
  script: ({ address }) => ({ shell: forgetAll(address) }),
};

/**
 * Every node has the mark that it must still change to this mode of kube-proxy.
 * So the next run knows where an interrupted one has stopped.
 */
export interface KubeProxyDueAction {
  readonly kind: 'kube-proxy-due';
  readonly mode: KubeProxyMode;
}

/** A node has changed its mode, and loses the mark. */
export interface KubeProxySwitchedAction {
  readonly kind: 'kube-proxy-switched';
  readonly node: string;
}

export const kubeProxyDueKind: Kind<KubeProxyDueAction> = {
  words: ({ mode }) => `mark all nodes for the kube-proxy mode ${mode}`,
  ...editing({
    effects: { cutsOff: () => ['they keep the rules of the old kube-proxy mode'] },
    goal: ({ mode }) => `all nodes are marked for the kube-proxy mode ${mode}`,
    edits: ({ mode }) => [{ edit: 'annotations', node: ALL_NODES, annotations: { [SWITCH_DUE_ANNOTATION]: mode } }],
  }),
};

export const kubeProxySwitchedKind: Kind<KubeProxySwitchedAction> = {
  words: ({ node }) => `record that ${node} has the new mode of kube-proxy`,
  ...editing({
    goal: ({ node }) => `${node} has no mark for another kube-proxy mode`,
    edits: ({ node }) => [{ edit: 'unannotate', nodes: [node], keys: [SWITCH_DUE_ANNOTATION] }],
    awaitsWebhooks: true,
  }),
};
