import { gunzipSync, gzipSync } from 'node:zlib';
import type { ApiReply, HttpRequest } from '../../shell/api-call.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { linesOf } from '../observe/sections.ts';
import { OWN_DIRECTORY } from '../section-script.ts';

const MOST_BYTES = 64 * 1024 * 1024;

/** The answer to such a request may have the content of a Secret, so a node must send it. */
export const isAboutSecrets = (path: string): boolean => /^\/api\/v1\/(namespaces\/[^/]+\/)?secrets([/?]|$)/.test(path);

/** The dry runs of Secrets, for a control plane. */
export function secretTrialsScript(requests: readonly HttpRequest[]): string {
  const bodies = requests.map(({ body }) => `${JSON.stringify(body ?? null)}\n`).join('');
  const lines = requests.map(({ method, path, headers }, index) => {
    const flags = Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
    return command('request', String(index), method, urlOf(path), ...flags);
  });
  const send = shellFile('facts/writes/secret-trials.sh', {
    values: { BODIES: gzipSync(bodies).toString('base64') },
    shell: { REQUESTS: lines.join('\n') },
  });
  return [OWN_DIRECTORY, API_ACCESS, send].join('\n');
}

/** By the number of the request. A text only names what has rejected it. Throws for another format. */
export function parseSecretTrials(text: string): ReadonlyMap<number, ApiReply> {
  const lines = linesOf(gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: MOST_BYTES }).toString());
  return new Map(
    lines.flatMap((line) => {
      const [, number, status, rest = ''] = /^(\d+) (\d{3}) ?(.*)$/s.exec(line) ?? [];
      return number === undefined ? [] : [[Number(number), { status: Number(status), text: rest }] as const];
    }),
  );
}
