import { command, quote } from '../../../shell/quote.ts';
import { PRINT_CERTIFICATES } from '../../../facts/probes/certificates.ts';
import { VERIFICATION_KEYS, kubeconfigShell } from '../../../facts/probes/kubeconfigs.ts';
import { TEXT_LIMIT_BYTES, sectionScript, type ScriptSection } from '../../../facts/section-script.ts';
import { ASK_SERVERS } from './ask-servers.ts';
import type { InspectRequest } from './inspect-request.ts';
import { awkForEach } from '../../../facts/probes/awk-program.ts';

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
    '[ -d "$f" ] && for g in "$f"/*; do [ -e "$g" ] && ' +
      `printf '%s|%s\\n' "$f" "\${g##*/}"; done | head -n ${MOST_FILES}`,
  );
}

/** openssl takes one key at a time. It writes only the public half, whose file is added to `$@`. */
const KEY = `if ! command -v openssl >/dev/null 2>&1; then printf '%s|no-openssl\\n' "$f"
elif [ ! -f "$f" ]; then printf '%s|absent\\n' "$f"
elif { public_half || public_half -pubin; } > "$d/public.$#" 2>/dev/null; then
  printf '%s\\n' "$f" > "$d/public.$#.path"; set -- "$@" "$d/public.$#"
else printf '%s|unreadable\\n' "$f"; fi`;

function keys(request: InspectRequest): string {
  return `public_half() { openssl pkey "$@" -in "$f" -pubout -outform DER -passin pass:; }
set --
${each(request.keys, KEY)}
[ "$#" = 0 ] || sha256sum "$@" | while read -r sum half; do
  IFS= read -r f < "$half.path"; printf '%s|%s\\n' "$f" "$sum"
done`;
}

function kubeconfigWords({ kubeconfigs, kubeconfigDirectories }: InspectRequest): readonly string[] {
  return [...kubeconfigs.map(quote), ...kubeconfigDirectories.map((directory) => `${quote(directory)}/*.conf`)];
}

function kubeconfigs(request: InspectRequest): string {
  return withFiles(kubeconfigWords(request), kubeconfigShell(VERIFICATION_KEYS));
}

/** Every server that a kubeconfig on this machine names. */
function servers(request: InspectRequest): string {
  const lines = withFiles(kubeconfigWords(request), `head -c ${TEXT_LIMIT_BYTES} "$@" | sed -n 's/^[- ]*server: *//p'`);
  return `{ ${lines}\n} | tr -d "\\"' " | ${ASK_SERVERS}`;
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

function environmentFiles(request: InspectRequest): string {
  return each(
    request.environmentFiles,
    `[ -f "$f" ] && { printf '#%s\\n' "$f"; head -c ${TEXT_LIMIT_BYTES} "$f" | ` +
      "grep -anE '^(export )?ETCD_[A-Z0-9_]+=' | grep -avE ':(export )?ETCD_[A-Z_]*(PASSWORD|USER)'; }",
  );
}

/** Upstreams of a balancer. The file is read through the process, which may run in a container. */
function balancers({ balancers: sources }: InspectRequest): string {
  const shells = sources.map(
    ({ program, pid, path }) =>
      `f=/proc/${pid}/root${quote(path)}; [ -f "$f" ] && ` +
      `{ printf '#%s|%s\\n' ${quote(program)} ${quote(path)}; head -c ${TEXT_LIMIT_BYTES} "$f" | ` +
      "grep -anE '^[[:space:]]*server[[:space:]]+[^ ]+' | sed 's/[[:space:]]\\{1,\\}/ /g'; }",
  );
  return shells.length === 0 ? ':' : shells.join('\n');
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
  const sections: readonly ScriptSection[] = [
    { name: 'certificates', shell: certificates(request) },
    { name: 'directories', shell: directories(request) },
    { name: 'keys', shell: keys(request) },
    { name: 'kubeconfigs', shell: kubeconfigs(request) },
    { name: 'servers', shell: servers(request) },
    { name: 'files', shell: files(request) },
    { name: 'environment', shell: environmentFiles(request) },
    { name: 'balancers', shell: balancers(request) },
    { name: 'joins', shell: joinFiles(request) },
  ];
  return sectionScript(sections);
}
