import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };

vi.setConfig({ testTimeout: 120_000, hookTimeout: 240_000 });

const ROOT = join(import.meta.dirname, '../..');
const SOURCES = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'README.md',
  'LICENSE',
  'scripts',
  'src',
  'assets',
  'examples',
];

const scratch = mkdtempSync(join(tmpdir(), 'package-'));
const project = join(scratch, 'project');
const installed = join(project, 'node_modules/kubewright');

/** npm also packs a checkout that was never built, when somebody installs the repository as a git dependency. */
function pack(): string {
  const copy = join(scratch, 'checkout');
  for (const path of SOURCES) cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
  execFileSync('npm', ['pack', '--ignore-scripts=false', '--offline'], { cwd: copy, stdio: 'pipe' });
  return join(copy, `${manifest.name}-${manifest.version}.tgz`);
}

/** Lays out a project as npm does, without a registry. The package can reach only its declared dependencies. */
function install(tarball: string): void {
  mkdirSync(installed, { recursive: true });
  execFileSync('tar', ['-xzf', tarball, '--strip-components=1', '-C', installed]);
  for (const name of [...Object.keys(manifest.dependencies), '@types/node']) {
    mkdirSync(dirname(join(project, 'node_modules', name)), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
  }
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module' }));
  cpSync(join(installed, 'examples/library/deploy.js'), join(project, 'deploy.js'));
}

/** A port of loopback on which nothing listens any more. */
async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

const env = { ...process.env, KUBEWRIGHT_CACHE: join(scratch, 'cache'), XDG_STATE_HOME: join(scratch, 'state') };
const node = (...args: readonly string[]) => spawnSync(process.execPath, args, { cwd: project, env, encoding: 'utf8' });

beforeAll(() => install(pack()));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

it('what npm packs holds the program, though nothing was built before', () => {
  expect(existsSync(join(installed, 'dist/cli.js'))).toBe(true);
  expect(node(join(installed, 'dist/cli.js'), '--version').stdout).toContain(manifest.version);
});

it.each([
  ['keeps its compiled code in the cache', undefined, true],
  ['leaves no files of root in the cache under sudo', 'someone', false],
])('the program %s', (_, SUDO_USER, isKept) => {
  const KUBEWRIGHT_CACHE = join(scratch, `compiled-${isKept}`);
  // The test run has a compile cache of its own.
  const own = { ...env, KUBEWRIGHT_CACHE, SUDO_USER, NODE_COMPILE_CACHE: undefined, NODE_OPTIONS: undefined };
  expect(spawnSync(process.execPath, [join(installed, 'dist/cli.js'), 'version'], { env: own }).status).toBe(0);
  expect(existsSync(join(KUBEWRIGHT_CACHE, 'compiled'))).toBe(isKept);
});

it('the package has the licences of the packages inside its program', () => {
  const licences = readFileSync(join(installed, 'dist/LICENSES.txt'), 'utf8');
  expect(licences.match(/(?<=^\/\*! ).+/gm)?.sort()).toEqual(['diff', 'smol-toml', 'yaml', 'zod']);
});

it('the example program reads a cluster file, and reports a machine that refuses the connection', async () => {
  const nodes = [
    { name: 'cp-1', address: '10.0.0.11', role: 'control-plane', ssh: { host: '127.0.0.1', port: await closedPort() } },
  ];
  const file = {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'demo' },
    spec: { kubernetes: { version: '1.36.3' }, nodes },
  };
  writeFileSync(join(project, 'cluster.yaml'), JSON.stringify(file));
  const { status, stdout, stderr } = node('deploy.js', 'cluster.yaml', 'go');
  expect({ status, stdout }, stderr).toEqual({
    status: 4,
    stdout: expect.stringMatching(/^cluster demo\nhost-unreachable: preflight found 1 error/) as string,
  });
});

it('the packed file serves the page, with the licences of the packages in it', async () => {
  const nodes = [{ name: 'cp-1', address: '10.0.0.11', role: 'control-plane' }];
  const file = {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'demo' },
    spec: { kubernetes: { version: '1.36.3' }, nodes },
  };
  const ui = spawn(process.execPath, [join(installed, 'dist/cli.js'), 'ui', '-f', '-'], {
    cwd: project,
    env,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const ended = once(ui, 'close');
  ui.stdin.end(JSON.stringify(file));
  const url = String((await Promise.race([once(ui.stdout, 'data'), ended]))[0]).trim();
  const [page, runs] = await Promise.all([url, `${url}runs`].map(async (each) => (await fetch(each)).text())).finally(
    () => ui.kill('SIGINT'),
  );
  expect(page).toMatch(/Critical path[^]*preact\nThe MIT License/);
  expect(runs).toBe('{"value":{"cluster":"demo","runs":[],"fileStamp":"","options":" -f -"}}\n');
  expect(await ended).toEqual([130, null]);
});

it('the declarations accept the example and the page, and reject mistakes', () => {
  const [, page = ''] = /```ts\n(.*?)```/s.exec(readFileSync(join(ROOT, 'docs/library.md'), 'utf8')) ?? [];
  writeFileSync(join(project, 'page.ts'), page);
  writeFileSync(
    join(project, 'wrong.ts'),
    page.replace("'control-plane'", "'master'").replace('event.title', 'event.line'),
  );
  const options = [
    '--noEmit',
    '--strict',
    '--allowJs',
    '--checkJs',
    '--module',
    'nodenext',
    '--target',
    'es2023',
    '--types',
    'node',
    '--pretty',
    'false',
  ];
  const { stdout } = node(
    join(ROOT, 'node_modules/typescript/bin/tsc'),
    ...options,
    'deploy.js',
    'page.ts',
    'wrong.ts',
  );
  expect(stdout.split('\n').filter((line) => line.includes('error TS'))).toEqual([
    expect.stringMatching(/^wrong\.ts.*"master"/),
    expect.stringMatching(/^wrong\.ts.*'line'/),
  ]);
});
