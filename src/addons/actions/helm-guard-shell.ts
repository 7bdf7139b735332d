import { DRIFTED_EXIT } from '../../actions/kind.ts';
import { CRD } from '../../model/api-object.ts';
import { namespacedConfigShell, namespacedKubectl, ONLY_UNSERVED } from '../../shell/addon-shell.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';

export interface Guarded {
  readonly release: string;
  readonly namespace: string;
  /** The UIDs of the objects whose deletion the plan names. */
  readonly deletable: readonly string[];
}

const COLUMNS = [
  '{.metadata.uid}',
  '{.kind}',
  '{.metadata.namespace}',
  '{.metadata.name}',
  String.raw`{.metadata.annotations.meta\.helm\.sh/release-name}`,
  String.raw`{.metadata.annotations.helm\.sh/resource-policy}`,
];
const LINE = `${COLUMNS.join('{"\\t"}')}{"\\n"}`;
const LINES = `jsonpath={range .items[*]}${LINE}{end}`;

/** Prints the hooks that Helm deletes in this operation. Without a policy, it deletes a hook first. */
const hooksTemplate = (operation: 'install' | 'upgrade'): string =>
  [
    'go-template={{range .release.hooks}}{{$runs := false}}{{$goes := not .delete_policies}}',
    `{{range .events}}{{if eq . "pre-${operation}" "post-${operation}"}}{{$runs = true}}{{end}}{{end}}`,
    '{{range .delete_policies}}{{if eq . "before-hook-creation" "hook-succeeded"}}{{$goes = true}}{{end}}{{end}}',
    `{{if and $runs $goes (ne .kind "${CRD}")}}`,
    String.raw`{{printf "---\n%s\n" .manifest}}{{end}}{{end}}`,
  ].join('');

/** Helm ignores the resource policy of hooks. No plan names the deletion of an object that has another owner now. */
const COMPARISON = String.raw`BEGIN { FS = "\t" }
part == "passes" { passes[$1] = 1; next }
$1 == "" || $1 in passes || (part == "old" && $6 == "keep") { next }
{
  passes[$1] = 1
  remark = part == "hooks" ? " (a hook)" : $5 == release ? "" : " (no longer of this release; " way ")"
  if ($6 == "keep-ignored")
    remark = " (only the chart can keep it: set its resource policy there, or remove the annotation)"
  objects = objects ", " $2 " " ($3 == "" ? "" : $3 "/") $4 remark
}
END { if (objects != "") print "Helm would delete objects that the plan did not name: " substr(objects, 3) }`;

/**
 * Shell functions for both guards. `only_planned` fails if `$guard/old` or `$guard/hooks` lists an object that
 * `$guard/passes` lacks. The action then ends as drifted. `way` is the advice for an object with another owner.
 */
function sharedShell({ release, namespace, deletable }: Guarded, way: string): string {
  const compare = command('awk', COMPARISON, `release=${release}`, `way=${way}`);
  return `guard=$KW_IN/guard
trap '[ ! -s "$guard/unplanned" ] || { cat "$guard/unplanned"; exit ${DRIFTED_EXIT}; }' EXIT
begin_guard() {
  (umask 077; mkdir -p "$guard") && : > "$guard/old" && : > "$guard/hooks" &&
  ${command('printf', '%s\\n', '', ...deletable)} > "$guard/passes"
}
existing() {
  grep -q '^ *[^ #-]' "$1" || return 0
  ${namespacedConfigShell(namespace)} || return
  ${namespacedKubectl('get', '-f', '-', '--ignore-not-found', '-o', LINES)} < "$1" 2> "$guard/error" && return
  [ -s "$guard/error" ] && ! ${command('grep', '-vE', ONLY_UNSERVED)} "$guard/error" >&2
}
only_planned() (
  cd "$guard" && ${compare} part=passes passes part=hooks hooks part=old old > unplanned && [ ! -s unplanned ]
)`;
}

const getManifest = ({ release, namespace }: Guarded): string =>
  command('helm', 'get', 'manifest', release, `--namespace=${namespace}`);

/**
 * Shell function `keeps_to_plan REVISION COMMAND...`. It makes a dry run of Helm's command, and fails if Helm would
 * delete more than it may. That happens if the cluster has changed since the plan.
 * REVISION is the one that Helm compares with, or 0 for an installation.
 *
 * Nodes have no jq, so kubectl reads Helm's JSON. Hooks count only in the first try, because a later one finds those
 * that the step has made itself.
 */
export function upgradeGuardShell(guarded: Guarded): string {
  const readDryRun = `${kubectl('annotate', '--local', 'read=yes')} -f "$guard/object.json" -o`;
  return `${sharedShell(guarded, 'annotate it with helm.sh/resource-policy=keep')}
keeps_to_plan() (
  revision=$1; shift
  begin_guard && {
    printf '{"apiVersion":"v1","kind":"DryRun","metadata":{"name":"helm"},"release":' &&
    "$@" --dry-run=server --output=json && printf '}'
  } > "$guard/object.json" || exit
  hooks=${command(hooksTemplate('install'))}
  if [ "$revision" != 0 ]; then
    hooks=${command(hooksTemplate('upgrade'))}
    ${getManifest(guarded)} --revision "$revision" > "$guard/old.yaml" &&
    ${readDryRun} 'jsonpath={.release.manifest}' > "$guard/new.yaml" &&
    existing "$guard/old.yaml" > "$guard/old" && existing "$guard/new.yaml" >> "$guard/passes" || exit
  fi
  if [ ! -e "$guard/passed" ]; then
    ${readDryRun} "$hooks" > "$guard/hooks.yaml" && existing "$guard/hooks.yaml" > "$guard/hooks" || exit
  fi
  only_planned && : > "$guard/passed"
)`;
}

/** An upgrade reads the policy of the live object, but a removal that of the manifest (pkg/action/uninstall.go). */
const WITH_WRITTEN_POLICY = String.raw`BEGIN { FS = OFS = "\t" }
part == "written" { if ($6 == "keep") { kept[$2, "", $4] = 1; kept[$2, ($3 == "" ? home : $3), $4] = 1 }; next }
$6 == "keep" && !(($2, $3, $4) in kept) { $6 = "keep-ignored" }
{ print }`;

/** Shell that stops the action if `helm uninstall` would delete more than it may. The release may be gone already. */
export function uninstallGuardShell(guarded: Guarded): string {
  const readWritten = kubectl('label', '--local', '--overwrite', 'read=yes', '-f', '-', '-o', `jsonpath=${LINE}`);
  const withWrittenPolicy = command('awk', WITH_WRITTEN_POLICY, `home=${guarded.namespace}`);
  return `${sharedShell(guarded, 'save it and delete it first')}
begin_guard
${getManifest(guarded)} > "$guard/old.yaml" 2> "$guard/error" || grep -q 'release: not found' "$guard/error" ||
  { cat "$guard/error"; exit 1; }
existing "$guard/old.yaml" > "$guard/live"
if grep -q 'keep$' "$guard/live"; then ${readWritten} < "$guard/old.yaml"; fi > "$guard/written"
${withWrittenPolicy} part=written "$guard/written" part=live "$guard/live" > "$guard/old"
only_planned`;
}
