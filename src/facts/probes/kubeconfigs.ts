import type { KubeconfigFact, LineText } from '../machine/machine-facts.ts';
import { blocksOf, decodeBase64, linesOf } from '../observe/sections.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';
import { certificateFact, AWK_CERTIFICATES, rawCertificatesIn, type RawCertificate } from './certificates.ts';
import { AWK_BASE64, awkForEach } from './awk-program.ts';

const KEYS = ['server', 'client-certificate-data', 'client-certificate'];
/** Keys that show how a kubeconfig verifies its server. */
export const VERIFICATION_KEYS = [
  'certificate-authority-data',
  'certificate-authority',
  'insecure-skip-tls-verify',
  'tls-server-name',
];

/** PATH_MAX. A longer text, or one with NUL, is no path, and could spoil the tests of the others. */
const LONGEST_PATH = 4096;

/**
 * Prints `block` of each kubeconfig, with the certificates in the files that it names.
 * awk cannot see the type of a file, and a named pipe would block it. So one shell tests all named files.
 */
const PRINT_BLOCKS = String.raw`
function quoted(word) { gsub(/'/, "'\"'\"'", word); return "'" word "'" }
function printBlocks(   n, tests) {
  for (n = 1; n <= names; n++) tests = tests "[ ! -f " quoted(namedPath[n]) " ] || echo " n "\n"
  while (names > 0 && (tests | getline n) > 0)
    block[namedIn[n]] = block[namedIn[n]] "\n0:" namedKey[n] "-data: " base64(certificates(namedPath[n]))
  for (n = 1; n < ARGC; n++) print block[n]
}`;

/**
 * Shell that prints what `parseKubeconfigs` reads about the regular files `$@`: their lines with these keys, and their
 * numbers. Credentials stay on the machine. Lines with braces are left out, because they could contain anything.
 * The certificate in a file that a kubeconfig names is printed as if the kubeconfig contained it in line 0.
 */
export function kubeconfigShell(further: readonly string[] = []): string {
  const body = String.raw`block[arg] = "#" file; number = size = 0; split("", seen)
while ((getline line < file) > 0 && (size += length(line) + 1) <= ${TEXT_LIMIT_BYTES}) {
  number++
  if (line !~ /^[- ]*(${[...KEYS, ...further].join('|')}):[^{]*$/) continue
  block[arg] = block[arg] "\n" number ":" line
  key = line; sub(/^[- ]*/, "", key); sub(/:.*/, "", key); sub(/^[^:]*: */, "", line); gsub(/"/, "", line)
  if (key !~ /^(client-certificate|certificate-authority)$/ || seen[key]++) continue
  if (length(line) > ${LONGEST_PATH} || line ~ /[^\001-\377]/) continue
  namedIn[++names] = arg; namedKey[names] = key; namedPath[names] = line
}
close(file)
if (arg == ARGC - 1) printBlocks()`;
  return awkForEach(body, AWK_BASE64 + AWK_CERTIFICATES + PRINT_BLOCKS);
}

/** `12:  server: https://...` as line, key and value. */
export function keyedLine(line: string): { readonly line: number; readonly key: string; readonly value: string } {
  const [, number = '0', key = '', value = ''] = /^(\d+):[- ]*([\w-]+): *(.*)$/.exec(line) ?? [];
  return { line: Number(number), key, value: value.trim().replace(/^["'](.*)["']$/, '$1') };
}

export interface RawKubeconfig {
  readonly server: LineText;
  readonly tlsServerName: string;
  readonly skipsVerification: boolean;
  readonly authorities: readonly RawCertificate[];
  readonly client: RawCertificate | undefined;
  readonly embedsClient: boolean;
}

/** The kubeconfigs of a machine by path. */
export function parseKubeconfigs(text: string): readonly (readonly [path: string, kubeconfig: RawKubeconfig])[] {
  return blocksOf(text).map(([path, block]) => [path, rawKubeconfig(block)]);
}

function rawKubeconfig(block: string): RawKubeconfig {
  const entries = linesOf(block).map(keyedLine);
  const first = (key: string) => entries.find((entry) => entry.key === key && entry.value !== '');
  const server = first('server');
  const client = first('client-certificate-data');
  return {
    server: { text: server?.value ?? '', line: server?.line ?? 0 },
    tlsServerName: first('tls-server-name')?.value ?? '',
    skipsVerification: first('insecure-skip-tls-verify')?.value === 'true',
    authorities: rawCertificatesIn(decodeBase64(first('certificate-authority-data')?.value ?? '')),
    client: rawCertificatesIn(decodeBase64(client?.value ?? ''))[0],
    embedsClient: (client?.line ?? 0) > 0,
  };
}

export function kubeconfigFact({ server, client, embedsClient }: RawKubeconfig, nowMs?: number): KubeconfigFact {
  return {
    server: server.text,
    ...(client !== undefined && { clientCertificate: certificateFact(client, nowMs) }),
    ...(embedsClient && { embedsCertificate: true }),
  };
}
