// The entry of the npm package. A checkout and the executable have their own caches of compiled code.
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { cacheRoot } from '../artifacts/cache-root.ts';
import './cli.ts';

// This runs before the code of a verb is loaded. Node's default is in the temporary folder, where other users could
// place code. Under sudo, the cache may be that of a user, who could not write into folders of root.
if (process.env['SUDO_USER'] === undefined) enableCompileCache(join(cacheRoot(), 'compiled'));
