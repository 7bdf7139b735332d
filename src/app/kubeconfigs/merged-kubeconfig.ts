import { Document, isMap, isSeq, parseDocument, stringify, visit, type Node, type YAMLMap, type YAMLSeq } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import { certificateBlocks } from '../../model/pem.ts';
import { userNameOf, type KubeconfigEntries } from './kubeconfig.ts';

export interface MergeOptions {
  /** Path of the file, for errors. They never show its text, which contains keys. */
  readonly path: string;
  /** Name of the cluster's entry and context in this file. */
  readonly context: string;
  /** The current context, if another file that kubectl merges with this one names one. */
  readonly current?: string | undefined;
}

export interface MergedKubeconfig {
  readonly text: string;
  readonly currentContext: string;
  /** The file had the entries of an earlier merge, and only these have changed. */
  readonly isRenewal: boolean;
}

/**
 * The user's kubeconfig with a cluster's entries added, or replaced if an earlier merge added them. Everything else
 * stays, including comments and the current context.
 * Throws `refused` if the text is not a kubeconfig, or if an entry with one of the names belongs to something else.
 */
export function mergedKubeconfig(
  text: string,
  entries: KubeconfigEntries,
  { path, context, current }: MergeOptions,
): MergedKubeconfig {
  const { cluster, user } = entries;
  const document = readKubeconfig(text, path);
  const userName = userNameOf(context, entries);
  const [clusters, users, contexts] = ['clusters', 'users', 'contexts'].map((key) => listIn(document, key, path)) as [
    YAMLSeq,
    YAMLSeq,
    YAMLSeq,
  ];
  const foreign = foreignEntry(
    { clusters, users, contexts },
    { context, userName, serverName: cluster['tls-server-name'] ?? cluster.extensions?.[0]?.extension.endpoint ?? '' },
  );
  if (foreign !== undefined) {
    const hint = 'choose another name with --context NAME, or write a new file with --out FILE';
    throw new AppError('refused', `${path} already has ${foreign} for something else; nothing was written`, { hint });
  }
  refuseNamesake(clusters, entries, { path, context });
  const earlier = entryOf(clusters, context);
  const hadAll = ![earlier, entryOf(users, userName), entryOf(contexts, context)].includes(undefined);
  if (cluster['tls-server-name'] === undefined) dropServerName(earlier);
  const { extensions = [], ...fields } = cluster;
  const others = extensionsOf(earlier).filter((each) => !extensions.some(({ name }) => name === each?.name));
  put(document, clusters, context, {
    name: context,
    cluster: extensions.length === 0 ? fields : { ...fields, extensions: [...others, ...extensions] },
  });
  put(document, users, userName, { name: userName, user });
  put(document, contexts, context, { name: context, context: { cluster: context, user: userName } });
  const currentContext = current ?? currentContextOf(document);
  if (currentContext === undefined) document.set('current-context', nodeOf(document, context));
  return {
    text: isJson(text) ? `${JSON.stringify(document.toJS(), undefined, 2)}\n` : document.toString({ lineWidth: 0 }),
    currentContext: currentContext ?? context,
    isRenewal: hadAll && currentContext !== undefined,
  };
}

function dropServerName(entry: YAMLMap | undefined): void {
  if (entry?.hasIn(['cluster', 'tls-server-name']) === true) entry.deleteIn(['cluster', 'tls-server-name']);
}

/** kubectl reads JSON and YAML. A JSON file stays JSON for tools that read nothing else. */
function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The current context of a kubeconfig. Undefined if it has none or the text is not a kubeconfig. */
export function currentContextIn(text: string): string | undefined {
  const parsed = parseDocument(text);
  return parsed.errors.length === 0 && isMap(parsed.contents) ? currentContextOf(parsed) : undefined;
}

function currentContextOf(document: Document): string | undefined {
  const current = document.get('current-context');
  return typeof current === 'string' && current !== '' ? current : undefined;
}

/** A cluster with the same name and another CA is another cluster. kubewright must not delete its keys. */
function refuseNamesake(clusters: YAMLSeq, entries: KubeconfigEntries, { path, context }: MergeOptions): void {
  const key = 'certificate-authority-data';
  const there = entryOf(clusters, context);
  if (there === undefined || isSameCluster(String(there.getIn(['cluster', key])), entries.cluster[key])) return;
  const gone =
    `kubectl config delete-context ${context}, ` +
    `delete-cluster ${context} and delete-user ${userNameOf(context, entries)}`;
  throw new AppError(
    'refused',
    `${path} already has another cluster ${context}, with another CA; nothing was written`,
    {
      hint: `choose another name with --context NAME. If the other cluster no longer exists, delete its entries: ${gone}`,
    },
  );
}

