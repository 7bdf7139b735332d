import { kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { PROBE_NAMESPACE, RUN_LABEL, THROUGH_ANNOTATION, type ProbeRun } from './probe-manifest.ts';

/** Input file of the script with the manifest of the namespace. */
export const NAMESPACE_INPUT = 'namespace.json';
/**
 * Exit code if another verification is running: EX_TEMPFAIL.
 * The script prints its run, the control plane through which it asks, and its start, separated by `|`.
 */
export const AT_WORK_EXIT = 75;
/** An older namespace was left by a killed verification. */
const LEFT_AFTER_SECONDS = 120;
/** The controller of namespaces starts after 5 s, and needs a few more for one as small as this. */
export const GONE_WITHIN_SECONDS = 20;
/** Each verification that cannot delete its namespace uses one up. */
const MOST_NAMES = 50;

const path = (key: string): string => key.replaceAll('.', String.raw`\.`);
const STANDING = `jsonpath=${[
  `{.metadata.labels.${path(RUN_LABEL)}}`,
  `{.metadata.annotations.${path(THROUGH_ANNOTATION)}}`,
  '{.metadata.creationTimestamp}',
  '{.metadata.deletionTimestamp}',
  '{.status.conditions[?(@.status=="True")].type}',
  '{.metadata.resourceVersion}',
].join('|')}`;

/** Longer than a webhook may take by default. Without a limit, kubectl waits for an API server that hangs. */
export const IN_TIME = timeFlag('--request-timeout', 15);

/** The shell variable with the name of this run's namespace. */
export const OWN_NAMESPACE: Word = { shell: '"$ns"' };

/** Shell that deletes the namespace of only this run. `run` is shell. */
export function deleteNamespaceOf(run: string, ...options: readonly Word[]): string {
  return `${kubectl(IN_TIME, 'delete', 'namespaces', ...options, '--selector')} "${RUN_LABEL}"=${run}`;
}

/** Shell that creates the objects of an input file in the namespace `$ns`. */
export function createFrom(input: string): string {
  // The validation would download the API's schema first.
  const create = kubectl(IN_TIME, 'create', '--validate=false', '--filename', '-');
  return `sed 's/"${PROBE_NAMESPACE}"/"'"$ns"'"/' "$KW_IN/${input}" | ${create}`;
}

/**
 * While an aggregated API is down, the controller empties a namespace but never ends it, because that API might have
 * objects there. Verifications make none, so the script ends its own namespace.
 * The version makes sure that it is still the same one.
 */
const FINALIZE = `printf '{"apiVersion":"v1","kind":"Namespace",\
"metadata":{"name":"%s","resourceVersion":"%s"},"spec":{"finalizers":[]}}' "$ns" "$version" |
      ${kubectl(IN_TIME, 'replace', '--raw', { shell: '"/api/v1/namespaces/$ns/finalize"' }, '-f', '-')} > /dev/null`;

/** After its time limit, the script looks why the namespace stays. It may also fail at once, so a pause follows. */
const AWAIT_GONE = kubectl(IN_TIME, 'wait', '--for=delete', '--timeout=2s', 'namespace', OWN_NAMESPACE);

/**
 * Shell that creates a namespace and sets `$ns` to its name, or exits if another verification has created it and is
 * running. If the existing namespace is being deleted or was left behind, the shell first waits for it or deletes it. A
 * namespace from this same host was left behind, because a host runs only one script at a time.
 * If the namespace stays Terminating, the shell takes the next name.
 */
export function takeNamespace({ through }: ProbeRun): string {
  return `age() { echo $(($(date +%s) - $(date -d "$1" +%s))); }
ns=${PROBE_NAMESPACE}; names=1; misses=0; end=$(($(date +%s) + ${limit(3 * GONE_WITHIN_SECONDS)}))
until why=$(${createFrom(NAMESPACE_INPUT)} 2>&1); do
  there=$(${kubectl(IN_TIME, 'get', 'namespace', OWN_NAMESPACE, '--ignore-not-found', '--output', STANDING)}) ||
    exit 1
  IFS='|' read -r run asks since goes troubles version <<END
$there
END
  [ -n "$there" ] || misses=$((misses + 1))
  [ "$misses" -lt 3 ] && [ "$names" -le ${MOST_NAMES} ] \
&& [ "$(date +%s)" -lt "$end" ] || { printf '%s\\n' "$why" >&2; exit 1; }
  if [ -z "$there" ]; then continue
  elif [ -z "$goes" ]; then
    if [ "$asks" != ${quote(through)} ] && [ "$(age "$since")" -lt ${limit(LEFT_AFTER_SECONDS)} ]; then
      printf '%s|%s|%s\\n' "$run" "$asks" "$since"; exit ${AT_WORK_EXIT}; fi
    ${deleteNamespaceOf('"$run"', '--wait=false')} > /dev/null || exit 1
  elif [ -n "$run" ] && [ "$troubles" = NamespaceDeletionDiscoveryFailure ] && [ "\${finalized:-}" != "$ns" ]; then
    finalized=$ns
    ${FINALIZE} || :
  elif [ "$(age "$goes")" -ge ${limit(GONE_WITHIN_SECONDS)} ]; then names=$((names + 1)); ns=${PROBE_NAMESPACE}-$names
  else ${AWAIT_GONE} > /dev/null 2>&1 || sleep 1
  fi
done`;
}
