import { command, quote } from '../../../shell/quote.ts';
import { PRINT_CERTIFICATES } from '../../../facts/probes/certificates.ts';
import { VERIFICATION_KEYS, kubeconfigShell } from '../../../facts/probes/kubeconfigs.ts';
import { packedScript } from '../../../facts/observe/packed-sections.ts';
import { TEXT_LIMIT_BYTES } from '../../../facts/section-script.ts';
import { ASK_SERVERS } from './ask-servers.ts';
import type { InspectRequest } from './inspect-request.ts';
import { awkEachLine, awkForEach, regularFiles } from '../../../facts/probes/awk-program.ts';

const MOST_FILES = 200;
const LARGEST_DIGESTED_BYTES = 1024 * 1024;

/** Shell that runs `body` for each word, which is `$f`. It does nothing for an empty list. */
function each(words: readonly string[], body: string): string {
  return words.length === 0 ? ':' : `for f in ${words.map(quote).join(' ')}; do\n${body}\ndone`;
}

/**
 * Shell that runs `body` with the files that the words and patterns match as `$@`, each once.
 * A named file may also be in a listed directory.
 */
function withFiles(words: readonly string[], body: string): string {
  if (words.length === 0) return ':';
  return `seen=' '; set --; for f in ${words.join(' ')}; do
[ -f "$f" ] || continue
case "$seen" in *" $f "*) continue;; esac
seen="$seen$f "; set -- "$@" "$f"; [ "$#" -lt ${MOST_FILES} ] || break
done
${body}`;
}

function certificates({ certificates: files, directories }: InspectRequest): string {
  if (files.length === 0) return ':';
  const listed = directories.flatMap((directory) =>
    ['crt', 'pem', 'cert'].map((ending) => `${quote(directory)}/*.${ending}`),
  );
  return withFiles([...files.map(quote), ...listed], PRINT_CERTIFICATES);
}

/** Lists only names. */
function directories({ directories: paths, kubeconfigDirectories }: InspectRequest): string {
  const all = [...new Set([...paths, ...kubeconfigDirectories])];
  return each(
    all,
    `n=0; for g in "$f"/*; do
  [ -e "$g" ] || continue
  printf '%s|%s\\n' "$f" "\${g##*/}"; n=$((n + 1)); [ "$n" -lt ${MOST_FILES} ] || break
done`,
  );
}

/** openssl takes one key at a time. It writes only the public half. */
const KEY = `printf '#%s\\n' "$f"
if ! command -v openssl > /dev/null; then echo no-openssl
elif [ ! -f "$f" ]; then echo absent
else public_half || public_half -pubin || echo unreadable; fi`;

function keys(request: InspectRequest): string {
  return `public_half() { openssl pkey "$@" -in "$f" -pubout -passin pass:; }\n${each(request.keys, KEY)}`;
}

function kubeconfigWords({ kubeconfigs, kubeconfigDirectories }: InspectRequest): readonly string[] {
  return [...kubeconfigs.map(quote), ...kubeconfigDirectories.map((directory) => `${quote(directory)}/*.conf`)];
}

function kubeconfigs(request: InspectRequest): string {
  return withFiles(kubeconfigWords(request), kubeconfigShell(VERIFICATION_KEYS));
}

const SERVER_LINES = awkForEach(
  awkEachLine(TEXT_LIMIT_BYTES, `if (sub(/^[- ]*server:/, "", line)) { gsub(/["' ]/, "", line); print line }`),
);

/** Every server that a kubeconfig on this machine names. */
function servers(request: InspectRequest): string {
  return `{ ${withFiles(kubeconfigWords(request), SERVER_LINES)}\n} | ${ASK_SERVERS}`;
}

function files({ files: paths, digests }: InspectRequest): string {
  const kinds = each(
    paths,
    'if [ -f "$f" ]; then echo "file|$f"; elif [ -d "$f" ]; then ' +
      'echo "directory|$f"; elif [ -e "$f" ]; then echo "other|$f"; fi',
  );
  return digests.length === 0 ? kinds : `${kinds}\n${printDigests(digests)}`;
}

/** sha256sum doubles the backslashes of a name, and then starts its line with one. */
const printDigests = (paths: readonly string[]): string =>
  `find -L ${command(...paths)} -maxdepth 0 -type f ! -size +${LARGEST_DIGESTED_BYTES}c -exec sha256sum {} + ` +
  String.raw`2>/dev/null | sed -E '/^\\/ { s/^.//; s/\\\\/\\/g; }; s/^(.{64})  (.*)/digest|\2|\1/'`;

const ETCD_VARIABLES = awkForEach(
  `print "#" file\n${awkEachLine(
    TEXT_LIMIT_BYTES,
    `line = number ":" line
  if (line ~ /^[0-9]+:(export )?ETCD_[A-Z0-9_]+=/ && line !~ /:(export )?ETCD_[A-Z_]*(PASSWORD|USER)/) print line`,
  )}`,
);

function environmentFiles({ environmentFiles: paths }: InspectRequest): string {
  return paths.length === 0 ? ':' : `${regularFiles(command(...paths))}; ${ETCD_VARIABLES}`;
}

/** The title of each file comes before it in `$@`. */
const UPSTREAMS = awkForEach(
  `print "#" file; file = ARGV[++arg]\n${awkEachLine(
    TEXT_LIMIT_BYTES,
    String.raw`if (line ~ /^[ \t]*server[ \t]+[^ ]/) { gsub(/[ \t\r]+/, " ", line); print number ":" line }`,
  )}`,
);

/** Upstreams of a balancer. The file is read through the process, which may run in a container. */
function balancers({ balancers: sources }: InspectRequest): string {
  const collect = sources.map(
    ({ program, pid, path }) =>
      `f=/proc/${pid}/root${quote(path)}; [ ! -f "$f" ] || set -- "$@" ${quote(`${program}|${path}`)} "$f"`,
  );
  return ['set --', ...collect, UPSTREAMS].join('\n');
}

const JOIN_FILES = awkForEach(String.raw`number = size = isJoin = 0; found = ""
while ((getline line < file) > 0 && (size += length(line) + 1) <= ${TEXT_LIMIT_BYTES}) {
  number++
  if (line ~ /^kind: *JoinConfiguration/) isJoin = 1
  if (line ~ /^ *(apiServerEndpoint|unsafeSkipCAVerification):/) found = found "\n" number ":" line
}
close(file)
if (isJoin) print "#" file found`);

function joinFiles({ kubeconfigDirectories }: InspectRequest): string {
  const patterns = kubeconfigDirectories.flatMap((directory) =>
    ['conf', 'yaml', 'yml'].map((ending) => `${quote(directory)}/*.${ending}`),
  );
  return withFiles(patterns, JOIN_FILES);
}

/**
 * The second look at a machine: the files that its processes name.
 * It changes nothing, and no private key leaves the machine.
 */
export function inspectScript(request: InspectRequest): string {
  return packedScript([
    ['certificates', certificates(request)],
    ['directories', directories(request)],
    ['keys', keys(request)],
    ['kubeconfigs', kubeconfigs(request)],
    ['servers', servers(request)],
    ['files', files(request)],
    ['environment', environmentFiles(request)],
    ['balancers', balancers(request)],
    ['joins', joinFiles(request)],
  ]);
}