/**
 * A rotation adds a CA, and later removes the old one. Only the first certificate counts,
 * because the others may be issuers that several clusters of a company share.
 */
function isSameCluster(oldData: string, newData: string): boolean {
  const [before = [], now = []] = [oldData, newData].map((data) =>
    certificateBlocks(Buffer.from(data, 'base64').toString('utf8')),
  );
  return oldData === newData || now.includes(before[0] ?? '') || before.includes(now[0] ?? '');
}

function readKubeconfig(text: string, path: string): Document {
  const parsed = parseDocument(text);
  const isEmpty = parsed.errors.length === 0 && parsed.contents === null;
  if (isEmpty) return new Document({ apiVersion: 'v1', kind: 'Config' });
  const kind = isMap(parsed.contents) ? parsed.get('kind') : undefined;
  // kubectl also accepts a file without a kind.
  if (parsed.errors.length === 0 && isMap(parsed.contents) && (kind === undefined || kind === 'Config')) return parsed;
  throw new AppError('refused', `${path} is not a kubeconfig; nothing was written`, {
    hint: 'correct the file, or write a new one with --out FILE',
  });
}

/** The list under a key. Created if it is missing. */
function listIn(document: Document, key: string, path: string): YAMLSeq {
  const found: unknown = document.get(key);
  if (isSeq(found)) return found;
  if (found !== undefined && found !== null)
    throw new AppError('refused', `${key} in ${path} is not a list; nothing was written`, { hint: 'correct the file' });
  const made = document.createNode([]);
  document.set(key, made);
  return made;
}

interface Names {
  readonly context: string;
  readonly userName: string;
  /** Identifies entries of earlier merges, because no other tool names a cluster's endpoint like this. */
  readonly serverName: string;
}

/** An entry that uses one of these names, but was not added by a merge for this cluster. */
function foreignEntry(
  { clusters, users, contexts }: Readonly<Record<'clusters' | 'users' | 'contexts', YAMLSeq>>,
  { context, userName, serverName }: Names,
): string | undefined {
  const cluster = entryOf(clusters, context);
  const isOurs =
    cluster?.getIn(['cluster', 'tls-server-name']) === serverName ||
    extensionsOf(cluster).some((each) => each?.extension?.endpoint === serverName);
  if (cluster !== undefined && !isOurs) return `cluster ${context}`;
  if (!isOurs && entryOf(users, userName) !== undefined) return `user ${userName}`;
  const taken = entryOf(contexts, context);
  const isOurContext =
    taken?.getIn(['context', 'cluster']) === context && taken.getIn(['context', 'user']) === userName;
  return taken !== undefined && !(isOurs && isOurContext) ? `context ${context}` : undefined;
}

type Extension = { readonly name?: unknown; readonly extension?: { readonly endpoint?: unknown } | null } | null;

function extensionsOf(cluster: YAMLMap | undefined): readonly Extension[] {
  const list: unknown = cluster?.getIn(['cluster', 'extensions']);
  return isSeq(list) ? (list.toJSON() as readonly Extension[]) : [];
}

function entryOf(list: YAMLSeq, name: string): YAMLMap | undefined {
  return list.items.filter((item) => isMap(item)).find((item) => item.get('name') === name);
}

/** Replaces the entry with this name, or adds it. A context keeps fields that the user added, such as its namespace. */
function put(document: Document, list: YAMLSeq, name: string, entry: Readonly<Record<string, unknown>>): void {
  const found = entryOf(list, name);
  if (found === undefined) list.add(nodeOf(document, entry));
  else
    for (const [key, value] of Object.entries(entry))
      if (key !== 'name') putFields(document, found, key, value as Readonly<Record<string, string>>);
}

function putFields(document: Document, entry: YAMLMap, key: string, fields: Readonly<Record<string, string>>): void {
  const inner: unknown = entry.get(key);
  if (!isMap(inner)) return entry.set(key, nodeOf(document, fields));
  for (const [field, value] of Object.entries(fields))
    if (inner.get(field) !== value) inner.set(field, nodeOf(document, value));
}

/**
 * Quotes text that YAML 1.1, which kubectl reads, would take for another type, such as a context `on`.
 * Text by others stays as it is.
 */
function nodeOf(document: Document, value: unknown): Node {
  const node = document.createNode(value) as Node;
  visit(node, {
    Scalar: (_key, scalar) => {
      if (stringify(scalar.value, { compat: 'yaml-1.1', lineWidth: 0 }).startsWith('"')) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return node;
}
