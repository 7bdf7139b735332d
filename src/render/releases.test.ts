import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { releaseListSchema } from '../contract/release-list.ts';
import type { StatusJson } from '../contract/status.ts';
import { paintFor } from './paint.ts';
import { renderReleases } from './releases.ts';
import { listReleases } from '../app/releases/list-releases.ts';

let root = '';
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'list-'));
});
afterAll(() => rm(root, { recursive: true }));

/** A node with these programs, as `status` reports it. */
const node = (name: string, programs: Readonly<Record<string, string>>) => ({
  name,
  components: Object.entries(programs).map(([program, version]) => ({ name: program, version, running: true })),
});
const status = {
  cluster: 'demo',
  nodes: [
    node('cp-1', { 'kube-apiserver': 'v1.36.8', kubelet: 'v1.36.3', etcd: '3.6.8' }),
    node('w-1', { kubelet: 'v1.36.3' }),
    node('w-2', { kubelet: 'v1.34.9' }),
    node('w-3', {}),
    node('w-4', { kubelet: 'v1.30.9' }),
  ],
  unknown: [{ node: 'w-3', what: 'the machine', why: 'no route to host' }],
} as unknown as StatusJson;
const available = {
  versions: ['1.33.1', '1.35.12', '1.36.3', '1.36.8', '1.37.2', '1.37.3', '1.38.1', '1.39.0', '1.39.1'],
  isComplete: true,
  failures: [],
};

it('marks the newest releases, the unsupported ones, and what each node runs', async () => {
  const list = await listReleases(available, status, root);
  expect(releaseListSchema.parse(JSON.parse(JSON.stringify(list)))).toEqual(list);
  expect(renderReleases(list, paintFor(false))).toMatchInlineSnapshot(`
    "KUBERNETES  STATE                                                        NODES OF DEMO
    1.39.1      unsupported: needs --allow next-minor=1.39
    1.38.1      newest 1.38
    1.37.3      newest 1.37
    1.37.2
    1.36.8      unsupported: it is older than the 3 newest minor versions    cp-1
    1.36.3      unsupported: it is older than the 3 newest minor versions    cp-1, w-1
    1.35.12     unsupported: it is older than the 3 newest minor versions
    1.34.9      unsupported: kubewright only adopts and upgrades it          w-2
    1.30.9      unsupported: kubewright does not support this minor version  w-4

    could not be checked
      w-3: the machine: no route to host
    "
  `);
});

it('shows no nodes without a cluster, and says if the list may be old', async () => {
  const list = await listReleases({ versions: ['1.36.3', '1.37.2'], isComplete: false, failures: [] }, undefined, root);
  expect(list).toMatchObject({ cluster: null, complete: false });
  expect(renderReleases(list, paintFor(false))).toMatchInlineSnapshot(`
    "KUBERNETES  STATE
    1.37.2      newest 1.37
    1.36.3      newest 1.36

    No source answered. There may be newer releases.
    "
  `);
});
