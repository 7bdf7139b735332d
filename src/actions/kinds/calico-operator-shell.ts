import { OPERATOR_STATUSES, REASONS_OF_PODS } from '../../facts/probes/plugin-state.ts';
import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';

/** The operator rejects a new Installation for a moment, until it has written its defaults. */
const REJECTED_SECONDS = 20;

const getLines = (what: readonly string[], output: string): string =>
  kubectl(timeFlag('--request-timeout', 30), 'get', ...what, '-o', output);

const degraded = (field: string): string => `.status.conditions[?(@.type=="Degraded")].${field}`;
const STATES = getLines(
  ['installations.operator.tigera.io,tigerastatuses.operator.tigera.io'],
  fieldLines(
    '.kind',
    '.metadata.name',
    '.metadata.generation',
    '.status.calicoVersion',
    '.spec.calicoNetwork.linuxDataplane',
    ...['observedGeneration', 'status', 'reason', 'message'].map(degraded),
  ),
);

/** The conditions name the generation of the Installation that the operator has last worked on. */
const JUDGE = `$1 == "Installation" && $2 == "default" { generation = $3; print $4 "|" $5 > "installation" }
$1 == "TigeraStatus" && $2 ~ /^(${OPERATOR_STATUSES.join('|')})$/ {
  if ($2 == "calico") seen = 1
  if ($6 + 0 < generation + 0) late = 1
  else if ($7 == "True" && $8 !~ /^(${REASONS_OF_PODS.join('|')})$/) {
    is_final = $8 ~ /^(InvalidConfiguration|ResourceValidation)Error$/ || $9 ~ /^Unable to (modify|delete) IP pools/
    print "the operator " (is_final ? "rejects the settings" : "reports") ": " substr($0, index($0, $9), 600)
  }
}
END { if (late || !seen || generation == "") print "the operator has not read its newest settings" }`;

const OPERATORS = getLines(
  ['pods', '--all-namespaces', '--selector=k8s-app=tigera-operator', '--sort-by=.metadata.creationTimestamp'],
  fieldLines('.metadata.ownerReferences[0].kind', '.metadata.namespace', '.metadata.name', '.status.phase'),
);
const VERSIONS = kubectl({ shell: '--namespace="$space"' }, 'exec', { shell: '"$pod"' }, '--', 'operator', '--version');
const IMAGE = getLines(
  ['--namespace=calico-system', 'daemonset/calico-node'],
  'jsonpath={.spec.template.spec.containers[?(@.name=="calico-node")].image}',
);
const BPF = getLines(['felixconfigurations.crd.projectcalico.org/default'], 'jsonpath={.spec.bpfEnabled}');

/**
 * A new operator changes neither the Installation nor its status until it leads. Only the program knows which Calico it
 * will install. If the cluster forbids `exec`, the version is not checked.
 */
const HAS_VERSION = `has_version() {
  image=$(${IMAGE} 2> why) && ${OPERATORS} > pods 2> why || return
  grep '^ReplicaSet|' pods | tail -n 1 > newest
  IFS='|' read -r _ space pod phase < newest || return 0
  [ "$phase" = Running ] || { echo "the pod $space/$pod does not run" > why; return 1; }
  [ -s "of.$pod" ] || timeout ${limit(30)} ${VERSIONS} 2> /dev/null | sed -nE 's/^(Calico|Enterprise): //p' > "of.$pod"
  echo "the operator has not installed Calico $(head -n 1 "of.$pod") yet" > why
  [ ! -s "of.$pod" ] || grep -qxF -e "\${image##*:}" -e "$version" "of.$pod"
}`;

/**
 * Shell functions that write their reason to the file `why` if they fail. They need `$now`.
 * - `operator_done`: the DaemonSet has the newest settings. Ends the script if the operator rejects them.
 * - `data_plane_on`: the operator switches eBPF on only after the whole rollout (its `core_controller.go`).
 */
export function operatorShell({ needsBpf }: { readonly needsBpf: boolean }): string {
  return `${HAS_VERSION}
rejected=
operator_done() {
  ${STATES} > states 2> why && ${command('awk', '-F|', JUDGE)} states > why || return
  if grep -q '^the operator rejects' why; then rejected=\${rejected:-$now}; else rejected=; fi
  [ $((now - \${rejected:-$now})) -lt ${limit(REJECTED_SECONDS)} ] || { grep '^the operator rejects' why; exit 1; }
  [ ! -s why ] && IFS='|' read -r version data_plane < installation && has_version
}
data_plane_on() {
  [ "$data_plane" = BPF ] \
|| ${needsBpf ? "{ echo 'without kube-proxy, Calico needs linuxDataplane: BPF'; exit 1; }" : 'return 0'}
  echo 'the operator has not switched eBPF on' > why
  [ "$(${BPF} 2>> why)" = true ]
}`;
}
