import { homedir } from 'node:os';
import { minorsForNewClusters } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Role } from '../../model/cluster.ts';
import { clusterFileTemplate, type ClusterFileChoices } from '../../spec/cluster-file-template.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { formatProblem, isError } from '../../spec/problem.ts';
import { DEFAULT_RANGES } from '../../spec/network-schema.ts';
import { isFolder, notWritten } from './not-written.ts';
import { READABLE_MODE, writeWhole } from './write-whole.ts';

/** Choices of the user. Missing ones have defaults. */
export interface InitRequest {
  readonly name: string;
  /** `NAME=ADDRESS`, or only an address. Nodes without a name are numbered: cp-1, cp-2. */
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
  readonly user: string;
  readonly identityFile?: string | undefined;
  readonly kubernetesVersion: string;
  readonly podCIDR?: string | undefined;
  readonly serviceCIDR?: string | undefined;
}

export interface NewClusterFile {
  readonly text: string;
  /** Whether the nodes are only examples. The user must replace them before using the file. */
  readonly isExample: boolean;
  /** Unwise settings and things left to do, one line each. */
  readonly warnings: readonly string[];
}

/** Examples from a range for private networks. The user must replace them. */
const EXAMPLE = { controlPlanes: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], workers: ['10.0.0.21'] };

type Node = ClusterFileChoices['nodes'][number];

/** The text of a cluster file, checked as `plan` checks it. Throws `usage` with every problem of the choices. */
export function newClusterFile(request: InitRequest): NewClusterFile {
  const isExample = request.controlPlanes.length === 0 && request.workers.length === 0;
  const { controlPlanes, workers } = isExample ? EXAMPLE : request;
  const text = clusterFileTemplate({
    name: request.name,
    kubernetesVersion: request.kubernetesVersion,
    podCIDR: request.podCIDR ?? DEFAULT_RANGES.podCIDR,
    serviceCIDR: request.serviceCIDR ?? DEFAULT_RANGES.serviceCIDR,
    user: request.user,
    identityFile: request.identityFile,
    nodes: [...nodesOf(controlPlanes, 'control-plane'), ...nodesOf(workers, 'worker')],
  });
  const checked = loadCluster(text, 'the new file', { minors: minorsForNewClusters, home: homedir() });
  if (!checked.ok) {
    const details = checked.problems
      .filter(isError)
      .flatMap(({ message, why, fix }) => [message, `  why: ${why}`, `  fix: ${fix}`]);
    throw new AppError('usage', 'these flags do not make a valid cluster file', {
      hint: 'see kubewright init --help',
      details,
    });
  }
  const example = isExample
    ? ['the nodes are examples. Replace them with your own machines, or name yours with --control-plane and --worker']
    : [];
  return { text, isExample, warnings: [...example, ...checked.warnings.flatMap(formatProblem)] };
}

/** Writes the file. Throws `refused` if it exists and `force` is false, and `local-file` for other failures. */
export async function writeClusterFile(
  path: string,
  text: string,
  { force }: { readonly force: boolean },
): Promise<void> {
  try {
    await writeWhole(path, text, { mode: READABLE_MODE, replace: force, keeps: 'owner and mode' });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EEXIST' && !isFolder(path))
      throw new AppError('refused', `${path} already exists`, {
        hint: 'name another file with --out FILE, or replace it with --force',
        cause,
      });
    throw notWritten('the cluster file', path, cause);
  }
}

function nodesOf(words: readonly string[], role: Role): readonly Node[] {
  const nodes = words.map((word): { readonly name?: string; readonly address: string } => {
    const [, name, address] = /^([^=]*)=(.*)$/.exec(word) ?? [];
    return name === undefined || address === undefined ? { address: word } : { name, address };
  });
  const taken = new Set(nodes.map(({ name }) => name));
  const prefix = role === 'worker' ? 'w' : 'cp';
  let number = 0;
  const nextName = (): string => {
    do number += 1;
    while (taken.has(`${prefix}-${number}`));
    return `${prefix}-${number}`;
  };
  return nodes.map(({ name, address }) => ({ name: name ?? nextName(), address, role }));
}
