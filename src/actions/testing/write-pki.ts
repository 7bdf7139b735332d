import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes files with the names of a control plane's keys. */
export function writePki(directory: string): void {
  mkdirSync(join(directory, 'etcd'), { recursive: true });
  for (const name of [
    'ca.crt',
    'ca.key',
    'sa.pub',
    'sa.key',
    'front-proxy-ca.crt',
    'front-proxy-ca.key',
    'etcd/ca.crt',
    'etcd/ca.key',
  ])
    writeFileSync(join(directory, name), `${name} of the cluster`);
}
