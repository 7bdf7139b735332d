import { join } from 'node:path';
import { whyUnreadable } from '../../app/files/readable-files.ts';
import { AppError } from '../../errors/app-error.ts';
import type { AddonSpec, ChartSpec, ManifestsSpec } from '../../model/addon-spec.ts';
import { invalidAddon } from './addon-error.ts';
import { readInputs } from './addon-inputs.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { pack } from './pack-chart.ts';
import { checkedManifests, noObjects } from './render-addon.ts';

const NEEDS_DOWNLOAD = 'its objects need a download';
/** Other errors of Helm may come from a `lookup`, an API or a secret value that only the plan has. */
const ALWAYS_WRONG = /^Error: (parse error|chart requires kubeVersion)/m;
const AGAINST_SCHEMA = /^- at '/m;

/**
 * Checks the local files of an add-on. Returns what it could not check, and why. Throws `addon-invalid`.
 * It reads no secret value, so no message can contain one.
 */
export async function validateAddon(
  entry: AddonSpec,
  kubernetes: string,
  tools: LocalTools,
): Promise<string | undefined> {
  try {
    return await (entry.type === 'chart' ? validateChart(entry, kubernetes, tools) : validateManifests(entry, tools));
  } catch (error) {
    if (error instanceof AppError && error.code === 'program-missing') return error.message;
    throw error;
  }
}

async function validateManifests(entry: ManifestsSpec, tools: LocalTools): Promise<string | undefined> {
  if (entry.from.at === 'url') return NEEDS_DOWNLOAD;
  const objects = await checkedManifests(await readInputs(entry, undefined), tools);
  if (objects.length === 0) throw noObjects(entry.name);
  return undefined;
}

async function validateChart(entry: ChartSpec, kubernetes: string, tools: LocalTools): Promise<string | undefined> {
  const { name, from, secretValues } = entry;
  const inputs = await readInputs({ ...entry, secretValues: [] }, undefined);
  if (from.at === 'remote') {
    const why = from.caFile && whyUnreadable(from.caFile);
    if (why !== undefined) throw invalidAddon(name, `${from.caFile} cannot be read: ${why}`);
    return NEEDS_DOWNLOAD;
  }
  if (!inputs.files.has(from.path) && !inputs.files.has(join(from.path, 'Chart.yaml')))
    throw invalidAddon(name, `${from.path} has no Chart.yaml`);
  const chart = await pack(inputs, tools);
  const result = await chart.helm(['template', '--skip-tests', `--kube-version=${kubernetes}`]);
  if (result.exitCode === 0) return undefined;
  const details = complaintOf(result);
  if (ALWAYS_WRONG.test(result.stderr) || (secretValues.length === 0 && AGAINST_SCHEMA.test(result.stderr)))
    throw invalidAddon(name, `Helm cannot render it for Kubernetes ${kubernetes}`, { details });
  return (
    'Helm cannot render it without the cluster and its secret values: ' + details.map((line) => line.trim()).join(' ')
  );
}
