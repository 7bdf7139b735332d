import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

/**
 * A directory for the tests of the group that calls this. It is removed after them.
 * It may contain kubeconfigs and journals of test clusters.
 */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-test-'));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
