import { lookup } from 'node:dns/promises';
import { homedir } from 'node:os';
import { minorOf, minors } from '../../catalogue/catalogue.ts';
import type { Minor } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { secretsOfAddon } from '../../model/addon-spec.ts';
import { digestOfCluster } from '../../model/cluster-digest.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { SecretSource } from '../../model/secret-source.ts';
import { withholdVariable } from '../../process/child-environment.ts';
import { editNodes } from '../../spec/edit/edit-nodes.ts';
import type { NodeEdit } from '../../spec/edit/node-edit.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { loadCluster, type LoadOptions, type LoadResult } from '../../spec/load-cluster.ts';
import type { AddressesOf } from '../../spec/named-addresses.ts';
import { clusterFileError, formatProblems, type Problem } from '../../spec/problem.ts';
import { withoutYamlComments } from '../../spec/yaml-tokens.ts';
import { systemWords } from '../../util/system-words.ts';
import { withConfiguredUsers } from './configured-users.ts';
import { withPinnedKeys } from './lock-file.ts';
import { listNotEdited, nodeListReader, withInlinedNodes } from './node-list.ts';
import { isTemporaryKey, whyMissing } from './operator-secrets.ts';
import { readBoundedFile, readStandardInput } from './read-bounded-file.ts';
import { readControlPlaneFile } from './read-control-plane-file.ts';
import { whyUnreadable } from './readable-files.ts';

const DEFAULT_PATH = 'cluster.yaml';
/** Far above any real cluster file. kubewright rejects a larger file before it has read all of it. */
const READ_LIMIT_BYTES = 16 * 1024 * 1024;

/** Path that means standard input, as in other tools. */
const STANDARD_INPUT = '-';

/** Programs that ssh starts may need them, such as `aws ssm` as a `ProxyCommand`. */
const OF_AWS = /^AWS_/;

const NEVER = new AbortController().signal;

/** A valid cluster file, resolved. */
export interface LoadedCluster {
  readonly path: string;
  /** With the edits. */
  readonly text: string;
  readonly cluster: Cluster;
  /** The minor version of Kubernetes that the file names. */
  readonly minor: Minor;
  /** Digest of the desired state in the file. */
  readonly desired: string;
  /** Valid but unwise settings, one line each, for people. */
  readonly warnings: readonly string[];
  /** The text before and after the edits. They are not written to the file yet. */
  readonly edited?: EditedText;
  /** The cluster before the edits, if it is valid. It has the SSH settings of the machines that leave the file. */
  readonly unedited?: Cluster;
  /** Nodes that the command removes, and that the file never had. The cluster must have them. */
  readonly unlisted?: readonly string[];
  /** Nodes whose DNS name has no answer. Their addresses are stand-ins, which no plan may get. */
  readonly unanswered?: readonly string[] | undefined;
}

export interface EditedText {
  readonly before: string;
  readonly after: string;
}

export interface ClusterFileOptions extends Pick<NameOptions, 'lookUp' | 'recorded'> {
  /** Whether the secrets that the file refers to must exist. `presumed`: only the files for control planes must. */
  readonly secrets?: boolean | 'presumed';
  /** Whether the files for ssh must exist. */
  readonly isDialled?: boolean;
  /** Edits of the text, made before it is checked. */
  readonly edits?: readonly NodeEdit[];
  /** Used in place of the contents of the file, which need not exist. */
  readonly text?: string;
  /** Reads the files for control planes. By default, they come only from the workstation. */
  readonly readFile?: ReadFile | undefined;
}

/**
 * Reads and checks a complete cluster file. Opens no connection. Throws `cluster-file-missing`, or
 * `cluster-file-invalid` with every problem. Programs that start later do not get the variables
 * that contain its secrets.
 */
