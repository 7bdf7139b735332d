import { writeFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  clusterArtifacts,
  etcdBridgeArtifacts,
  etcdPrograms,
  type ArtifactName,
} from '../../../src/artifacts/artifact.ts';
import { buildGraph } from '../../../src/artifacts/build-graph.ts';
import { buildUnits, type BuildUnit } from '../../../src/artifacts/build-unit.ts';
import { ensureArtifacts, ensureGraph } from '../../../src/artifacts/ensure-artifacts.ts';
import { buildImageArchive } from '../../../src/artifacts/image-archive-build.ts';
import { archiveImages, archiveNames } from '../../../src/artifacts/image-definitions.ts';
import { findRelease } from '../../../src/catalogue/catalogue.ts';
import type { Release } from '../../../src/catalogue/release.ts';
import { condaKubernetes } from '../conda-kubernetes.ts';
import { testedRelease, type CachedArtifacts } from '../kubeadm/install-machine.ts';
import { ENVIRONMENT_FILE } from '../kubewright.ts';

const OPTIONS = { signal: new AbortController().signal };
const FROM_CONDA: readonly ArtifactName[] = [
  'kubeadm',
  'kubelet',
  'kubectl',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
  'kube-log-runner',
];
/** Each takes minutes to compile, and an adoption does not depend on its version. */
const OF_TESTED_RELEASE: readonly ArtifactName[] = ['agnhost', 'coredns'];

/**
 * Makes the artifacts of an older release without compiling Kubernetes. They differ from those of source `go`, so they
 * get their own cache in `directory`. Commands with a cluster file in that directory use it.
 */
export async function olderArtifacts(version: string, directory: string): Promise<CachedArtifacts> {
  const [older, cache, programs] = [
    findRelease(version)!,
    join(directory, 'cache'),
    await condaKubernetes(version, directory),
  ];
  const units = buildUnits(older).map((unit) => ({ ...unit, make: imageMaker(unit) ?? copier(programs) }));
  const made = await ensureGraph(
    buildGraph(older, cache, units),
    [...clusterArtifacts, ...etcdBridgeArtifacts, ...etcdPrograms],
    OPTIONS,
  );
  writeFileSync(join(directory, ENVIRONMENT_FILE), JSON.stringify({ KUBEWRIGHT_CACHE: cache }));
  return new Map([...made].map(([name, { path }]) => [name, path]));
}

function copier(programs: string): BuildUnit['make'] {
  const pathOf = async (name: ArtifactName, older: Release): Promise<string> =>
    FROM_CONDA.includes(name)
      ? join(programs, name)
      : (await ensureArtifacts(OF_TESTED_RELEASE.includes(name) ? testedRelease() : older, [name], OPTIONS)).get(name)!
          .path;
  return async ({ outputs, release: older }) => {
    for (const [name, path] of outputs) await copyFile(await pathOf(name, older), path);
  };
}

/** conda-forge's programs need the dynamic loader, so their images get Debian as a base. */
function imageMaker({ group }: BuildUnit): BuildUnit['make'] | undefined {
  const name = archiveNames.find((each) => each === group);
  if (name === undefined) return undefined;
  return async (making) => {
    const definitions = archiveImages(name, making.release).map((image) =>
      image.role.startsWith('kube-') ? { ...image, base: 'image-base' as const } : image,
    );
    const inputs = new Map([...making.inputs, ...(await ensureArtifacts(making.release, ['image-base'], OPTIONS))]);
    return new Map([
      [
        name,
        await buildImageArchive({
          ...making,
          inputs,
          definitions,
          output: making.outputs.get(name)!,
          onProgress: () => undefined,
        }),
      ],
    ]);
  };
}
