import { namespacedConfigShell, namespacedKubectl } from './addon-shell.ts';
import { kubectl } from './kubectl.ts';
import { command } from './quote.ts';

/** The objects that Helm may delete. */
export interface Deletable {
  /** Of those that the plan names. */
  readonly uids: readonly string[];
  /** Values of `--allow` that name one object, such as `delete-claims=shop/data`. */
  readonly allowed: readonly string[];
}

interface Guarded {
  readonly release: string;
  readonly namespace: string;
  readonly deletable: Deletable;
}

const COLUMNS = [
  '{.metadata.uid}',
  '{.kind}',
  '{.metadata.namespace}',
  '{.metadata.name}',
  '{.spec.persistentVolumeClaimRetentionPolicy.whenDeleted}',
  String.raw`{.metadata.annotations.helm\.sh/resource-policy}`,
];
const LINES = `jsonpath={range .items[*]}${COLUMNS.join('{"\\t"}')}{"\\n"}{end}`;

/** Prints the hooks with data that Helm deletes in this operation. Without a policy, it deletes a hook first. */
const hooksTemplate = (operation: 'install' | 'upgrade'): string =>
  [
    'go-template={{range .release.hooks}}{{$runs := false}}{{$goes := not .delete_policies}}',
    `{{range .events}}{{if eq . "pre-${operation}" "post-${operation}"}}{{$runs = true}}{{end}}{{end}}`,
    '{{range .delete_policies}}{{if eq . "before-hook-creation" "hook-succeeded"}}{{$goes = true}}{{end}}{{end}}',
    '{{if and $runs $goes (eq .kind "PersistentVolumeClaim" "PersistentVolume" "Namespace" "StatefulSet")}}',
    String.raw`{{printf "---\n%s\n" .manifest}}{{end}}{{end}}`,
  ].join('');

/** Helm ignores the resource policy of hooks. Jobs pass, because charts often give them a new name in each revision. */
const COMPARISON = String.raw`BEGIN { FS = "\t" }
part == "passes" { passes[$1] = 1; next }
$1 == "" || $1 in passes || $2 == "Job" || (part == "old" && $6 == "keep") { next }
{
  code = "replace"
  if ($2 ~ /^PersistentVolume(Claim)?$/ || $5 == "Delete") code = "delete-claims"
  if ($2 == "Namespace") code = "delete-namespaces"
  if ($2 == "CustomResourceDefinition") code = "delete-crds"
  flag = code "=" release "/" $4
  if (flag in passes || (part == "hooks" && code == "replace")) next
  passes[$1] = 1
  objects = objects ", " $2 " " ($3 == "" ? "" : $3 "/") $4 (part == "hooks" ? " (a hook)" : "")
  flags = flags " --allow " flag
}
END {
  if (objects == "") exit 0
  print "Helm would delete objects that the plan did not name: " substr(objects, 3)
  print "to keep them, change the chart. Except for hooks, kubectl annotate with helm.sh/resource-policy=keep works too"
  print "to delete them, apply again with" flags
  exit 1
}`;

/**
 * Shell function `keeps_to_plan REVISION COMMAND...`. It makes a dry run of Helm's command against the cluster, and
 * fails if Helm would delete more than it may. A chart can give other objects there than in the plan, for example with
 * `lookup`. REVISION is the one that Helm compares with, or 0 for an installation.
 *
 * Nodes have no jq, so kubectl reads Helm's JSON. Hooks count only in the first try, because a later one finds those
 * that the step has made itself.
 */
export function helmGuardShell({ release, namespace, deletable }: Guarded): string {
  const readDryRun = `${kubectl('annotate', '--local', 'read=yes')} -f "$guard/object.json" -o`;
  const getManifest = command('helm', 'get', 'manifest', release, `--namespace=${namespace}`);
  return `existing() {
  ! grep -q '^ *[^ #-]' "$1" || ${namespacedKubectl('get', '-f', '-', '--ignore-not-found', '-o', LINES)} < "$1"
}
keeps_to_plan() (
  revision=$1; shift; guard=$KW_IN/guard; umask 077
  mkdir -p "$guard" && ${namespacedConfigShell(namespace)} || exit
  {
    printf '{"apiVersion":"v1","kind":"DryRun","metadata":{"name":"helm"},"release":' &&
    "$@" --dry-run=server --output=json && printf '}'
  } > "$guard/object.json" || exit
  ${command('printf', '%s\\n', '', ...deletable.uids, ...deletable.allowed)} > "$guard/passes" || exit
  : > "$guard/old"; : > "$guard/hooks"
  hooks=${command(hooksTemplate('install'))}
  if [ "$revision" != 0 ]; then
    hooks=${command(hooksTemplate('upgrade'))}
    ${getManifest} --revision "$revision" > "$guard/old.yaml" &&
    ${readDryRun} 'jsonpath={.release.manifest}' > "$guard/new.yaml" &&
    existing "$guard/old.yaml" > "$guard/old" && existing "$guard/new.yaml" >> "$guard/passes" || exit
  fi
  if [ ! -e "$guard/passed" ]; then
    ${readDryRun} "$hooks" > "$guard/hooks.yaml" && existing "$guard/hooks.yaml" > "$guard/hooks" || exit
  fi
  cd "$guard" || exit
  ${command('awk', COMPARISON, `release=${release}`)} part=passes passes part=hooks hooks part=old old >&2 && : > passed
)`;
}
