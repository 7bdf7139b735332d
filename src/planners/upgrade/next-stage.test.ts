import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../../facts/snapshot.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { runningSnapshot, unreachable, withCluster, withFiles } from '../testing/running.ts';
import { withVersion } from '../testing/with-version.ts';
import { nextStage } from './next-stage.ts';

const [OLD, MIDDLE, NEW] = ['1.35.12', '1.36.3', '1.37.2'] as const;
const made = (version: string): Snapshot => runningSnapshot(clusterOf({ ...plainEntry, version }));
const [old, middle, last] = [made(OLD), made(MIDDLE), made(NEW)];
const stage = (snapshot: Snapshot, to: string = NEW) => nextStage(clusterOf({ ...plainEntry, version: to }), snapshot);

const notReady = (snapshot: Snapshot, name: string): Snapshot =>
  withCluster(snapshot, ({ nodes }) => ({
    nodes: Object.fromEntries(
      Object.entries(nodes).map(([key, node]) => [key, key === name ? { ...node, isReady: false } : node]),
    ),
  }));

describe('an upgrade over two minor versions', () => {
  it('goes to the one between first', () =>
    expect(stage(old)).toEqual({ from: OLD, minor: '1.36', isOfWorkers: false }));

  it('completes that one before the last, if it has begun', () => {
    const begun = { from: OLD, minor: '1.36', begun: MIDDLE, isOfWorkers: false };
    expect(stage(withVersion(middle, MIDDLE, { 'cp-2': OLD }))).toEqual(begun);
    const text = `spec: {containers: [{image: "registry.k8s.io/kube-apiserver:v${MIDDLE}"}]}`;
    expect(
      stage(
        withFiles(old, 'cp-1', {
          '/etc/kubernetes/manifests/kube-apiserver.yaml': {
            type: 'file',
            sha256: 'f00d',
            sizeBytes: 1,
            mode: '600',
            owner: 'root:root',
            text,
          },
        }),
      ),
    ).toEqual(begun);
  });

  it('waits for workers only if they can be upgraded', () => {
    const behind = withVersion(middle, MIDDLE, { 'w-1': OLD });
    expect(stage(behind)).toEqual({ from: OLD, minor: '1.36', begun: MIDDLE, isOfWorkers: true });
    expect(stage(notReady(behind, 'w-1'))).toBeUndefined();
    expect(stage(unreachable(behind, 'w-1'))).toBeUndefined();
  });
});

it.each<readonly [string, Snapshot, string]>([
  ['to the next minor version', middle, NEW],
  ['to a patch release', middle, '1.36.8'],
  ['whose last stage has begun', withVersion(last, NEW, { 'cp-3': MIDDLE, 'w-1': OLD }), NEW],
  ['that is a downgrade', last, OLD],
])('an upgrade %s needs no version between', (_what, snapshot, to) => expect(stage(snapshot, to)).toBeUndefined());
