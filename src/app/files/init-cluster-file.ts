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
import type { HostTarget } from '../../hosts/host.ts';
import { standInAddress, isIPv4Address } from '../../model/ranges.ts';

/** Choices of the user. Missing ones have defaults. */
export interface InitRequest {
  readonly name: string;
  /** `[NAME=]ADDRESS[@HOST]`, or `[NAME=]@HOST` for a machine to ask. Nodes without a name are numbered: cp-1, cp-2. */
  readonly controlPlanes: readonly string[];
  readonly workers: readonly string[];
  readonly user: string;
  readonly identityFile?: string | undefined;
  readonly jump?: string | undefined;
  readonly kubernetesVersion: string;
  readonly podCIDR?: string | undefined;
  readonly serviceCIDR?: string | undefined;
}

/** What machines have said about themselves, by node, with the host keys that were accepted. */
export interface AskedMachines {
  readonly nodes: ReadonlyMap<string, Pick<Node, 'address' | 'hostKey'>>;
  readonly jumpHostKeys: Readonly<Record<string, string>>;
}

export interface NewClusterFile {
  /** Machines without an address. If there are any, the text is only a draft: call again with their answers. */
  readonly toAsk: readonly HostTarget[];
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
export function newClusterFile(request: InitRequest, asked?: AskedMachines): NewClusterFile {
  const isExample = request.controlPlanes.length === 0 && request.workers.length === 0;
  const { controlPlanes, workers } = isExample ? EXAMPLE : request;
  const given = [...nodesOf(controlPlanes, 'control-plane'), ...nodesOf(workers, 'worker')];
  checkHosts(given);
  const nodes = given.map((node) => ({ ...node, ...asked?.nodes.get(node.name) }));
  const isOpen = ({ address, host }: Node): boolean => address === '' && host !== undefined;
  const text = clusterFileTemplate({
    name: request.name,
    kubernetesVersion: request.kubernetesVersion,
    podCIDR: request.podCIDR ?? DEFAULT_RANGES.podCIDR,
    serviceCIDR: request.serviceCIDR ?? DEFAULT_RANGES.serviceCIDR,
    user: request.user,
    identityFile: request.identityFile,
    jump: request.jump,
    jumpHostKeys: asked?.jumpHostKeys,
    isExample,
    nodes: nodes.map((node, index) => (isOpen(node) ? { ...node, address: standInAddress(index) } : node)),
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
  const toAsk = nodes.filter(isOpen).map(({ name, host = '' }) => ({ ...checked.cluster.ssh, name, address: host }));
  return { text, isExample, toAsk, warnings: [...example, ...checked.warnings.flatMap(formatProblem)] };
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

/** A cluster file may have one host with several ports, but these flags have no ports. */
function checkHosts(nodes: readonly Node[]): void {
  const seen = new Map<string, Node>();
  for (const node of nodes) {
    const { name, address, host } = node;
    if (host !== undefined && /^\d+\.[\d.]*$/.test(host) && !isIPv4Address(host))
      throw new AppError('usage', `the SSH host ${host} of ${name} is not an IPv4 address`, {
        hint: 'write four numbers from 0 to 255, or a name',
      });
    const target = (host ?? address).toLowerCase();
    const other = seen.get(target);
    // The check of the file reports equal addresses.
    if (other !== undefined && (host ?? other.host) !== undefined)
      throw new AppError('usage', `${other.name} and ${name} have the same SSH host ${JSON.stringify(target)}`, {
        hint: 'name each machine once. If only their ports differ, give each a Host in your ssh configuration',
      });
    seen.set(target, node);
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
  return nodes.map(({ name, address }) => ({ name: name ?? nextName(), ...addressesOf(address), role }));
}

/** A name by itself is one for ssh, which may be an alias or lead to a public address. */
function addressesOf(word: string): Pick<Node, 'address' | 'host'> {
  const [, address, host] = /^([^@]*)@(.*)$/.exec(word) ?? [];
  if (address === undefined || host === undefined)
    return /^[^:]*[a-z][^:]*$/i.test(word) ? { address: '', host: word } : { address: word };
  if (/^[\d.]*$/.test(address)) return { address, host };
  throw new AppError('usage', `${JSON.stringify(word)} has no IPv4 address before the @`, {
    hint: 'write ADDRESS@HOST, or @HOST to ask the machine. Set the SSH user with --user',
  });
}
