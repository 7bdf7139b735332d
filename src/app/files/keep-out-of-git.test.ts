import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { writeKubeconfig } from '../kubeconfigs/kubeconfig.ts';
import { mergeKubeconfig } from '../kubeconfigs/merge-kubeconfig.ts';

const entries = {
  name: 'demo',
  cluster: { server: 'https://10.0.0.12:6443', 'certificate-authority-data': 'Y2E=' },
  user: { 'client-certificate-data': 'Y2VydA==', 'client-key-data': 'a2V5' },
};

let folder = '';
const at = (...names: string[]): string => join(folder, ...names);
const read = (name: string): string => readFileSync(at(name), 'utf8');
const git = (...words: string[]): string => execFileSync('git', words, { cwd: folder, encoding: 'utf8' });
const added = (): readonly string[] => (git('add', '--all'), git('ls-files', '-z').split('\0').slice(0, -1));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kw-git-'));
  mkdirSync(at('prod'));
  vi.stubEnv('GIT_CONFIG_GLOBAL', '/dev/null');
  // A hook of Git may run the tests.
  for (const name of ['GIT_DIR', 'GIT_WORK_TREE', 'GIT_INDEX_FILE']) vi.stubEnv(name, undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it.each(['kubeconfig', '#a [b]*.conf ', '!a\\b', ':a'])(
  'git add takes no kubeconfig %j, but its neighbours',
  async (name) => {
    git('init', '-q');
    writeFileSync(at('prod/.gitignore'), 'mine');
    for (const neighbour of ['mine', '#a b.conf']) writeFileSync(at('prod', neighbour), '');
    await writeKubeconfig(at('prod', name), 'key');
    const once = read('prod/.gitignore');
    await writeKubeconfig(at('prod', name), 'key');
    expect([added(), read('prod/.gitignore')]).toEqual([['prod/#a b.conf', 'prod/.gitignore'], once]);
  },
);

it('also holds if the folder of the cluster file becomes a repository later', async () => {
  for (const text of ['old', 'new']) await writeKubeconfig(at('prod/kubeconfig'), text, at('cluster.yaml'));
  git('init', '-q');
  expect([added(), read('prod/.gitignore')]).toEqual([['prod/.gitignore'], '/kubeconfig\n']);
});

it('covers a merged file behind a link, and its copy', async () => {
  git('init', '-q');
  writeFileSync(at('prod/config'), 'kind: Config\n');
  symlinkSync('prod/config', at('link'));
  await mergeKubeconfig(entries, { path: at('link') });
  expect(readdirSync(at('prod'))).toContain('config.before-kubewright');
  expect(added()).toEqual(['link', 'prod/.gitignore']);
});

it('works without the program git', async () => {
  git('init', '-q');
  vi.stubEnv('PATH', at('prod'));
  await writeKubeconfig(at('kubeconfig'), 'key');
  expect(read('.gitignore')).toBe('/kubeconfig\n');
});

it('writes no key into a file that Git tracks, until it is removed from the index', async () => {
  git('init', '-q');
  writeFileSync(at('config'), 'kind: Config\n');
  added();
  const refusal = { code: 'refused', hint: expect.stringContaining('rm --cached -- config') as string };
  await expect(writeKubeconfig(at('config'), 'key')).rejects.toMatchObject(refusal);
  await expect(mergeKubeconfig(entries, { path: at('config') })).rejects.toMatchObject(refusal);
  expect(read('config')).toBe('kind: Config\n');
  git('rm', '-q', '--cached', 'config');
  await writeKubeconfig(at('config'), 'key');
  expect(added()).toEqual(['.gitignore']);
});

it('adds nothing far from the cluster file and from repositories, or if Git ignores the file already', async () => {
  await writeKubeconfig(at('far.conf'), 'key', at('prod/cluster.yaml'));
  expect(readdirSync(folder)).toEqual(['far.conf', 'prod']);
  git('init', '-q');
  writeFileSync(at('.gitignore'), '*.conf\n');
  await writeKubeconfig(at('prod/admin.conf'), 'key', at('prod/cluster.yaml'));
  expect(readdirSync(at('prod'))).toEqual(['admin.conf']);
});
