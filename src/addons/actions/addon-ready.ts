import { refLines } from '../facts/object-listing.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { listAppliedShell, warningsShell } from '../../shell/addon-shell.ts';
import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../../actions/kind.ts';
import { awaitRollout, rolloutShell, type FollowsRollouts } from '../../actions/kinds/rollout-shell.ts';
import { workloadName } from '../../facts/writes/api-write.ts';
import { addonAdvice, type OfAddon } from './addon-objects.ts';
import { programText } from '../../shell/shell-file.ts';

/**
 * Waits until the workloads of a chart or of manifests are rolled out, their pods are ready, and their Jobs are
 * complete. A failed Job or pod ends the wait at once. The limit starts again whenever a pod or Job gets ready.
 */
export interface AddonReadyAction extends OfAddon, FollowsRollouts {
  readonly kind: 'addon-ready';
  readonly workloads: readonly ObjectRef[];
  /** So many pods of each DaemonSet need not be ready, because their nodes are on hold and down. */
  readonly nodesDown?: number;
  /** Workers that others have joined may go down at any time, so each look counts those that are. */
  readonly hasOtherWorkers?: true;
}

/** The fields of `not-ready.awk`, in its order. No kind has both fields of a pair. */
const COLUMNS = {
  kind: '.kind',
  space: '.metadata.namespace',
  name: '.metadata.name',
  generation: '.metadata.generation',
  observed: '.status.observedGeneration',
  wanted: '.spec.replicas}{.status.desiredNumberScheduled',
  updated: '.status.updatedReplicas}{.status.updatedNumberScheduled',
  available: '.status.availableReplicas}{.status.numberAvailable',
  present: '.status.replicas',
  partition: '.spec.updateStrategy.rollingUpdate.partition',
  held: '.spec.paused}{.spec.suspend',
  states: '.status.phase} {.status.conditions[?(@.status=="True")].type',
  reason: '.status.conditions[?(@.type=="Failed")].reason',
};

const JUDGE = programText('addons/actions/not-ready.awk');

const AS_OBJECTS = String.raw`{ printf "{\"apiVersion\":\"%s\",\"kind\":\"%s\",", $1, $2
  printf "\"metadata\":{\"namespace\":\"%s\",\"name\":\"%s\"}}\n", $3, $4 }`;

const TIMEOUT = timeFlag('--request-timeout', 30);
const LIST = kubectl(TIMEOUT, 'get', '-f', '-', '--ignore-not-found', '-o', fieldLines(...Object.values(COLUMNS)));
const JOB_EVENTS = kubectl(
  TIMEOUT,
  { shell: '--namespace="$space"' },
  'get',
  'events',
  { shell: '--field-selector="involvedObject.kind=Job,involvedObject.name=$name"' },
  '--sort-by=.lastTimestamp',
  '-o',
  fieldLines('.reason'),
);

/** Shell function `has_progressed`. If a Job has deleted itself, only its events show how it ended. */
const PROGRESS = String.raw`has_progressed() {
  ${command('awk', AS_OBJECTS)} awaited | ${LIST} > live 2> error || return
  ${command('awk', JUDGE)} down="$((down + $(count_lost_others)))" 'FS=|' part=live live 'FS=\t' part=awaited awaited > states || return
  while read -r state space name words; do
    [ "$state" = gone ] || { echo "$state $space $words"; continue; }
    ${JOB_EVENTS} > events 2> error || return
    reason=$(grep -E '^(Completed|PodFailurePolicy|FailedIndexes|.*Exceeded)$' events | tail -n 1)
    case $reason in '' | Completed) ;; *) echo "failed $space Job $space/$name has failed: $reason" ;; esac
  done < states > open
  [ "$(wc -l < open)" -ge "$left" ] && ! grep -q ^failed open || return 0
  kw_progress "$(awk -F'|' '{ sum += $7 + $8 } END { print sum + 0 }' live)" "$(head -n 1 open | cut -d ' ' -f 3-)"
  return 1
}`;

/** A chart may give its Jobs and pods another name in each rendering. */
const appliedJobsShell = (namespace: string): string => String.raw`${listAppliedShell(namespace)}
list_applied
awk '($1 == "batch/v1" && $2 == "Job") || ($1 == "v1" && $2 == "Pod")' "$KW_IN/listing" | cut -f 1-4 >> awaited
sort -u -o awaited awaited; rm "$KW_IN/listing"`;

/** Nodes that are down would stop the controller of a DaemonSet. */
function passDownNodes(action: AddonReadyAction): string {
  const daemonSets = action.workloads.filter(({ kind }) => kind === 'DaemonSet').map(workloadName);
  const [some] = action.hasOtherWorkers ? daemonSets : [];
  const counting = (workload: string): string =>
    `count_lost_others() { { ${command('choose_workload', workload)}; list_unready && wc -l < "$at/others"; } 2> /dev/null || echo 0; }`;
  return [
    rolloutShell(action),
    ...(some === undefined ? [] : [counting(some)]),
    ...daemonSets.map((each) => awaitRollout(each, action.deadlineSeconds)),
  ].join('\n');
}

function readyShell(action: AddonReadyAction): string {
  const { workloads, namespace, deadlineSeconds, nodesDown = 0 } = action;
  return `mkdir -p "$KW_IN/ready"; cd "$KW_IN/ready"; : > open; down=${nodesDown}
${command('printf', '%s', refLines(workloads))} > awaited
${workloads.some(({ kind }) => kind === 'Job' || kind === 'Pod') ? appliedJobsShell(namespace) : ''}
count_lost_others() { echo 0; }
${nodesDown === 0 && !action.hasOtherWorkers ? '' : passDownNodes(action)}
${PROGRESS}
left=$(wc -l < awaited)
while [ "$left" -gt 0 ]; do
  if kw_pause=2 kw_until ${deadlineSeconds} 'workloads and Jobs' has_progressed && ! grep -q ^failed open; then
    left=$(wc -l < open); continue
  fi
  grep ^failed open > causes || cp open causes
  ! read -r _ space _ < causes || ${warningsShell({ shell: '"$space"' })}
  tail -n 3 error; head -n 7 causes | cut -d ' ' -f 3-; exit 1
done`;
}

export const addonReadyKind: MeansKind<AddonReadyAction> = {
  words: ({ addon }) => `wait until the workloads of ${addon} are rolled out`,
  effects: {
    onlyWaits: true,
    untriedWrites: 'the action goes on without them',
  },
  details: () => ({}),
  lasts: () => ({ followsProgress: true }),
  advice: ({ addon }) => addonAdvice(addon),
  script: (action) => ({ shell: readyShell(action) }),
};
