import type { ObjectChangeJson } from '../../contract/addon-change.ts';
import { apiPathIn, placed, type ApiKind } from '../../model/api-kinds.ts';
import { below, CRD, identityOf, itemsOf, objectWords, refOf, textOf, type ApiObject } from '../../model/api-object.ts';
import type { Doomed } from '../../planners/planning/addon-work.ts';
import type { DryRun } from '../facts/dry-run.ts';
import type { Rendered } from './addon-status.ts';
import type { Leavers } from './deletions.ts';
import { nextEvents } from './lingering-hooks.ts';
import { hookEvents } from './sort-objects.ts';

/** The hooks that the next revision runs, each with its namespace. */
export function nextHooks(rendered: Rendered, kinds: readonly ApiKind[]): readonly ApiObject[] {
  return rendered.rendering.hooks
    .filter((hook) => hookEvents(hook).some((event) => nextEvents(rendered).test(event)))
    .map((hook) => placed(hook, rendered.inputs.entry.namespace, kinds));
}

/** What Helm does to an existing object with the name of a hook (pkg/action/hooks.go). */
function fateOf(hook: ApiObject, leavesRelease: boolean): 'delete' | 'replace' | undefined {
  const annotation = (key: string): string => textOf(hook.metadata.annotations?.[`helm.sh/${key}`]).toLowerCase();
  const policy = annotation('hook-delete-policy') || 'before-hook-creation';
  if (hook.kind === CRD) return undefined;
  if (policy.includes('hook-succeeded')) return 'delete';
  // Helm deletes the objects that have left the release between its two groups of hooks.
  if (leavesRelease && hookEvents(hook).includes('post-upgrade')) return 'replace';
  if (leavesRelease && annotation('resource-policy') !== 'keep') return 'delete';
  return policy.includes('before-hook-creation') ? 'replace' : undefined;
}

export interface DeletedHooks {
  readonly doomed: readonly Doomed[];
  /**
   * Those that the step deletes before Helm runs. Without `--wait`, Helm 4 does not wait for their finalizers. It
   * would apply the hook to the old object, which then goes.
   */
  readonly beforeHelm: readonly Doomed[];
  readonly changes: readonly ObjectChangeJson[];
  readonly notes: readonly string[];
}

/** The existing objects that Helm deletes because they are hooks. It asks neither for their owner nor their policy. */
export function deletedHooks(
  rendered: Rendered,
  leavers: Leavers,
  dryRuns: ReadonlyMap<string, DryRun>,
  kinds: readonly ApiKind[],
): DeletedHooks {
  const leaving = new Set([...leavers.doomed.map(({ object }) => object), ...leavers.kept].map(identityOf));
  const all = nextHooks(rendered, kinds).flatMap((hook) => {
    const object = refOf(hook);
    const [uid, path] = [dryRuns.get(identityOf(object))?.live?.metadata.uid, apiPathIn(kinds, object)];
    const change = fateOf(hook, leaving.has(identityOf(object)));
    return uid === undefined || path === undefined || change === undefined ? [] : [{ object, path, uid, change }];
  });
  const lost = all.filter(({ object, change }) => change === 'delete' && leaving.has(identityOf(object)));
  const slow = all.filter(({ object, change }) => {
    const finalizers = itemsOf(below(dryRuns.get(identityOf(object))?.live, 'metadata', 'finalizers'));
    return change === 'replace' && finalizers.length > 0 && !leaving.has(identityOf(object));
  });
  const asDoomed = ({ object, path, uid }: Doomed): Doomed => ({ object, path, uid });
  return {
    doomed: all.map(asDoomed),
    beforeHelm: slow.map(asDoomed),
    changes: all.map(({ object, change }) => ({ object: objectWords(object), change })),
    notes: lost.map(
      ({ object }) =>
        `${objectWords(object)} becomes a hook, and is missing after this upgrade. To keep it, give the hook helm.sh/resource-policy: keep and no hook-delete-policy`,
    ),
  };
}
