import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { kindLines, kindName, kindsDefinedBy, type ApiKind } from '../../model/api-kinds.ts';
import { below, itemsOf, textOf, type ApiObject } from '../../model/api-object.ts';
import type { ProgramResult } from '../../process/run-program.ts';
import { invalidAddon } from './addon-error.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { helmReplier, type SecretFilter } from './api-stand-in/helm-replier.ts';
import { serveReads } from './api-stand-in/serve-reads.ts';
import { differences, fieldId } from './differences.ts';
import { dataOf, dummyOf, dummySecret } from './dummy-secrets.ts';
import { ignoringKustomization } from './ignored-fields.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { pack, type PackedChart } from './pack-chart.ts';
import { parseObjects } from './parse-objects.ts';
import type { Rendering, RenderTarget } from './rendering.ts';
import { withoutSecretKeys } from './secret-keys.ts';
import { redactorOf } from './secret-redactor.ts';
import { sortChart, type SortedObjects } from './sort-objects.ts';

interface ChartRun extends HelmRun {
  /** The Secrets that the chart has read so far. */
  readonly found: readonly ApiObject[];
}

const UPGRADE = ['upgrade', '--install', '--skip-crds', '--reset-values', '--output=json'];

/** These match the text of a chart's archive, where a zero byte ends the name of each file. */
const SUBCHART = /charts\/[^\s\p{Cc}]+\p{Cc}{2}/u;
const MAY_ASK_FOR_APIS = /APIVersions|\.tgz\p{Cc}{8}/u;

/**
 * Renders a chart twice, and once more with other secrets if it uses some.
 * The differences show which fields are random, and which depend on a secret. Throws `addon-invalid`.
 */
export async function renderChart(
  inputs: AddonInputs,
  target: RenderTarget,
  localTools: LocalTools,
): Promise<Rendering> {
  const { entry, values } = inputs;
  const chart = await pack(inputs, localTools);
  const found: ApiObject[] = [];
  const filter: SecretFilter = (secret) => {
    found.push(secret);
    return [secret];
  };
  const bare = { chart, inputs, target, localTools, filter, found };
  const allCrds = chart.objectsOf(succeeded(await localTools.run('helm', ['show', 'crds', chart.path]), bare));
  const archive = await readFile(chart.path);
  const source = gunzipSync(archive).toString('latin1');
  const crds = allCrds.length > 0 && SUBCHART.test(source) ? await enabledCrds(allCrds, bare) : allCrds;
  const run = afterCrds(crds, bare);
  const [result, again] = await Promise.all([helmDryRun(UPGRADE, run), helmDryRun(UPGRADE, run)]);
  const { version, templates, sources } = releaseIn(succeeded(result, run), entry.name);
  refuseLargeRelease(entry.name, result.stdout);
  const kinds = [...kindsDefinedBy([...crds, ...templates]), ...target.kinds];
  const sort = (objects: readonly ApiObject[]): SortedObjects => sortChart({ crds, templates: objects }, entry, kinds);
  const othersIn = (other: ProgramResult): readonly ApiObject[] => sort(releaseIn(other, entry.name).templates).others;
  const sorted = sort(templates);
  const hiddenBy = (other: ProgramResult): readonly string[] =>
    other.exitCode === 0 ? differences(sorted.others, othersIn(other), withoutSecretKeys).map(fieldId) : ['*'];
  const asksForApis = [source, JSON.stringify(values)].some((text) => MAY_ASK_FOR_APIS.test(text));
  return {
    version,
    ...sorted,
    sources,
    random: differences(sorted.others, othersIn(succeeded(again, run))),
    hidden: inputs.secrets.length + found.length === 0 ? [] : hiddenBy(await withOtherSecrets(run)),
    lookedUp: valuesOf(found),
    ...(asksForApis && { apis: kindLines([...run.target.kinds, ...kindsDefinedBy(templates)]) }),
    archive,
    withoutIgnored: ignoringKustomization(templates, entry.ignored),
  };
}

/** Helm's own records are large and compressed, and templates cannot unpack them. */
function valuesOf(secrets: readonly ApiObject[]): readonly string[] {
  const entries = secrets.filter(({ type }) => type !== 'helm.sh/release.v1').flatMap(dataOf);
  return [...new Set(entries.map(([, bytes]) => bytes.toString('utf8')))];
}

