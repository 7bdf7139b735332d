import { expect, it } from 'vitest';
import {
  anyClusterArtifacts,
  clusterArtifacts,
  etcdBridgeArtifacts,
  policyArtifacts,
  uploadArtifacts,
} from '../../artifacts/artifact.ts';
import { plainParts } from '../../parts/testing/plain-parts.ts';
import { neededArtifacts } from './needed-artifacts.ts';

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
