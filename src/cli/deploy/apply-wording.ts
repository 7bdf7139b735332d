import type { Consent } from '../../app/consents/consents.ts';
import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import type { Verification } from '../../app/flow/operation.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { nextOf, type FindingJson, type NextJson } from '../../contract/report.ts';
import type { Closing } from '../../render/closing.ts';
import { renderFileEdit } from '../../render/file-diff.ts';
import { renderFaults } from '../../render/findings.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { renderPlan } from '../../render/plan.ts';
import { renderSummary } from '../../render/summary.ts';
import { quote } from '../../shell/quote.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { consentWords } from '../flags/consent-flags.ts';
import { deadWords, fileWords, sourceFlagWords, untilWords } from '../flags/flags.ts';
import { hostKeysWords, sudoWords } from '../flags/login-flags.ts';
import type { Wording } from '../run/carry-out.ts';
import { completeCommand } from '../run/complete-commands.ts';
import { ownValuesOf, summaryViewOf, type DeployFlags } from './with-deployment.ts';
import type { Paint } from '../../render/paint.ts';
import { exceptHeld } from '../../render/held-words.ts';

interface Flags extends DeployFlags {
  readonly plan?: string;
  readonly allow?: readonly Consent[];
}

const UNASKED = { command: 'apply', hint: 'look at kubewright plan, then run apply with --yes' };
/** The edit is not in the file yet, so `plan` and `apply` would not know it. */
const UNASKED_OF_EDIT = { command: 'this command', hint: 'run it again with --yes' };

/** The words of `apply`, and of commands that end like it. `goal`: what is true afterwards. */
export function applyWording(flags: Flags, goal = goalOf(flags)): Wording<PlannedCluster> {
  const { source, plan, allow = [], dead, until } = flags;
  return {
    again: `kubewright apply${optionWords(flags)}${sourceFlagWords(source)}${hostKeysWords(flags)}${consentWords(allow)}${plan === undefined ? '' : ` --plan ${quote(plan)}`}${deadWords(dead)}${untilWords(until)}`,
    preview:
      ({ loaded, refused }) =>
      (json, paint) =>
        fileEditOf(loaded, paint) +
        renderPlan(json, { paint, nothing: goal, ownValues: ownValuesOf(loaded), isPartial: refused.length > 0 }),
    proposal: (planned) => (json, paint) =>
      fileEditOf(planned.loaded, paint) +
      renderFaults(json.faults ?? [], paint, !json.isRepair) +
      renderSummary(json, { paint, ...summaryViewOf(planned) }),
    notes: holdAdvice,
    unasked: ({ loaded }) => (loaded.edited === undefined ? UNASKED : UNASKED_OF_EDIT),
    closing: ({ json, refused, snapshot }, { verification, result }) => ({
      namesResult: true,
      advice: adviceOf(flags, result === 'succeeded' ? withoutCured(flags, json, refused) : json, verification),
      report:
        verification !== undefined && verification.report.findings.length + verification.report.unknown.length > 0
          ? verification.report
          : undefined,
      ...(endOnTheWay(flags, json) ?? {
        goal: flags.until === undefined ? exceptHeld(goal, json) : goal,
        next: nextLines(flags, verification, json.steps.length > 0 && snapshot.cluster.state !== 'known'),
        checkAgain:
          verification !== undefined && verification.exitCode !== 0 && refused.length === 0
            ? `kubewright verify${optionWords(flags)}`
            : undefined,
      }),
    }),
  };
}

/** Without a hold, every run ends with an error while a worker is down. */
function holdAdvice({ loaded, snapshot: { hosts, cluster }, refused }: PlannedCluster): readonly string[] {
  if (refused.length === 0 || cluster.state !== 'known') return [];
  const unreachable = new Set(
    Object.entries(hosts).flatMap(([name, { state }]) => (state === 'unreachable' ? name : [])),
  );
  const down = loaded.cluster.nodes.flatMap(({ name, role, isHeld }) => {
    const isDown = unreachable.has(name) && cluster.value.nodes[name]?.isReady === false;
    return role === 'worker' && isHeld !== true && isDown ? name : [];
  });
  return down.length === 0
    ? []
    : [`to let runs succeed without ${nameRanges(down)}, set hold: true in the cluster file`];
}

const fileEditOf = ({ path, edited }: PlannedCluster['loaded'], paint: Paint): string =>
  edited === undefined ? '' : renderFileEdit(harmlessValue({ path, edited }), paint);

/** A run that has left out nothing on a node has cured the faults there for which it was the advice. */
function withoutCured({ allow = [] }: Flags, json: PlanJson, refused: PlannedCluster['refused']): PlanJson {
  const given = ['', ...allow.map((consent) => consentWords([consent]))].map((words) => `kubewright apply${words}`);
  const isCured = ({ node, command = '' }: FindingJson): boolean =>
    node !== undefined && given.includes(command) && refused.every(({ hostId }) => hostId !== node);
  return { ...json, faults: json.faults?.filter((fault) => !isCured(fault)) ?? [] };
}

/** The checks after the run know more than the plan. They must not advise the command that has just run. */
export function adviceOf(flags: Flags, { faults = [] }: PlanJson, verification?: Verification): NextJson | undefined {
  const [fault] = faults;
  const checked = verification?.report.findings.some(({ severity }) => severity === 'error')
    ? verification.report.next
    : undefined;
  const isSame = checked?.command === 'kubewright apply';
  const advice = (isSame ? undefined : checked) ?? (fault && nextOf(fault));
  return advice && completeCommand(advice, optionWords(flags));
}

const optionWords = ({ file, ...sudo }: Flags): string => `${fileWords(file)}${sudoWords(sudo)}`;

/** For the run after `--until`, which needs the same artifacts. A rollback needs its consent again. */
const restWords = (flags: Flags): string =>
  `${optionWords(flags)}${sourceFlagWords(flags.source)}${consentWords(flags.allow?.filter(({ code }) => code === 'downgrade') ?? [])}`;

const goalOf = ({ until }: Flags): string =>
  until === undefined ? 'the cluster matches the cluster file' : `${until} matches the cluster file`;

function nextLines(flags: Flags, verification: Verification | undefined, isNew: boolean): readonly string[] {
  const option = optionWords(flags);
  const lines = [
    ...(flags.until === undefined ? [] : [`  kubewright apply${restWords(flags)}   # changes what is left`]),
    ...(verification === undefined ? [`  kubewright verify${option}`] : []),
    ...(isNew
      ? [`  kubewright kubeconfig${option} --out kubeconfig`, '  kubectl --kubeconfig kubeconfig get nodes']
      : []),
  ];
  return lines.length === 0 ? [] : ['next:', ...lines];
}

/** Words for a run that ended at a version on the way. The next command is the one that continues, not `verify`. */
function endOnTheWay(
  flags: Flags,
  { stages: [reached, following] = [], isRepair }: PlanJson,
): Pick<Closing, 'goal' | 'next'> | undefined {
  if (isRepair) return { goal: 'the repair has run', next: [`next: kubewright plan${optionWords(flags)}`] };
  if (following === undefined) return undefined;
  const { plan, until } = flags;
  const what =
    until === undefined
      ? `continues with ${following}`
      : `upgrades the other workers, then continues with ${following}`;
  return {
    goal: `${until ?? 'the cluster'} has ${reached}`,
    next: [
      `next: kubewright ${plan === undefined ? 'apply' : 'plan'}${optionWords(flags)}${sourceFlagWords(flags.source)}   # ${what}`,
    ],
  };
}
