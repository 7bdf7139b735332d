import { ADMIN_KUBECONFIG, kubectl, OWN_URL } from './kubectl.ts';
import { command, quote, type Word } from './quote.ts';
import { limit } from './time-limit.ts';

/** Not in the PATH, where users may have their own. */
export const HELM = '/usr/local/lib/kubewright/helm';

/**
 * Labels of Helm's records. Helm copies labels to later revisions,
 * so a revision is kubewright's only if the first has its number.
 */
export const REVISION_LABEL = 'kubewright.dev/revision';
/** A digest of the secret values. It is on Helm's Secret, because those who can read that can read the values too. */
export const SECRETS_LABEL = 'kubewright.dev/secret-values';

/** The field manager of an add-on's manifests, and of the CRDs that Helm leaves alone. */
export const managerOf = (addon: string): string => `kubewright-${addon}`;

/** The managers of kubectl's commands that add fields to pod templates. */
export const EDITORS = ['set', 'edit', 'patch', 'replace', 'client-side-apply'].map((verb) => `kubectl-${verb}`);

/** Without server-side apply, Helm's operation is an update. */
const LISTED_MANAGERS = [...['helm', ...EDITORS].map((name) => `@.manager=="${name}"`), '@.operation=="Apply"'];

const COLUMNS = [
  '{.apiVersion}',
  '{.kind}',
  '{.metadata.namespace}',
  '{.metadata.name}',
  '{.metadata.uid}',
  '{.metadata.resourceVersion}',
  String.raw`{.metadata.annotations.meta\.helm\.sh/release-namespace}` +
    String.raw`/{.metadata.annotations.meta\.helm\.sh/release-name}`,
  String.raw`{.metadata.annotations.helm\.sh/resource-policy}`,
  '{.status.readyReplicas}{.status.numberReady}',
  '{.spec.replicas}{.status.desiredNumberScheduled}',
  '{.spec.persistentVolumeClaimRetentionPolicy.whenDeleted}',
  LISTED_MANAGERS.map(
    (test) => String.raw`{range .metadata.managedFields[?(${test})]}{.manager}={.fieldsV1}{"\t"}{end}`,
  ).join(''),
];

/**
 * Words of kubectl that print one line for each object of standard input that exists.
 * No contents of Secrets are among it.
 */
export const LISTING = [
  'get',
  '-f',
  '-',
  '--ignore-not-found',
  '--show-managed-fields',
  '-o',
  `jsonpath={range .items[*]}${COLUMNS.join('{"\\t"}')}{"\\n"}{end}`,
];

/** Matches the error output of `kubectl get` for kinds that the cluster does not serve. They have no objects. */
export const ONLY_UNSERVED = 'no matches for kind|^ensure CRDs|^Warning:|^[EW][0-9]{4} ';

/** A text in JSON. awk and JavaScript read this pattern alike. */
const JSON_TEXT = /"([^"\\]|\\.)*"/g;

/** The fields of a manager with empty names. They still show that it has lost a field. */
export const withoutFieldNames = (fields: string): string => fields.replaceAll(JSON_TEXT, '""');

/** A filter that does the same for each manager in the lines of `LISTING`. */
export const WITHOUT_FIELD_NAMES = command(
  'awk',
  String.raw`BEGIN { FS = OFS = "\t" } { for (i = ${COLUMNS.length}; ` +
    String.raw`i <= NF; i++) gsub(/${JSON_TEXT.source}/, "\"\"", $i); print }`,
);

/** Shell function `helm` for a step. It asks the node's own API server, and leaves no files. */
export const HELM_SHELL = `helm() {
  ${OWN_URL}
  [ -z "$own" ] || set -- --kube-apiserver "$own" --kube-tls-server-name kubernetes "$@"
  HOME="$KW_IN/home" HELM_PLUGINS="$KW_IN/plugins" ${HELM} --kubeconfig ${ADMIN_KUBECONFIG} "$@"
}`;

/** Helm and kubectl print these while a webhook has no endpoints yet, or while a new kind is not served yet. */
const LATE = 'failed calling webhook|no matches for kind|could not find the requested resource';

/** Prints the last warnings of a namespace. It never fails. */
export function warningsShell(namespace: Word): string {
  const list = kubectl(
    '-n',
    namespace,
    'get',
    'events',
    '--field-selector=type=Warning',
    '--sort-by=.lastTimestamp',
    '-o',
    'custom-columns=:.involvedObject.name,:.message',
    '--no-headers',
  );
  return `{ ${list} 2> /dev/null || :; } | tail -n 7`;
}

/**
 * Shell function `patiently COMMAND...`. It repeats the command while something that it needs is late.
 * After a failure, it shows why pods of the namespace do not work, and then the error.
 */
export function patientShell(namespace: string, seconds: number): string {
  return `settled() { status=0; "$@" > /dev/null 2> "$KW_IN/error" || status=$?
    [ "$status" = 0 ] || ! grep -qE ${quote(LATE)} "$KW_IN/error"; }
patiently() {
  kw_pause=2 kw_until ${seconds} 'webhooks and new kinds' settled "$@" && [ "$status" = 0 ] && return 0
  ${warningsShell(namespace)}
  tail -n 7 "$KW_IN/error"; return 1
}`;
}

const NAMESPACED_CONFIG = { shell: '"$KW_IN/kubeconfig"' };

/**
 * Writes the kubeconfig for `namespacedKubectl`. Helm's manifests leave out the namespace of the release, and kubectl's
 * flag for it would reject objects of other namespaces.
 */
export function namespacedConfigShell(namespace: string): string {
  const words = ['--kubeconfig', NAMESPACED_CONFIG, 'config', 'set-context', '--current', `--namespace=${namespace}`];
  const copy = `cp ${ADMIN_KUBECONFIG} ${NAMESPACED_CONFIG.shell}`;
  return `(umask 077; ${copy} && ${command('command', 'kubectl', ...words)} > /dev/null)`;
}

export function namespacedKubectl(...words: readonly string[]): string {
  return kubectl('--kubeconfig', NAMESPACED_CONFIG, { shell: `--request-timeout=${limit(60)}s` }, ...words);
}

/**
 * Shell function `list_applied`. It lists the objects that the step has applied in `$KW_IN/listing`, once. The actions
 * have put them into `$KW_IN/applied.*`.
 */
export function listAppliedShell(namespace: string): string {
  return `list_applied() {
  [ ! -e "$KW_IN/listing" ] || return 0
  ${namespacedConfigShell(namespace)}
  for applied in "$KW_IN"/applied.*; do
    ! grep -qs '^[^#-]' "$applied" || ${namespacedKubectl(...LISTING)} < "$applied"
  done > "$KW_IN/listing"
}`;
}
