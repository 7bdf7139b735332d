import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import { freePort } from './free-port.ts';
import type { LocalPrograms } from './local-programs.ts';

/** `/deny` quotes the object, as policy engines do. While the file `down` exists, it ends every connection. */
const SERVER = `
const fs = require('node:fs');
const [port, cert, key, down, log] = process.argv.slice(1);
require('node:https').createServer({ cert: fs.readFileSync(cert), key: fs.readFileSync(key) }, async (got, answer) => {
  if (fs.existsSync(down)) return got.socket.destroy();
  const { request } = JSON.parse(await require('node:stream/consumers').text(got));
  fs.appendFileSync(log, JSON.stringify(request) + '\\n');
  const status = { message: 'not allowed: ' + JSON.stringify(request.object?.data ?? {}) };
  const response = { uid: request.uid, allowed: !got.url.startsWith('/deny'), status };
  answer.setHeader('Content-Type', 'application/json');
  answer.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response }));
}).listen(Number(port), '127.0.0.1', () => fs.writeFileSync(log, ''));`;

export interface Review {
  readonly operation: string;
  readonly dryRun: boolean;
  readonly namespace?: string;
  readonly resource: { readonly resource: string };
  readonly userInfo: { readonly username: string };
}

export interface LocalWebhook {
  readonly clientConfig: (path: 'allow' | 'deny') => object;
  readonly setDown: (isDown: boolean) => void;
  /** The requests since the last call. */
  readonly takeReviews: () => readonly Review[];
}

/** Starts an admission webhook on the loopback, after `serveAsControlPlane`. Its own process answers while a test waits. */
export async function startWebhook(local: LocalPrograms): Promise<LocalWebhook> {
  const [port, down, log] = [await freePort(), local.root.at('down'), local.root.at('reviews')];
  local.daemons.start(process.execPath, ['-e', SERVER, `${port}`, local.at('own.crt'), local.at('own.key'), down, log]);
  await local.waitFor('the webhook', () => readFileSync(log, 'utf8') === '');
  const caBundle = readFileSync(local.root.at(CLUSTER_CA)).toString('base64');
  return {
    clientConfig: (path) => ({ url: `https://127.0.0.1:${port}/${path}`, caBundle }),
    setDown: (isDown) => (isDown ? writeFileSync(down, '') : rmSync(down, { force: true })),
    takeReviews: () => {
      const lines = readFileSync(log, 'utf8').split('\n').slice(0, -1);
      writeFileSync(log, '');
      return lines.map((line) => JSON.parse(line) as Review);
    },
  };
}
