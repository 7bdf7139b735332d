import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Values } from '../../model/addon-entry.ts';
import { kindName, kindsDefinedBy, placed } from '../../model/api-kinds.ts';
import { below, identityOf, refOf, textOf, type ApiObject } from '../../model/api-object.ts';
import type { ProgramResult } from '../../process/run-program.ts';
import { invalidAddon } from './addon-error.ts';
import { merged, secretTree, type AddonInputs } from './addon-inputs.ts';
import { ignoringKustomization, withoutIgnored } from './ignored-fields.ts';
import { changedFields, fieldsIn, withPlainData } from './object-fields.ts';
import { parseDocuments, parseObjects } from './parse-objects.ts';
import type { FieldRef, Rendering, RenderTarget } from './rendering.ts';
import { withoutSecretKeys } from './secret-keys.ts';
import { redactorOf } from './secret-redactor.ts';
import { complaintOf, type Workshop } from './workshop.ts';

export const fieldId = ({ object, path }: FieldRef): string => `${identityOf(object)} ${path}`;

/** The events of a hook. Empty for other objects. */
export const hookEvents = (object: ApiObject): readonly string[] =>
  textOf(below(object, 'metadata', 'annotations', 'helm.sh/hook')).match(/[\w-]+/g) ?? [];

/** A chart as an archive on the workstation. */
class PackedChart {
  readonly #inputs: AddonInputs;
  readonly #workshop: Workshop;
  readonly path: string;

  constructor(inputs: AddonInputs, workshop: Workshop, path: string) {
    this.#inputs = inputs;
    this.#workshop = workshop;
    this.path = path;
  }

