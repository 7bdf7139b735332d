import type { DryRun } from '../facts/dry-run.ts';
import { below, isJobOrPod, textOf, type ApiObject } from '../../model/api-object.ts';
import { isImmutable } from './judge-object.ts';
import { hasFailed } from './readiness.ts';
import { hookEvents } from './sort-objects.ts';
import type { Rendering } from './rendering.ts';
import type { AddonStatus } from './addon-status.ts';

interface OfRelease extends Pick<AddonStatus, 'inputs' | 'release'> {
  readonly rendering: Rendering;
}

/** Matches the events of the hooks that the next revision runs. */
export const nextEvents = ({ release }: Pick<AddonStatus, 'release'>): RegExp =>
  release?.wasDeployed === true ? /-upgrade$/ : /-install$/;

/** The Jobs and pods with a fixed name among the hooks of these events, each with its namespace. */
export function hookJobs({ hooks }: Rendering, events: RegExp, namespace: string): readonly ApiObject[] {
  return hooks
    .filter(
      (hook) =>
        isJobOrPod(hook) && textOf(hook.metadata.name) !== '' && hookEvents(hook).some((event) => events.test(event)),
    )
    .map((hook) => ({
      ...hook,
      metadata: { ...hook.metadata, namespace: textOf(hook.metadata.namespace) || namespace },
    }));
}

/** Jobs and pods among the next hooks that Helm does not delete before it runs them. Without a policy, it does. */
export function lingeringHooks(rendered: OfRelease): readonly ApiObject[] {
  const lingers = (hook: ApiObject): boolean => {
    const policy = textOf(below(hook, 'metadata', 'annotations', 'helm.sh/hook-delete-policy'));
    return policy !== '' && !policy.includes('before-hook-creation');
  };
  return hookJobs(rendered.rendering, nextEvents(rendered), rendered.inputs.entry.namespace).filter(lingers);
}

/**
 * Whether an earlier run of a hook makes every later revision fail: it has failed, or it cannot take the new fields.
 */
export function blocksHook({ live, result }: DryRun): boolean {
  if (live === undefined || hookEvents(live).length === 0) return false;
  return hasFailed(live) || isImmutable(result);
}
