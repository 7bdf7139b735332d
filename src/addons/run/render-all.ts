import { inOrderOfNeeds, neededBy } from '../../model/addon-spec.ts';
import { kindsDefinedBy, placed, type ApiKind } from '../../model/api-kinds.ts';
import type { ApiObject } from '../../model/api-object.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { objectsOf } from './judge-apply.ts';
import { renderAddon } from './render-addon.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import type { LocalTools } from './local-tools.ts';

export interface ToRender {
  readonly inputs: AddonInputs;
  readonly isUpgrade: boolean;
}

/**
 * Renders add-ons side by side, by name. A chart sees the kinds of the add-ons that it needs,
 * as it will during the run.
 */
export async function renderAll(
  some: readonly ToRender[],
  target: Omit<RenderTarget, 'isUpgrade'>,
  localTools: LocalTools,
): Promise<ReadonlyMap<string, Rendering>> {
  const entries = some.map((each) => ({ ...each, name: each.inputs.entry.name, needs: each.inputs.entry.needs }));
  const started = new Map<string, Promise<Rendering>>();
  for (const entry of inOrderOfNeeds(entries)) {
    const before = Promise.all([...neededBy([entry], entries)].flatMap((name) => started.get(name) ?? []));
    started.set(
      entry.name,
      before.then((needed) =>
        renderAddon(
          entry.inputs,
          { ...target, kinds: [...target.kinds, ...definedBy(needed)], isUpgrade: entry.isUpgrade },
          localTools,
        ),
      ),
    );
  }
  // All programs end before the first error removes their folder.
  await Promise.allSettled(started.values());
  const renderings = await Promise.all([...started].map(async ([name, rendering]) => [name, await rendering] as const));
  // Only now are the kinds of all add-ons known, and with them which objects have no namespace.
  const kinds = [...definedBy(renderings.map(([, rendering]) => rendering)), ...target.kinds];
  const place = (object: ApiObject): ApiObject => placed(object, object.metadata.namespace ?? 'default', kinds);
  return new Map(renderings.map(([name, rendering]) => [name, { ...rendering, others: rendering.others.map(place) }]));
}

const definedBy = (renderings: readonly Rendering[]): readonly ApiKind[] =>
  kindsDefinedBy(renderings.flatMap(objectsOf));
