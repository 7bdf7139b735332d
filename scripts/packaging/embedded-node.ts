import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '../../src/errors/app-error.ts';
import type { Component } from './licences.ts';

const HINT = 'run make release with a Node from nodejs.org';
/** Below Node's prefix: in the archives of nodejs.org, and in packages that are made from them. */
const LICENCE_PATHS = ['LICENSE', 'share/doc/node/LICENSE', 'share/doc/nodejs/LICENSE', 'share/doc/nodejs/copyright'];

/** Many package managers link Node to their own libraries. Its copy would start here, but not on other machines. */
export function refuseSharedNode(buildVariables: object): void {
  const enabled = Object.entries(buildVariables).flatMap(([name, value]) => (String(value) === 'true' ? [name] : []));
  const shared = enabled.filter((name) => name.startsWith('node_shared'));
  if (shared.length === 0) return;
  throw new AppError('usage', `this Node needs libraries that other machines lack: ${shared.join(', ')}`, {
    hint: HINT,
  });
}

/** The last day with security fixes, by major version (nodejs/Release, schedule.json). */
const SUPPORT_ENDS: Readonly<Record<number, string>> = {
  26: '2029-04-30',
  27: '2030-04-30',
};

/** Undefined if this version is maintained, or newer than the table. */
export function endedNodeWarning(version: string, now: Date): string | undefined {
  const end = SUPPORT_ENDS[Number.parseInt(version, 10)];
  if (end === undefined || now.toISOString().slice(0, end.length) <= end) return undefined;
  return `the executable contains Node ${version}, whose security fixes ended on ${end}. Run make release again with a maintained LTS release from nodejs.org`;
}

export const FOR_OWN_USE =
  'this Node has no licence file, so the executable is only for your own use. To pass it on, run make release with a Node from nodejs.org';

/** Node's licence file also covers the libraries in it, such as V8 and OpenSSL. Undefined if it has none. */
export function nodeComponent(prefix: string = join(process.execPath, '../..')): Component | undefined {
  const path = LICENCE_PATHS.map((each) => join(prefix, each)).find((each) => existsSync(each));
  if (path === undefined) return undefined;
  return { name: 'node', version: process.versions.node, licence: 'MIT and others', text: readFileSync(path, 'utf8') };
}
