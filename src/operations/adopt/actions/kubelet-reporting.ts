import { command, quote } from '../../../shell/quote.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { askAsKubelet } from '../../../actions/kubelet-kubectl.ts';

/**
 * Waits until the kubelet that runs now has reported its node as Ready.
 * It uses the kubelet's own credentials, because a worker has no others.
 */
export interface KubeletReportingAction {
  readonly kind: 'kubelet-reporting';
  readonly node: string;
  /** Also waits for the pods that are not ready since that kubelet started. */
  readonly awaitsPods?: true;
}

const UNIT = 'kubelet.service';
const DEADLINE_SECONDS = 120;
const READY = 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end}';

const ask = (...words: readonly string[]): string => askAsKubelet(5, ...words);

const hasReported = (node: string): string => `has_reported() {
  [ "$(systemctl show -p NRestarts --value ${UNIT})" = 0 ] && systemctl is-active -q ${UNIT} || return 1
  set -- $(${ask('get', 'node', node, '-o', READY)} 2> /dev/null)
  [ "\${1:-}" = True ] && [ "$(date -d "\${2:-}" +%s)" -ge "$begin" ]
}`;

/** Probes wait for their `initialDelaySeconds` again. */
const PODS_SECONDS = 600;
const OF_READY = '.status.conditions[?(@.type=="Ready")]';
const PODS =
  'jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name} {.status.phase} ' +
  `{${OF_READY}.status} {${OF_READY}.lastTransitionTime} {.metadata.deletionTimestamp}{"\\n"}{end}`;

/** Pods that were not ready before, and those that end, hold nothing up. */
const awaitPods = (node: string): string => `since=$(date -u -d "@$begin" +%Y-%m-%dT%H:%M:%SZ); paused=
are_ready() {
  pods=$(${ask('get', 'pods', '-A', `--field-selector=spec.nodeName=${node}`, '-o', PODS)} 2> /dev/null) || return 1
  paused=$(printf '%s\\n' "$pods" \
| awk -v since="$since" 'NF == 4 && $2 == "Running" && $3 == "False" && $4 >= since { print $1 }')
  [ -z "$paused" ]
}
kw_pause=1 kw_until ${PODS_SECONDS} ${quote(`the pods of ${node} to be ready again`)} are_ready \
|| { printf '%s\\n' "$paused" | head -n 20; exit 1; }`;

export const kubeletReportingKind: MeansKind<KubeletReportingAction> = {
  words: ({ node, awaitsPods }) =>
    `wait until the kubelet of ${node} reports that it is Ready${awaitsPods === true ? ', and its pods too' : ''}`,
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: command('kubectl', 'get', 'node', node) }),
  lasts: ({ awaitsPods }) => ({ mostSeconds: DEADLINE_SECONDS + (awaitsPods === true ? PODS_SECONDS : 0) }),
  script: ({ node, awaitsPods }) => ({
    shell: [
      `begin=$(date -d "$(TZ=UTC systemctl show -p ExecMainStartTimestamp --value ${UNIT})" +%s)`,
      hasReported(node),
      `kw_pause=1 kw_until ${DEADLINE_SECONDS} ${quote(`${node} to be Ready`)} has_reported || { journalctl -u ` +
        `${UNIT} --no-pager -o cat -n 200 2>&1 | grep -E '^[EF][0-9]{4}|err=' | tail -n 2 | cut -c 1-500; exit 1; }`,
      ...(awaitsPods === true ? [awaitPods(node)] : []),
    ].join('\n'),
  }),
};
