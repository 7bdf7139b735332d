import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';

/**
 * These waits only protect clients. If a node is down, the pods may never be ready, so the run continues with a
 * warning. Its last step judges the add-ons.
 */
export const PATIENCE_SECONDS = 60;

const rollout = (workload: string): string =>
  `${kubectl('-n', 'kube-system', 'rollout', 'status', workload, timeFlag('--timeout', PATIENCE_SECONDS))} ` +
  '> /dev/null 2>&1';

/** Users may have removed the workload. If the API does not say so, the warning stays. */
const warnOf = (workload: string, words: string): string =>
  `[ -z "$(${kubectl('-n', 'kube-system', 'get', workload, '--ignore-not-found', '-o', 'name')} || ` +
  `echo unknown)" ] || echo ${quote(`${OWN_WARNING}${words}`)}`;

/**
 * Waits for all replicas of CoreDNS. It has no disruption budget, so a drain could evict the only one that is ready.
 */
export const AWAIT_COREDNS =
  `${rollout('deployment/coredns')} || ` +
  warnOf('deployment/coredns', 'not all replicas of CoreDNS are ready, so lookups of names may fail');

const COUNT_UPDATED = kubectl(
  '-n',
  'kube-system',
  'get',
  'daemonset/kube-proxy',
  '--ignore-not-found',
  '-o',
  'jsonpath={.status.updatedNumberScheduled}',
);

const WARN_OF_PROXY = warnOf(
  'daemonset/kube-proxy',
  'kube-proxy is not ready on all nodes, so services there may lead to pods that have moved',
);

/**
 * Waits as long as kube-proxy reaches further nodes.
 * While it restarts on a node, services there still lead to pods that have moved.
 */
export const AWAIT_KUBE_PROXY = `reached=
until ${rollout('daemonset/kube-proxy')}; do
  now=$(${COUNT_UPDATED} || echo unknown)
  [ "$now" != "$reached" ] || { ${WARN_OF_PROXY}; break; }
  reached=$now
done`;

const READY = '.status.conditions[?(@.type=="Ready")].status';
const PROXY_FIELDS = fieldLines('.spec.nodeName', '.metadata.name', READY, '.spec.containers[0].image');

/** Like `AWAIT_KUBE_PROXY`, but fails unless all nodes that are Ready get this image. The API servers depend on that. */
export function awaitEarlierKubeProxy(image: string): string {
  return shellFile('addons/actions/kube-proxy-back.sh', {
    values: { PROXY_TAG: image.slice(image.lastIndexOf(':') + 1), PROXY_SECONDS: PATIENCE_SECONDS },
    shell: {
      LIST_NODES: kubectl('get', 'nodes', '-o', fieldLines('.metadata.name', READY)),
      LIST_PROXIES: kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'k8s-app=kube-proxy', '-o', PROXY_FIELDS),
      DELETE_POD: kubectl('-n', 'kube-system', 'delete', '--ignore-not-found', '--wait=false', 'pod'),
      AWAIT_CONTROLLER: AWAIT_KUBE_PROXY,
    },
  });
}
