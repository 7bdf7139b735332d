import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { kindName, type ApiKind } from '../../model/api-kinds.ts';
import type { ProgramResult } from '../../process/run-program.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { helmReplier, type SecretFilter } from './api-stand-in/helm-replier.ts';
import { serveReads } from './api-stand-in/serve-reads.ts';
import type { LocalTools } from './local-tools.ts';
import type { PackedChart } from './pack-chart.ts';
import type { RenderTarget } from './rendering.ts';

export interface HelmRun {
  readonly chart: PackedChart;
  readonly inputs: AddonInputs;
  readonly target: RenderTarget;
  readonly filter: SecretFilter;
  readonly localTools: LocalTools;
}

/** The API server validates the objects later. Helm's own limit for requests would only slow the plan down. */
const FLAGS = ['--dry-run=server', '--disable-openapi-validation', '--qps=10000', '--burst-limit=10000'];

function kubeconfigFor(server: string): string {
  const name = 'plan';
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server } }],
    contexts: [{ name, context: { cluster: name } }],
    'current-context': name,
  });
}

function missingKinds({ stderr }: ProgramResult, served: readonly ApiKind[]): readonly ApiKind[] {
  const names = new Set(served.map(kindName));
  return [...stderr.matchAll(/no matches for kind "(\w+)" in version "([\w./-]+)"/g)]
    .map(([, kind = '', apiVersion = '']) => ({ apiVersion, kind, isNamespaced: true }))
    .filter((kind) => !names.has(kindName(kind)));
}

/**
 * Runs a command of Helm against a stand-in for the API server. Does not throw if Helm fails.
 * Helm prints nothing if the kind of an object is unknown. It then runs again with that kind, because the step can
 * succeed only where the kind exists. Later checks decide whether it may still come.
 */
export async function helmDryRun(words: readonly string[], run: HelmRun, triesLeft = 3): Promise<ProgramResult> {
  const { chart, inputs, target, filter, localTools } = run;
  const kubeconfig = join(await localTools.folder(), 'kubeconfig');
  const result = await serveReads(helmReplier(inputs.entry, target, filter), async (url) => {
    await writeFile(kubeconfig, kubeconfigFor(url), { mode: 0o600 });
    return chart.helm([...words, ...FLAGS, `--kubeconfig=${kubeconfig}`], inputs.secrets);
  });
  const missing = missingKinds(result, target.kinds);
  if (result.exitCode === 0 || missing.length === 0 || triesLeft === 0) return result;
  return helmDryRun(words, { ...run, target: { ...target, kinds: [...target.kinds, ...missing] } }, triesLeft - 1);
}
