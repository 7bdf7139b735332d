import { kubectl } from '../../shell/kubectl.ts';
import { type Word } from '../../shell/quote.ts';
import { urlOf } from '../../shell/api-requests.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { PROBE_NAMESPACE, RUN_LABEL, THROUGH_ANNOTATION, type ProbeRun } from './probe-manifest.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** Input file of the script with the manifest of the namespace. */
export const NAMESPACE_INPUT = 'namespace.json';
/**
 * Exit code if another verification is running: EX_TEMPFAIL.
 * The script prints its run, the control plane through which it asks, and its start, separated by `|`.
 */
export const AT_WORK_EXIT = 75;
/** The controller of namespaces starts after 5 s, and needs a few more for one as small as this. */
export const GONE_WITHIN_SECONDS = 20;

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

const inputFor = (input: string): string => `sed 's/"${PROBE_NAMESPACE}"/"'"$ns"'"/' "$KW_IN/${input}"`;

/** curl needs a tenth of kubectl's time. If it fails, kubectl follows, which reaches other servers and says why. */
const QUICKLY = `api -f --max-time ${limit(2)} -H 'Content-Type: application/json'`;

/** Shell that prints the new object. `path` is shell. */
export const createQuickly = (input: string, path: string): string =>
  `${inputFor(input)} | ${QUICKLY} --data-binary @- "${urlOf(path)}" 2> /dev/null`;

/** Shell that deletes `$ns`, if it is the namespace that curl has created. */
export const DELETE_QUICKLY = `{ read -r made < "$d/made"; uid=\${made#*'"uid":"'}; [ "$uid" != "$made" ] &&
    ${QUICKLY} -X DELETE -d "{\\"preconditions\\":{\\"uid\\":\\"\${uid%%\\"*}\\"}}" "${urlOf('/api/v1/namespaces/$ns')}"; }`;

/** Shell that creates the objects of an input file in the namespace `$ns`. */
export function createFrom(input: string): string {
  // The validation would download the API's schema first.
  const create = kubectl(IN_TIME, 'create', '--validate=false', '--filename', '-');
  return `${inputFor(input)} | ${create}`;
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

/** An older namespace was left by a killed verification. */
const LEFT_AFTER_SECONDS = 120;

/** `extraSeconds`: how much longer a verification of this cluster may take than one of a small cluster. */
export function takeNamespace({ runId, through }: ProbeRun, extraSeconds = 0): string {
  return shellFile('facts/pod-view/take-namespace.sh', {
    values: {
      PROBE_NAMESPACE,
      OWN_RUN: runId,
      THROUGH: through,
      AT_WORK_EXIT,
      GONE_WITHIN_SECONDS,
      LEFT_AFTER_SECONDS: LEFT_AFTER_SECONDS + extraSeconds,
    },
    shell: {
      CREATE_QUICKLY: createQuickly(NAMESPACE_INPUT, '/api/v1/namespaces'),
      CREATE: createFrom(NAMESPACE_INPUT),
      GET: kubectl(IN_TIME, 'get', 'namespace', OWN_NAMESPACE, '--ignore-not-found', '--output', STANDING),
      DELETE: deleteNamespaceOf('"$run"', '--wait=false'),
      FINALIZE,
      AWAIT_GONE,
    },
  });
}
