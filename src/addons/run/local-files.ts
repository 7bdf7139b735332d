import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { below, isMap, itemsOf, textOf } from '../../model/api-object.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import { INPUT_LIMITS, limitWords } from '../../util/input-limits.ts';
import { systemWords } from '../../util/system-words.ts';
import { invalidAddon } from './addon-error.ts';
import { parseDocuments } from './parse-objects.ts';

/** By absolute path, in the order of the paths. */
export type Files = ReadonlyMap<string, Buffer>;

export const KUSTOMIZATIONS = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
const MANIFEST = /\.(ya?ml|json)$/;

/** Reads files and folders, and follows links. Throws `addon-invalid`. */
class Reader {
  readonly #addon: string;
  readonly #files = new Map<string, Buffer>();
  #sizeBytes = 0;

  constructor(addon: string) {
    this.#addon = addon;
  }

  get files(): Files {
    return new Map([...this.#files].sort(([a], [b]) => compareStrings(a, b)));
  }

  /** `takes` chooses among the entries of folders. `above`: the real paths of the folders that lead here. */
  async add(
    path: string,
    takes: (path: string, isFolder: boolean) => boolean,
    above: readonly string[] = [],
  ): Promise<void> {
    // Editors leave hidden links that lead nowhere.
    if (above.length > 0 && !takes(path, true) && !takes(path, false)) return;
    const found = await this.#attempt(path, () => stat(path));
    if (above.length > 0 && !takes(path, found.isDirectory())) return;
    if (found.isDirectory()) {
      const real = await realpath(path);
      if (above.includes(real)) throw invalidAddon(this.#addon, `${path} is a link to a folder above it`);
      for (const name of await this.#attempt(path, () => readdir(path)))
        await this.add(join(path, name), takes, [...above, real]);
      return;
    }
    if (!found.isFile()) throw invalidAddon(this.#addon, `${path} is not a regular file`);
    this.#sizeBytes += found.size;
    if (this.#sizeBytes > INPUT_LIMITS.addon)
      throw invalidAddon(this.#addon, `its files have more than ${limitWords(INPUT_LIMITS.addon)}, at ${path}`);
    this.#files.set(path, await this.#attempt(path, () => readFile(path)));
  }

  /** Any text of a kustomization that names a file counts as used, and so does every kustomization that it names. */
  async addKustomization(file: string): Promise<void> {
    if (this.#files.has(file)) return;
    await this.add(file, () => true);
    const [document] = parseDocuments(this.#files.get(file) ?? '', { addon: this.#addon, file });
    const parts = ['resources', 'bases', 'components'].flatMap((key) => itemsOf(below(document, key)).map(textOf));
    for (const text of textsIn(document)) {
      const path = resolve(dirname(file), text.slice(text.indexOf('=') + 1));
      const found = await stat(path).catch(() => undefined);
      if (found === undefined && parts.includes(text))
        throw invalidAddon(this.#addon, `${file} names ${text}, which is not on your workstation`, {
          hint: 'copy remote resources into the folder, so that every run applies the same ones',
        });
      const inner = found?.isDirectory() === true ? await kustomizationIn(path) : undefined;
      if (inner !== undefined) await this.addKustomization(inner);
      else if (found?.isFile() === true) await this.add(path, () => true);
    }
  }

  async #attempt<T>(path: string, work: () => Promise<T>): Promise<T> {
    return work().catch((cause: unknown) => {
      throw invalidAddon(this.#addon, `${path} cannot be read: ${systemWords(cause)}`, { cause });
    });
  }
}

const textsIn = (value: unknown): readonly string[] =>
  typeof value === 'string' ? [value] : (isMap(value) ? Object.values(value) : itemsOf(value)).flatMap(textsIn);

/** The path of a folder's kustomization, if it has one. */
export async function kustomizationIn(folder: string): Promise<string | undefined> {
  const names = await readdir(folder).catch((): readonly string[] => []);
  const name = KUSTOMIZATIONS.find((each) => names.includes(each));
  return name && join(folder, name);
}

const isClutter = (path: string): boolean => ['.git', '.DS_Store'].includes(basename(path));

async function chartFiles(addon: string, chart: string): Promise<Files> {
  const reader = new Reader(addon);
  const rules = join(chart, HELM_IGNORE);
  if ((await stat(rules).catch(() => undefined)) !== undefined) await reader.add(rules, () => false);
  // Helm takes these bytes as they are.
  const isIgnored = ignoredByHelm(reader.files.get(rules)?.toString() ?? '');
  await reader.add(chart, (path, isFolder) => !isClutter(path) && !isIgnored(relative(chart, path), isFolder));
  return reader.files;
}

/** All files of a local chart, also those that Helm leaves out. Undefined for other sources, or if that fails. */
export async function wholeChartFolder({ name, type, from }: AddonSpec): Promise<Files | undefined> {
  if (type !== 'chart' || from.at !== 'local') return undefined;
  const reader = new Reader(name);
  return reader
    .add(from.path, (path) => !isClutter(path))
    .then(
      () => reader.files,
      () => undefined,
    );
}

/** The files of a local chart that Helm packs, or those of local manifests. Empty for other sources. */
export async function sourceFiles({ name, type, from }: AddonSpec): Promise<Files> {
  const reader = new Reader(name);
  if (from.at !== 'local') return reader.files;
  if (type === 'chart') return chartFiles(name, from.path);
  const kustomization = await kustomizationIn(from.path);
  if (kustomization !== undefined) await reader.addKustomization(kustomization);
  else
    await reader.add(
      from.path,
      (file, isFolder) => !basename(file).startsWith('.') && (isFolder || MANIFEST.test(file)),
    );
  return reader.files;
}

/** The files with values, in their order. */
export async function valuesFiles(entry: AddonSpec): Promise<Files> {
  const read = async (path: string): Promise<Files> => {
    const reader = new Reader(entry.name);
    await reader.add(path, () => false);
    if (reader.files.size === 0) throw invalidAddon(entry.name, `${path} is a folder, and no file with values`);
    return reader.files;
  };
  return new Map(
    (await Promise.all((entry.type === 'chart' ? entry.valuesFiles : []).map(read))).flatMap((files) => [...files]),
  );
}

const HELM_IGNORE = '.helmignore';
/** Helm adds it after the chart's own rules. */
const DEFAULT_RULE = 'templates/.?*';

/** The path is relative to the chart. */
type Matches = (path: string, isFolder: boolean) => boolean;

/**
 * Which files Helm leaves out of a chart with this `.helmignore`. With a rule that starts with `!`, Helm may leave out
 * more. Such a file then counts as a part of the chart, so that no change is ever missed.
 */
function ignoredByHelm(text: string): Matches {
  const lines = [...text.split('\n'), DEFAULT_RULE].map((line) => line.trim());
  const rules = lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({ ignores: !line.startsWith('!'), matches: matcherOf(line.replace(/^!/, '')) }));
  return (path, isFolder) =>
    path !== HELM_IGNORE && rules.findLast(({ matches }) => matches(path, isFolder))?.ignores === true;
}

function matcherOf(rule: string): Matches {
  const glob = rule.replace(/\/$/, '');
  const parts = glob.replace(/^\//, '').match(/\\.|\[(?:\\.|[^\]\\])+\]|./gu) ?? [];
  return (path, isFolder) =>
    (isFolder || !rule.endsWith('/')) && matchesGlob(parts, Array.from(glob.includes('/') ? path : basename(path)));
}

/** Go's `filepath.Match`. A regular expression would take exponential time for many stars. */
function matchesGlob(parts: readonly string[], characters: readonly string[]): boolean {
  // For each length: whether the parts so far match that many characters.
  let matched = [true, ...characters.map(() => false)];
  for (const part of parts) {
    const next = [part === '*' && matched[0] === true];
    for (const [at, character] of characters.entries())
      next.push(
        part === '*'
          ? matched[at + 1] === true || (next[at] === true && character !== '/')
          : matched[at] === true && matchesOne(part, character),
      );
    if (!next.includes(true)) return false;
    matched = next;
  }
  return matched.at(-1) === true;
}

function matchesOne(part: string, character: string): boolean {
  if (part === '?') return character !== '/';
  if (!part.startsWith('[')) return character === part.replace(/^\\/, '');
  const isNegated = part.startsWith('[^');
  const ranges = [...part.slice(isNegated ? 2 : 1, -1).matchAll(/\\?(.)(?:-\\?(.))?/gu)];
  return ranges.some(([, low = '', high = low]) => low <= character && character <= high) !== isNegated;
}
