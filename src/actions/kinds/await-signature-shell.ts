import { limit } from '../../shell/time-limit.ts';

const CLUSTER_INFO = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
const [ANSWER_SECONDS, MOST_SECONDS] = [2, 10];

/**
 * Shell for the start of a join. It waits while cluster-info has no signature, as in the first seconds of a cluster.
 * kubeadm would look again only after 5 s (`DiscoveryRetryInterval`).
 * It never fails and trusts nothing: kubeadm verifies the server, and reports all errors.
 */
export const AWAIT_SIGNATURE = `endpoint=$(sed -n 's/^ *apiServerEndpoint: *//p' "$KW_IN/kubeadm.yaml" | tr -d '"')
may_discover() {
  info=$(curl -fskg --noproxy '*' --max-time ${limit(ANSWER_SECONDS)} "https://$endpoint${CLUSTER_INFO}") || return 0
  case $info in *jws-kubeconfig-*) ;; *) return 1 ;; esac
}
[ -z "$endpoint" ] || kw_until ${MOST_SECONDS} 'a signature' may_discover > /dev/null || :`;
