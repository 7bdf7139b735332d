import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { kindName, kindsDefinedBy } from '../../model/api-kinds.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { invalidAddon } from './addon-error.ts';
import { type AddonInputs } from './addon-inputs.ts';
import { ignoringKustomization } from './ignored-fields.ts';
import { changedFields, fieldsIn, withPlainData } from './object-fields.ts';
import type { FieldRef, Rendering, RenderTarget } from './rendering.ts';
import { withoutSecretKeys } from './secret-keys.ts';
import { redactorOf } from './secret-redactor.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';
import { type PackedChart, pack } from './pack-chart.ts';
import { sortChart, type SortedObjects } from './sort-objects.ts';

export const fieldId = ({ object, path }: FieldRef): string => `${identityOf(object)} ${path}`;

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
export async function renderChart(
  inputs: AddonInputs,
  target: RenderTarget,
  localTools: LocalTools,
): Promise<Rendering> {
  const { entry, secrets } = inputs;
  const chart = await pack(inputs, localTools);
  const words = templateWords(target);
  const dummies = secrets.map(({ path, value }) => ({ path, value: dummyOf(value) }));
  const [whole, again, other, version] = await Promise.all([
    chart.helm([...words, '--include-crds']),
    chart.helm(words),
    secrets.length === 0 ? undefined : chart.helm(words, dummies),
    chart.version(),
  ]);
  // Some charts reject an upgrade unless they find their old password in the cluster.
  if (whole.exitCode !== 0 && target.isUpgrade) return renderChart(inputs, { ...target, isUpgrade: false }, localTools);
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
  const sort = (objects: readonly ApiObject[]): SortedObjects => sortChart({ crds, templates: objects }, entry, kinds);
  const sorted = sort(templates);
  const random = differences(sorted.others, sort(second).others);
  const archive = await readFile(chart.path);
  await refuseLargeRelease(entry.name, chart, archive.length + gzipSync(again.stdout).length);
  return {
    version,
    ...sorted,
    random,
    hidden:
      other === undefined
        ? []
        : other.exitCode === 0
          ? differences(sorted.others, sort(chart.objectsOf(other)).others, withoutSecretKeys).map(fieldId)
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
