import type { AppError } from '../../errors/app-error.ts';
import { kindsDefinedBy, placed } from '../../model/api-kinds.ts';
import { type ApiObject } from '../../model/api-object.ts';
import { invalidAddon } from './addon-error.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { withoutIgnored } from './ignored-fields.ts';
import { kustomizationIn } from './local-files.ts';
import { withPlainData } from './object-fields.ts';
import { parseManifests, withoutServerFields } from './parse-manifests.ts';
import { hasRoundedNumber, parseObjects } from './parse-objects.ts';
import { renderChart } from './render-chart.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { sortManifests } from './sort-objects.ts';
import { calicoOf, inCalicoVersion } from './calico/calico-source.ts';
import { withConfigDigest } from './calico/config-digest.ts';
import { withDnsImage } from './release-dns.ts';

/** Throws `addon-invalid`, also if there is no object: a wrong path or value must not delete everything. */
export async function renderAddon(
  inputs: AddonInputs,
  target: RenderTarget,
  localTools: LocalTools,
): Promise<Rendering> {
  const { entry } = inputs;
  const rendering = await (entry.type === 'chart'
    ? renderChart(inputs, target, localTools)
    : renderManifests(inputs, target, localTools));
  if (rendering.first.length + rendering.others.length + rendering.hooks.length > 0) return rendering;
  throw noObjects(entry.name);
}

export function noObjects(addon: string): AppError {
  return invalidAddon(addon, 'it has no objects', {
    hint: 'check its path and its values. To remove the add-on, delete its entry from the cluster file',
  });
}

async function renderManifests(inputs: AddonInputs, target: RenderTarget, localTools: LocalTools): Promise<Rendering> {
  const { namespace, ignored } = inputs.entry;
  const written = withConfigDigest(withDnsImage(await checkedManifests(inputs, localTools), inputs.dnsImage));
  const kinds = [...kindsDefinedBy(written), ...target.kinds];
  const all = written.map((object) =>
    placed(withoutIgnored(withPlainData(withoutServerFields(object)), ignored), namespace, kinds),
  );
  return {
    version: calicoOf(inputs.entry)?.version ?? '',
    ...sortManifests(all),
    random: [],
    hidden: [],
  };
}

/** The objects of manifests as they are written, in the wanted version of Calico. Throws `addon-invalid`. */
export async function checkedManifests(inputs: AddonInputs, localTools: LocalTools): Promise<readonly ApiObject[]> {
  const written = await inCalicoVersion(await manifestsOf(inputs, localTools), inputs);
  if (!written.some(hasRoundedNumber)) return written;
  throw invalidAddon(inputs.entry.name, 'a number in its objects has more than 15 digits', {
    hint: 'write it in quotes',
  });
}

async function manifestsOf(
  { entry: { name: addon, from }, files, remote }: AddonInputs,
  localTools: LocalTools,
): Promise<readonly ApiObject[]> {
  if (from.at === 'preset') return from.objects as readonly ApiObject[];
  if (from.at !== 'local') return parseObjects((await remote?.bytes()) ?? '', { addon, file: 'the downloaded file' });
  if ((await kustomizationIn(from.path)) === undefined)
    return [...files].flatMap(([file, bytes]) => parseManifests(bytes, addon, file));
  const result = await localTools.run('kubectl', ['kustomize', from.path]);
  if (result.exitCode !== 0)
    throw invalidAddon(addon, `the kustomization in ${from.path} cannot be built`, { details: complaintOf(result) });
  return parseObjects(result.stdout, { addon, file: 'the built kustomization' });
}
