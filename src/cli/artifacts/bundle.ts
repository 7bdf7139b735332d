import type { ArtifactBundleJson } from '../../contract/artifact-bundle.ts';
import { AppError } from '../../errors/app-error.ts';
import { count } from '../../util/count.ts';
import type { CliContext } from '../context.ts';
import type { CommonFlags, FileFlag } from '../flags/flags.ts';
import { megabytes } from '../../util/megabytes.ts';
import { answer, progressOn } from '../terminal.ts';
import type { ArchFlag } from './arch-flag.ts';

export interface BundleFlags extends CommonFlags, FileFlag, ArchFlag {
  readonly out: string;
  readonly kubernetes?: string;
  readonly source?: 'go' | 'upstream';
  readonly link?: boolean;
  readonly compress: boolean;
  readonly packages: boolean;
}

export async function bundle(
  this: CliContext,
  { out, file, kubernetes, source, arch, link = false, compress, packages }: BundleFlags,
): Promise<void> {
  if (file !== undefined && kubernetes !== undefined)
    throw new AppError(
      'usage',
      '--file and --kubernetes cannot be used together: the cluster file has its own Kubernetes version',
    );
  const { bundleArtifacts } = await this.verbs.artifacts();
  const onProgress = progressOn(this.terminal);
  const choice = {
    directory: out,
    file,
    kubernetes,
    source,
    architectures: arch,
    isLinked: link,
    isCompressed: compress && !link,
    withPackages: packages,
  };
  answer(this.terminal, await bundleArtifacts(choice, { signal: this.interruption.signal, onProgress }), renderBundle);
}

function renderBundle({
  directory,
  kubernetes,
  architecture,
  source,
  artifacts,
  otherArchitectures = [],
  sizeBytes,
  compressedBytes,
}: ArtifactBundleJson): string {
  const all = [architecture, ...otherArchitectures.map((other) => other.architecture)].join(' and ');
  return [
    `${directory}: ${count(artifacts.length, 'artifact')} for Kubernetes ${kubernetes} on ${all} from source ${source}, ${megabytes(compressedBytes ?? sizeBytes)}`,
    'next:',
    `  kubewright apply --source bundle:${directory}`,
    '',
  ].join('\n');
}
