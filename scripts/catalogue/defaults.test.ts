import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { digestsOf, publish } from '../../src/artifacts/testing/published-release.ts';
import { startUpstream } from '../../src/artifacts/testing/upstream-server.ts';
import { architectures } from '../../src/catalogue/architectures.ts';
import * as today from '../../src/catalogue/components.ts';
import type * as images from '../../src/catalogue/image-digests.ts';
import type * as files from '../../src/catalogue/published-digests.ts';
import { AppError } from '../../src/errors/app-error.ts';
import { defaults, laterThan, raise, type Workbench } from './defaults.ts';

const server = await startUpstream();
afterAll(() => server.close());

it('takes final releases, and tells patch releases from other minor versions', () => {
  const tags = ['v1.4.3', 'v1.4.4', 'v1.4.10', 'v1.4.11-rc.1', 'v1.40.0', 'v1.5.0', 'v2.0.0+incompatible'];
  expect(laterThan('1.4.3', tags)).toEqual({ patches: ['1.4.10', '1.4.4'], newest: '1.40.0' });
  expect(laterThan('1.40.0', tags)).toEqual({ patches: [], newest: undefined });
});

it('has every component that locks keep', () =>
  expect(defaults.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(today.firstComponents))));

/** A copy of the catalogue, in which patch releases ending in 98 do not build. */
function workbench() {
  const copy = mkdtempSync(join(tmpdir(), 'catalogue-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  for (const folder of ['catalogue', 'model', 'util', 'errors'])
    cpSync(join(import.meta.dirname, '../../src', folder), join(copy, folder), { recursive: true });
  const pathOf = (file: string): string => join(copy, 'catalogue', file);
  const said: string[] = [];
  const bench: Workbench = {
    sites: server.sites,
    asking: { signal: new AbortController().signal },
    build: async ({ versions }) => {
      if (Object.values(versions).some((version) => version.endsWith('.98')))
        throw new AppError('artifact-failed', 'go build failed');
    },
    edit: (file, change) => writeFileSync(pathOf(file), change(readFileSync(pathOf(file), 'utf8'))),
    say: (line) => said.push(line),
  };
  return { bench, said, pathOf };
}

it.each(['containerd', 'runc', 'cni-plugins', 'crictl', 'age', 'flannel', 'metrics-server'] as const)(
  'raises %s to the newest release that is published and builds, and records its digests',
  async (name) => {
    const entry = defaults.find((each) => each.name === name)!;
    const { releaseWith, file, image } = entry.raising!;
    const [unpublished = '', unbuilt = '', good = ''] = [99, 98, 97].map((n) => entry.version.replace(/\d+$/, `${n}`));
    for (const version of [unbuilt, good])
      for (const architecture of architectures) publish(releaseWith(version), server, architecture);
    const { bench, said, pathOf } = workbench();

    expect(await raise(entry, [unpublished, unbuilt, good], bench)).toBe(good);
    expect(said).toEqual([expect.stringContaining(unpublished), expect.stringContaining('go build failed')]);
    const later = (await import(pathOf('components.ts'))) as typeof today;
    expect(later.components).toEqual({ ...today.components, [name]: good });
    expect(later.recentComponents).toEqual(today.recentComponents);
    const served = [...digestsOf(server)].filter(
      ([address]) => address.includes(good) && address.includes(name.slice(0, 3)),
    );
    const { publishedDigest } = (await import(pathOf('published-digests.ts'))) as typeof files;
    const { imageDigests } = (await import(pathOf('image-digests.ts'))) as typeof images;
    for (const architecture of file === undefined ? [] : architectures)
      expect(served).toContainEqual([
        expect.stringContaining(architecture),
        publishedDigest(file!, good, architecture),
      ]);
    for (const tag of image === undefined ? [] : [releaseWith(good).images[image]])
      expect(served).toContainEqual([tag, imageDigests[tag]?.replace('sha256:', '')]);
  },
);

it('raises one minor version of etcd, if the registry has its image', async () => {
  const entry = defaults.find(({ name, version }) => name === 'etcd' && version.startsWith('3.6.'))!;
  publish(entry.raising!.releaseWith('3.6.97'), server);
  const { bench, pathOf } = workbench();
  expect(await raise(entry, ['3.6.99', '3.6.97'], bench)).toBe('3.6.97');
  const later = (await import(pathOf('components.ts'))) as typeof today;
  expect(later.etcdPatches).toEqual(today.etcdPatches.map((each) => (each === entry.version ? '3.6.97' : each)));
  expect(later.components).toEqual(today.components);
});

it('changes nothing if no release fits', async () => {
  const { bench } = workbench();
  const edit = (): never => expect.unreachable();
  expect(
    await raise(
      defaults.find(({ name }) => name === 'containerd')!,
      ['2.3.999'],
      { ...bench, edit },
    ),
  ).toBeUndefined();
});
