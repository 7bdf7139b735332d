import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { HostFacts, LockFact } from '../facts/host-facts.ts';
import type { CertificateFact } from '../facts/machine/machine-facts.ts';
import { parseCluster } from '../facts/observe/parse-cluster.ts';
import { parseHost } from '../facts/observe/parse-host.ts';
import { mergeProbes, type ProbeRequest } from '../facts/probe-request.ts';
import { anyCluster, anyHost, memberFact, nodeFact } from '../facts/testing/fact-arbitraries.ts';
import { watchedObjects } from '../parts/lists-of.ts';
import { known, unknown } from '../plan/fact.ts';
import { toHostId } from '../plan/plan.ts';
import { encodeCluster, encodeNoCluster } from './encode-cluster.ts';
import { encodeHost } from './encode-host.ts';

const requests: readonly ProbeRequest[] = [
  { probe: 'file', path: '/etc/hosts', text: true },
  { probe: 'file', path: '/etc/kubernetes/admin.conf', text: false },
  { probe: 'unit', unit: 'kubelet.service' },
  { probe: 'sysctl', name: 'net.ipv4.ip_forward' },
  { probe: 'package', name: 'haproxy' },
];
const probes = mergeProbes([...requests, { probe: 'images' }]);
const certificate: CertificateFact = {
  subject: 'CN=kube-apiserver',
  issuer: 'CN=kubernetes',
  names: ['cp-1', 'api.demo.kubewright.internal'],
  addresses: ['10.0.0.11', '10.96.0.1'],
  notAfter: '2036-11-23T18:56:29.000Z',
  fingerprint: '',
};
const lock: LockFact = {
  token: 4,
  runId: 'r',
  owner: 'ops@desk pid 7',
  since: '2026-01-01T00:00:00Z',
  expires: '2026-01-01T00:00:30Z',
  isHeld: true,
};
const more: Partial<HostFacts> = {
  identity: {
    hostname: 'cp-1',
    machineId: 'm',
    productUuid: known('u'),
    macs: { eth0: 'f6:2f' },
    sshHostKeys: ['ssh-ed25519 AAAA'],
  },
  addresses: [{ interface: 'host0', address: '10.0.0.11', prefixLength: 24 }],
  processes: [{ name: 'kubelet', pid: 7, startTicks: 9, args: ['/usr/local/bin/kubelet', '--node-ip=10.0.0.11'] }],
  podHosts: { 'uid-1': '127.0.0.1 localhost\n' },
  runs: [
    { runId: 'r', stepId: 'cp-1/join', token: 4, state: 'running' },
    { runId: 'r', stepId: 'cluster/dns', token: 4, state: 'ended', exitCode: 0 },
  ],
  lock,
};

/**
 * The facts after a look. The content of a file is known only if it was requested,
 * and the uuid of a container is unknown.
 */
function seen(facts: HostFacts): HostFacts {
  const files = Object.entries(facts.files).map(([path, file]) => {
    if (file.type !== 'file' || path === '/etc/hosts') return [path, file];
    const { text: _text, ...rest } = file;
    return [path, rest];
  });
  const { container } = facts.platform;
  const productUuid =
    container === 'none' ? facts.identity.productUuid : unknown(`in a container (${container}) it is the host's`);
  return { ...facts, files: Object.fromEntries(files), identity: { ...facts.identity, productUuid } };
}

it('the answer of a simulated machine is read as the facts that it is made of', async () => {
  const anyFacts = anyHost('cp-1', requests).map((facts): HostFacts => ({
    ...facts,
    ...more,
    kubeconfigs: {},
    certificates: {},
  }));
  await fc.assert(
    fc.property(anyFacts, (facts) => {
      const read = parseHost(encodeHost(facts, probes), probes);
      expect(read).toEqual(seen(facts));
    }),
    { numRuns: 50 },
  );
});

it('certificates and kubeconfigs are read as what they say', async () => {
  const facts = {
    ...(await fc.sample(anyHost('cp-1', requests), { numRuns: 1 }))[0]!,
    certificates: { '/etc/kubernetes/pki/apiserver.crt': certificate },
    kubeconfigs: { '/etc/kubernetes/admin.conf': { server: 'https://x:7443', clientCertificate: certificate } },
  };
  const { certificates, kubeconfigs } = parseHost(
    encodeHost(
      facts,
      mergeProbes([
        { probe: 'certificate', path: '/etc/kubernetes/pki/apiserver.crt' },
        { probe: 'kubeconfig', path: '/etc/kubernetes/admin.conf' },
      ]),
    ),
    probes,
  );
  expect({ ...certificates['/etc/kubernetes/pki/apiserver.crt'], fingerprint: '' }).toEqual(certificate);
  expect(kubeconfigs['/etc/kubernetes/admin.conf']).toMatchObject({
    server: 'https://x:7443',
    clientCertificate: { names: certificate.names, addresses: certificate.addresses },
  });
});

it('the answer of a simulated cluster is read as the facts that it is made of', async () => {
  const workloads = ['kube-system/Deployment/coredns', 'kube-flannel/DaemonSet/kube-flannel-ds'];
  await fc.assert(
    fc.property(anyCluster(['cp-1', 'w-1'], workloads), (facts) => {
      const labelled = Object.fromEntries(
        Object.entries(facts.nodes).map(([name, node]) => [
          name,
          // A simulated node that is not ready is also silent.
          {
            ...node,
            ...(!node.isReady && { isSilent: true as const }),
            labels: { ...node.labels, ...(node.isControlPlane && { 'node-role.kubernetes.io/control-plane': '' }) },
          },
        ]),
      );
      const members =
        facts.etcdMembers.state === 'known'
          ? facts.etcdMembers.value.map((member, index) => ({
              ...member,
              id: member.id.replace(/^0+/, ''),
              clientURLs: [`https://10.0.0.${index}:2379`],
            }))
          : [];
      // Consistent numbers: all updated replicas are ready.
      const settled = Object.fromEntries(
        Object.entries(facts.workloads).map(([name, workload]) => [
          name,
          workload.isRolledOut ? { ...workload, ready: workload.desired } : workload,
        ]),
      );
      const whole = { ...facts, nodes: labelled, etcdMembers: known(members), workloads: settled };
      expect(parseCluster(encodeCluster(whole), toHostId('cp-1'), watchedObjects())).toEqual(known(whole));
    }),
    { numRuns: 50 },
  );
});

it('etcd without quorum, and an API server that is not ready, are unknown', () => {
  const facts = {
    via: toHostId('cp-1'),
    uid: 'u',
    version: 'v1',
    nodes: { 'cp-1': nodeFact('cp-1') },
    configMaps: {},
    apiEndpoints: [],
    workloads: {},
    bootstrapTokens: [],
  };
  const read = parseCluster(
    encodeCluster({ ...facts, etcdMembers: unknown('deadline exceeded') }),
    toHostId('cp-1'),
    watchedObjects(),
  );
  expect(read).toMatchObject({ state: 'known', value: { etcdMembers: unknown('deadline exceeded') } });
  expect(parseCluster(encodeNoCluster('connection refused'), toHostId('cp-1'), watchedObjects())).toEqual(
    unknown('cp-1: connection refused'),
  );
  expect(
    parseCluster(
      encodeCluster({
        ...facts,
        etcdMembers: known([memberFact('cp-1', { isLeader: true, clientURLs: ['https://a:2379'] })]),
      }),
      toHostId('cp-1'),
      watchedObjects(),
    ),
  ).toMatchObject({
    value: { etcdMembers: { value: [{ isLeader: true, isHealthy: true }] } },
  });
});