export async function readClusterFile(
  path: string = DEFAULT_PATH,
  signal: AbortSignal = NEVER,
  {
    secrets = false,
    isDialled = false,
    edits = [],
    text,
    readFile = readControlPlaneFile,
    lookUp,
    recorded,
  }: ClusterFileOptions = {},
): Promise<LoadedCluster> {
  const before = text ?? (await readClusterText(path, signal));
  const after = withEdits(path, before, edits);
  const options = { ...optionsFor(path), lookUp };
  const result = await loadWithNames(after, path, {
    ...options,
    needsAddresses: isDialled,
    recorded,
    readFile,
    ...(secrets !== false &&
      (secrets === 'presumed' ? { whyMissing: () => undefined } : { whyMissing, isTemporaryKey })),
    ...(isDialled && { whyUnreadable }),
  });
  if (!result.ok) throw invalid(path, { before, after }, result.problems, edits);
  withholdSecretVariables(result.cluster);
  const cluster = isDialled ? await withPinnedKeys(withConfiguredUsers(result.cluster), path) : result.cluster;
  return {
    path,
    text: after,
    cluster,
    minor: knownMinorOf(cluster.wide.kubernetesVersion),
    desired: digestOfCluster(cluster),
    warnings: formatProblems(result.warnings),
    unanswered: result.unanswered,
    ...(after !== before && { edited: { before, after }, ...uneditedOf(await loadWithNames(before, path, options)) }),
  };
}

function optionsFor(path: string): LoadOptions {
  return { minors, home: homedir(), readNodes: nodeListReader(path), addressesOf: () => undefined };
}

function withholdSecretVariables(cluster: LoadedCluster['cluster']): void {
  for (const source of secretSources(cluster))
    if (source.from === 'environment' && !OF_AWS.test(source.variable)) withholdVariable(source.variable);
}

function uneditedOf(result: LoadResult): Pick<LoadedCluster, 'unedited'> {
  return result.ok ? { unedited: result.cluster } : {};
}

/**
 * The error for a machine that a command only names, at the address of another node.
 * The user has asked for no edit of the file.
 */
function takenAddress(path: string, text: string, edits: readonly NodeEdit[]): AppError | undefined {
  for (const edit of edits) {
    if (edit.edit !== 'add' || edit.mayReplace !== true) continue;
    const { name, address } = edit.node;
    const owner = uneditedOf(loadCluster(text, path, optionsFor(path))).unedited?.nodes.find(
      (node) => node.name !== name && node.address.openFor(node.name) === address,
    );
    if (owner !== undefined)
      return new AppError('usage', `${address} is the address of node ${owner.name}, not of ${name}`, {
        changed: 'nothing',
        hint: 'correct the address',
      });
  }
  return undefined;
}

/** Says whether the file itself has the problems, or only the edits would make them. */
function invalid(
  path: string,
  { before, after }: EditedText,
  problems: readonly Problem[],
  edits: readonly NodeEdit[],
): AppError {
  if (
    after === before ||
    !loadCluster(before, path, { ...optionsFor(path), readFile: readControlPlaneFile, whyMissing: () => undefined }).ok
  )
    return clusterFileError(problems);
  const taken = takenAddress(path, before, edits);
  if (taken !== undefined) return taken;
  const details = formatProblems(problems);
  return new AppError('cluster-file-invalid', `with this change, ${path} would not be valid; it was not changed`, {
    details,
    hint: 'correct the command',
  });
}

export function secretSources({
  logins,
  uploadLogin,
  kubeVipSecrets,
  userFiles,
  caKey,
  addonSpecs = [],
}: Cluster): readonly SecretSource[] {
  return [
    ...(userFiles?.secrets.values() ?? []),
    ...(caKey === undefined ? [] : [caKey]),
    ...addonSpecs.flatMap(secretsOfAddon).map(({ source }) => source),
    ...[...logins.values()].map(({ password }) => password),
    ...(kubeVipSecrets?.values() ?? []),
    ...(uploadLogin === undefined ? [] : [uploadLogin.accessKeyId, uploadLogin.secretAccessKey]),
  ];
}

/** Throws `usage` if the requested edits do not fit the file. */
function withEdits(path: string, text: string, edits: readonly NodeEdit[]): string {
  if (edits.length === 0) return text;
  if (path === STANDARD_INPUT)
    throw new AppError('usage', 'a cluster file from standard input cannot be edited', {
      hint: 'name the file with -f FILE',
    });
  const inlined = withInlinedNodes(path, text);
  if (inlined === undefined) return edited(path, text, edits);
  const after = edited(inlined.file, inlined.text, edits);
  if (after === inlined.text) return text;
  // `reset --node` only reads the file as if it had the machine.
  if (edits.every((edit) => edit.edit === 'add' && edit.mayReplace === true)) return after;
  throw listNotEdited(path, inlined.file, edits);
}

