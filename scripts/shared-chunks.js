import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';

const NAMESPACE = 'shared';

/** Code for reading a cluster file and looking at its nodes. */
const LOOKING = [
  'app/journal/continued-edit.ts',
  'app/fleet/open-fleet.ts',
  'app/fleet/open-named-hosts.ts',
  'app/look/recorded-addresses.ts',
  'app/consents/allow-registry.ts',
  'app/deploy/validate-cluster.ts',
  'app/inspect/status.ts',
  'app/inspect/verify.ts',
  'cli/inspect/verify.ts',
  'cli/deploy/plan.ts',
];
const PLANNING = [...LOOKING, 'app/deploy/plan-cluster.ts', 'app/estimates/estimate.ts'];

/** Modules that work without a cluster file, or that only wrap a package. */
const STANDS_ALONE = /^(cli\/(completion|lab)|app\/lab|artifacts|hosts)\//;
const ONLY_LOOKS = /\/(status|validate|audit|audit-cluster)\.ts$/;

/**
 * @param {string} path a lazy module
 */
function sharedWith(path) {
  if (path.startsWith('cli/failures/')) return ['errors/app-error.ts'];
  return LOOKING.includes(path) || ONLY_LOOKS.test(path) ? LOOKING : PLANNING;
}

/**
 * A plugin that keeps the code of most commands in a few large chunks.
 * esbuild makes a chunk for each set of lazy modules that share code, which gives hundreds of files for one command.
 * With this plugin, a lazy module first imports one of three lists. All code of a list then has the same users.
 * @param {string} root
 * @returns {import('esbuild').Plugin}
 */
export function sharedChunks(root) {
  const sources = realpathSync(join(root, 'src'));
  return {
    name: NAMESPACE,
    setup(build) {
      build.onResolve({ filter: /\.ts$/, namespace: 'file' }, ({ kind, path, resolveDir }) => {
        if (kind !== 'dynamic-import') return undefined;
        const lazy = relative(sources, join(resolveDir, path));
        return STANDS_ALONE.test(lazy) ? undefined : { path: lazy, namespace: NAMESPACE };
      });
      build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => {
        const lines = [...sharedWith(path).map((each) => `import './${each}';`), `export * from './${path}';`];
        return { contents: lines.join('\n'), resolveDir: sources };
      });
    },
  };
}
