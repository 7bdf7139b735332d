import { askRelease } from '../../src/app/releases/ask-release.ts';
import { whyInvalid, type ReleasePrograms } from '../../src/app/releases/release-programs.ts';
import { newestEtcd } from '../../src/catalogue/components.ts';
import type { Minor, Release } from '../../src/catalogue/release.ts';
import { listedFlags, unclassified, type ConfigurationKind } from '../../src/model/flag-table.ts';
import type { FieldTypes } from '../../src/model/flag-type.ts';
import type { SettingChanges } from '../../src/model/known-settings.ts';
import { minorsBetween } from '../../src/model/kubernetes-version.ts';
import { API_OF_KIND } from '../../src/planners/documents/kubeadm-shared.ts';

export interface Comparison {
  readonly changes: SettingChanges;
  /** What the answers leave to a maintainer, one line each. */
  readonly toJudge: readonly string[];
}

/** How the programs of a release differ from the settings of a minor version in the catalogue. */
export async function compareWith(
  { settings }: Minor,
  programs: ReleasePrograms,
  release: Release,
): Promise<Comparison> {
  const answers = await askRelease(programs, release);
  const flags: { -readonly [K in keyof SettingChanges['flags']]: SettingChanges['flags'][K] } = {};
  const fields: { -readonly [K in keyof SettingChanges['fields']]: SettingChanges['fields'][K] } = {};
  const toJudge = [...answers.misfits];
  for (const { program, flags: now, help } of answers.programs) {
    const added = now.filter((name) => !settings.flags[program].includes(name));
    const removed = settings.flags[program].filter((name) => !now.includes(name));
    if (added.length + removed.length > 0) flags[program] = { added, removed };
    toJudge.push(
      ...unclassified(program, help).map(
        (name) => `${program} --${name} may belong to one node: add it to the flag table`,
      ),
      ...added.map((name) => `${program} --${name} is new: add it to flag-types.ts, unless it takes any text`),
      ...removed
        .filter((name) => listedFlags(program).includes(name))
        .map((name) => `${program} --${name} is gone, and is in the flag table: check whether kubewright sets it`),
    );
  }
  for (const kind of Object.keys(settings.fields) as readonly ConfigurationKind[]) {
    const known = Object.keys(settings.fields[kind]);
    const removed = await removedFields(programs, kind, settings.fields[kind]);
    if (removed.length > 0) fields[kind] = { added: {}, removed };
    const printed = Object.keys(answers.defaults.find((document) => document['kind'] === kind) ?? {});
    toJudge.push(...printed.filter((name) => !known.includes(name)).map((name) => `${kind} has the new field ${name}`));
  }
  if (minorsBetween(`${newestEtcd}.0`, release.versions.etcd) > 0)
    toJudge.push(`etcd ${release.versions.etcd} is after ${newestEtcd}: read its upgrade guide, and raise newestEtcd`);
  return { changes: { flags, fields }, toJudge };
}

/** Shows kubeadm a configuration with every known field. It lists those that it does not have. */
async function removedFields(
  programs: ReleasePrograms,
  kind: ConfigurationKind,
  types: FieldTypes,
): Promise<readonly string[]> {
  const known = Object.keys(types);
  // A text may be a duration, which cannot be null.
  const sample = (path: string): unknown =>
    types[path] === 'group' ? tree(`${path}.`) : types[path] === 'text' ? '0' : null;
  const tree = (under: string): object => {
    const below = known.filter((path) => path.startsWith(under) && !path.includes('.', under.length));
    return Object.fromEntries(below.map((path) => [path.slice(under.length), sample(path)]));
  };
  const why = await whyInvalid(programs, {}, { ...tree(''), apiVersion: API_OF_KIND[kind], kind });
  if (why === undefined) return [];
  const unknown = [...why.matchAll(/unknown field "([\w.]+)"/g)].map(([, path]) => path);
  if (unknown.length === 0) throw new Error(`kubeadm rejects a ${kind} with sample values: ${why}`);
  return known.filter((path) => unknown.some((gone) => `${path}.`.startsWith(`${gone}.`)));
}

const nameOf = (minor: string): string => `kubernetes${minor.replace('.', '')}`;

/**
 * The file of a minor version, not yet formatted. It keeps the toolchain and agnhost of the one before, because
 * clusters that got this version as the next one have them in their locks.
 */
export function entryText(before: string, minor: string, changes: SettingChanges): string {
  return `import { changedSettings } from '../model/known-settings.ts';
import { ${nameOf(before)} } from './kubernetes-${before}.ts';
import type { Minor } from './release.ts';

export const ${nameOf(minor)} = {
  ...${nameOf(before)},
  minor: '${minor}',
  settings: changedSettings(${nameOf(before)}.settings, ${JSON.stringify(changes)}),
} as const satisfies Minor;
`;
}

/** The text of `catalogue.ts` with the minor version of this release, and with its tags. */
export function withRelease(catalogue: string, before: string, { minor, kubernetes, tags }: Release): string {
  const importOf = (version: string): string => `import { ${nameOf(version)} } from './kubernetes-${version}.ts';\n`;
  const recordedEnd = '} as const satisfies Readonly<Record<string, KubeadmTags>>;';
  const edits = [
    [importOf(before), importOf(before) + importOf(minor)],
    [new RegExp(`${nameOf(before)},?\\s*\\];`), `${nameOf(before)}, ${nameOf(minor)}];`],
    [recordedEnd, `  '${kubernetes}': ${JSON.stringify(tags)},\n${recordedEnd}`],
  ] as const;
  return edits.reduce((text, [old, wanted]) => {
    const edited = text.replace(old, wanted);
    if (edited === text) throw new Error(`catalogue.ts has no ${String(old)}`);
    return edited;
  }, catalogue);
}
