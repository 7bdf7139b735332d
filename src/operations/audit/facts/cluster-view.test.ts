import { describe, expect, it } from 'vitest';
import type { ProcessFact } from '../../../facts/machine/machine-facts.ts';
import { encoded } from '../../../facts/testing/recorded-answers.ts';
import { clusterAccess } from './cluster-access.ts';
import { parseClusterView } from './parse-cluster-view.ts';
import type { Discovered } from './parse-discovered.ts';

function process(
  name: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): ProcessFact {
  return { name, pid: 7, startTicks: 1, args: [name, ...args], environment, unit: '' };
}

function found(...processes: readonly ProcessFact[]): Discovered {
  return { processes, manifests: [] } as unknown as Discovered;
}

const ETCD_FLAGS = [
  '--etcd-cafile=/e/ca',
  '--etcd-certfile=/e/crt',
  '--etcd-keyfile=/e/key',
  '--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379',
];

describe('clusterAccess', () => {
  it('asks the API server beside it, whatever the kubeconfig names', () =>
    expect(
      clusterAccess(
        found(process('kube-apiserver', ['--secure-port=7000']), process('kubelet', ['--kubeconfig=/x/kubelet.conf'])),
      ),
    ).toEqual({
      server: 'https://127.0.0.1:7000',
      kubeconfigs: [
        '/x/admin.conf',
        '/x/super-admin.conf',
        '/etc/kubernetes/admin.conf',
        '/etc/kubernetes/super-admin.conf',
        '/root/.kube/config',
      ],
      etcd: undefined,
    }));

  it.each([
    ['::', 'https://127.0.0.1:6443'],
    ['0:0:0:0:0:0:0:0', 'https://127.0.0.1:6443'],
    ['10.0.0.1', 'https://10.0.0.1:6443'],
    ['fd00::1', 'https://[fd00::1]:6443'],
  ])('reaches one that is bound to %s at %s', (bound, server) =>
    expect(clusterAccess(found(process('kube-apiserver', [`--bind-address=${bound}`])))?.server).toBe(server),
  );

  it('asks the member beside it with the credentials of the API server, as a unit or a static pod', () => {
    const unit = found(
      process('kube-apiserver', ETCD_FLAGS),
      process('etcd', [], { ETCD_LISTEN_CLIENT_URLS: 'https://10.0.0.1:2379,https://127.0.0.1:2379' }),
    );
    expect(clusterAccess(unit)?.etcd).toEqual({
      endpoints: 'https://127.0.0.1:2379',
      caFile: '/e/ca',
      certFile: '/e/crt',
      keyFile: '/e/key',
      pid: 7,
    });
  });

  it.each(['0.0.0.0', '[::]'])('asks a member that listens at %s on loopback, which its certificate names', (host) => {
    const unit = found(
      process('kube-apiserver', ETCD_FLAGS),
      process('etcd', [`--listen-client-urls=https://${host}:2379`]),
    );
    expect(clusterAccess(unit)?.etcd).toMatchObject({ endpoints: 'https://127.0.0.1:2379' });
  });

  it('asks external members where none is beside it', () =>
    expect(clusterAccess(found(process('kube-apiserver', ETCD_FLAGS)))?.etcd).toMatchObject({
      endpoints: 'https://10.0.0.1:2379,https://10.0.0.2:2379',
      pid: undefined,
    }));

  it('has no way in where no API server runs', () =>
    expect(clusterAccess(found(process('kubelet', [])))).toBeUndefined());
});

it.each(['', 'no json', '{"nodes":"!!!"}', encoded({ version: '{', 'version.exit': '0' })])(
  'takes %j for no answer of a cluster',
  (answer) => {
    let state = 'thrown';
    try {
      ({ state } = parseClusterView(answer, 'cp-1'));
    } catch {
      // No answer at all.
    }
    expect(state).not.toBe('known');
  },
);
