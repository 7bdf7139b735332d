import { kubectl } from '../../shell/kubectl.ts';
import type { Word } from '../../shell/quote.ts';
import { quote } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import type { ProbeRun } from './probe-manifest.ts';
import { PROBE_NAMESPACE, RUN_LABEL, THROUGH_ANNOTATION } from './probe-manifest.ts';

/** Input file of the script with the manifest of the namespace. */
export const NAMESPACE_INPUT = 'namespace.json';
/** Exit code if another verification is running: EX_TEMPFAIL. The script prints its run, the control plane through which it asks, and its start, separated by `|`. */
export const AT_WORK_EXIT = 75;
/** An older namespace was left by a killed verification. */
const LEFT_AFTER_SECONDS = 120;

const path = (key: string): string => key.replaceAll('.', String.raw`\.`);
const STANDING = `jsonpath={.metadata.labels.${path(RUN_LABEL)}}|{.metadata.annotations.${path(THROUGH_ANNOTATION)}}|{.metadata.creationTimestamp}|{.metadata.deletionTimestamp}`;

/** Shell that deletes the namespace of only this run. `run` is shell. */
export function deleteNamespaceOf(run: string, ...options: readonly Word[]): string {
  return `${kubectl('delete', 'namespaces', ...options, '--selector')} "${RUN_LABEL}"=${run}`;
}

/**
 * Shell that creates the namespace, or exits if another verification has created it and is running.
 * If the existing namespace is being deleted or was left behind, the shell first waits for it or deletes it. A namespace from this same host was left behind, because a host runs
 * only one script at a time.
 */
export function takeNamespace({ through }: ProbeRun): string {
  const create = `${kubectl('create', '--filename')} "$KW_IN/${NAMESPACE_INPUT}"`;
  return `if ! ${create} 2>/dev/null; then
  there=$(${kubectl('get', 'namespace', PROBE_NAMESPACE, '--ignore-not-found', '--output', STANDING)}) || exit 1
  run=\${there%%|*}; rest=\${there#*|}; asks=\${rest%%|*}; rest=\${rest#*|}; since=\${rest%%|*}; goes=\${rest#*|}
  if [ -n "$there" ] && [ -z "$goes" ] && [ "$asks" != ${quote(through)} ] && [ $(($(date +%s) - $(date -d "$since" +%s))) -lt ${limit(LEFT_AFTER_SECONDS)} ]; then
    printf '%s|%s|%s\\n' "$run" "$asks" "$since"; exit ${AT_WORK_EXIT}
  fi
  [ -z "$there" ] || ${deleteNamespaceOf('"$run"', timeFlag('--timeout', 60))} || exit 1
  ${create} || exit 1
fi`;
}
