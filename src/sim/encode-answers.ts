import { gzipSync } from 'node:zlib';

/** Gets a request as `PATCH /api/v1/nodes/w-1?dryRun=All`. Returns the message of a rejection, if there is one. */
export type Admission = (request: string) => string | undefined;

/** The answer of `requestsScript`. The simulation has no pod templates, so it finds nothing to read. */
export function encodeAnswers(script: string, admission: Admission): string {
  const requests = [...script.matchAll(/^request (\d+) (\w+) '?https:\/\/kubernetes([^' \n]*)/gm)];
  const lines = requests.map(([, number, method, path]) => {
    if (method === 'GET') return `${number} 404 {}\n`;
    const message = admission(`${method} ${path}`);
    return message === undefined ? `${number} 200 \n` : `${number} 500 ${JSON.stringify({ message })}\n`;
  });
  return gzipSync(lines.join('')).toString('base64');
}
