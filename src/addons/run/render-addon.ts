import { kindsDefinedBy, placed } from '../../model/api-kinds.ts';
import { CRD, type ApiObject } from '../../model/api-object.ts';
import { invalidAddon } from './addon-error.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { withoutIgnored } from './ignored-fields.ts';
import { kustomizationIn } from './local-files.ts';
import { withPlainData } from './object-fields.ts';
import { parseManifests, withoutServerFields } from './parse-manifests.ts';
import { hasRoundedNumber, parseObjects } from './parse-objects.ts';
import { renderChart } from './render-chart.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import { complaintOf, type Workshop } from './workshop.ts';

/** Throws `addon-invalid`, also if there is no object: a wrong path or value must not delete everything. */
export async function renderAddon(inputs: AddonInputs, target: RenderTarget, workshop: Workshop): Promise<Rendering> {
  const { entry } = inputs;
  const rendering = await (entry.type === 'chart'
    ? renderChart(inputs, target, workshop)
    : renderManifests(inputs, target, workshop));
  if (rendering.first.length + rendering.others.length + rendering.hooks.length > 0) return rendering;
  throw invalidAddon(entry.name, 'it has no objects', {
    hint: 'check its path and its values. To remove the add-on, delete its entry from the cluster file',
  });
}

const comesFirst = ({ kind }: ApiObject): boolean => kind === 'Namespace' || kind === CRD;

/**
 * kubectl applies objects in their order. Pods need their accounts and settings, and a webhook must not block the
 * objects that serve it.
 */
function rankOf({ kind }: ApiObject): number {
  if (/^(PriorityClass|ServiceAccount|Secret|ConfigMap|StorageClass|(Cluster)?Role(Binding)?)$/.test(kind)) return 0;
  return kind.endsWith('WebhookConfiguration') ? 2 : 1;
}

async function renderManifests(inputs: AddonInputs, target: RenderTarget, workshop: Workshop): Promise<Rendering> {
  const { name, namespace, ignored } = inputs.entry;
  const written = await manifestsOf(inputs, workshop);
  if (written.some(hasRoundedNumber))
    throw invalidAddon(name, 'a number in its objects has more than 15 digits', { hint: 'write it in quotes' });
  const kinds = [...kindsDefinedBy(written), ...target.kinds];
  const all = written.map((object) =>
    placed(withoutIgnored(withPlainData(withoutServerFields(object)), ignored), namespace, kinds),
  );
  return {
    version: '',
    first: all.filter(comesFirst),
    others: all.filter((object) => !comesFirst(object)).sort((a, b) => rankOf(a) - rankOf(b)),
    hooks: [],
    random: [],
    hidden: [],
  };
}

async function manifestsOf(
  { entry: { name: addon, from }, files, remote }: AddonInputs,
  workshop: Workshop,
): Promise<readonly ApiObject[]> {
  if (from.at === 'preset') return from.objects as readonly ApiObject[];
  if (from.at !== 'local')
    return parseObjects((await remote?.bytes())?.toString('utf8') ?? '', { addon, file: 'the downloaded file' });
  if ((await kustomizationIn(from.path)) === undefined)
    return [...files].flatMap(([file, bytes]) => parseManifests(bytes, addon, file));
  const result = await workshop.run('kubectl', ['kustomize', from.path]);
  if (result.exitCode !== 0)
    throw invalidAddon(addon, `the kustomization in ${from.path} cannot be built`, { details: complaintOf(result) });
  return parseObjects(result.stdout, { addon, file: 'the built kustomization' });
}
