import { parseSource } from '../app/artifacts/source-words.ts';
import { applyAllows } from '../app/consents/allow.ts';
import { parseConsent } from '../app/consents/consent-words.ts';
import { PREVIEW } from '../app/consents/consents.ts';
import { deployOperation, type DeployRequest } from '../app/deploy/deploy-operation.ts';
import type { PlannedCluster } from '../app/deploy/plan-context.ts';
import { acceptingOf } from '../app/fleet/accepting.ts';
import { estimated } from '../app/flow/estimated.ts';
import { runOperation, warnIfDoomed, type OperationEnd, type Requester } from '../app/flow/run-operation.ts';
import type { Verbs } from '../app/verbs.ts';
import { eventJson } from '../contract/event.ts';
import { planSchema } from '../contract/plan.ts';
import { AppError } from '../errors/app-error.ts';
import { exitCodes } from '../errors/codes.ts';
import type { ApplyOptions, ApplyResult, Cluster, Plan, PlanOptions, PlanResult } from './api.ts';
import { call, unlessStopped, type Call } from './call.ts';
import { openCluster, type OpenCluster } from './clusters.ts';

export function plan(verbs: Verbs, cluster: Cluster, options: PlanOptions = {}): Promise<PlanResult> {
  return call(options, async (running) => {
    const accepting = acceptingOf({ acceptHostKeys: options.acceptHostKeys });
    await using open = await openCluster(verbs, cluster, { ...running, accepting }, 'plan');
    const operation = deployOperation(open.loaded, { ...requestOf(open, running, options), purpose: PREVIEW }, verbs);
    const planned = await estimated(operation, verbs).plan();
    await warnIfDoomed(planned, { fleet: open.fleet, signal: running.signal }, running.onProgress);
    return planResultOf(planned);
  });
}

export function apply(verbs: Verbs, cluster: Cluster, options: ApplyOptions = {}): Promise<ApplyResult> {
  return call(options, async (running) => {
    const { allow = [], reviewed, verify, bootTimeout } = options;
    const allowed = allow.map((value) => parsed('allow', value, parseConsent));
    const { checkWord } = await import('../app/consents/allow-registry.ts');
    for (const consent of allowed) checkWord(applyAllows, consent);
    const purpose = { kind: 'run', consents: { allowed } } as const;
    const accepting = acceptingOf({ ...options, allow: allowed });
    await using open = await openCluster(verbs, cluster, { ...running, accepting }, 'run');
    const operation = deployOperation(
      open.loaded,
      {
        ...requestOf(open, running, options),
        purpose,
        verify,
        bootTimeout,
        reviewed: reviewed && checkedPlan(reviewed),
      },
      verbs,
    );
    const { applyCluster } = await verbs.apply();
    return applyResultOf(
      await runOperation(estimated(operation, verbs), requesterOf(running, options), {
        fleet: open.fleet,
        signal: running.signal,
        hardSignal: running.hardSignal,
        applyCluster,
      }),
    );
  });
}

function requestOf(
  { fleet, reach }: OpenCluster,
  { signal, onProgress }: Call,
  { source, dead, until }: PlanOptions,
): Omit<DeployRequest, 'purpose'> {
  return { fleet, reach, signal, onProgress, dead, until, source: source && parsed('source', source, parseSource) };
}

function requesterOf(
  { onProgress, guard, fail, signal }: Call,
  { confirm = () => true, onEvent }: ApplyOptions,
): Requester<PlannedCluster> {
  const emit = guard(onEvent);
  return {
    show: () => undefined,
    agrees: async ({ json }) => {
      const answer: unknown = await unlessStopped(Promise.resolve(json).then(confirm), signal).catch(fail);
      signal.throwIfAborted();
      // The text "no" must not count as consent.
      if (typeof (answer ?? false) !== 'boolean')
        throw new AppError('usage', 'confirm did not return a boolean', {
          hint: 'return true to run the plan, or false',
        });
      return answer === true;
    },
    watch: () => ({
      onEvent: (event) => emit(eventJson(event)),
      onLine: onProgress,
      [Symbol.dispose]: () => undefined,
    }),
    onProgress,
  };
}

/** Names the option in the error of its parser. */
function parsed<T>(option: string, value: string, parse: (value: string) => T): T {
  try {
    return parse(value);
  } catch (cause) {
    throw cause instanceof AppError
      ? new AppError('usage', `${option} ${JSON.stringify(value)} is not valid`, { hint: cause.message, cause })
      : cause;
  }
}

/** A reviewed plan usually comes from a file. */
function checkedPlan(reviewed: Plan): Plan {
  const { data } = planSchema.safeParse(reviewed);
  if (data === undefined)
    throw new AppError('usage', 'reviewed is not a plan of kubewright', {
      hint: 'pass the field plan of the result of plan()',
    });
  return data;
}

function planResultOf({ json, refused }: PlannedCluster): PlanResult {
  return { plan: json, skipped: refused.map(({ id, hostId, why }) => ({ step: id, node: hostId, why })) };
}

function applyResultOf(end: OperationEnd<PlannedCluster>): ApplyResult {
  const planned = planResultOf(end.planned);
  if (end.kind === 'declined')
    return {
      ...planned,
      ok: false,
      result: 'declined',
      exitCode: exitCodes.interrupted,
      stepsRun: 0,
      failures: [],
      verification: undefined,
      journal: undefined,
    };
  const { result, exitCode, stepsRun, failed, error, verification, journal } = end.outcome;
  const failures = [
    ...failed.map((each) => ({ step: each.step, error: each.error })),
    ...(error === undefined ? [] : [{ step: undefined, error }]),
  ];
  return {
    ...planned,
    ok: exitCode === exitCodes.ok,
    result,
    exitCode,
    stepsRun,
    failures,
    verification: verification?.report,
    journal,
  };
}
