import { command, quote } from '../shell/quote.ts';
import { BLOB_DIR } from '../shell/remote-paths.ts';
import { shellFile } from '../shell/shell-file.ts';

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
/** Stands for the whole file instead of an archive member, and for an unknown archive digest. */
const WHOLE = '-';

export const FETCH_SHELL = shellFile('actions/fetch-published.sh', {
  values: { BLOB_DIR, WHOLE_FILE: WHOLE },
  shell: { CURL: command(...CURL) },
});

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
