import { join } from 'node:path';
import { AppError } from '../src/errors/app-error.ts';
import { buildRelease } from './packaging/build-release.ts';
import { endedNodeWarning, FOR_OWN_USE, nodeComponent } from './packaging/embedded-node.ts';

const root = join(import.meta.dirname, '..');

try {
  for (const name of await buildRelease(root, join(root, 'release'))) console.log(`release/${name}`);
  if (nodeComponent() === undefined) console.error(`release: warning: ${FOR_OWN_USE}`);
  const warning = endedNodeWarning(process.versions.node, new Date());
  if (warning !== undefined) console.error(`release: warning: ${warning}`);
} catch (error) {
  if (!(error instanceof AppError) || error.code !== 'usage') throw error;
  console.error(`release: ${error.message}\n${error.hint}`);
  process.exitCode = 1;
}
