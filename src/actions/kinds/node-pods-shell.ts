import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING, OWN_WORDS } from '../../util/own-words.ts';

const REQUEST = timeFlag('--request-timeout', 20);

const POD_LINE = [
  '{{range .items}}{{$sort := "bare"}}',
  '{{range .metadata.ownerReferences}}{{if .controller}}{{$sort = "owned"}}{{if and ' +
    '(eq .kind "DaemonSet") (eq .apiVersion "apps/v1")}}{{$sort = "daemon"}}{{end}}{{end}}{{end}}',
  '{{range $key, $_ := .metadata.annotations}}' +
    '{{if eq $key "kubernetes.io/config.mirror"}}{{$sort = "static"}}{{end}}{{end}}',
  '{{$taint := "obeys"}}{{range .spec.tolerations}}{{if and ' +
    '(eq (or .key "node.kubernetes.io/out-of-service") "node.kubernetes.io/out-of-service") ' +
    '(eq (or .effect "NoExecute") "NoExecute")}}{{$taint = "tolerates"}}{{end}}{{end}}',
  '{{.metadata.uid}} {{.metadata.namespace}}/{{.metadata.name}} {{$sort}} ' +
    '{{$taint}} {{or .status.phase "-"}} {{or .metadata.deletionTimestamp "-"}}',
  '{{range .metadata.finalizers}} {{.}}{{end}}{{"\\n"}}{{end}}',
].join('');

/** Prints one line for each pod of a node, for `READ_POD`. */
export const listPods = (node: string, selector?: string): string =>
  kubectl(
    'get',
    'pods',
    '-A',
    REQUEST,
    '--field-selector',
    `spec.nodeName=${node}`,
    ...(selector === undefined ? [] : ['-l', selector]),
    '-o',
    `go-template=${POD_LINE}`,
  );

/**
 * `$sort`: bare, owned, daemon or static. `$taint`: whether it obeys the taint of dead nodes, or tolerates it.
 * `$deleted`: the end of its grace period, or `-`.
 */
export const READ_POD = 'read -r uid pod sort taint phase deleted finalizers';

/** Succeeds if the containers of the pod have ended. */
export const HAS_ENDED = '{ [ "$phase" = Succeeded ] || [ "$phase" = Failed ]; }';

/** Warns about each pod of a list in `$pods` that has ended, and whose object stays. */
export const WARN_OF_FINALIZERS = `printf '%s\\n' "$pods" | while ${READ_POD}; do
  if ${HAS_ENDED} && [ "$deleted" != - ] && [ -n "$finalizers" ]; then
    echo "${OWN_WARNING}pod $pod has ended, but the finalizer $finalizers keeps its object"; fi
done`;

/** Shell function `tell`, which shows what the script waits for whenever that changes. */
export const TELL = `told=; tell() { [ "$1" = "$told" ] || printf '${OWN_WORDS}waiting for %s\\n' "$1"; told=$1; }`;

const CLAIMS =
  'go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{$in := .metadata.namespace}}' +
  '{{range .spec.volumes}}{{with .persistentVolumeClaim}} {{$in}}/{{.claimName}}{{end}}{{end}}{{end}}{{end}} ';
const VOLUMES =
  'go-template={{range .items}}{{$name := .metadata.name}}{{with .spec.claimRef}}{{$name}} ' +
  '{{.namespace}}/{{.name}}{{"\\n"}}{{end}}{{end}}';
const attachedTo = (node: string): string =>
  `go-template={{range .items}}{{if eq .spec.nodeName ${JSON.stringify(node)}}}` +
  '{{or .spec.source.persistentVolumeName .metadata.name}} {{end}}{{end}}';

/**
 * Waits until the volumes of a node are detached, and warns if that takes too long. A driver detaches only while its
 * pod and the kubelet run. The volumes of pods that stay, such as those of DaemonSets, never detach. Needs `TELL`.
 */
export function awaitDetached(node: string, seconds: number): string {
  return `attached() { ${kubectl('get', 'volumeattachments', REQUEST, '-o', attachedTo(node))}; }
in_use() {
  claims=$(${kubectl('get', 'pods', '-A', REQUEST, '--field-selector', `spec.nodeName=${node}`, '-o', CLAIMS)})
  ${kubectl('get', 'persistentvolumes', REQUEST, '-o', VOLUMES)} | while read -r volume claim; do \
case $claims in *" $claim "*) printf ' %s ' "$volume" ;; esac; done
}
until=$(($(date +%s) + ${limit(seconds)})); used=unread
while volumes=$(attached) || volumes='(not listed)'; [ -n "$volumes" ]; do
  [ "$used" != unread ] || used=$(in_use) || used=
  left=; for volume in $volumes; do case $used in *" $volume "*) ;; *) left="$left $volume" ;; esac; done
  [ -n "$left" ] || break
  [ "$(date +%s)" -lt "$until" ] || { echo \
${quote(`${OWN_WARNING}these volumes are still attached to ${node}, so their pods may not start elsewhere:`)}"$left"
  break; }
  tell ${quote(`volumes to detach from ${node}:`)}"$left"; sleep 2
done`;
}
