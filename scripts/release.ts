import { join } from 'node:path';
import { AppError } from '../src/errors/app-error.ts';
import { buildRelease } from './packaging/build-release.ts';

const root = join(import.meta.dirname, '..');

try {
  for (const name of await buildRelease(root, join(root, 'release'))) console.log(`release/${name}`);
} catch (error) {
  if (!(error instanceof AppError) || error.code !== 'usage') throw error;
  console.error(`release: ${error.message}\n${error.hint}`);
  process.exitCode = 1;
}
