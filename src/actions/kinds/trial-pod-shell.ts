import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { askAsKubelet } from '../kubelet-kubectl.ts';

const NAME = 'kubewright-trial';
export const TRIAL_MANIFEST = `${MANIFESTS_DIR}/${NAME}.json`;

export const TRIAL_SECONDS = 120;
/** The kubelet tries again about every 12 s. A network plugin may fail once or twice after a restart. */
const [MOST_ERRORS, LEAST_SECONDS] = [3, 30];
const ENDED_SECONDS = 20;
/** One place for the pod, and one for a pod that the scheduler sends meanwhile. */
const FREE_PLACES = 2;
const NOBODY = 65_534;

/**
 * A static pod, so that a worker needs no credentials for it, and no admission plugin makes it pull its image.
 * Calico and Cilium read its mirror pod, which therefore meets the restricted Pod Security Standard.
 */
const manifestOf = (node: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: '@NAME@', namespace: 'kube-system', labels: { 'app.kubernetes.io/managed-by': 'kubewright' } },
  spec: {
    nodeName: node,
    hostname: NAME,
    tolerations: [{ operator: 'Exists' }],
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, runAsUser: NOBODY, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [
      {
        name: '@NAME@',
        image: '@IMAGE@',
        imagePullPolicy: 'IfNotPresent',
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ['ALL'] },
        },
      },
    ],
  },
});

const NODE_STATE = 'jsonpath={.status.allocatable.pods} {.status.conditions[?(@.status=="True")].type}';

const get = (...words: readonly Word[]): string => `${askAsKubelet(10, 'get', ...words)} 2> /dev/null`;

/**
 * The kubelet treats a static pod as critical. It admits it under pressure, and ends another pod if the node is full
 * (kubelet/preemption). So both are checked first.
 */
function admissionShell(node: string): string {
  const active = `--field-selector=spec.nodeName=${node},status.phase!=Succeeded,status.phase!=Failed`;
  return `takes_pods() {
  why='its kubelet or containerd does not run'
  systemctl is-active -q kubelet.service && systemctl is-active -q containerd.service || return 1
  why='it gets no answer from the API'
  state=$(${get('node', node, '-o', NODE_STATE)}) && pods=$(${get('pods', '-A', active, '-o', 'name')}) || return 1
  for pressure in DiskPressure MemoryPressure PIDPressure; do
    why="it has the condition $pressure"
    case "$state " in *" $pressure "*) return 1 ;; esac
  done
  why='it is not Ready'
  case "$state " in *' Ready '*) ;; *) return 1 ;; esac
}
has_room() {
  why='it has no room for another pod'
  places=$(printf %s "\${state%% *}" | sed 's/k$/000/')
  [ $(($(printf '%s\\n' "$pods" | grep -vc '^pod/${NAME}-') + ${FREE_PLACES})) -le "$places" ]
}`;
}

/**
 * Defines `takes_pods`, `has_room` and `starts_pod`, to be called in this order. Each sets `$why` if it fails.
 * `$is_patient`: errors do not end the wait. A node that lacks `image` uses the pause image that it has.
 */
export function trialPodShell(node: string, image: string): string {
  return `${admissionShell(node)}
cri() { timeout ${limit(10)} crictl "$@" 2> /dev/null; }
pod_errors() {
  journalctl -u kubelet.service --no-pager -o cat --since "@$begin" 2> /dev/null \
| grep -F "$trial" | grep -E 'Error syncing pod|admission denied'
}
pod_runs() {
  [ -n "$(cri ps -q --state Running --name "$trial")" ] || return 1
  [ -n "$(cri inspectp -o go-template --template '{{.status.network.ip}}' \
"$(cri pods -q --state Ready --name "$trial" | head -n 1)")" ]
}
is_decided() {
  if pod_runs; then why=; return 0; fi
  [ -z "\${is_patient:-}" ] && [ $(($(date +%s) - begin)) -ge ${limit(LEAST_SECONDS)} ] \
&& [ "$(pod_errors | wc -l)" -ge ${MOST_ERRORS} ]
}
has_ended() { [ -z "$(cri pods -q --state Ready --name "$trial")" ]; }
starts_pod() {
  begin=$(date +%s); trial=${NAME}-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')
  image=${quote(image)}
  cri inspecti "$image" > /dev/null || image=$(cri images \
| awk -v found="$image" '$1 ~ /\\/pause$/ && $2 != "<none>" { found = $1 ":" $2 } END { print found }')
  mkdir -p ${MANIFESTS_DIR}
  printf '%s\\n' ${quote(JSON.stringify(manifestOf(node)))} | sed "s|@NAME@|$trial|g; s|@IMAGE@|$image|" > "$KW_IN/new"
  kw_replace ${TRIAL_MANIFEST} 600 root:root
  why="the pod did not run within ${limit(TRIAL_SECONDS)} s"
  kw_until ${TRIAL_SECONDS} 'a new pod' is_decided > /dev/null
  if [ -n "$why" ]; then
    said=$(pod_errors | grep -v BackOff | tail -n 1 | sed 's/.* err="//; s/.*desc = //; s/" pod=.*//' | tr -d '\\\\"')
    why=$(printf %s "\${said:-$why}" | cut -c 1-600)
  fi
  rm -f ${TRIAL_MANIFEST}
  kw_until ${ENDED_SECONDS} 'the end of the pod' has_ended > /dev/null
  [ -z "$why" ]
}`;
}
