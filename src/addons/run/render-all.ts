import { AppError } from '../../errors/app-error.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { kindName, kindsDefinedBy, placed, type ApiKind } from '../../model/api-kinds.ts';
import type { ApiObject } from '../../model/api-object.ts';
import type { ReleaseFact } from '../facts/live-addons.ts';
import type { AddonStatus } from './addon-status.ts';
import { lastingDifferences } from './differences.ts';
import { objectsOf } from './judge-apply.ts';
import type { LocalTools } from './local-tools.ts';
import { renderAddon } from './render-addon.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import { earlierEntries, possiblyEarlier } from './step-order.ts';

type ToRender = Pick<AddonStatus, 'inputs' | 'release' | 'state'>;

/** By the name of the add-on. */
export type Renderings = ReadonlyMap<string, Rendering>;

/** The cluster before the first step, and all entries of the file. */
export interface RenderContext extends Pick<RenderTarget, 'kubernetes' | 'kinds' | 'read'> {
  readonly entries: readonly AddonSpec[];
  readonly localTools: LocalTools;
}

/** The step first drops a pending revision, and all revisions of a release that never worked. */
function nextRevision(release: ReleaseFact | undefined): number {
  if (release?.wasDeployed !== true) return 1;
  return release.status.startsWith('pending-') ? release.revision : release.revision + 1;
}

/** The cluster as an add-on finds it after the steps that certainly come first, and after those in `more`. */
export function targetOf(
  { inputs: { entry }, release }: ToRender,
  { kubernetes, kinds, read, entries }: RenderContext,
  renderings: Renderings,
  more: readonly string[] = [],
): RenderTarget {
  const names = [...(earlierEntries(entries).get(entry.name) ?? []), ...more];
  const earlier = names.flatMap((name) => renderings.get(name) ?? []).flatMap(objectsOf);
  const begun = [entry, ...entries.filter(({ name }) => names.includes(name))];
  return {
    kubernetes,
    read,
    earlier,
    kinds: [...kinds, ...kindsDefinedBy(earlier)],
    namespaces: begun.map(({ namespace }) => namespace),
    revision: nextRevision(release),
  };
}

/** The add-ons that bring new kinds, and that the file puts neither before nor after this one. */
export function unorderedProviders(addon: string, context: RenderContext, renderings: Renderings): readonly string[] {
  const served = new Set(context.kinds.map(kindName));
  const providers = [...renderings].filter(([, each]) => definedBy([each]).some((kind) => !served.has(kindName(kind))));
  if (providers.length === 0) return [];
  const earlier = earlierEntries(context.entries);
  return possiblyEarlier(addon, earlier, renderings).filter(
    (name) => providers.some(([provider]) => provider === name) && earlier.get(addon)?.includes(name) !== true,
  );
}

export const isInvalidAddon = (error: unknown): error is AppError =>
  error instanceof AppError && error.code === 'addon-invalid';

/** Some charts reject every upgrade without a password. That must not stop a plan that only checks them. */
async function renderOne({ inputs, state }: ToRender, target: RenderTarget, tools: LocalTools): Promise<Rendering> {
  try {
    return await renderAddon(inputs, target, tools);
  } catch (error) {
    const isOnlyChecked = state === 'current' || state === 'suspect';
    if (!isOnlyChecked || target.revision === 1 || !isInvalidAddon(error)) throw error;
    return renderAddon(inputs, { ...target, revision: 1 }, tools);
  }
}

/** Renders add-ons side by side. A chart sees the kinds and the objects of earlier ones, as it will during the run. */
export async function renderAll(some: readonly ToRender[], context: RenderContext): Promise<Renderings> {
  const renderings = new Map<string, Rendering>();
  const render = (each: ToRender, more?: readonly string[]): Promise<Rendering> =>
    renderOne(each, targetOf(each, context, renderings, more), context.localTools);
  const started = new Map<string, Promise<unknown>>();
  for (const [name, earlier] of earlierEntries(context.entries)) {
    const each = some.find(({ inputs }) => inputs.entry.name === name);
    if (each === undefined) continue;
    const before = Promise.all(earlier.flatMap((other) => started.get(other) ?? []));
    const rendered = before.then(async () => renderings.set(name, await render(each)));
    started.set(name, rendered);
  }
  // All programs end before the first error removes their folder.
  await Promise.allSettled(started.values());
  await Promise.all(started.values());
  // If the kinds of another add-on change a chart, it must come later. Otherwise, chance would decide its objects.
  for (const each of some) {
    const { name } = each.inputs.entry;
    const without = renderings.get(name);
    const after = without?.apis === undefined ? [] : unorderedProviders(name, context, renderings);
    if (without === undefined || after.length === 0) continue;
    const later = await render(each, after);
    renderings.set(name, lastingDifferences(without, later).length === 0 ? later : { ...later, after });
  }
  // Only now are the kinds of all add-ons known, and with them which objects have no namespace.
  const kinds = [...definedBy([...renderings.values()]), ...context.kinds];
  const place = (object: ApiObject): ApiObject => placed(object, object.metadata.namespace ?? 'default', kinds);
  const sorted = [...renderings].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return new Map(sorted.map(([name, rendering]) => [name, { ...rendering, others: rendering.others.map(place) }]));
}

const definedBy = (renderings: readonly Rendering[]): readonly ApiKind[] =>
  kindsDefinedBy(renderings.flatMap(objectsOf));