function succeeded(result: ProgramResult, { inputs, target, found }: ChartRun): ProgramResult {
  if (result.exitCode === 0) return result;
  const stderr = redactorOf(inputs, { lookedUp: valuesOf(found) }).redactOutput(result.stderr);
  throw invalidAddon(inputs.entry.name, `Helm cannot render it for Kubernetes ${target.kubernetes}`, {
    details: complaintOf({ ...result, stderr }),
    hint:
      'fix the chart or its values. If it needs objects or kinds of another add-on, name that in needs' +
      (target.read === undefined ? '. If it needs a running cluster, add it after the first apply' : ''),
  });
}

/** The step applies the contents of `crds/` before Helm runs, so the templates see them. */
function afterCrds(crds: readonly ApiObject[], run: ChartRun): ChartRun {
  const { kinds, earlier } = run.target;
  const { first } = sortChart({ crds, templates: [] }, run.inputs.entry, kinds);
  const target = { ...run.target, kinds: [...kinds, ...kindsDefinedBy(first)], earlier: [...earlier, ...first] };
  return { ...run, target };
}

/** Only `helm template` leaves out the CRDs of subcharts that the values turn off. It prints the others first. */
async function enabledCrds(all: readonly ApiObject[], run: ChartRun): Promise<readonly ApiObject[]> {
  const words = ['template', '--include-crds', '--no-hooks', ...(run.target.revision > 1 ? ['--is-upgrade'] : [])];
  const printed = run.chart.objectsOf(succeeded(await helmDryRun(words, afterCrds(all, run)), run));
  const known = new Set(all.map((crd) => JSON.stringify(crd)));
  const end = printed.findIndex((object) => !known.has(JSON.stringify(object)));
  return end === -1 ? printed : printed.slice(0, end);
}

/** A chart that parses a certificate rejects a dummy. It usually makes a new one if the Secret is missing. */
async function withOtherSecrets(run: ChartRun): Promise<ProgramResult> {
  const secrets = run.inputs.secrets.map(({ path, value }) => ({ path, value: dummyOf(value) }));
  const render = (filter: SecretFilter): Promise<ProgramResult> =>
    helmDryRun(UPGRADE, { ...run, inputs: { ...run.inputs, secrets }, filter });
  const result = await render((secret) => [dummySecret(secret)]);
  return result.exitCode === 0 || run.found.length === 0 ? result : render(() => []);
}

function releaseIn(
  { stdout }: ProgramResult,
  addon: string,
): Required<Pick<Rendering, 'version' | 'sources'>> & { readonly templates: readonly ApiObject[] } {
  const release: unknown = JSON.parse(stdout);
  const hooks = itemsOf(below(release, 'hooks')).filter((hook) =>
    itemsOf(below(hook, 'events')).some((event) => event !== 'test'),
  );
  const nameless = hooks.find((hook) => textOf(below(hook, 'name')) === '');
  if (nameless !== undefined)
    throw invalidAddon(addon, `a hook in ${textOf(below(nameless, 'path'))} has no metadata.name`, {
      hint: 'Helm cannot apply or delete a hook with generateName. Write a name that ends with {{ .Release.Revision }}',
    });
  const texts = [
    ...textOf(below(release, 'manifest'))
      .split(/^---\n(?=# Source: )/m)
      .map((text) => ({ text, path: /^# Source: (.*)/.exec(text)?.[1] ?? 'chart' })),
    ...hooks.map((hook) => ({ text: textOf(below(hook, 'manifest')), path: textOf(below(hook, 'path')) })),
  ];
  const all = texts.flatMap(({ text, path }) =>
    parseObjects(text, { addon, file: `the rendered ${path}` }).map((object) => ({ object, path })),
  );
  return {
    version: textOf(below(release, 'chart', 'metadata', 'version')),
    templates: all.map(({ object }) => object),
    sources: new Map(all.map(({ object, path }) => [`${object.kind} ${object.metadata.name}`, path])),
  };
}

const SECRET_LIMIT_BYTES = 1024 * 1024;

/**
 * Helm keeps the chart and its objects in one Secret, as base64 of gzip of JSON.
 * It would fail only after the CRDs have been applied.
 */
function refuseLargeRelease(addon: string, json: string): void {
  const sizeBytes = (gzipSync(json, { level: 9 }).length * 4) / 3;
  if (sizeBytes > SECRET_LIMIT_BYTES)
    throw invalidAddon(
      addon,
      `Helm's record of the release would have ${Math.ceil(sizeBytes / 1024)} KiB, and a Secret holds at most 1024 KiB`,
      { hint: 'list large files in .helmignore, or move the CRDs to an entry under spec.addons.manifests' },
    );
}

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
async function helmDryRun(words: readonly string[], run: HelmRun, triesLeft = 3): Promise<ProgramResult> {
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
