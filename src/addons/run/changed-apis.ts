import { kindLines, kindsOfLines } from '../../model/api-kinds.ts';
import { identityOf } from '../../model/api-object.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { sha256 } from '../../util/sha256.ts';
import type { AddonStatus } from './addon-status.ts';
import { wasCompared } from './comparisons.ts';
import { fieldId, lastingDifferences } from './differences.ts';
import { isInvalidAddon, targetOf, unorderedProviders, type RenderContext, type Renderings } from './render-all.ts';
import { renderChart } from './render-chart.ts';
import type { Rendering, RenderTarget } from './rendering.ts';

interface ApiContext extends RenderContext {
  readonly comparisons?: string;
  readonly onProgress: (line: string) => void;
}

interface Checked {
  readonly status: AddonStatus;
  /** Undefined if the add-on stays as it is. */
  readonly rendering: Rendering | undefined;
}

/**
 * Makes an unchanged chart suspect if new or removed kinds change its objects. It compares two renderings that differ
 * only in the kinds. The installed objects would also differ by the revision and by what `lookup` finds now.
 */
export async function withChangedApis(
  status: AddonStatus,
  renderings: Renderings,
  context: ApiContext,
): Promise<Checked> {
  const { inputs, record, release, state } = status;
  const { name, isBootstrapOnly } = inputs.entry;
  const same = { status, rendering: renderings.get(name) };
  const recorded = record?.about.apis;
  if (recorded === undefined || isBootstrapOnly || (state !== 'current' && state !== 'suspect')) return same;
  const after = unorderedProviders(name, context, renderings);
  const target = targetOf(status, context, renderings, after);
  const apis = kindLines(target.kinds);
  if (apis.join() === recorded.join()) return same;
  const noted = { ...status, apiSuspicion: sha256(canonicalJson([inputs.digest, release?.revision ?? 0, apis])) };
  if (await wasCompared(context.comparisons, noted, 'apiSuspicion')) return same;
  context.onProgress(`rendering ${name} for the cluster's new API versions`);
  const render = (kinds: RenderTarget['kinds']): Promise<Rendering> =>
    renderChart(inputs, { ...target, kinds }, context.localTools);
  try {
    const { rendering, changed } = await compare(render, kindsOfLines(recorded, target.kinds), target.kinds);
    if (changed.length === 0) return { ...same, status: noted };
    const doubted = [...(status.doubted ?? []), ...changed];
    const why = "the cluster's API versions have changed";
    return { status: { ...noted, state: 'suspect', why, doubted }, rendering: { ...rendering, after } };
  } catch (error) {
    // The user has not changed this add-on, so it must not stop other work.
    if (!isInvalidAddon(error)) throw error;
    context.onProgress(`${error.message}; it stays as it is`);
    return same;
  }
}

async function compare(
  render: (kinds: RenderTarget['kinds']) => Promise<Rendering>,
  oldKinds: RenderTarget['kinds'],
  newKinds: RenderTarget['kinds'],
): Promise<{ readonly rendering: Rendering; readonly changed: readonly string[] }> {
  const before = await render(oldKinds);
  const rendering = await render(newKinds);
  const fields = lastingDifferences(before, rendering);
  if (fields.length === 0) return { rendering, changed: [] };
  // A field with the time may have changed meanwhile. It then differs in a third rendering too.
  const timed = new Set(lastingDifferences(before, await render(oldKinds)).map(fieldId));
  const lasting = fields.filter((field) => !timed.has(fieldId(field)));
  return { rendering, changed: [...new Set(lasting.map(({ object }) => identityOf(object)))] };
}
