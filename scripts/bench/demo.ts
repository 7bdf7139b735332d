import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeDemo, withDemoLab } from '../../test/lab-support/demo.ts';

/** `make demo` with empty caches, then on its running cluster, then with full caches and no machines. */
export async function measureDemo(): Promise<object> {
  const caches = await mkdtemp(join(tmpdir(), 'kubewright-bench-'));
  const env = {
    KUBEWRIGHT_CACHE: join(caches, 'kubewright'),
    GOCACHE: join(caches, 'go-build'),
    GOMODCACHE: join(caches, 'go-mod'),
  };
  try {
    const first = await withDemoLab(async () => ({
      coldSeconds: await makeDemo(env),
      againSeconds: await makeDemo(env),
    }));
    return { ...first, warmSeconds: await withDemoLab(() => makeDemo(env)) };
  } finally {
    await rm(caches, { recursive: true, force: true });
  }
}
