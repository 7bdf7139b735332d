import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The paths of all programs in shell, awk and Perl below a folder.
 * @param {string} sources
 */
function programsIn(sources) {
  const paths = readdirSync(sources, { recursive: true, encoding: 'utf8' });
  return paths.filter((path) => /\.(sh|bash|zsh|fish|awk|pl)$/.test(path) && !path.includes('/testing/')).sort();
}

/**
 * Puts the programs into a bundle, in place of the module that reads their files.
 * @type {import('esbuild').Plugin}
 */
export const EMBED_PROGRAMS = {
  name: 'embed-programs',
  setup: (plugin) =>
    plugin.onLoad({ filter: /\/src\/util\/program-file\.ts$/ }, ({ path: module }) => {
      const sources = join(module, '../..');
      const texts = programsIn(sources).map((path) => [path, readFileSync(join(sources, path), 'utf8')]);
      const table = `const programs = ${JSON.stringify(Object.fromEntries(texts), undefined, 2)};`;
      return { contents: `${table}\nexport const programFile = (path) => programs[path];` };
    }),
};
