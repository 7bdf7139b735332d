import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  architectureNamed,
  architectures,
  type Architecture,
  type ByArchitecture,
} from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { INDEX_FILE, parseIndex, readIndex, type BundleIndex } from './bundle-index.ts';
import { checkIndex, type BundleUse } from './read-bundle.ts';

/**
 * The artifacts of a bundle for one architecture. The first part is in the bundle's folder.
 * Each other part is a complete bundle in a subfolder named after its architecture.
 */
export interface BundlePart {
  readonly architecture: Architecture;
  readonly directory: string;
  readonly index: BundleIndex;
}

export type BundleParts = readonly [BundlePart, ...BundlePart[]];

/** Throws `bundle-unfit` if a part does not fit the cluster or the first part. Does not read the files. */
export async function readParts(directory: string, use: BundleUse): Promise<BundleParts> {
  const first = await readPart(directory, use);
  const others: BundlePart[] = [];
  for (const architecture of architectures.filter((each) => each !== first.architecture)) {
    const folder = join(directory, architecture);
    if ((await stat(join(folder, INDEX_FILE)).catch(allowMissing)) === undefined) continue;
    const part = await readPart(folder, use);
    const difference =
      part.architecture === architecture ? differenceOf(part.index, first.index) : `it is for ${part.architecture}`;
    if (difference !== undefined)
      throw new AppError('bundle-unfit', `${folder} does not belong to the bundle in ${directory}: ${difference}`, {
        hint: remake([first.architecture, architecture], directory),
      });
    others.push(part);
  }
  return [first, ...others];
}

/** The folders for the wanted architectures, and for those that the bundle already has. Those keep their places. */
export async function partFolders(directory: string, wanted: readonly Architecture[]): Promise<ByArchitecture<string>> {
  // `writeBundle` reports folders that cannot be read.
  const texts = await Promise.all(
    ['.', ...architectures].map((folder) => readFile(join(directory, folder, INDEX_FILE), 'utf8').catch(() => '')),
  );
  const [first, ...others] = texts.map((text) => architectureNamed(parseIndex(text)?.architecture ?? ''));
  const all = new Set(
    [first, ...wanted.filter((each) => !others.includes(each)), ...wanted, ...others].filter(
      (each) => each !== undefined,
    ),
  );
  return new Map(
    [...all].map((architecture, place) => [architecture, place === 0 ? directory : join(directory, architecture)]),
  );
}

/** Throws `bundle-unfit` if the bundle has nothing for this architecture. */
export function partFor(parts: BundleParts, wanted: Architecture): BundlePart {
  const found = parts.find(({ architecture }) => architecture === wanted);
  if (found !== undefined) return found;
  const [{ directory }] = parts;
  const present = parts.map(({ architecture }) => architecture);
  throw new AppError(
    'bundle-unfit',
    `the bundle in ${directory} is for ${present.join(' and ')}, but the cluster needs ${wanted}`,
    {
      hint: remake([...present, wanted], directory),
    },
  );
}

async function readPart(directory: string, use: BundleUse): Promise<BundlePart> {
  const index = await readIndex(directory);
  checkIndex(directory, index, use);
  const architecture = architectureNamed(index.architecture);
  if (architecture !== undefined) return { architecture, directory, index };
  throw new AppError(
    'bundle-unfit',
    `the bundle in ${directory} is for ${index.architecture}, which this version of kubewright does not support`,
  );
}

/** All nodes must get the same versions, and images with the same names. */
function differenceOf(part: BundleIndex, first: BundleIndex): string | undefined {
  if (part.source !== first.source) return `it is from source ${part.source}`;
  const versions = new Map(first.artifacts.map(({ name, version }) => [name, version]));
  const other = part.artifacts.find(({ name, version }) => (versions.get(name) ?? version) !== version);
  return other && `it has ${other.name} ${other.version}`;
}

const remake = (wanted: readonly Architecture[], directory: string): string =>
  `complete it with: kubewright artifacts bundle --arch ${wanted.join(',')} -o ${directory}`;
