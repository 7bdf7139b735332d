import type { DryRun, DryRunRequest } from '../facts/dry-run.ts';
import { below, isMap, isWorkload, type ApiObject } from '../../model/api-object.ts';
import { expectedConflicts } from './expected-conflicts.ts';
import { isImmutable } from './judge-object.ts';
import { mergeApplied } from './merge-applied.ts';
import { leftStrategy, nextManagers, type Applying } from './next-managers.ts';
import { withPlainData } from './object-fields.ts';
import { claimRequests } from './replaced-workloads.ts';
import { isInvalid, needsClientSide, type Trial } from './trial.ts';

export interface Candidate extends Applying {
  readonly path: string;
  /** Helm patches it as Helm 3 did. */
  readonly isClientSide: boolean;
  readonly isHook?: true;
}

type DryRunner = (requests: readonly DryRunRequest[]) => Promise<readonly DryRun[]>;

/** Further dry runs for one object, and what follows from their answers. */
interface FollowUp {
  readonly requests: readonly DryRunRequest[];
  readonly conclude: (runs: readonly DryRun[]) => Trial;
}

const settled = (trial: Trial): FollowUp => ({ requests: [], conclude: () => trial });

/**
 * Finds out what the step would make of each object. One dry run of an apply is enough for most.
 * Objects with a past or without their namespace take a second round trip, and replaced workloads another one.
 */
export async function tryObjects(candidates: readonly Candidate[], dryRun: DryRunner): Promise<readonly Trial[]> {
  let trials: readonly Trial[] = await dryRun(candidates);
  for (const stage of [asTheStepDoes, asReplacement]) {
    const followUps = trials.map((trial, index) => {
      const candidate = candidates[index];
      const isOldHook = candidate?.isHook === true && trial.live !== undefined;
      return candidate === undefined || isOldHook ? settled(trial) : stage(candidate, trial);
    });
    const answers = [...(await dryRun(followUps.flatMap(({ requests }) => requests)))];
    trials = followUps.map(({ requests, conclude }) => conclude(answers.splice(0, requests.length)));
  }
  return trials;
}

/** A dry run cannot change the managers first. So the API server checks and completes an object that is merged here. */
function asTheStepDoes(candidate: Candidate, trial: Trial): FollowUp {
  const { object, path, manager, isClientSide } = candidate;
  const { live } = trial;
  if (live === undefined) return asNew(candidate, trial);
  const managers = nextManagers(live, candidate);
  if (managers === undefined && !isClientSide && 'object' in trial.result) return settled(trial);
  const strategy = leftStrategy(live, object);
  const merged = mergeApplied(live, withPlainData(object), manager, isClientSide ? undefined : managers);
  const ofManagers = managers && { metadata: { managedFields: managers } };
  if (!isClientSide && needsClientSide(trial))
    return settled({ ...trial, merged, patch: ofManagers, conflicts: expectedConflicts(live, merged, manager) });
  if (!isClientSide && managers === undefined) return settled({ ...trial, merged });
  const spec =
    strategy === undefined
      ? undefined
      : { [strategy]: { ...(below(object, 'spec', strategy) as object), rollingUpdate: null } };
  const patch = isClientSide ? spec && { spec } : ofManagers;
  const body = difference(live, { ...merged, ...(spec && { spec: { ...(merged['spec'] as object), ...spec } }) });
  return {
    requests: [{ path, manager, object: body, method: 'merge' }],
    conclude: ([run = trial]) => ({
      ...run,
      conflicts: trial.conflicts.filter((conflict) => conflict.manager !== manager),
      merged,
      patch,
    }),
  };
}

/** The JSON merge patch (RFC 7386) between two values. Unlike a whole object, it survives a new status meanwhile. */
function difference(before: object, after: object): object {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return Object.fromEntries(
    [...keys].flatMap((key) => {
      const [from, to] = [below(before, key), below(after, key)];
      if (JSON.stringify(from) === JSON.stringify(to)) return [];
      return [[key, isMap(from) && isMap(to) ? difference(from, to) : (to ?? null)]];
    }),
  );
}

/** The API server validates nothing in a missing namespace, so the object is tried in one that always exists. */
function asNew({ object, path, manager, isClientSide }: Candidate, trial: Trial): FollowUp {
  if ('object' in trial.result) return settled(trial);
  if (!/^namespaces "[^"]*" not found/.test(trial.result.message))
    return isClientSide
      ? { requests: [{ path, manager, object, method: 'create' }], conclude: ([run = trial]) => run }
      : settled(trial);
  const moved: ApiObject = { ...object, metadata: { ...object.metadata, namespace: 'default' } };
  const movedPath = path.replace(/\/namespaces\/[^/]+/, '/namespaces/default');
  return {
    requests: [{ path: movedPath, manager, object: moved, method: 'create' }],
    conclude: ([run = trial]) => (isInvalid(object, run) ? { ...trial, result: run.result } : trial),
  };
}

/** Tries the new workload under another name, and the new sizes of its claims. */
function asReplacement({ object, path, manager }: Candidate, trial: Trial): FollowUp {
  const { live, result } = trial;
  if (live === undefined || !isWorkload(object) || !isImmutable(result)) return settled(trial);
  const { name, ...metadata } = object.metadata;
  const renamed = { ...object, metadata: { ...metadata, generateName: name } };
  const claims = claimRequests(live, object);
  return {
    requests: [{ path, manager, object: renamed, method: 'create' }, ...claims],
    conclude: ([made = trial, ...runs]) => ({
      ...trial,
      // An update of a StatefulSet does not validate its claim templates.
      ...(isInvalid(object, made) && { result: made.result }),
      ...('object' in made.result && { successor: { ...object, spec: made.result.object['spec'] } }),
      claims: runs.map((run, index) => ({ ...run, patch: claims[index]?.object })),
    }),
  };
}
