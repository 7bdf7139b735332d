import { OWNED, ownedLabel } from '../../model/pod-settings.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { HostPath, HttpProbe, LineSetting, LineText, ManifestFact } from '../machine/machine-facts.ts';
import { isProxyVariable, withoutCredentials } from '../machine/proxy-variables.ts';
import { yamlLeaves, type YamlLeaf } from '../machine/yaml-leaves.ts';
import { fieldsOf } from '../observe/sections.ts';
import { parseTexts, printTexts, textsShell } from './file-texts.ts';

/**
 * kubeadm's annotation for the local endpoint of `init` or `join`
 * (constants.KubeAPIServerAdvertiseAddressEndpointAnnotationKey).
 */
const ADVERTISED_ENDPOINT = 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint';

const MOST_MANIFESTS = 100;

/** No file has this path. Its records in the answer are the entries of the directory, as `KIND|SIZE|PATH`. */
const LISTING = '';

/**
 * Shell that prints what `parseManifests` reads about the directory `$dir`, with three programs for all files.
 * The kubelet ignores names with a leading dot, and so does the pattern.
 * The answer is in base64, because a file may not be UTF-8 text.
 */
export const printManifests = (skipped: readonly string[]): string => `set --
for f in "$dir"/*; do${skipped.length === 0 ? '' : `\n  case $f in ${skipped.join('|')}) continue ;; esac`}
  [ -e "$f" ] || [ -L "$f" ] || continue
  set -- "$@" "$f"; [ "$#" -lt ${MOST_MANIFESTS} ] || break
done
[ "$#" = 0 ] || {
  for f; do
    if [ -f "$f" ]; then continue
    elif [ -L "$f" ]; then printf '\\000dangling||%s\\000' "$f"
    elif [ ! -d "$f" ]; then printf '\\000special||%s\\000' "$f"; fi
  done
  exec ${textsShell('"$@"', { listing: String.raw`\000file|%s|%p\000` })}
} | base64 -w0`;

export const PRINT_MANIFESTS = printManifests([]);

/** The answer of `printManifests` for these regular files. */
export function manifestsAnswer(
  files: readonly { readonly path: string; readonly sizeBytes: number; readonly text: string }[],
): string {
  const listing = files.map(({ path, sizeBytes }) => [LISTING, `file|${sizeBytes}|${path}`] as const);
  const texts = files.map(({ path, text }) => [path, text] as const);
  return Buffer.from(printTexts([...listing, ...texts])).toString('base64');
}

/** The manifests of static pods, sorted by path. If the kubelet cannot use a file, its fact has the reason. */
export function parseManifests(answer: string): readonly ManifestFact[] {
  // In latin1, each byte is one character.
  const texts = parseTexts(Buffer.from(answer, 'base64').toString('latin1'));
  const entries = (texts.get(LISTING)?.split('\0') ?? []).map((entry) => fieldsOf(entry, 3));
  entries.sort((a, b) => compareStrings(a[2] ?? '', b[2] ?? ''));
  return entries.map(([kind = '', size = '', name = '']) => {
    const path = Buffer.from(name, 'latin1').toString('utf8');
    const broken = (why: string): ManifestFact => ({ path, type: 'broken', why });
    if (kind === 'dangling') return broken('it is not a link to a regular file');
    if (kind !== 'file') return broken('it is not a regular file');
    const bytes = bytesOf(texts.get(name), Number(size));
    if (bytes.length < Number(size)) return broken(`it has ${size} bytes, which is too large for a manifest`);
    const manifest = utf8Of(bytes);
    return manifest === undefined ? broken('it is not UTF-8 text') : parseManifest(path, manifest);
  });
}

/** grep takes a NUL at the end of a file for the end of its last record. Only the size shows that it was there. */
function bytesOf(text: string | undefined, sizeBytes: number): Buffer {
  return Buffer.from(text?.length === sizeBytes - 1 ? `${text}\0` : (text ?? ''), 'latin1');
}

/** Reads the text of one manifest. */
export function parseManifest(path: string, text: string): ManifestFact {
  const broken = (why: string): ManifestFact => ({ path, type: 'broken', why });
  // The kubelet uses only the first document.
  const parsed = yamlLeaves(text, 'first');
  if ('why' in parsed) return broken(parsed.why);
  const { leaves } = parsed;
  if (valueOf(leaves, 'kind') !== 'Pod') return broken('it contains no pod');
  const args = containerWords(leaves);
  const advertisedEndpoint = valueOf(leaves, `metadata.annotations.${ADVERTISED_ENDPOINT}`);
  const probes = probesOf(leaves);
  const program = args[0]?.text.split('/').at(-1);
  return {
    path,
    type: 'pod',
    name: valueOf(leaves, 'metadata.name'),
    component: program ?? valueOf(leaves, 'spec.containers.0.name'),
    image: valueOf(leaves, 'spec.containers.0.image'),
    args,
    environment: environmentOf(leaves),
    hostPaths: hostPathsOf(leaves),
    ...(probes.length > 0 && { probes }),
    ...(advertisedEndpoint !== '' && { advertisedEndpoint }),
  };
}

export function utf8Of(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function valueOf(leaves: readonly YamlLeaf[], path: string): string {
  return leaves.find((leaf) => leaf.path === path)?.value ?? '';
}

/** Command line of the first container: `command`, then `args`. */
function containerWords(leaves: readonly YamlLeaf[]): readonly LineText[] {
  const under = (prefix: string): readonly LineText[] =>
    leaves.filter(({ path }) => path.startsWith(prefix)).map(({ value, line }) => ({ text: value, line }));
  return [...under('spec.containers.0.command.'), ...under('spec.containers.0.args.')];
}

/** Without those of a cluster file, which are intended. */
function environmentOf(leaves: readonly YamlLeaf[]): readonly LineSetting[] {
  if (valueOf(leaves, `metadata.labels.${ownedLabel('env')}`) === OWNED) return [];
  return leaves.flatMap(({ path, value, line }) => {
    const [, prefix] = /^(spec\.containers\.\d+\.env\.\d+)\.name$/.exec(path) ?? [];
    return prefix !== undefined && isProxyVariable(value)
      ? [{ name: value, value: withoutCredentials(valueOf(leaves, `${prefix}.value`)), line }]
      : [];
  });
}

function probesOf(leaves: readonly YamlLeaf[]): readonly HttpProbe[] {
  return ['livenessProbe', 'readinessProbe', 'startupProbe'].flatMap((name) => {
    const prefix = `spec.containers.0.${name}.httpGet.`;
    const host = leaves.find(({ path }) => path === `${prefix}host`);
    const place = host ?? leaves.find(({ path }) => path.startsWith(prefix));
    return place === undefined ? [] : [{ name, host: host?.value ?? '', line: place.line }];
  });
}

function hostPathsOf(leaves: readonly YamlLeaf[]): readonly HostPath[] {
  return leaves.flatMap(({ path, value, line }) => {
    const [, prefix] = /^(spec\.volumes\.\d+\.hostPath)\.path$/.exec(path) ?? [];
    return prefix === undefined
      ? []
      : [{ path: value, line, isMade: valueOf(leaves, `${prefix}.type`).endsWith('OrCreate') }];
  });
}
