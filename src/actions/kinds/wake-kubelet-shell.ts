import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';

/**
 * Shell that runs next to `kubeadm join` on a control plane. It restarts the kubelet once, when the node's own API
 * server is ready. It ends with the action, which waits for a restart that has begun. The kubelet talks only to that
 * API server, but starts before it, and doubles its pause after each failed request.
 * So it can get its certificate and its pods half a minute late. Containers keep running.
 */
export const WAKE_KUBELET = `{
  until [ -e ${manifestPath('etcd')} ] \
&& ${kubectl(timeFlag('--request-timeout', 20), 'get', '--raw', '/readyz')}; do sleep 0.5; done
  trap '' TERM
  systemctl try-restart kubelet.service
} > /dev/null 2>&1 &
waker=$!
trap '{ kill "$waker" && wait "$waker"; } 2> /dev/null || :' EXIT`;
