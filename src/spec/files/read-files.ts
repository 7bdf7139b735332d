import { scryptSync } from 'node:crypto';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { isMap, isNode, isPair, visit, type Document, type Scalar } from 'yaml';
import { clusterScoped } from '../../model/cluster-scoped.ts';
import {
  FILE_FLAGS,
  FILE_FOLDERS,
  controlPlaneFileKeys,
  withoutVersion,
  type ControlPlaneFile,
  type ControlPlaneFileKey,
  type FileOrigin,
  type FileSources,
} from '../../model/control-plane-files.ts';
import { sha256 } from '../../util/sha256.ts';
import type { SpecFinding } from '../problem.ts';
import { isUsablePath } from '../value-forms.ts';
import { OF_EVERY_API_SERVER, REFERENCES, formOfKey, type FileForm } from './file-forms.ts';
import { SCHEDULER_KUBECONFIG, judgeContent, type Flaw } from './judge-content.ts';
import { lineFinder } from '../../util/line-finder.ts';
import { readKubernetesYaml, type KubernetesDocument } from '../kubernetes-yaml/kubernetes-yaml.ts';

interface FileText {
  readonly text: string;
  /** It looks as if it contains a credential. */
  readonly isSecret: boolean;
  /** The text differs from the file after a `#`, where that has bytes of another encoding. */
  readonly whyChanged?: string;
}

/**
 * Reads a file of the workstation. `key` names it in the cluster file, and is absent if only another file refers to it.
 */
export type ReadFile = (path: string, key?: ControlPlaneFileKey) => FileText | { readonly why: string };

/** For a file of unknown format, in which a `#` may start no comment. */
export function unchanged(read: ReturnType<ReadFile>): ReturnType<ReadFile> {
  return 'text' in read && read.whyChanged !== undefined ? { why: read.whyChanged } : read;
}

interface FilesRequest {
  readonly cluster: string;
  readonly named: Readonly<Partial<Record<ControlPlaneFileKey, string | { readonly content: string } | undefined>>>;
  readonly absolute: (path: string) => string;
  readonly read: ReadFile;
}

interface ReadFiles {
  /** A file comes after those that it refers to. */
  readonly files: readonly ControlPlaneFile[];
  readonly sources: FileSources;
  readonly findings: readonly SpecFinding[];
}

