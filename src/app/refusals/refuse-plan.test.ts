import { describe, expect, it } from 'vitest';
import type { AppError } from '../../errors/app-error.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Unsupported } from '../../planners/changes/change.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { runningSnapshot } from '../../planners/testing/running.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { refuseWhatCannotBe } from './refuse-plan.ts';

const roles = { 'cp-1': 'control-plane', 'cp-2': 'control-plane', 'cp-3': 'control-plane', 'w-1': 'worker' } as const;
const nodes = Object.entries(roles).map(([name, role], index) => ({
  name,
  address: `10.0.0.${11 + index}`,
  role,
  labels: {},
  taints: [],
}));
const cluster = clusterOf({ ...plainEntry, nodes });
const loaded = { cluster, path: 'cluster.yaml' } as unknown as LoadedCluster;

function without(snapshot: Snapshot, ...names: readonly string[]): Snapshot {
  const away = names.map(
    (name) =>
      [
        toHostId(name),
        { state: 'unreachable', why: `${name} did not answer in time`, advice: `next: look at ${name}` },
      ] as const,
  );
  return { ...snapshot, hosts: { ...snapshot.hosts, ...Object.fromEntries(away) } };
}

function refusalOf(snapshot: Snapshot, unobserved?: string): AppError | undefined {
  try {
    refuseWhatCannotBe(loaded, snapshot, { unsupported: [], unobserved });
    return undefined;
  } catch (error) {
    return error as AppError;
  }
}

const running = runningSnapshot(cluster);
const dark: Snapshot = { ...running, cluster: unknown('no control plane answered') };

describe('a plan', () => {
  it('is refused for the cluster that cannot be seen, before anybody is taken for a stranger to it', () =>
    expect(refusalOf(without(dark, 'cp-1', 'cp-2'), 'cp-1 could not be checked, and may have a cluster')).toMatchObject(
      {
        code: 'cluster-unreachable',
        message: 'cp-1 could not be checked, and may have a cluster; nothing was changed',
        hint: 'look at cp-1. If most control planes are lost: kubewright recover -f cluster.yaml',
        details: [
          'no control plane answered',
          'cp-1 did not answer in time',
          '  next: look at cp-1',
          'cp-2 did not answer in time',
          '  next: look at cp-2',
        ],
      },
    ));

  it('does not blame the file for what is wrong with a machine', () => {
    const refuse = (problem: Unsupported) => (): void =>
      refuseWhatCannotBe(loaded, running, {
        unsupported: [problem],
        unobserved: undefined,
      });
    expect(refuse({ about: { node: 'w-1' }, why: 'it is of another cluster', fix: { text: 'reset w-1' } })).toThrow(
      expect.objectContaining({ hint: 'reset w-1. Then run the command again' }) as Error,
    );
    expect(refuse({ about: { key: 'spec.endpoint' }, why: 'it never changes' })).toThrow(
      expect.objectContaining({
        hint: expect.stringContaining('change these values in the file back') as string,
      }) as Error,
    );
  });

  it('does not blame the file for a broken object, with which it cannot be compared', () => {
    const broken = { about: { configMap: 'kube-system/kubeadm-config' }, why: 'it cannot be read' };
    const unsupported = [broken, { about: { key: 'spec.endpoint' }, why: 'it never changes' }];
    expect(() => refuseWhatCannotBe(loaded, running, { unsupported, unobserved: undefined })).toThrow(
      expect.objectContaining({
        code: 'refused',
        message: 'the ConfigMap kube-system/kubeadm-config is missing or cannot be read; nothing was changed',
        details: ['kube-system/kubeadm-config: it cannot be read', 'spec.endpoint: it never changes'],
        hint: 'repair the ConfigMap in the cluster, then run the command again',
      }) as Error,
    );
  });

  it('says how to go on where every machine was seen', () =>
    expect(refusalOf(dark, 'cp-1 has a control plane, but no API server answers')).toMatchObject({
      details: ['no control plane answered'],
      hint: expect.stringContaining('start a control plane') as string,
    }));

  it('does not claim to know who is a member while the cluster is not known', () =>
    expect(refusalOf(without(dark, 'w-1'))).toMatchObject({
      code: 'host-unreachable',
      message: 'a machine is unreachable, and may be a new one; nothing was changed',
    }));

  it('goes on without a member, and is refused for a machine that is none', () => {
    expect(refusalOf(without(running, 'w-1'))).toBeUndefined();
    const { cluster: seen } = running;
    const { 'w-1': _other, ...rest } = seen.state === 'known' ? seen.value.nodes : {};
    const joining: Snapshot =
      seen.state === 'known' ? { ...running, cluster: { ...seen, value: { ...seen.value, nodes: rest } } } : running;
    expect(refusalOf(without(joining, 'w-1'))).toMatchObject({
      code: 'host-unreachable',
      message: 'a machine that is not a node yet is unreachable; nothing was changed',
    });
  });
});
