import { chmod, mkdir, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';
import { megabytes } from '../../util/megabytes.ts';
import type { PollClock } from '../../util/poll.ts';
import { sha256 } from '../../util/sha256.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import {
  artifactFileName,
  isBinaryName,
  moreCniArtifacts,
  type ArtifactName,
  type ImageArchiveName,
  type ImageRecord,
} from '../artifact.ts';
import type { BuildUnit, UnitMaking } from '../build-unit.ts';
import { archiveNames, imageNamesIn } from '../image-definitions.ts';
import { fetchFile, type Fetching } from './fetch-file.ts';
import { publishedFiles, publishedHelm, type PublishedFile } from './published-file.ts';
import { pullImages, type ImagePull } from './pull-images.ts';
import { publicSites } from './sites.ts';
import { withDownloads } from './unfinished-downloads.ts';

const PROGRAM_MODE = 0o755;

/** Where published files come from, and how they are verified. */
export interface UpstreamPlace extends Pick<Fetching, 'sites' | 'trust'> {
  /** The cache. */
  readonly root: string;
  readonly clock?: PollClock | undefined;
}

/** The units of a release that are downloaded from upstream, in the order in which machines need them. */
export function upstreamUnits(release: Release, architecture: Architecture, from: UpstreamPlace): readonly BuildUnit[] {
  const files = publishedFiles(release, architecture, publicSites).map((file) =>
    fileUnit(withMorePrograms(file), from),
  );
  const archives = archiveNames.map((name) => imagesUnit(name, release, from));
  return [...files, ...archives, fileUnit(publishedHelm(release.versions.helm, { os: 'linux', architecture }), from)];
}

/** Nodes that download their programs get these from the workstation, like Helm. */
function withMorePrograms(file: PublishedFile): PublishedFile {
  if (file.programs['cni-bridge'] === undefined) return file;
  const more = Object.fromEntries(moreCniArtifacts.map((name) => [name, artifactFileName(name)]));
  return { ...file, programs: { ...file.programs, ...more } };
}

/** A published file is the same on every mirror, so the recipe contains the publisher's URL. */
export function fileUnit(file: PublishedFile, from: UpstreamPlace): BuildUnit {
  const outputs = Object.keys(file.programs) as ArtifactName[];
  const group = `upstream-${basename(file.url)}`;
  return {
    group,
    outputs,
    inputs: [],
    tools: [],
    recipe: (name) => ({
      source: 'upstream',
      url: file.url,
      member: isBinaryName(name) ? file.programs[name] : undefined,
    }),
    make: (making) =>
      withDownloads(from.root, `${group}-${making.architecture}`, (directory) =>
        makePrograms(file, join(directory, sha256(file.url)), from, making),
      ),
  };
}

function fetchingFor({ sites, trust, clock }: UpstreamPlace, { signal, onProgress }: UnitMaking): Fetching {
  return {
    sites,
    trust,
    asking: { signal, clock, onRetry: (words) => onProgress('waiting', words) },
    onUnproven: (name) =>
      onProgress(
        'unproven',
        `${name} has no known digest and no valid signature. Only TLS to its publisher protects it`,
      ),
  };
}

function progressWords(what: string, bytes: number, totalBytes: number | undefined): string {
  return `${what}, ${megabytes(bytes)}${totalBytes === undefined ? '' : ` of ${megabytes(totalBytes)}`}`;
}

async function makePrograms(file: PublishedFile, path: string, from: UpstreamPlace, making: UnitMaking): Promise<void> {
  const { outputs, scratch, signal, onProgress } = making;
  const fetching = fetchingFor(from, making);
  const onBytes = (bytes: number, totalBytes: number | undefined): void =>
    onProgress('downloading', progressWords(file.url, bytes, totalBytes));
  onProgress('downloading', file.url);
  await fetchFile(file, path, { ...fetching, asking: { ...fetching.asking, onBytes } });
  const unpacked = join(scratch, 'unpacked');
  await mkdir(unpacked);
  if (file.url.endsWith('.zip')) await runProgram('unzip', ['-q', path, '-d', unpacked], { signal });
  else if (file.isArchive) await runProgram('tar', ['-xzf', path, '-C', unpacked, '--no-same-owner'], { signal });
  for (const [name, output] of outputs) {
    const member = isBinaryName(name) ? file.programs[name] : undefined;
    if (member === undefined) throw new Error(`${file.url} has no ${name}`);
    await rename(file.isArchive ? join(unpacked, member) : path, output).catch((cause: unknown) => {
      throw new AppError('artifact-failed', `${file.url} holds no ${member}`, { cause });
    });
    await chmod(output, PROGRAM_MODE);
  }
}

function imagesUnit(name: ImageArchiveName, release: Release, from: UpstreamPlace): BuildUnit {
  const images = imageNamesIn(name, release);
  return {
    group: `upstream-${name}`,
    outputs: [name],
    inputs: [],
    tools: [],
    recipe: () => ({ source: 'upstream', images }),
    make: (making) =>
      withDownloads(from.root, `upstream-${name}-${making.architecture}`, async (parts) => {
        const { architecture, outputs, onProgress } = making;
        const onImage: ImagePull['onImage'] = (...progress) => onProgress('downloading', progressWords(...progress));
        const records = new Map<ArtifactName, readonly ImageRecord[]>();
        for (const [archive, output] of outputs)
          records.set(
            archive,
            await pullImages({ ...fetchingFor(from, making), names: images, architecture, output, parts, onImage }),
          );
        return records;
      }),
  };
}
