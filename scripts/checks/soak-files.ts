import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Check } from './check.ts';

/** The lab from which most soak tests start. See `test/lab-support/saved-cluster.ts`. */
export const SAVED_LAB_NAME = 'kwsaved';

/** These use the cluster of the end-to-end tests. The others have their own labs, and need not wait for its deployment. */
const ON_THE_SHARED_CLUSTER: ReadonlySet<string> = new Set(['01-cut', '02-killed-join', '03-renewal', '03-slow-node', '04-audit']);

/** One check for each file of `test/soak`, so that an interruption loses only the file that runs. */
export function soakFiles(): readonly Check[] {
  const files = readdirSync(join(import.meta.dirname, '../../test/soak')).filter((file) => file.endsWith('.test.ts'));
  return files.sort().map((file) => {
    const name = file.replace('.test.ts', '');
    return { name, vitestProject: 'soak', files: [`test/soak/${file}`], env: { KUBEWRIGHT_TEST_ALONE: ON_THE_SHARED_CLUSTER.has(name) ? '0' : '1' } };
  });
}
