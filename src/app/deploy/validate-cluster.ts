import { LocalTools } from '../../addons/run/local-tools.ts';
import { validateAddon } from '../../addons/run/validate-addon.ts';
import { cachedPrograms } from '../../addons/run/workstation-programs.ts';
import { validationJson, type ValidationJson } from '../../contract/validation.ts';
import { AppError } from '../../errors/app-error.ts';
import { readLock } from '../artifacts/artifact-lock.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import { validateCompanyCa } from '../files/company-ca-key.ts';

export interface ValidateRequest {
  readonly file: string | undefined;
  /** Used in place of the contents of the file. */
  readonly text?: string;
  /** Whether the secrets and the files for ssh must exist. */
  readonly secrets: boolean;
  readonly signal: AbortSignal;
}

/**
 * Checks a cluster file and the local files that it names. Opens no connection, and downloads nothing.
 * Throws `cluster-file-missing` or `cluster-file-invalid`.
 */
export async function validateCluster({ file, text, secrets, signal }: ValidateRequest): Promise<ValidationJson> {
  const { path, cluster, warnings } = await readClusterFile(file, signal, {
    secrets: secrets || 'presumed',
    isDialled: secrets,
    lookUp: 'never',
    ...(text !== undefined && { text }),
  });
  const { name, kubernetesVersion } = cluster.wide;
  const ofCa = validateCompanyCa(cluster, secrets);
  await using tools = new LocalTools(cachedPrograms(kubernetesVersion), signal, { isSealed: true });
  const results = await Promise.allSettled([
    readLock(path).then(() => []),
    ...(cluster.addonSpecs ?? []).map(async (addon) => {
      const why = await validateAddon(addon, kubernetesVersion, tools);
      return why === undefined ? [] : [`add-on ${addon.name}: ${why}`];
    }),
  ]);
  const details = results.flatMap((result) => (result.status === 'rejected' ? linesOf(result.reason) : []));
  if (details.length > 0)
    throw new AppError('cluster-file-invalid', `files that belong to ${path} have problems`, {
      details,
      hint: 'correct these files',
    });
  const unchecked = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  if (!secrets) unchecked.push('secrets and files for ssh');
  return validationJson({
    cluster: name,
    file: path,
    warnings: [...warnings, ...ofCa.warnings],
    unchecked: [...unchecked, ...ofCa.unchecked],
  });
}

/** Passes on every error that is not about a file of the user. */
function linesOf(error: unknown): readonly string[] {
  if (!(error instanceof AppError) || !['addon-invalid', 'lock-unfit'].includes(error.code)) throw error;
  const below = [...error.details, `fix: ${error.hint}`].map((line) => `  ${line}`);
  return [error.what, ...below];
}