/** Fields of kubeconfigs and of the scheduler's extenders. */
const CREDENTIAL = /\b(token|password|client-key-data|client-secret|keyData)["']?\s*:/;
/** Templates often end with it. Kubernetes reads only the first document. */
const LAST_SEPARATOR = /\n---\s*$/;
/** The reader has applied its own limit. */
const ANY_ALIASES = { maxAliasCount: -1 };
const DIGEST_DIGITS = 16;
const LONGEST_STEM = 40;

/**
 * Reads the files that the cluster file names, and those that they refer to.
 * It gives each its path on control planes, and writes that path into the references.
 */
export function readFiles({ cluster, named, absolute, read }: FilesRequest): ReadFiles {
  const found: Found = {
    cluster,
    read,
    files: new Map(),
    secrets: new Map(),
    originals: new Map(),
    origins: new Map(),
    findings: [],
  };
  for (const key of controlPlaneFileKeys) {
    const entry = named[key];
    if (entry === undefined) continue;
    const place =
      typeof entry === 'string' ? { source: absolute(entry) } : { source: absolute(key), inline: entry.content };
    addFile(found, { key, ...place, form: formOfKey(key), isNamed: true });
  }
  return {
    files: [...found.files.values()],
    sources: { secrets: found.secrets, originals: found.originals, origins: found.origins },
    findings: found.findings,
  };
}

interface Found extends Pick<FilesRequest, 'cluster' | 'read'> {
  readonly files: Map<string, ControlPlaneFile>;
  readonly secrets: Map<string, string>;
  readonly originals: Map<string, string>;
  readonly origins: Map<string, FileOrigin>;
  readonly findings: SpecFinding[];
}

interface Wanted {
  /** The key that leads to the file, itself or through other files. */
  readonly key: ControlPlaneFileKey;
  readonly source: string;
  /** The text, if it is in the cluster file. `source` is then only a name in the folder of that file. */
  readonly inline?: string;
  readonly form: FileForm;
  readonly isNamed: boolean;
}

function report(
  { findings }: Found,
  { key, source, inline }: Wanted,
  { code, says, fix }: Omit<Flaw, 'at'>,
  line?: number,
): undefined {
  const name = inline === undefined ? source : `${key}.content`;
  findings.push({
    code,
    path: ['spec', 'controlPlane', 'files', key],
    message: `${name}${line === undefined ? '' : `:${line}`} ${says}`,
    ...(fix !== undefined && { fix }),
  });
  return undefined;
}

/** Returns the path on control planes. The forms that a file can refer to never lead back to its own, so this ends. */
function addFile(found: Found, wanted: Wanted): string | undefined {
  const { form } = wanted;
  const read = textOf(found, wanted);
  if (read === undefined) return undefined;
  if (form === 'certificates' && !read.text.includes('-----BEGIN CERTIFICATE-----'))
    return report(found, wanted, { code: 'file-content-invalid', says: 'contains no certificate in PEM format' });
  const text = form === 'certificates' || form === 'secret' ? read.text : rewritten(found, wanted, read.text);
  // The URL of a webhook may itself be a secret.
  return text && keep(found, wanted, { text, isSecret: read.isSecret || form === 'secret' || form === 'kubeconfig' });
}

function textOf(found: Found, wanted: Wanted): FileText | undefined {
  const { source, inline } = wanted;
  if (inline !== undefined) {
    if (!CREDENTIAL.test(inline)) return { text: inline, isSecret: false };
    return report(found, wanted, {
      code: 'secret-written',
      says: 'contains a credential',
      fix: 'move the text into a file, and write its path',
    });
  }
  const decoded = found.read(source, wanted.isNamed ? wanted.key : undefined);
  const read = wanted.form === 'secret' ? unchanged(decoded) : decoded;
  if ('why' in read) return report(found, wanted, { code: 'file-missing', says: `cannot be read: ${read.why}` });
  found.originals.set(source, read.text);
  return read;
}

function keep(found: Found, wanted: Wanted, { text, isSecret }: FileText): string {
  const { key, form, isNamed } = wanted;
  const { component } = FILE_FLAGS[key];
  const version = isSecret
    ? `${slowDigest(text, found.cluster)}.secret`
    : `${sha256(text).slice(0, DIGEST_DIGITS)}.${form === 'certificates' ? 'crt' : 'yaml'}`;
  const path = `${FILE_FOLDERS[component]}/${stemOf(wanted)}-${version}`;
  found.origins.set(path, { key, ...(wanted.inline === undefined && { source: wanted.source }) });
  if (isSecret) found.secrets.set(path, text);
  if (isNamed || !found.files.has(path))
    found.files.set(path, {
      component,
      ...(isNamed && { key }),
      path: clusterScoped(path),
      ...(!isSecret && { text }),
    });
  return path;
}

/** Plans and the API show the name. A quick digest would let their readers guess a short password. */
const slowDigest = (text: string, cluster: string): string =>
  scryptSync(text, `kubewright ${cluster}`, DIGEST_DIGITS / 2).toString('hex');

function stemOf({ key, source, isNamed }: Wanted): string {
  const name = isNamed ? key.replaceAll(/([a-z])([A-Z])/g, '$1-$2') : withoutVersion(basename(source));
  const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? ['file'];
  return words.join('-').slice(0, LONGEST_STEM);
}

/** Checks a YAML file, and returns its text for control planes. A file without references stays as it is. */
function rewritten(found: Found, wanted: Wanted, text: string): string | undefined {
  const lineAt = lineFinder(text);
  const read = onlyMapIn(text);
  if ('says' in read)
    return report(found, wanted, { code: 'file-content-invalid', says: read.says }, lineAt(read.offset));
  const { document, value: content } = read;
  const flaws = judgeContent(wanted.form, content);
  for (const flaw of flaws) {
    const node = document.getIn(flaw.at, true);
    report(found, wanted, flaw, isNode(node) && node.range ? lineAt(node.range[0]) : undefined);
  }
  if (flaws.length > 0) return undefined;
  const changes =
    followReferences(found, wanted, document) + (wanted.form === 'scheduler' ? completeScheduler(document) : 0);
  if (changes === 0) return text;
  // Kubernetes reads a text that begins with a brace as JSON.
  return text.trimStart().startsWith('{')
    ? `${JSON.stringify(document.toJS(ANY_ALIASES), undefined, 2)}\n`
    : document.toString({ lineWidth: 0 });
}

function onlyMapIn(text: string): KubernetesDocument | { readonly says: string; readonly offset: number } {
  const [first, second] = readKubernetesYaml(text.replace(LAST_SEPARATOR, '\n'));
  if (first === undefined) return { says: 'contains only comments', offset: 0 };
  if ('why' in first) return { says: `is not YAML: ${first.why}`, offset: first.offset };
  if (second !== undefined) {
    const offset = 'why' in second ? second.offset : second.document.range[0];
    return { says: 'has a second document, and Kubernetes reads only the first', offset };
  }
  const [repeated] = first.repeated;
  if (repeated !== undefined) return { says: 'has the same key twice in one map', offset: repeated.offset };
  if (isMap(first.document.contents)) return first;
  const what = Array.isArray(first.value) ? 'a list' : 'a single value';
  return { says: `contains ${what}, not a map of keys and values`, offset: first.document.range[0] };
}

/**
 * An absolute path is one of a control plane, so the file is expected next to the one that refers to it.
 * Returns the number of changes.
 */
function followReferences(found: Found, { key, source, form }: Wanted, document: Document): number {
  let changes = 0;
  visit(document, {
    Scalar: (place, scalar, above) => {
      const path = scalar.value;
      if (
        place !== 'value' ||
        typeof path !== 'string' ||
        !isUsablePath(path) ||
        (FILE_FLAGS[key].component === 'apiServer' && OF_EVERY_API_SERVER.test(path))
      )
        return;
      const field = above.flatMap((node) => (isPair(node) ? [String((node.key as Scalar).value)] : [])).join('.');
      const referred = REFERENCES[form]?.find(([pattern]) => pattern.test(field))?.[1];
      if (referred === undefined) return;
      scalar.value =
        addFile(found, {
          key,
          source: resolve(dirname(source), isAbsolute(path) ? basename(path) : path),
          form: referred,
          isNamed: false,
        }) ?? path;
      changes += 1;
    },
  });
  return changes;
}

/**
 * With a configuration, the scheduler ignores its flags --kubeconfig and --profiling. Returns the number of changes.
 */
function completeScheduler(document: Document): number {
  const { at, path } = SCHEDULER_KUBECONFIG;
  const [lacksKubeconfig, lacksProfiling] = [document.getIn(at) !== path, !document.has('enableProfiling')];
  if (lacksKubeconfig) {
    if (!isMap(document.get(at[0])))
      document.set(at[0], document.createNode((document.toJS(ANY_ALIASES) as Record<string, unknown>)[at[0]] ?? {}));
    if (isMap(document.get(at[0]))) document.setIn(at, path);
  }
  if (lacksProfiling) document.set('enableProfiling', false);
  return Number(lacksKubeconfig) + Number(lacksProfiling);
}
