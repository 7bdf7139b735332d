import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../../facts/snapshot.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../testing/any-cluster.ts';
import { inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot } from '../testing/running.ts';
import { withVersion } from '../testing/with-version.ts';
import type { VersionChange } from './change.ts';

const made = runningSnapshot(clusterOf(plainEntry));

const running = (version: string, kubelets?: Readonly<Record<string, string>>): Snapshot =>
  withVersion(made, version, kubelets);

function changeTo(version: string, snapshot: Snapshot, entry: Partial<ClusterEntry> = {}): VersionChange | undefined {
  const { changes } = planDeploy(inputFor(clusterOf({ ...plainEntry, ...entry, version }), snapshot));
  return changes.find((change) => change.change === 'version');
}

describe('another version in the file', () => {
  it('is no change if everything runs it', () => expect(changeTo('1.36.3', running('1.36.3'))).toBeUndefined());

  it.each([
    ['the next minor version', '1.37.2', running('1.36.3'), '1.36.3'],
    ['a newer patch release', '1.36.3', running('1.36.1'), '1.36.1'],
    ['an upgrade that stopped at a kubelet', '1.37.2', running('1.37.2', { 'w-1': '1.36.3' }), '1.36.3'],
    ['a kubelet that is three minor versions behind', '1.37.2', running('1.36.3', { 'w-1': '1.34.0' }), '1.34.0'],
  ])('can be %s', (_what, to, snapshot, from) =>
    expect(changeTo(to, snapshot)).toEqual({ change: 'version', from, to }),
  );

  it.each([
    [
      'a rollback by two minor versions',
      '1.35.12',
      running('1.37.2'),
      'cannot roll back by more than one minor version',
    ],
    ['a rollback from an unknown minor version', '1.38.0', running('1.39.0'), 'cannot roll back from 1.39.0 to 1.38'],
    [
      'a step over a minor version',
      '1.37.2',
      running('1.35.4'),
      'An upgrade goes only to the next minor version. The way is 1.35.4, 1.36.x, 1.37.2',
    ],
    ['a patch release of 1.31', '1.31.4', running('1.31.2'), 'Write a release of 1.32'],
    ['a step over two minor versions', '1.37.2', running('1.34.4'), 'The way is 1.34.4, 1.35.x, 1.36.x, 1.37.2'],
    [
      'a step over a minor version for one control plane',
      '1.37.2',
      running('1.36.3', { 'cp-2': '1.35.4' }),
      'The way is 1.35.4, 1.36.x, 1.37.2',
    ],
    [
      'a kubelet that would be too old',
      '1.37.2',
      running('1.36.3', { 'w-1': '1.33.1' }),
      'w-1 runs 1.33.1. Upgrade these kubelets first',
    ],
    [
      'a kubelet that would be newer',
      '1.36.3',
      running('1.36.1', { 'w-1': '1.37.0' }),
      'must not be newer than the API servers, and w-1 runs 1.37.0',
    ],
  ])('is rejected if it is %s', (_what, to, snapshot, why) => expect(changeTo(to, snapshot)?.why).toContain(why));

  it(
    'is rejected together with a changed setting, ' +
      'but not for workers that were left behind, and not with a new node',
    () => {
      expect(changeTo('1.37.2', running('1.36.3'), { kubelet: { maxPods: 200 } })?.why).toBe(
        'the file also changes spec.kubelet.config.maxPods. Apply that before the new version, or after it',
      );
      expect(changeTo('1.37.2', running('1.37.2', { 'w-1': '1.36.3' }), { kubelet: { maxPods: 200 } })).toEqual({
        change: 'version',
        from: '1.36.3',
        to: '1.37.2',
      });
      const nodes = [
        ...plainEntry.nodes,
        { name: 'w-9', address: '10.0.0.29', role: 'worker' as const, labels: {}, taints: [] },
      ];
      expect(changeTo('1.37.2', running('1.36.3'), { nodes })).toEqual({
        change: 'version',
        from: '1.36.3',
        to: '1.37.2',
      });
    },
  );

  it('is rejected while a control plane must leave or join again, until the upgrade has started', () => {
    const nodes = plainEntry.nodes.filter(({ name }) => name !== 'cp-3');
    expect(changeTo('1.37.2', running('1.36.3'), { nodes })?.why).toBe(
      'cp-3 must leave the cluster: remove cp-3 first, then raise the version',
    );
    const moved = plainEntry.nodes.map((node) => (node.name === 'cp-3' ? { ...node, role: 'worker' as const } : node));
    expect(changeTo('1.37.2', running('1.36.3'), { nodes: moved })?.why).toBe(
      'cp-3 must leave the cluster: rejoin cp-3 first, then raise the version',
    );
    expect(changeTo('1.37.2', running('1.37.2', { 'cp-2': '1.36.3' }), { nodes })?.why).toBeUndefined();
  });

  it('may come with a corrected setting once the first control plane has it', () =>
    expect(changeTo('1.37.2', running('1.37.2', { 'cp-2': '1.36.3' }), { kubelet: { maxPods: 200 } })).toEqual({
      change: 'version',
      from: '1.36.3',
      to: '1.37.2',
    }));
});
