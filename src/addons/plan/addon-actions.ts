import type { Action } from '../../actions/action.ts';
import { isClientSide } from '../../model/addon-spec.ts';
import { CRD, isClaim } from '../../model/api-object.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal, means } from '../../planners/board/step-types.ts';
import {
  addonSlot,
  type AddonInput,
  type AddonWork,
  type ApplyWork,
  type Doomed,
  type RemoveWork,
} from '../../planners/planning/addon-work.ts';

/** The entry of an add-on that leaves the file is gone, and its own limit with it. */
const REMOVAL_SECONDS = 600;

/**
 * The actions of an add-on's step. The record lists new objects before they exist, and old ones until they are gone.
 */
export function addonActions(work: AddonWork): readonly Planned<Action>[] {
  const { name: addon, about, digest } = work;
  const recorded = (state: 'applied' | 'noted' | 'gone'): Planned<Action> =>
    goal({ kind: 'addon-recorded', addon, state, about, digest });
  switch (work.operation) {
    case 'note':
      return [recorded('noted')];
    case 'forget':
      return [recorded('gone')];
    case 'remove':
      return [...removal(work).map(means), recorded('gone')];
    case 'install':
    case 'upgrade':
    case 'repair':
      return [...application(work).map(means), recorded('applied')];
  }
}

/** Waits for the workloads, if there are any. */
export function readyActions({ name: addon, entry, workloads }: ApplyWork): readonly Action[] {
  return entry.waits && workloads.length > 0
    ? [{ kind: 'addon-ready', addon, namespace: entry.namespace, deadlineSeconds: entry.timeoutSeconds, workloads }]
    : [];
}

/** Manifests often name their own namespaces, and `default` must then keep its Pod Security level. */
export function needsPrivileges({ entry, pending }: ApplyWork): boolean {
  const { isPrivileged, namespace } = entry;
  return isPrivileged && (namespace !== 'default' || pending.some((ref) => ref.namespace === namespace));
}

function application(work: ApplyWork): readonly Action[] {
  const { name: addon, entry, about, pending, first, forces, isEarly, patched, templateCrds } = work;
  const place = { namespace: entry.namespace, deadlineSeconds: entry.timeoutSeconds };
  const absent = (doomed: Doomed, unlessApplied: boolean): Action<'addon-object-absent'> => ({
    kind: 'addon-object-absent',
    addon,
    ...place,
    ...doomed,
    unlessApplied,
  });
  const podsIn = (namespace: string | undefined): readonly string[] =>
    pending.filter((ref) => ref.kind === 'Pod' && ref.namespace === namespace).map(({ name }) => name);
  const apply = (input: AddonInput, crds: readonly string[]): Action<'addon-objects'> => ({
    kind: 'addon-objects',
    addon,
    ...place,
    objects: addonSlot(addon, input),
    forces,
    crds,
  });
  const crds = first.filter(({ kind }) => kind === CRD).map(({ name }) => name);
  const manifests = work.hasOthers ? [apply('objects', [])] : [];
  const patch: Action = {
    kind: 'addon-patched',
    addon,
    ...place,
    objects: patched,
    patches: addonSlot(addon, 'patches'),
  };
  return [
    { kind: 'addon-begun', addon, about, pending, namespace: needsPrivileges(work) ? 'privileged' : 'plain' },
    // Claims grow first, because only the old StatefulSet shows that they must.
    ...(patched.length === 0 ? [] : [patch]),
    ...work.replaced.map((doomed) => ({
      ...absent(doomed, false),
      ...(isClaim(doomed.object) && { ownPods: podsIn(doomed.object.namespace) }),
    })),
    ...(first.length === 0 ? [] : [apply('first', crds)]),
    ...(templateCrds.length === 0 ? [] : [{ ...apply('template-crds', templateCrds), isForHelm: true as const }]),
    ...(entry.type === 'chart' ? [release(work)] : manifests),
    // The pods of a network plugin may need nodes that have not joined yet.
    ...(isEarly ? [] : readyActions(work)),
    ...work.pruned.map((doomed) => absent(doomed, true)),
  ];
}

function release({
  name,
  entry,
  isEarly,
  holdsHooks,
  forces,
  takesOver,
  withoutIgnored,
  pruned,
  deletedHooks,
}: ApplyWork): Action {
  return {
    kind: 'helm-release',
    release: name,
    namespace: entry.namespace,
    deadlineSeconds: entry.timeoutSeconds,
    chart: addonSlot(name, 'chart'),
    values: addonSlot(name, 'values'),
    secretValues: addonSlot(name, 'secret-values'),
    waits: holdsHooks && !isEarly,
    ...(isClientSide(entry) && { isClientSide: true }),
    forces,
    takesOver,
    deletable: [...pruned, ...deletedHooks].map(({ uid }) => uid),
    ...(withoutIgnored !== undefined && { withoutIgnored }),
  };
}

function removal({ name: addon, about, pending, doomed, beforeHelm, crds, skipsHooks }: RemoveWork): readonly Action[] {
  const place = { namespace: about.namespace, deadlineSeconds: REMOVAL_SECONDS };
  const deletions = doomed.map((each): Action => ({
    kind: 'addon-object-absent',
    addon,
    ...place,
    ...each,
    unlessApplied: false,
  }));
  const hooks = about.deleteHooks.length > 0 && { hooks: { run: !skipsHooks, jobs: about.deleteJobs ?? [] } };
  const deletable = doomed.map(({ uid }) => uid);
  const uninstall: readonly Action[] =
    about.type === 'chart'
      ? [{ kind: 'helm-release-absent', release: addon, ...place, deletable, crds, ...hooks }]
      : [];
  return [
    { kind: 'addon-begun', addon, about, pending },
    ...deletions.slice(0, beforeHelm),
    ...uninstall,
    ...deletions.slice(beforeHelm),
  ];
}
