import type { KubeconfigFact, LineText } from '../machine/machine-facts.ts';
import { blocksOf, decodeBase64, linesOf } from '../observe/sections.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';
import { certificateFact, certificatesShell, rawCertificatesIn, type RawCertificate } from './certificates.ts';

const KEYS = ['server', 'client-certificate-data', 'client-certificate'];
/** Keys that show how a kubeconfig verifies its server. */
export const VERIFICATION_KEYS = [
  'certificate-authority-data',
  'certificate-authority',
  'insecure-skip-tls-verify',
  'tls-server-name',
];

/** Prints the certificate in a file that a kubeconfig names, as if the kubeconfig contained it in line 0. */
const named = (key: string): string => `case "$lines" in *[!-]${key}:*)
  c=$(head -c ${TEXT_LIMIT_BYTES} "$f" | sed -n 's/^[- ]*${key}: *//p' | head -n 1 | tr -d '"')
    [ -n "$c" ] && [ -f "$c" ] && printf '0:${key}-data: %s\\n' "$(${certificatesShell('"$c"')} | base64 -w0)";;
esac`;

/**
 * Shell that prints what `parseKubeconfigs` reads about the kubeconfig `$f`: its lines with these keys, and their
 * numbers. Credentials stay on the machine. Lines with braces are left out, because they could contain anything.
 */
export function kubeconfigShell(further: readonly string[] = []): string {
  const keys = [...KEYS, ...further];
  return [
    `lines=$(head -c ${TEXT_LIMIT_BYTES} "$f" | grep -anE '^[- ]*(${keys.join('|')}):[^{]*$'); ` +
      `printf '#%s\\n%s\\n' "$f" "$lines"`,
    ...['client-certificate', 'certificate-authority'].filter((key) => keys.includes(key)).map(named),
  ].join('\n');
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