  helm(words: readonly string[], secrets: AddonInputs['secrets'] = this.#inputs.secrets): Promise<ProgramResult> {
    const { entry, values } = this.#inputs;
    const all: Values = merged(values, secretTree(secrets));
    return this.#workshop.run(
      'helm',
      [...words, entry.name, this.path, `--namespace=${entry.namespace}`, '--values=-'],
      JSON.stringify(all),
    );
  }

  objectsOf({ stdout }: ProgramResult): readonly ApiObject[] {
    return parseObjects(stdout, { addon: this.#inputs.entry.name, file: 'the rendered chart' });
  }

  async version(): Promise<string> {
    const { stdout } = await this.#workshop.run('helm', ['show', 'chart', this.path]);
    return textOf(below(parseDocuments(stdout, { addon: this.#inputs.entry.name, file: 'Chart.yaml' })[0], 'version'));
  }
}

async function pack(inputs: AddonInputs, workshop: Workshop): Promise<PackedChart> {
  const { entry, files, remote } = inputs;
  const folder = await workshop.folder();
  const path = entry.from.at === 'local' ? entry.from.path : '';
  const archive = (await remote?.bytes()) ?? files.get(path);
  if (archive !== undefined) await writeFile(join(folder, 'chart.tgz'), archive);
  else {
    const result = await workshop.run('helm', ['package', path, `--destination=${folder}`]);
    const hint = result.stderr.includes('missing in charts/') && { hint: `run helm dependency build ${path}` };
    if (result.exitCode !== 0)
      throw invalidAddon(entry.name, `${path} is not a chart that Helm can pack`, {
        details: complaintOf(result),
        ...hint,
      });
  }
  const [file = ''] = await readdir(folder);
  return new PackedChart(inputs, workshop, join(folder, file));
}

function templateWords({ kubernetes, kinds, isUpgrade }: RenderTarget): readonly string[] {
  const names = new Set(kinds.flatMap((kind) => [kind.apiVersion, kindName(kind)]));
  return [
    'template',
    '--skip-tests',
    `--kube-version=${kubernetes}`,
    ...[...names].map((name) => `--api-versions=${name}`),
    ...(isUpgrade ? ['--is-upgrade'] : []),
  ];
}

/**
 * Renders a chart twice, and once more with other secret values if it has some.
 * The differences show which fields are random, and which depend on a secret. Throws `addon-invalid`.
 */
export async function renderChart(inputs: AddonInputs, target: RenderTarget, workshop: Workshop): Promise<Rendering> {
  const { entry, secrets } = inputs;
  const chart = await pack(inputs, workshop);
  const words = templateWords(target);
  const dummies = secrets.map(({ path, value }) => ({ path, value: dummyOf(value) }));
  const [whole, again, other, version] = await Promise.all([
    chart.helm([...words, '--include-crds']),
    chart.helm(words),
    secrets.length === 0 ? undefined : chart.helm(words, dummies),
    chart.version(),
  ]);
  // Some charts reject an upgrade unless they find their old password in the cluster.
  if (whole.exitCode !== 0 && target.isUpgrade) return renderChart(inputs, { ...target, isUpgrade: false }, workshop);
  const failed = [whole, again].find(({ exitCode }) => exitCode !== 0);
  if (failed !== undefined) {
    const redactor = redactorOf(inputs);
    const details = complaintOf(failed).map((line) => redactor.redactOutput(line));
    throw invalidAddon(entry.name, `Helm cannot render it for Kubernetes ${target.kubernetes}`, { details });
  }
  const [all, second] = [chart.objectsOf(whole), chart.objectsOf(again)];
  // Helm prints the contents of crds/ first.
  const [crds, templates] = [all.slice(0, all.length - second.length), all.slice(all.length - second.length)];
  const kinds = [...kindsDefinedBy(all), ...target.kinds];
  const final = (objects: readonly ApiObject[]): readonly ApiObject[] =>
    objects
      .filter((object) => hookEvents(object).length === 0)
      .map((object) => placed(withoutIgnored(object, entry.ignored), entry.namespace, kinds));
  const others = final(templates);
  const random = differences(others, final(second));
  const archive = await readFile(chart.path);
  await refuseLargeRelease(entry.name, chart, archive.length + gzipSync(again.stdout).length);
  return {
    version,
    first: final(crds),
    others,
    hooks: templates.filter((object) => hookEvents(object).length > 0),
    random,
    hidden:
      other === undefined
        ? []
        : other.exitCode === 0
          ? differences(others, final(chart.objectsOf(other)), withoutSecretKeys).map(fieldId)
          : ['*'],
    archive,
    withoutIgnored: ignoringKustomization(templates, entry.ignored),
  };
}

/** Has another character in every place, and the same form, so that a chart's schema accepts it if possible. */
function dummyOf(secret: string): string {
  const shifted = secret.replaceAll(/[a-zA-Z0-9]/g, (character) => {
    const [usual, spare] = /\d/.test(character) ? '12' : /[a-z]/.test(character) ? 'ab' : 'AB';
    return (character === usual ? spare : usual) ?? '';
  });
  return shifted === secret ? `${secret}a` : shifted;
}

/** Fields of the first objects that the others do not have with the same value. */
function differences(
  objects: readonly ApiObject[],
  others: readonly ApiObject[],
  rewrite: typeof withoutSecretKeys = (paths) => paths,
): readonly FieldRef[] {
  const byIdentity = new Map(others.map((object) => [identityOf(refOf(object)), object]));
  return objects.flatMap((object) => {
    const other = byIdentity.get(identityOf(refOf(object)));
    if (JSON.stringify(other) === JSON.stringify(object)) return [];
    const [theirs, own] = [fieldsIn(other === undefined ? {} : withPlainData(other)), fieldsIn(withPlainData(object))];
    const paths = changedFields(theirs, own).map(({ path }) => path);
    return rewrite(paths, theirs, own).map((path) => ({ object: refOf(object), path }));
  });
}

const SECRET_LIMIT_BYTES = 1024 * 1024;
/** Smaller charts are far from the limit. */
const SUSPICIOUS_BYTES = 200 * 1024;

/**
 * Helm keeps the chart and its objects in one Secret, as base64 of gzip of JSON.
 * It would fail only after the CRDs have been applied.
 */
async function refuseLargeRelease(addon: string, chart: PackedChart, packedBytes: number): Promise<void> {
  if (packedBytes < SUSPICIOUS_BYTES) return;
  const { exitCode, stdout } = await chart.helm(['install', '--dry-run=client', '--output=json']);
  const sizeBytes = exitCode === 0 ? (gzipSync(stdout, { level: 9 }).length * 4) / 3 : 0;
  if (sizeBytes > SECRET_LIMIT_BYTES)
    throw invalidAddon(
      addon,
      `Helm's record of the release would have ${Math.ceil(sizeBytes / 1024)} KiB, and a Secret holds at most 1024 KiB`,
      {
        hint: 'list large files in .helmignore, or move the CRDs to an entry under spec.addons.manifests',
      },
    );
}
