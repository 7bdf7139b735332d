import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { readyShell, type UpgradedPod } from './upgrade-proof-shell.ts';
import { named } from '../writes/write-parts.ts';
import { deletion, annotation, triedAs, untried } from '../writes/script-writes.ts';
import type { ScriptWrite } from '../effects.ts';
import { coreRef } from '../../facts/writes/api-write.ts';

export function mirrorPodWrites(
  node: string,
  { name }: UpgradedPod,
): readonly [report: ScriptWrite, withdrawal: ScriptWrite] {
  const { scope = [], ...rest } = named(coreRef('Pod', `kube-system/${name}-${node}`));
  const pod = { ...rest, scope: [timeFlag('--request-timeout', 5), ...scope] };
  return [
    triedAs({ isRough: true }, annotation(pod, 'kubernetes.io/config.hash', '', '"$pod_hash"')),
    untried('it undoes a failed action', deletion(pod, '--wait=false')),
  ];
}

/** Shell that prints a field of the pod in which this component runs, or nothing. `filters` are flags of crictl. */
export function podLabelShell(field: 'uid' | 'name', component: string, ...filters: readonly string[]): string {
  const containers = command('crictl', 'ps', '-o', 'json', '--name', `^${component}$`, ...filters);
  return `${containers} | sed -n 's/.*"io.kubernetes.pod.${field}": *"\\([^"]*\\)".*/\\1/p' | head -n 1`;
}

/**
 * Defines `kw_report_pods`, for the loop that watches `kubeadm upgrade`. It never fails: kubeadm then waits for the
 * kubelet, as it does without it.
 *
 * kubeadm waits until the mirror pod of the API server has another `config.hash` (util/apiclient/wait.go). The kubelet
 * cannot replace that pod while the server is down, and tries again only after the startup probe, some 20 s later.
 * So this writes the hash once the new server is ready. The hash is the uid of the static pod (kubelet/config).
 * The kubelet still replaces the mirror pod, because it compares `config.mirror` (`IsMirrorPodOf`).
 *
 * `kw_withdraw_report` is for a put-back. The kubelet would keep the old mirror pod with the new hash, and the next
 * upgrade would wait in vain for another one. The kubelet creates a deleted mirror pod again.
 */
export function mirrorPodsShell(node: string, version: string, server: UpgradedPod): string {
  const [report, withdrawal] = mirrorPodWrites(node, server);
  return `is_reported=
kw_report_server() {
  pod_hash=$(${podLabelShell('uid', server.name, '--image', server.image)})
  [ -n "$pod_hash" ] && ${readyShell(server, version)} || return 0
  is_reported=yes
  ${report.command}
}
kw_report_pods() { [ -n "$is_reported" ] || kw_report_server > /dev/null 2>&1 || :; }
kw_withdraw_report() { [ -z "$is_reported" ] || ${withdrawal.command} > /dev/null || :; }`;
}