function edited(path: string, text: string, edits: readonly NodeEdit[]): string {
  const result = editNodes(text, edits);
  if (result.ok) return result.text;
  throw new AppError('usage', `${path} cannot be edited: ${result.why}`, {
    hint: 'correct the command. If an interrupted one has already changed the file, run kubewright apply, which continues',
  });
}

export async function readClusterText(path: string, signal: AbortSignal): Promise<string> {
  const limits = { limitBytes: READ_LIMIT_BYTES, withoutComments: withoutYamlComments, signal };
  const read = await (path === STANDARD_INPUT ? readStandardInput(limits) : readBoundedFile(path, limits)).catch(
    (cause: unknown) => {
      throw isFileError(cause) ? unreadable(path, cause) : cause;
    },
  );
  if ('text' in read) return read.text;
  throw new AppError('cluster-file-invalid', `${path} is not a cluster file: ${read.refused}`, {
    hint: read.refused.includes('UTF-') ? 'save it as UTF-8' : 'name the cluster file with -f FILE',
  });
}

function unreadable(path: string, cause: NodeJS.ErrnoException): AppError {
  if (cause.code === 'ENOENT')
    return new AppError('cluster-file-missing', `cluster file ${path} does not exist`, { cause });
  return new AppError('cluster-file-missing', `cluster file ${path} cannot be read: ${systemWords(cause)}`, {
    cause,
    hint: 'name a readable file with -f FILE',
  });
}

function isFileError(cause: unknown): cause is NodeJS.ErrnoException {
  return cause instanceof Error && 'syscall' in cause;
}

function knownMinorOf(version: string): LoadedCluster['minor'] {
  const minor = minorOf(version);
  if (minor === undefined)
    throw new AppError('internal', `version ${version} passed the checks, but is not in the catalogue`);
  return minor;
}

/** Finds the IPv4 addresses of a name. With `never`, nodes with a name get stand-ins. */
export type LookUp = ((name: string) => Promise<readonly string[]>) | 'never';

export interface NameOptions {
  /** Default: the resolver of the workstation. */
  readonly lookUp?: LookUp | undefined;
  /** Whether a name without an address is an error. */
  readonly needsAddresses?: boolean;
  /** By node, for names without an answer. With `later`, these nodes get stand-ins and are listed as `unanswered`. */
  readonly recorded?: ReadonlyMap<string, string> | 'later' | undefined;
}

async function askResolver(name: string): Promise<readonly string[]> {
  const answers = await lookup(name, { family: 4, all: true }).catch(() => []);
  return answers.map(({ address }) => address);
}

/** Like `loadCluster`. If nodes have DNS names as addresses, it looks them up and loads the file again. */
async function loadWithNames(
  text: string,
  path: string,
  { lookUp = askResolver, needsAddresses = false, recorded, ...options }: LoadOptions & NameOptions,
): Promise<LoadResult & { readonly unanswered?: readonly string[] }> {
  const names = new Set<string>();
  const first = loadCluster(text, path, { ...options, addressesOf: (name) => void names.add(name) });
  if (names.size === 0 || lookUp === 'never') return first;
  const answers = await Promise.all([...names].map(async (name) => [name, [...new Set(await lookUp(name))]] as const));
  const found = new Map(answers.filter(([, addresses]) => needsAddresses || addresses.length === 1));
  const unanswered: string[] = [];
  const addressesOf: AddressesOf = (name, node) => {
    const addresses = found.get(name);
    if (addresses?.length !== 0) return addresses;
    if (recorded === 'later') return void unanswered.push(node);
    const address = recorded?.get(node);
    return address === undefined ? [] : [address];
  };
  const result = loadCluster(text, path, { ...options, addressesOf });
  return unanswered.length === 0 ? result : { ...result, unanswered };
}
