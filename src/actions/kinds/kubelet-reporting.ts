import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { command, quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';

/** Waits until the kubelet that runs now has reported its node as Ready. It uses the kubelet's own credentials, because a worker has no others. */
export interface KubeletReportingAction {
  readonly kind: 'kubelet-reporting';
  readonly node: string;
}

const UNIT = 'kubelet.service';
const DEADLINE_SECONDS = 120;
const READY = 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end}';

const hasReported = (node: string): string => `has_reported() {
  [ "$(systemctl show -p NRestarts --value ${UNIT})" = 0 ] && systemctl is-active -q ${UNIT} || return 1
  set -- $(command ${command('kubectl', '--kubeconfig', KUBELET_CONF, '--cache-dir', '/run/kubewright/kubectl-cache', timeFlag('--request-timeout', 5), 'get', 'node', node, '-o', READY)} 2> /dev/null)
  [ "\${1:-}" = True ] && [ "$(date -d "\${2:-}" +%s)" -ge "$begin" ]
}`;

export const kubeletReportingKind: MeansKind<KubeletReportingAction> = {
  words: ({ node }) => `wait until the kubelet of ${node} reports that it is Ready`,
  details: ({ node }) => ({ command: command('kubectl', 'get', 'node', node) }),
  probes: () => [],
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: ({ node }) => ({
    shell: [
      `begin=$(date -d "$(TZ=UTC systemctl show -p ExecMainStartTimestamp --value ${UNIT})" +%s)`,
      hasReported(node),
      `kw_pause=1 kw_until ${DEADLINE_SECONDS} ${quote(`${node} to be Ready`)} has_reported || { journalctl -u ${UNIT} --no-pager -o cat -n 200 2>&1 | grep -E '^[EF][0-9]{4}|err=' | tail -n 2 | cut -c 1-500; exit 1; }`,
    ].join('\n'),
    inputs: [],
  }),
};
