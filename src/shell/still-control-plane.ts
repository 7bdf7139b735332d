import { EXIT_ON_SIGNAL } from './signals.ts';

/** etcd ends within a second, unless its disk is slow. */
const ETCD_SECONDS = 30;

/**
 * `kw_still`: ends the control plane on this machine, and keeps it from starting again until the end of the action.
 * Without etcd, the API server can finish no request, so only etcd gets time to write its data. At the end, `kw_resume`
 * starts the kubelet again, also if the action fails. The kubelet then starts what the manifests say.
 */
export const STILL_CONTROL_PLANE = `
kw_ended() { [ -z "$(kw_pids etcd)" ]; }
kw_end() { for p in $(kw_pids "$2"); do kill "$1" "$p" 2>/dev/null || :; done; }
kw_resume() { systemctl start kubelet; }
kw_still() {
  ${EXIT_ON_SIGNAL}
  trap kw_resume EXIT
  systemctl stop kubelet
  for component in kube-apiserver kube-controller-manager kube-scheduler; do kw_end -KILL "$component"; done
  kw_end -TERM etcd
  kw_until ${ETCD_SECONDS} 'etcd has ended' kw_ended \
|| { kw_end -KILL etcd; kw_until ${ETCD_SECONDS} 'etcd has ended' kw_ended; }
}`.trim();
