import { describe, expect, it } from 'vitest';
import { bareHost } from '../../facts/bare-host.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import { ADMIN_CONF, CLUSTER_CA, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { doubtLines, refuseDisputed } from './refuse-disputed.ts';

const nodes = [
  { name: 'cp-1', role: 'control-plane' },
  { name: 'cp-2', role: 'control-plane' },
  { name: 'w-1', role: 'worker' },
] as const;

const file = (digest: string): FileFact => ({
  type: 'file',
  sha256: digest,
  sizeBytes: 1,
  mode: '644',
  owner: 'root:root',
});

/** Machines with this CA and the files of a control plane. Others are bare or unreachable. */
function seen(authorities: Readonly<Record<string, string>>, away: readonly string[] = []): Snapshot {
  const hosts = nodes.map(({ name }) => {
    const ca = authorities[name];
    const files =
      ca === undefined
        ? {}
        : { [ADMIN_CONF]: file(''), [manifestPath('kube-apiserver')]: file(''), [CLUSTER_CA]: file(ca) };
    return [toHostId(name), away.includes(name) ? unknown('away') : known({ ...bareHost(name), files })] as const;
  });
  return { hosts: Object.fromEntries(hosts), cluster: unknown('') };
}

describe('refuseDisputed', () => {
  it('names both of two control planes with different CAs', () => {
    expect(() => refuseDisputed(nodes, seen({ 'cp-1': 'a', 'cp-2': 'b' }))).toThrow(
      "the control planes disagree about the cluster's CA (/etc/kubernetes/pki/ca.crt): " +
        'cp-1 against cp-2; nothing was changed',
    );
  });

  it('begins no new cluster beside one that runs on a node that the file lists as a worker', () => {
    expect(() => refuseDisputed(nodes, seen({ 'w-1': 'a' }))).toThrow(
      'w-1 looks like a control plane, but the cluster file lists it as a worker; nothing was changed',
    );
  });

  it.each([
    ['a worker poses beside a control plane', seen({ 'cp-1': 'a', 'w-1': 'b' })],
    ['a control plane was not reached', seen({ 'w-1': 'b' }, ['cp-1'])],
    ['all is new', seen({})],
  ])('lets a plan go on where %s', (_, snapshot) => expect(() => refuseDisputed(nodes, snapshot)).not.toThrow());
});

it('names a worker that poses as a control plane, and what to do', () => {
  expect(doubtLines(nodes, seen({ 'cp-1': 'a', 'w-1': 'b' }))).toEqual([
    'kubewright ignores what w-1 reports about the cluster: ' +
      'it has an admin.conf and the manifest of an API server, and the cluster file lists it as a worker; ' +
      'correct its role in the cluster file; if the file is right, find out who put these files there',
  ]);
});
