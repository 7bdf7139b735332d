import { systemOf, type Cluster } from '../../model/cluster.ts';
import type { NodeSystem, TrustedCa, UserFile } from '../../model/node-system.ts';
import { NodeScoped } from '../../model/scope.ts';
import type { SecretSource } from '../../model/secret-source.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { sourceOf } from '../resolve-registries.ts';
import type { ClusterFile, NodeEntry } from '../schema.ts';
import { secretIn } from '../shown-value.ts';
import type { WrittenFile } from '../system-schema.ts';
import { unchanged, type ReadFile } from './read-files.ts';
import { readCas } from './trusted-cas.ts';

interface Workstation {
  readonly absolute: (path: string) => string;
  readonly readFile?: ReadFile;
  readonly whyMissing?: (source: SecretSource, form: 'any text') => string | undefined;
}

interface Found extends Workstation {
  readonly secrets: Map<string, SecretSource>;
  readonly originals: Map<string, string>;
  readonly findings: SpecFinding[];
}

/**
 * Gives the nodes their `os.files` and `os.trustedCAs`. For each path, the node precedes its pool, and that the cluster.
 * There are findings only with `whyMissing`, so that a missing text blocks no command that works without it.
 */
export function withUserFiles(
  cluster: Cluster,
  { spec }: ClusterFile,
  workstation: Workstation,
): { readonly cluster: Cluster; readonly findings: readonly SpecFinding[] } {
  const found: Found = { ...workstation, secrets: new Map(), originals: new Map(), findings: [] };
  const filesOf = ({ os }: Pick<NodeEntry, 'os'>, level: string, under: DocumentPath): readonly UserFile[] =>
    Object.entries(os?.files ?? {}).map(([path, written]) => ({
      path,
      ...(written.mode !== undefined && { mode: written.mode.slice(-3) }),
      ...(written.owner !== undefined && { owner: written.owner }),
      content: contentOf(found, written, `${path} of ${level}`, ['spec', ...under, 'os', 'files', path]),
      ...(written.restart !== undefined && { restart: written.restart }),
    }));
  const levelOf = (entry: Pick<NodeEntry, 'os'>, level: string, under: DocumentPath) => ({
    files: filesOf(entry, level, under),
    cas: (entry.os?.trustedCAs ?? []).flatMap((source, index) =>
      casOf(found, source, ['spec', ...under, 'os', 'trustedCAs', index]),
    ),
  });
  const shared = levelOf(spec, 'all nodes', []);
  const ofPools = new Map(
    Object.entries(spec.pools).map(([name, pool]) => [name, levelOf(pool, `the pool ${name}`, ['pools', name])]),
  );
  const ofNodes = new Map(spec.nodes.map((node, index) => [node.name, levelOf(node, node.name, ['nodes', index])]));
  const nodes = cluster.nodes.map((node) => {
    const levels = [shared, ofPools.get(node.pool ?? ''), ofNodes.get(node.name)].filter((each) => each !== undefined);
    const files = lastOfEach(
      levels.flatMap((level) => level.files),
      ({ path }) => path,
    );
    const cas = levels.flatMap((level) => level.cas);
    if (files.length + cas.length === 0) return node;
    const trustedCAs = cas.every((ca) => ca !== 'unread') ? lastOfEach(cas, ({ id }) => id) : 'unread';
    const system: NodeSystem = {
      ...systemOf(node),
      ...(files.length > 0 && { files }),
      ...(cas.length > 0 && { trustedCAs }),
    };
    return { ...node, system: new NodeScoped(node.name, system) };
  });
  const { secrets, originals, findings } = found;
  return {
    cluster: { ...cluster, nodes, ...(secrets.size + originals.size > 0 && { userFiles: { secrets, originals } }) },
    findings: workstation.whyMissing === undefined ? [] : findings,
  };
}

function lastOfEach<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const byKey = new Map(items.map((item) => [keyOf(item), item]));
  return [...byKey.values()].sort((a, b) => compareStrings(keyOf(a), keyOf(b)));
}

function casOf(found: Found, written: string, path: DocumentPath): readonly (TrustedCa | 'unread')[] {
  const source = found.absolute(written);
  const read = readCas(source, found.readFile);
  if ('code' in read) {
    found.findings.push({ ...read, path });
    return ['unread'];
  }
  found.originals.set(source, read.text);
  return read.cas;
}

function contentOf(
  found: Found,
  { content = '', source, secret }: WrittenFile,
  key: string,
  place: DocumentPath,
): UserFile['content'] {
  if (source !== undefined) return readSource(found, found.absolute(source), key, [...place, 'source']);
  if (secret === undefined) return { text: content };
  const from = sourceOf(secret, found.absolute);
  const why = found.whyMissing?.(from, 'any text');
  if (why !== undefined)
    found.findings.push({
      code: 'secret-missing',
      path: [...place, 'secret'],
      message: `the text for ${key} is missing: ${why}`,
    });
  found.secrets.set(key, from);
  return { secret: key };
}

function readSource(found: Found, source: string, key: string, path: DocumentPath): UserFile['content'] {
  const read = unchanged(found.readFile?.(source) ?? { why: 'this command reads no files' });
  if ('why' in read)
    found.findings.push({
      code: 'file-missing',
      path,
      message: `${source} cannot be read: ${read.why}`,
      why: 'nodes get its text',
      fix: 'a path from the folder of the cluster file',
    });
  else if (secretIn(read.text) === undefined) {
    found.originals.set(source, read.text);
    return { text: read.text };
  } else
    found.findings.push({
      code: 'secret-written',
      path,
      message: `${source} contains a credential`,
      why: 'plans show the text of a source',
      fix: 'write secret: { fromFile: PATH } instead of source',
    });
  // Commands that go on without the text know as little of it as of a secret.
  found.secrets.set(key, { from: 'file', path: source });
  return { secret: key };
}
