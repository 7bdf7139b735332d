// npm runs this for `npm pack`, and twice when it installs from a git URL. docs/design/releases.md explains the
// fault of `npm install --global` that this script works around.
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

const link = linkToTemporaryClone();
if (link === undefined) {
  if (!existsSync(join(root, 'node_modules/esbuild'))) installBuildTools();
  const { buildPublished } = await import('./bundle.js');
  await buildPublished(root);
} else {
  // npm unpacks the package here after the second run, and then deletes the clone.
  unlinkSync(link);
  mkdirSync(link);
}

/**
 * The global link that npm made by mistake, instead of installing the packages of its clone.
 * The variable is set only in that step, so the link of `npm link` stays.
 * @returns {string | undefined}
 */
function linkToTemporaryClone() {
  const prefix = process.env['npm_config_global_prefix'];
  if (prefix === undefined || !('_PACOTE_NO_PREPARE_' in process.env)) return undefined;
  const path = join(prefix, 'lib/node_modules/kubewright');
  const isLink = existsSync(path) && lstatSync(path).isSymbolicLink();
  return isLink && realpathSync(path) === root ? path : undefined;
}

/** The flags override the settings that the calling npm passes on in the environment. */
function installBuildTools() {
  const here = ['--global=false', '--location=project', `--prefix=${root}`];
  const packages = ['--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund'];
  execFileSync('npm', ['ci', ...here, ...packages], { cwd: root, stdio: 'inherit' });
}
