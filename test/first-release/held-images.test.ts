import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { chooseSource } from '../../src/app/releases/artifact-source.ts';
import { lockDifferences } from '../../src/app/artifacts/lock-differences.ts';
import type { ImageArchiveName } from '../../src/artifacts/artifact.ts';
import type { MakerName } from '../../src/artifacts/maker.ts';
import { release } from '../../src/catalogue/catalogue.ts';
import { artifactLockJson } from '../../src/contract/artifact-lock.ts';

type Archives = readonly { readonly name: ImageArchiveName; readonly version: string; readonly recipe: string }[];
const recorded = JSON.parse(
  readFileSync(join(import.meta.dirname, 'recorded', 'image-recipes.json'), 'utf8'),
) as Readonly<Record<MakerName, Archives>>;
const { signal } = new AbortController();

const lockOf = (source: MakerName, archives: Archives) =>
  artifactLockJson({
    kubernetes: '1.36.3',
    architecture: 'amd64',
    source,
    artifacts: archives.map((archive) => ({ ...archive, sha256: '0'.repeat(64) })),
  });

describe.each([
  ['go', 'kubewright.dev/kube-router-netpol:v2.1.0', '2.1.0+2'],
  ['upstream', 'docker.io/cloudnativelabs/kube-router:v2.1.0', '2.12.1'],
] as const)('a lock of source %s from kubewright 0.1.0', (maker, image, current) => {
  const lock = lockOf(maker, recorded[maker]);

  it('keeps its images, so that apply finds no difference', async () => {
    const source = await chooseSource(release('1.36.3'), undefined, { signal, lock });
    const artifacts = recorded[maker].map(({ name }) => ({
      name,
      version: source.versionOf(name),
      recipe: source.recipeOf(name, 'amd64') ?? '',
      sha256: undefined,
    }));
    expect(artifacts).toEqual(recorded[maker]);
    expect(lockDifferences(lock, { ...lock, artifacts, otherArchitectures: undefined })).toEqual([]);
    expect(source.release.images['kube-router']).toBe(image);
  });

  it('gives way to current images at the next version of Kubernetes', async () => {
    const source = await chooseSource(release('1.37.2'), undefined, { signal, lock });
    expect(source.versionOf('images-policy')).toBe(current);
  });
});

it('a lock without the policy controller gets the current one from upstream', async () => {
  const lock = lockOf('upstream', recorded.upstream.slice(0, 2));
  const source = await chooseSource(release('1.36.3'), undefined, { signal, lock });
  expect(source.release.images['kube-router']).toBe('docker.io/cloudnativelabs/kube-router:v2.12.1');
});

describe.each([
  ['go', '1.36.3+4+flannel-0.28.10+go-1.27.5', '2.1.0+2', '2.12.1+2'],
  ['upstream', '1.36.3+flannel-0.28.10', '2.11.1', '2.12.1'],
] as const)('a lock of source %s with the controller before 2.12', (maker, node, held, current) => {
  const lock = lockOf(maker, [
    { name: 'images-node', version: node, recipe: '0'.repeat(12) },
    { name: 'images-policy', version: held, recipe: '0'.repeat(12) },
  ]);

  it.each([
    ['1.36.3', held],
    ['1.37.2', current],
  ] as const)('has for Kubernetes %s the controller %s', async (kubernetes, version) => {
    const source = await chooseSource(release(kubernetes), undefined, { signal, lock });
    expect(source.versionOf('images-policy')).toBe(version);
  });
});
