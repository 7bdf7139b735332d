import { MANIFESTS_DIR, VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { awaitPod, STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { command, quote } from '../../shell/quote.ts';
import type { Kind, MeansKind } from '../kind.ts';
import { fileGone } from './absent.ts';
import { KUBE_VIP_MANIFEST } from '../../facts/adoption/kube-vip.ts';

/** kube-vip has ended on this control plane, and has given up its address. */
export interface KubeVipAbsentAction {
  readonly kind: 'kube-vip-absent';
  readonly path: string;
  readonly address: string;
}

/** kube-vip runs with these settings, and does not end at once. */
export interface KubeVipRunningAction {
  readonly kind: 'kube-vip-running';
  /** The value of `SETTINGS_VARIABLE`. */
  readonly settings: string;
}

/** It tells the process of a new manifest from the old one. kube-vip ignores it. */
export const SETTINGS_VARIABLE = 'kubewright_settings';

/**
 * Shell for the time after a change of `admin.conf`, which kube-vip reads only when it starts.
 * With an expired login, it could not take over its address. Needs `STATIC_POD_SHELL`.
 */
export const RESTART_KUBE_VIP = `! grep -qsF admin.conf ${KUBE_VIP_MANIFEST} || kw_stop_pod kube-vip`;

/** The kubelet gives the pod 30 s. */
const ENDED_SECONDS = 40;
/** The node may have to pull the image. */
const STARTED_SECONDS = 240;
const STEADY_SECONDS = 5;

export const kubeVipAbsentKind: Kind<KubeVipAbsentAction> = {
  words: ({ path }) => `remove ${path}, and wait until kube-vip has ended`,
  effects: 'none',
  ...fileGone(),
  // kube-vip deletes the address when it ends, also if keepalived has added it. One that is killed leaves it behind.
  script: ({ path, address }) => ({
    shell: `${PIDS_SHELL}
${command('rm', '-f', '--', path)}; sync ${MANIFESTS_DIR}
has_ended() { [ -z "$(kw_pids kube-vip)" ]; }
kw_pause=0.1 kw_until ${ENDED_SECONDS} 'kube-vip to end' has_ended ||
  for pid in $(kw_pids kube-vip); do kill -KILL "$pid"; done
systemctl is-active -q ${VIRTUAL_ADDRESS_UNIT} || ${command('ip', '-4', 'address', 'flush', 'to', `${address}/32`)}`,
  }),
};

export const kubeVipRunningKind: MeansKind<KubeVipRunningAction> = {
  words: () => 'wait until kube-vip runs',
  effects: { onlyWaits: true },
  details: () => ({}),
  advice: () => 'check spec.endpoint.kubeVip, and that the node can pull its image',
  lasts: () => ({ usualSeconds: STEADY_SECONDS, mostSeconds: STARTED_SECONDS }),
  script: ({ settings }) => ({
    shell: `${STATIC_POD_SHELL}
vip_pid= vip_since=0
is_steady() {
  grep -qsxzF ${quote(`${SETTINGS_VARIABLE}=${settings}`)} "/proc/$kw_pid/environ" || return 1
  [ "$kw_pid" = "$vip_pid" ] || { vip_pid=$kw_pid; vip_since=$(date +%s); }
  [ $(($(date +%s) - vip_since)) -ge ${STEADY_SECONDS} ]
}
${awaitPod('kube-vip', 'to run', 'is_steady', STARTED_SECONDS)}`,
  }),
};
