import { expect, it } from 'vitest';
import {
  anyClusterArtifacts,
  clusterArtifacts,
  etcdBridgeArtifacts,
  policyArtifacts,
  uploadArtifacts,
} from '../../artifacts/artifact.ts';
import { plainParts } from '../../parts/testing/plain-parts.ts';
import { dnsCacheFrom, neededArtifacts } from './needed-artifacts.ts';
import { fileWith } from '../../sim/testing/small-file.ts';

const current = { names: anyClusterArtifacts, words: 'the bundle in /new' };
const older = { names: clusterArtifacts, words: 'the bundle in /old' };
const none = { parts: plainParts({ policy: 'disabled' }), etcdBridge: false, uploads: false };

it('takes images that only some clusters use only for these', () => {
  expect(neededArtifacts(current, none)).toEqual(clusterArtifacts);
  expect(neededArtifacts(current, { ...none, parts: plainParts() })).toEqual([...clusterArtifacts, ...policyArtifacts]);
  expect(neededArtifacts(current, { ...none, etcdBridge: true })).toEqual([
    ...clusterArtifacts,
    ...etcdBridgeArtifacts,
  ]);
  expect(neededArtifacts(current, { ...none, uploads: true })).toEqual([...clusterArtifacts, ...uploadArtifacts]);
});

it('takes a bundle of an earlier version for a cluster without them, and says what to do for one with them', () => {
  expect(neededArtifacts(older, none)).toEqual(clusterArtifacts);
  expect(() => neededArtifacts(older, { ...none, parts: plainParts() })).toThrow(
    expect.objectContaining({
      code: 'bundle-unfit',
      message: expect.stringContaining('It lacks images-policy') as string,
      hint: expect.stringContaining('policy: disabled') as string,
    }),
  );
  expect(() => neededArtifacts(older, { ...none, etcdBridge: true })).toThrow(
    expect.objectContaining({ code: 'bundle-unfit', message: expect.stringContaining('images-etcd-bridge') as string }),
  );
});

it('takes the image of the DNS cache from upstream while the cache is on, or still there', () => {
  const [on, off] = [fileWith('dns: { cache: true }').cluster, fileWith().cluster];
  const upstream = { ...current, maker: 'upstream' } as const;
  const bundle = { ...upstream, bundle: '/new' };
  const whole = { ...bundle, names: [...anyClusterArtifacts, 'images-dns-cache' as const] };
  for (const source of [upstream, whole]) {
    expect([dnsCacheFrom(source, on), dnsCacheFrom(source, off, true)].flat()).toHaveLength(2);
    expect([...dnsCacheFrom(source, off), ...neededArtifacts(source, none)]).toEqual(clusterArtifacts);
  }
  expect([...dnsCacheFrom({ ...bundle, maker: 'go' }, on), ...dnsCacheFrom(bundle, off, true)]).toEqual([]);
  expect(() => dnsCacheFrom(bundle, on)).toThrow('lacks images-dns-cache, which spec.dns.cache needs');
});
