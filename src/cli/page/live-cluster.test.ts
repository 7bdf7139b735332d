import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readClusterFile } from '../../app/files/cluster-file.ts';
import type { OpenFleet } from '../../app/look/open-fleet.ts';
import { openFleet } from '../../app/look/open-fleet.ts';
import type { Verbs } from '../../app/verbs.ts';
import type { CliContext } from '../context.ts';
import { openLiveCluster } from './live-cluster.ts';

const FILE = `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  kubernetes: { version: 1.36.3 }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
`;

it('opens the machines again only after an edit, and remembers what sudo said about the password', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'live-cluster-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'cluster.yaml');
  writeFileSync(file, FILE);
  const opened: OpenFleet[] = [];
  // No connection opens before the first request.
  const recording: typeof openFleet = (cluster, access) => (opened.push(openFleet(cluster, access)), opened.at(-1)!);
  const verbs: Partial<Verbs> = { clusterFile: async () => ({ readClusterFile }), openFleet: async () => ({ openFleet: recording }) };
  await using live = await openLiveCluster({ verbs, interruption: new AbortController() } as unknown as CliContext, { file });
  expect(await live.use(async ({ fleet }) => fleet.size)).toBe(1);
  writeFileSync(file, `${FILE}    - { name: w-1, address: 10.0.0.21, role: worker }\n`);
  expect(await live.use(async ({ fleet }) => fleet.size)).toBe(2);
  expect(opened).toHaveLength(2);
  expect(opened[0]?.sudoTrials).toBeDefined();
  expect(opened[1]?.sudoTrials).toBe(opened[0]?.sudoTrials);
});
