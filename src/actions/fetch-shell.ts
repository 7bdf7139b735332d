import { command, quote } from '../shell/quote.ts';
import { BLOB_DIR } from '../shell/remote-paths.ts';

/** A published file that a machine downloads itself, and the programs that it takes from it. */
export interface FetchRef {
  readonly url: string;
  /**
   * The programs that the machine needs. Without `member`, the file is the program.
   * Otherwise, it is a compressed archive that contains the program.
   */
  readonly programs: readonly FetchedProgram[];
  /** Digest of the archive, if it is known. The machine does not unpack an archive with another digest. */
  readonly archiveSha256?: string;
  /** Proxy variables for curl. */
  readonly proxy: Readonly<Record<string, string>>;
}

export interface FetchedProgram {
  readonly member?: string;
  readonly sha256: string;
}

const SILENCE_SECONDS = 60;
const CURL = [
  'curl',
  '-fsSL',
  '--retry',
  '3',
  '--connect-timeout',
  '20',
  '--speed-limit',
  '1',
  '--speed-time',
  String(SILENCE_SECONDS),
];
/**
 * curl's own `--retry` handles timeouts, 429 and 503. With these exit codes it gives up, although it could continue.
 */
const BROKEN_CONNECTION = '16|18|35|52|55|56|92';
const NO_RANGES = '33';
const ATTEMPTS = 8;
/** Stands for the whole file instead of an archive member, and for an unknown archive digest. */
const WHOLE = '-';

/**
 * `kw_fetch URL ARCHIVE_SHA256 [MEMBER SHA256]...`: downloads a published file and makes blobs of it, like an upload.
 * It compares each program with its digest before the program gets the name of a blob. It deletes wrong files, and
 * syncs right ones to disk first. From an archive, it unpacks only the programs, which may be named `./NAME` or `NAME`
 * there. Uses `kw_sha`.
 */
export const FETCH_SHELL = `
kw_unfetched() { rm -rf "$fetched"; printf '%s %s\\n' "$url" "$1"; exit 1; }
kw_fetch() {
  url=$1; archive=$2; fetched=${BLOB_DIR}/$(printf %s "$url" | sha256sum | cut -c1-16).fetched; shift 2
  rm -rf "$fetched"; mkdir -p "$fetched/in"
  attempts=0
  until ${command(...CURL)} -C - -o "$fetched/file" "$url"; do
    case $? in ${NO_RANGES}) rm -f "$fetched/file" ;; ${BROKEN_CONNECTION}) ;; *) attempts=${ATTEMPTS} ;; esac
    attempts=$((attempts + 1))
    [ "$attempts" -lt ${ATTEMPTS} ] || kw_unfetched 'could not be downloaded by this machine'
  done
  if [ "$1" != ${WHOLE} ]; then
    [ "$archive" = ${WHOLE} ] || [ "$(kw_sha "$fetched/file")" = "$archive" ] \
|| kw_unfetched "differs from the planned archive (sha256 $(kw_sha "$fetched/file"), not $archive): deleted"
    printf '%s\\n' "$@" | sed -n 'p;n' > "$fetched/members"
    tar -xzf "$fetched/file" -C "$fetched/in" --no-same-owner --no-same-permissions --no-anchored \
-T "$fetched/members" || kw_unfetched 'is no archive with the programs that it is to hold'
  fi
  while [ $# -gt 0 ]; do
    if [ "$1" = ${WHOLE} ]; then from=$fetched/file; else from=$fetched/in/$1; fi
    [ -f "$from" ] && [ ! -L "$from" ] || kw_unfetched "holds no $1"
    [ "$(kw_sha "$from")" = "$2" ] \
|| kw_unfetched "gave other bytes than were planned (sha256 $(kw_sha "$from"), not $2): deleted"
    sync -d "$from" && mv -f "$from" "${BLOB_DIR}/$2"; shift 2
  done
  rm -rf "$fetched"
}`.trim();

const assignments = ({ proxy }: Pick<FetchRef, 'proxy'>): readonly string[] =>
  Object.entries(proxy).map(([name, value]) => quote(`${name}=${value}`));

/** The command that downloads the file, for people. */
export function fetchCommand({ url, proxy }: FetchRef): string {
  return [
    ...(Object.keys(proxy).length === 0 ? [] : ['env', ...assignments({ proxy })]),
    command(...CURL, '-O', url),
  ].join(' ');
}

/** The call of `kw_fetch`. One download serves all programs of a file: the later programs find their blobs. */
export function fetchCall({ url, programs, archiveSha256 = WHOLE, proxy }: FetchRef): string {
  const call = command(
    'kw_fetch',
    url,
    archiveSha256,
    ...programs.flatMap(({ member = WHOLE, sha256 }) => [member, sha256]),
  );
  return Object.keys(proxy).length === 0 ? call : `(export ${assignments({ proxy }).join(' ')}; ${call})`;
}
