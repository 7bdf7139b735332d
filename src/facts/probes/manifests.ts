import type { HostPath, LineSetting, LineText, ManifestFact } from '../machine/machine-facts.ts';
import { isProxyVariable, withoutCredentials } from '../machine/proxy-variables.ts';
import { yamlLeaves, type YamlLeaf } from '../machine/yaml-leaves.ts';
import { decodeBase64, fieldsOf, linesOf } from '../observe/sections.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';
import { AWK_BASE64, awkForEach } from './awk-program.ts';

/**
 * kubeadm's annotation for the local endpoint of `init` or `join`
 * (constants.KubeAPIServerAdvertiseAddressEndpointAnnotationKey).
 */
const ADVERTISED_ENDPOINT = 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint';

const MOST_MANIFESTS = 100;

/**
 * Shell that prints what `parseManifests` reads about the directory `$dir`.
 * The kubelet ignores names with a leading dot, and so does the pattern.
 * The content does not pass awk, because older versions of mawk lose NUL bytes.
 */
export const printManifests = (skipped: readonly string[]): string => `set --
for f in "$dir"/*; do${skipped.length === 0 ? '' : `\n  case $f in ${skipped.join('|')}) continue ;; esac`}
  [ -e "$f" ] || [ -L "$f" ] || continue
  set -- "$@" "$f"; [ "$#" -lt ${MOST_MANIFESTS} ] || break
done
[ "$#" = 0 ] || {
  sizes=$(exec stat -L -c '%n/%s/' "$@" 2> /dev/null)
  for encoded in $(${awkForEach('print base64(file)', AWK_BASE64)}); do
    f=$1; shift
    if [ -f "$f" ]; then
      size=\${sizes#*"$f/"}; size=\${size%%/*}; printf 'file|%s|%s|' "$encoded" "$size"
      [ "$size" -gt ${TEXT_LIMIT_BYTES} ] || head -c ${TEXT_LIMIT_BYTES} "$f" | base64 -w0; echo
    elif [ -L "$f" ]; then echo "dangling|$encoded||"
    elif [ ! -d "$f" ]; then echo "special|$encoded||"; fi
  done
}`;

export const PRINT_MANIFESTS = printManifests([]);

/** The manifests of static pods. If the kubelet cannot use a file, its fact has the reason. */
export function parseManifests(text: string): readonly ManifestFact[] {
  return linesOf(text).map((line) => {
    const [kind = '', encodedPath = '', size = '', content = ''] = fieldsOf(line, 4);
    const path = decodeBase64(encodedPath);
    const broken = (why: string): ManifestFact => ({ path, type: 'broken', why });
    if (kind === 'dangling') return broken('it is not a link to a regular file');
    if (kind !== 'file') return broken('it is not a regular file');
    const bytes = Buffer.from(content, 'base64');
    if (bytes.length < Number(size)) return broken(`it has ${size} bytes, which is too large for a manifest`);
    const manifest = utf8Of(bytes);
    return manifest === undefined ? broken('it is not UTF-8 text') : parseManifest(path, manifest);
  });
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

function environmentOf(leaves: readonly YamlLeaf[]): readonly LineSetting[] {
  return leaves.flatMap(({ path, value, line }) => {
    const [, prefix] = /^(spec\.containers\.\d+\.env\.\d+)\.name$/.exec(path) ?? [];
    return prefix !== undefined && isProxyVariable(value)
      ? [{ name: value, value: withoutCredentials(valueOf(leaves, `${prefix}.value`)), line }]
      : [];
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
