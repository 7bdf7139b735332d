import { createWriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { imageBaseSuite } from '../../src/artifacts/artifact.ts';
import { blob, image, imageArchive, layer } from '../../src/artifacts/oci-image.ts';
import { fileContent, type TarEntry } from '../../src/artifacts/tar.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { ARCHITECTURE } from './test-program.ts';

/** A name of their own, so that the images do not replace the smaller agnhost that kubewright puts on nodes. */
export const TEST_REGISTRY = 'conformance.kubewright.internal';

/** The programs that cases start in their pods, as in upstream's Dockerfile of agnhost. */
const PACKAGES = ['bind9-dnsutils', 'curl', 'netcat-openbsd', 'iproute2'];

interface Ingredients {
  /** Of Kubernetes. */
  readonly sources: string;
  readonly agnhost: string;
  readonly coredns: string;
}

/**
 * Writes an archive with the two images of the network cases, for nodes without internet access. Both are Debian.
 * Returns its path.
 */
export async function buildTestImages({ sources, agnhost, coredns }: Ingredients, folder: string): Promise<string> {
  const [debian, archive] = [join(folder, 'debian.tar'), join(folder, 'images.tar')];
  await runProgram('mmdebstrap', [
    '--variant=essential',
    '--skip=output/dev',
    '--format=tar',
    `--include=${PACKAGES.join(',')}`,
    imageBaseSuite,
    debian,
  ]);
  const file = async (path: string, from: string): Promise<TarEntry> => ({
    kind: 'file',
    path,
    mode: 0o755,
    content: await fileContent(from),
  });
  const porter = ['localhost.crt', 'localhost.key'].map((name) =>
    file(name, join(sources, 'test/images/agnhost/porter', name)),
  );
  const base = await blob(await fileContent(debian));
  const programs = await layer([
    ...(await Promise.all([file('agnhost', agnhost), file('coredns', coredns), ...porter])),
    { kind: 'directory', path: 'uploads', mode: 0o755 },
  ]);
  const nameOf = await imageNames(sources);
  const images = await Promise.all([
    image({ name: nameOf('Agnhost'), architecture: ARCHITECTURE, entrypoint: ['/agnhost'], command: ['pause'] }, [
      base,
      programs,
    ]),
    image({ name: nameOf('GlibcDnsTesting'), architecture: ARCHITECTURE, command: ['/bin/sh'] }, [base]),
  ]);
  await pipeline(imageArchive(images).read(), createWriteStream(archive));
  return archive;
}

/** Reads the names and tags that the test program asks for. */
export async function imageNames(sources: string): Promise<(id: 'Agnhost' | 'GlibcDnsTesting') => string> {
  const manifest = await readFile(join(sources, 'test/utils/image/manifest.go'), 'utf8');
  return (id) => {
    const [, name, tag] =
      new RegExp(String.raw`configs\[${id}\] = Config\{list\.PromoterE2eRegistry, "([^"]+)", "([^"]+)"\}`).exec(
        manifest,
      ) ?? [];
    if (name === undefined || tag === undefined) throw new Error(`the tests of this release have no image ${id}`);
    return `${TEST_REGISTRY}/${name}:${tag}`;
  };
}
