import { createWriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { blob, image, imageArchive, layer, type ImageBlob, type ImageConfig } from '../../src/artifacts/oci-image.ts';
import { bytesContent, fileContent, type TarEntry } from '../../src/artifacts/tar.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { ensureBusybox, ensureDebian, ensureSampleApiServer } from './stand-in-parts.ts';
import { ARCHITECTURE } from './test-program.ts';

/** A name of their own, so that the images do not replace the smaller agnhost that kubewright puts on nodes. */
const REGISTRY = 'conformance.kubewright.internal';
/** The content of `KUBE_TEST_REPO_LIST`. */
export const TEST_REGISTRIES = { promoterE2eRegistry: REGISTRY, gcEtcdRegistry: REGISTRY };

/** The images of the conformance cases, by their names in upstream's source. Nodes already have pause. */
export const IMAGE_IDS = [
  'Agnhost',
  'AgnhostPrev',
  'APIServer',
  'BusyBox',
  'Etcd',
  'GlibcDnsTesting',
  'Kitten',
  'Nautilus',
  'Nginx',
  'NginxNew',
  'Nonewprivs',
] as const;
type ImageId = (typeof IMAGE_IDS)[number];

/** `sources` are those of Kubernetes. The others are paths of programs. */
type Ingredients = Readonly<Record<'sources' | 'agnhost' | 'coredns' | 'etcd' | 'nnp', string>>;
type Recipe = Pick<ImageConfig, 'entrypoint' | 'command'> & { readonly layers: readonly ImageBlob[] };

async function file(path: string, from: string, mode = 0o755): Promise<TarEntry> {
  return { kind: 'file', path, mode, content: await fileContent(from) };
}

/** Writes an archive with stand-ins for upstream's images, for nodes without internet access. Returns its path. */
export async function buildTestImages(ingredients: Ingredients, folder: string): Promise<string> {
  const nameOf = await imageNames(ingredients.sources);
  const recipes = await recipesOf(ingredients, nameOf('APIServer').replace(/.*:/, ''));
  const images = IMAGE_IDS.map((id) =>
    image({ name: nameOf(id), architecture: ARCHITECTURE, ...recipes[id] }, recipes[id].layers),
  );
  const archive = join(folder, 'images.tar');
  await pipeline(imageArchive(await Promise.all(images)).read(), createWriteStream(archive));
  return archive;
}

async function recipesOf(given: Ingredients, apiServerTag: string): Promise<Readonly<Record<ImageId, Recipe>>> {
  const upstream = (path: string): string => join(given.sources, 'test/images', path);
  const debian = await blob(await fileContent(await ensureDebian()));
  const programs = await layer([
    await file('agnhost', given.agnhost),
    await file('coredns', given.coredns),
    await file('localhost.crt', upstream('agnhost/porter/localhost.crt')),
    await file('localhost.key', upstream('agnhost/porter/localhost.key')),
    { kind: 'link', path: 'agnhost-2', target: 'agnhost' },
    { kind: 'directory', path: 'uploads', mode: 0o755 },
  ]);
  const agnhost = { entrypoint: ['/agnhost'], command: ['pause'], layers: [debian, programs] };
  const nginx = { command: ['nginx', '-g', 'daemon off;'], layers: [debian] };
  const withFile = async (base: readonly ImageBlob[], entry: Promise<TarEntry>): Promise<readonly ImageBlob[]> => [
    ...base,
    await layer([await entry]),
  ];
  const webServer = async (name: string): Promise<Recipe> => ({
    entrypoint: ['/agnhost'],
    command: ['test-webserver'],
    layers: await withFile(agnhost.layers, file('data.json', upstream(`${name}/html/data.json`))),
  });
  return {
    Agnhost: agnhost,
    AgnhostPrev: agnhost,
    APIServer: {
      entrypoint: ['/sample-apiserver'],
      layers: await withFile([debian], file('sample-apiserver', await ensureSampleApiServer(apiServerTag))),
    },
    BusyBox: { command: ['sh'], layers: [await busyboxLayer()] },
    Etcd: { layers: await withFile([debian], file('usr/local/bin/etcd', given.etcd)) },
    GlibcDnsTesting: { command: ['/bin/sh'], layers: [debian] },
    Kitten: await webServer('kitten'),
    Nautilus: await webServer('nautilus'),
    Nginx: nginx,
    NginxNew: nginx,
    Nonewprivs: { command: ['nnp'], layers: await withFile([debian], file('usr/local/bin/nnp', given.nnp, 0o6755)) },
  };
}

async function busyboxLayer(): Promise<ImageBlob> {
  const busybox = await ensureBusybox();
  const applets = (await runProgram(busybox, ['--list'])).stdout.trim().split('\n');
  const text = (path: string, content: string): TarEntry => ({
    kind: 'file',
    path,
    mode: 0o644,
    content: bytesContent(Buffer.from(content)),
  });
  return layer([
    await file('bin/busybox', busybox),
    ...applets.map((name): TarEntry => ({ kind: 'link', path: `bin/${name}`, target: 'busybox' })),
    text('etc/passwd', 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n'),
    text('etc/group', 'root:x:0:\nnobody:x:65534:\n'),
    { kind: 'directory', path: 'tmp', mode: 0o1777 },
    ...['root', 'home', 'var', 'usr/sbin'].map((path): TarEntry => ({ kind: 'directory', path, mode: 0o755 })),
  ]);
}

/** Reads the names and tags that the test program asks for. */
export async function imageNames(sources: string): Promise<(id: ImageId) => string> {
  const manifest = await readFile(join(sources, 'test/utils/image/manifest.go'), 'utf8');
  return (id) => {
    const line = String.raw`configs\[${id}\] = Config\{list\.(?:PromoterE2e|GcEtcd)Registry, "([^"]+)", "([^"]+)"\}`;
    const [, name, tag] = new RegExp(line).exec(manifest) ?? [];
    if (name === undefined || tag === undefined) throw new Error(`the tests of this release have no image ${id}`);
    return `${REGISTRY}/${name}:${tag}`;
  };
}
