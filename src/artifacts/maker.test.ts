import { describe, expect, it } from 'vitest';
import { presumedRelease, release } from '../catalogue/catalogue.ts';
import { defaultGo } from '../catalogue/go-toolchains.ts';
import { artifactVersion } from './artifact.ts';
import { cachedWorkstationGraphs, makerGraph, releaseFrom, type MakerName } from './maker.ts';

const known = release('1.36.3');
const lockWith = (version: string, source: MakerName = 'go') => ({
  source,
  kubernetes: '1.36.3',
  artifacts: [{ name: 'images-node', version }],
});

describe('the Go that builds a cluster', () => {
  it.each([
    ['1.36.3+2', '1.36.3', '1.26.8', '1.26.8'],
    ['1.36.3+4+flannel-0.28.10', '1.36.3', '1.26.8', '1.26.8'],
    ['1.36.3+4+flannel-0.28.10', '1.37.2', '1.26.8', '1.26.8'],
    ['1.36.3+4+flannel-0.28.10', '1.38.0', '1.27.3', '1.26.8'],
    ['1.36.3+4+flannel-0.28.10+go-1.27.4', '1.36.3', '1.27.4', '1.27.4'],
    ['1.36.3+4+flannel-0.28.10+go-1.27.4', '1.38.0', '1.27.4', '1.27.4'],
    ['1.36.3+4+go-1.27.4+auto;id', '1.36.3', '1.27.4', '1.27.4'],
    ['1.36.3+4+go-local', '1.36.3', '1.26.8', '1.26.8'],
  ])('follows a lock with %s, for Kubernetes %s', (locked, kubernetes, goToolchain, componentsToolchain) => {
    expect(releaseFrom('go', presumedRelease(kubernetes)!, lockWith(locked))).toMatchObject({
      goToolchain,
      componentsToolchain,
    });
  });

  it.each([undefined, lockWith('1.36.3', 'upstream')])('is the default without a lock of source go: %j', (lock) => {
    expect(releaseFrom('go', known, lock)).toMatchObject({ goToolchain: defaultGo, componentsToolchain: defaultGo });
  });

  it('comes back from the lock of a new cluster', () => {
    const made = releaseFrom('go', known);
    expect(releaseFrom('go', known, lockWith(artifactVersion(made, 'images-node')))).toEqual(made);
  });

  it('leaves no mark on downloaded images', () => {
    expect(artifactVersion(releaseFrom('upstream', known), 'images-node')).not.toContain('+go-');
  });

  it.runIf(process.platform === 'linux')("does not hide an earlier Go's etcd from an offline workstation", () => {
    const earlier = makerGraph('go', releaseFrom('go', known, lockWith('1.36.3+3'))).entryId('etcdutl');
    expect(earlier).not.toBe(makerGraph('go', known).entryId('etcdutl'));
    expect(cachedWorkstationGraphs(known).map(({ entryId }) => entryId('etcdutl'))).toContain(earlier);
  });
});
