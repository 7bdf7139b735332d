import { enableCompileCache, flushCompileCache } from 'node:module';
import { join } from 'node:path';

enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/node'));
// vitest kills its workers, so Node would never write the cache at their exit.
setInterval(flushCompileCache, 5000).unref();
