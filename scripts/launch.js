import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { enableCompileCache } from 'node:module';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const DAY_MS = 24 * 3600 * 1000;
const EXIT_USAGE = 2;
const MIN_NODE = 26;
const BUILD_FILES = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'scripts/bundle.js',
  'scripts/embed-programs.js',
  'scripts/shared-chunks.js',
];

/** A file in the cache with the directory of the newest bundle, and a description of its sources. */
const NEWEST = 'newest';

/**
 * Runs kubewright from a checkout. Bundles the sources into a directory of `node_modules/.cache/kubewright/`, unless
 * the newest bundle there has exactly these sources. Then loads the bundle in this process.
 * With a bundle, a start takes little longer than Node alone. Node would strip the types of all sources at each start.
 * @param {string} root the checkout
 */
export async function launch(root) {
  const problem = cannotRun(root);
  if (problem !== undefined) return refuse(problem);
  let directory;
  try {
    directory = await currentBundle(root);
  } catch (error) {
    return refuse(
      `the sources in ${root} cannot be bundled: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
  await import(pathToFileURL(join(directory, 'cli.js')).href);
}

/**
 * @param {string} problem
 */
function refuse(problem) {
  process.stderr.write(`kubewright: ${problem}\n`);
  process.exitCode = EXIT_USAGE;
}

/**
 * @param {string} root
 * @returns {string | undefined}
 */
function cannotRun(root) {
  if (Number.parseInt(process.versions.node, 10) < MIN_NODE)
    return `needs Node ${MIN_NODE} or newer, this is ${process.versions.node}`;
  if (!existsSync(join(root, 'node_modules/esbuild')))
    return `the npm packages are not installed; run \`make setup\` in ${root}`;
  return undefined;
}

/**
 * Returns the directory of a bundle of the current sources. Several processes may make one at the same time.
 * Each has its own, and the last one becomes the newest.
 * @param {string} root
 */
async function currentBundle(root) {
  const cache = join(root, 'node_modules/.cache/kubewright');
  const sources = describeSources(root);
  const kept = newestBundle(cache, sources);
  // Under sudo, files in the checkout would belong to root, and its owner could not delete them.
  const isGuest = process.env['SUDO_USER'] !== undefined && statSync(root).uid !== process.geteuid?.();
  if (kept !== undefined) {
    touch(kept);
    // Node's default is in the temporary folder, where other users could place code.
    if (!isGuest) enableCompileCache(join(kept, 'compiled'));
    return kept;
  }
  if (isGuest || !isWritable(cache)) return bundleForOnce(root);
  removeOldBundles(cache);
  const directory = mkdtempSync(join(cache, 'bundle-'));
  // Other users of this checkout may read it.
  chmodSync(directory, 0o755);
  await bundleInto(root, directory);
  const aside = join(directory, NEWEST);
  writeFileSync(aside, `${basename(directory)}\n${sources}`);
  renameSync(aside, join(cache, NEWEST));
  return directory;
}

/**
 * @param {string} cache
 * @param {string} sources
 * @returns {string | undefined} the newest bundle, if it has these sources
 */
function newestBundle(cache, sources) {
  try {
    const text = readFileSync(join(cache, NEWEST), 'utf8');
    const end = text.indexOf('\n');
    const directory = join(cache, text.slice(0, end));
    return text.slice(end + 1) === sources && existsSync(join(directory, 'cli.js')) ? directory : undefined;
  } catch {
    return undefined;
  }
}

/**
 * @param {string} cache
 */
function isWritable(cache) {
  try {
    mkdirSync(cache, { recursive: true });
    accessSync(cache, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Makes a bundle for this process only, in a temporary directory. This is for checkouts of other users and read-only
 * disks, where each start makes a new bundle. kubewright finds the folder `assets` through a link.
 * @param {string} root
 */
async function bundleForOnce(root) {
  const { tmpdir } = await import('node:os');
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-bundle-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  await bundleInto(root, directory);
  symlinkSync(join(root, 'assets'), join(directory, 'assets'));
  return directory;
}

/**
 * @param {string} root
 * @param {string} directory
 */
async function bundleInto(root, directory) {
  const { bundle } = await import('./bundle.js');
  await bundle({ root, outDir: directory, packages: 'bundle' });
  // Without this, Node first tries to parse each file as CommonJS.
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ type: 'module' }));
}

/**
 * Marks the bundle as used. `removeOldBundles` reads the time.
 * @param {string} path
 */
function touch(path) {
  try {
    utimesSync(path, new Date(), new Date());
  } catch {
    // The checkout belongs to another user, whose own starts keep the bundle, or it is on a read-only disk.
  }
}

/**
 * Name, size and time of each file in a bundle, one a line. This runs at each start and takes about 8 ms.
 * A digest would take longer, because Node would load its cryptography.
 * @param {string} root
 */
function describeSources(root) {
  return [...BUILD_FILES, ...sourceFiles(root, 'src')]
    .map((file) => {
      const { size, mtimeMs } = statSync(`${root}/${file}`);
      return `${file} ${size} ${mtimeMs}\n`;
    })
    .join('');
}

/**
 * @param {string} root
 * @param {string} dir
 * @returns {string[]}
 */
function sourceFiles(root, dir) {
  return readdirSync(`${root}/${dir}`, { withFileTypes: true }).flatMap((entry) => {
    const path = `${dir}/${entry.name}`;
    if (entry.isDirectory()) return sourceFiles(root, path);
    return path.endsWith('.test.ts') ? [] : [path];
  });
}

/**
 * Removes bundles that nobody has started for a day. A running process may still load parts of a newer one.
 * @param {string} cache
 */
function removeOldBundles(cache) {
  for (const name of readdirSync(cache)) {
    if (name === NEWEST) continue;
    const path = join(cache, name);
    // Another process may remove it at the same time.
    const mtimeMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - mtimeMs > DAY_MS) rmSync(path, { recursive: true, force: true });
  }
}
