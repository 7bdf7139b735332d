import { foreign as foreignText } from '../../../model/foreign.ts';
import { known } from '../../../plan/fact.ts';
import type { AuditCase } from './audit-case.ts';
import { broken, changed, cluster, foreign, members, on } from './audit-changes.ts';

import { ourCluster, NOW } from './audit-healthy.ts';
import { webhookCases } from './audit-webhook-cases.ts';
import { parseSearch } from '../../../facts/dependents/parse-search.ts';

const PKI = '/etc/kubernetes/pki';

/** Problems of the whole cluster, or of its certificates. */
export const clusterCases: readonly AuditCase[] = [
  [
    'a certificate that starts in ten hours',
    broken((draft) => {
      on(draft, 'cp-1').certificates[`${PKI}/apiserver.crt`]!.notBefore = new Date(NOW.getTime() + 36e6).toISOString();
    }),
    'certificate-not-yet-valid',
    'error',
    'is not valid before',
  ],
  [
    'a plugin with the address of a control plane',
    {
      ...ourCluster(3, 1),
      search: parseSearch('hit\t10.88.210.11\t/api/v1\tConfigMap\tkube-system\tcilium-config\tdata.host\nend', [
        '10.88.210.11',
      ]),
    },
    'object-of-one-node',
    'warning',
    'ConfigMap kube-system/cilium-config belongs to the network plugin, and has 10.88.210.11 in data.host',
  ],
  [
    'a kubelet whose request nobody approves',
    broken((draft) => {
      const node = cluster(draft).nodes['w-1'];
      if (node !== undefined)
        node.servingRequest = { name: 'csr-abcde', state: 'pending', since: '2026-01-01T00:00:00Z' };
    }),
    'kubelet-certificate-pending',
    'error',
    'node w-1: its request csr-abcde for a serving certificate has been pending since 2026-01-01T00:00:00Z',
  ],
  [
    'a restart that a run owes',
    broken((draft) => {
      const workload = cluster(draft).workloads['kube-system/DaemonSet/kube-proxy'];
      if (workload !== undefined) workload.restartDue = 'd1';
    }),
    'workload-restart-due',
    'warning',
    'kube-system/DaemonSet/kube-proxy',
  ],
  [
    'an endpoint of nobody',
    broken((draft) => {
      cluster(draft).apiEndpoints = [...cluster(draft).apiEndpoints, '10.88.210.99'];
    }),
    'kubernetes-endpoints-foreign',
    'error',
    'contain 10.88.210.99',
  ],
  [
    'an endpoint missing',
    broken((draft) => {
      cluster(draft).apiEndpoints = ['10.88.210.11', '10.88.210.13'];
      on(draft, 'w-1');
    }),
    'kubernetes-endpoints-missing',
    'error',
    'without 10.88.210.12',
  ],
  [
    'a member without a node',
    broken((draft) => {
      const [first] = members(draft);
      const dead = (name: string, address: string) => ({
        ...first!,
        id: name,
        name,
        peerURLs: [`https://${address}:2380`],
        clientURLs: [`https://${address}:2379`],
        isHealthy: false,
        isLeader: false,
      });
      cluster(draft).etcdMembers = known([
        ...members(draft),
        dead('cp-9', '10.88.210.19'),
        dead('cp-8', '10.88.210.18'),
      ]);
    }),
    'etcd-member-without-node',
    'error',
    'member cp-9 (cp-9) at https://10.88.210.19:2380 runs on no node',
  ],
  [
    'an unhealthy member',
    broken((draft) => {
      members(draft)[2]!.isHealthy = false;
    }),
    'etcd-member-unhealthy',
    'error',
    'member cp-3',
  ],
  [
    'two members',
    changed(ourCluster(2, 1), () => undefined),
    'etcd-even-members',
    'warning',
    '2 members (cp-1, cp-2): 2 must be there, none may fail',
  ],
  [
    'a control plane without a member',
    changed(ourCluster(4, 1), (draft) => {
      cluster(draft).etcdMembers = known(members(draft).slice(0, 3));
    }),
    'control-plane-without-member',
    'error',
    'etcd has no member named cp-4',
  ],
  [
    'a learner',
    broken((draft) => {
      members(draft)[2]!.isLearner = true;
    }),
    'etcd-learner',
    'warning',
    'member cp-3 (a2) at https://10.88.210.13:2380 is a learner',
  ],
  [
    'a full database of etcd',
    broken((draft) => {
      Object.assign(members(draft)[1]!, {
        alarms: ['NOSPACE'],
        database: { sizeBytes: 2 * 1024 ** 3, usedBytes: 1024 ** 3, quotaBytes: 2 * 1024 ** 3 },
      });
    }),
    'etcd-alarm',
    'error',
    'member cp-2 has raised the alarm NOSPACE',
  ],
  [
    'an almost full database of an etcd that does not report its quota',
    broken((draft) => {
      Object.assign(members(draft)[1]!, { database: { sizeBytes: 2000 * 1024 ** 2, usedBytes: 1990 * 1024 ** 2 } });
    }),
    'etcd-space',
    'error',
    '2000 MiB of at most 2048 MiB (97%)',
  ],
  [
    'CoreDNS on one machine',
    broken((draft) => {
      cluster(draft).workloads['kube-system/Deployment/coredns']!.podNodes = ['w-1', 'w-1'];
    }),
    'coredns-on-one-node',
    'warning',
    'all 2 pods run on w-1',
  ],
  [
    'one replica of CoreDNS',
    broken((draft) => {
      Object.assign(cluster(draft).workloads['kube-system/Deployment/coredns']!, {
        podNodes: ['w-1'],
        ready: 1,
        desired: 1,
      });
    }),
    'coredns-on-one-node',
    'warning',
    'its one pod runs on w-1',
  ],
  [
    'no controller of network policies',
    broken((draft) => {
      delete (cluster(draft).workloads as Record<string, unknown>)['kube-system/DaemonSet/kube-router-netpol'];
    }),
    'network-policies-not-enforced',
    'error',
    'kube-system/DaemonSet/kube-router-netpol is absent',
  ],
  [
    'a node without network policies',
    broken((draft) => {
      const controller = cluster(draft).workloads['kube-system/DaemonSet/kube-router-netpol']!;
      Object.assign(controller, { podNodes: controller.podNodes.filter((node) => node !== 'w-1') });
    }),
    'network-policies-not-enforced',
    'error',
    'has no pod on w-1',
  ],
  [
    'a controller of network policies that is not ready',
    broken((draft) => {
      Object.assign(cluster(draft).workloads['kube-system/DaemonSet/kube-router-netpol']!, { ready: 1 });
    }),
    'network-policies-not-enforced',
    'error',
    'pods are ready',
  ],
  [
    'no CoreDNS',
    broken((draft) => {
      Object.assign(cluster(draft).workloads['kube-system/Deployment/coredns']!, { ready: 0 });
    }),
    'coredns-on-one-node',
    'error',
    '0 of 2 pods are ready',
  ],
  [
    'endpoints for metrics of two of three',
    broken((draft) => {
      cluster(draft).manualEndpoints = [{ name: 'etcd-metrics', addresses: ['10.88.210.11', '10.88.210.12'] }];
    }),
    'manual-endpoints-stale',
    'warning',
    'EndpointSlice kube-system/etcd-metrics lists cp-1, cp-2 and not cp-3',
  ],
  [
    'a network plugin that asks a dead member',
    foreign((draft) => {
      cluster(draft).configMaps['kube-system/calico-config'] = {
        etcd_endpoints: foreignText('https://10.89.0.11:2379,https://10.89.0.99:2379'),
      };
    }),
    'plugin-etcd-endpoints',
    'error',
    'contains https://10.89.0.99:2379',
  ],
  [
    'a token that expired',
    broken((draft) => {
      cluster(draft).tokens = known([{ id: 'abcdef', description: 'a join', expires: '2026-11-23T20:00:00Z' }]);
    }),
    'token-expired',
    'warning',
    'token abcdef (a join) expired at 2026-11-23T20:00:00Z',
  ],
  [
    'a token without an end',
    broken((draft) => {
      cluster(draft).tokens = known([{ id: 'abcdef', description: '' }]);
    }),
    'token-endless',
    'warning',
    'token abcdef has no expiration',
  ],
  [
    'a certificate that ends soon',
    broken((draft) => {
      on(draft, 'cp-1').certificates[`${PKI}/apiserver.crt`]!.notAfter = '2026-12-20T00:00:00.000Z';
    }),
    'certificate-expiry',
    'warning',
    'expires in 26 days',
  ],
  [
    'a certificate that has ended',
    broken((draft) => {
      on(draft, 'w-1').kubeconfigs['/etc/kubernetes/kubelet.conf']!.clientCertificate!.notAfter =
        '2026-11-20T00:00:00.000Z';
    }),
    'certificate-expiry',
    'error',
    'has been expired since',
  ],
  [
    'a certificate for a hundred years',
    broken((draft) => {
      on(draft, 'cp-1').certificates[`${PKI}/etcd/peer.crt`]!.notAfter = '2126-11-20T00:00:00.000Z';
    }),
    'certificate-endless',
    'warning',
    'for 100 years',
  ],
  [
    "a certificate without its machine's address",
    broken((draft) => {
      on(draft, 'cp-2').certificates[`${PKI}/apiserver.crt`]!.addresses = ['10.96.0.1'];
    }),
    'certificate-names-missing',
    'error',
    'apiserver.crt lacks 10.88.210.12',
  ],
  [
    "a certificate without the endpoint's name",
    broken((draft) => {
      const crt = on(draft, 'cp-2').certificates[`${PKI}/apiserver.crt`]!;
      crt.names = crt.names.filter((name) => !name.startsWith('api.'));
    }),
    'certificate-names-missing',
    'error',
    'lacks api.dev.kubewright.internal',
  ],
  [
    'a peer certificate without its address',
    broken((draft) => {
      on(draft, 'cp-3').certificates[`${PKI}/etcd/peer.crt`]!.addresses = ['127.0.0.1'];
    }),
    'certificate-names-missing',
    'error',
    'peer.crt lacks 10.88.210.13',
  ],
  [
    'a key of another certificate',
    broken((draft) => {
      on(draft, 'cp-2').publicKeys[`${PKI}/apiserver.key`] = known('f'.repeat(64));
    }),
    'certificate-key-mismatch',
    'error',
    'apiserver.key belongs to sha256:ffffffffffffffff',
  ],
  [
    'a certificate of another authority',
    broken((draft) => {
      on(draft, 'cp-2').certificates[`${PKI}/etcd/server.crt`]!.signedBy = [];
    }),
    'certificate-foreign-authority',
    'error',
    'etcd/server.crt (issuer CN=etcd-ca) is not signed by',
  ],
  [
    'another authority on one machine',
    broken((draft) => {
      on(draft, 'w-1').certificates[`${PKI}/ca.crt`]!.fingerprint = 'e'.repeat(64);
    }),
    'authority-differs',
    'error',
    'sha256:eeeeeeeeeeeeeeee in w-1',
  ],
  [
    'another key for tokens',
    broken((draft) => {
      on(draft, 'cp-2').publicKeys[`${PKI}/sa.key`] = known('d'.repeat(64));
    }),
    'service-account-key-differs',
    'error',
    'cp-2: kube-apiserver --service-account-signing-key-file',
  ],
  [
    'a certificate of a machine that is gone',
    broken((draft) => {
      cluster(draft).pods = [...cluster(draft).pods, { name: 'kube-proxy-zz', node: 'cp-9', hostIP: '10.88.210.19' }];
      const crt = on(draft, 'cp-1').certificates[`${PKI}/apiserver.crt`]!;
      crt.addresses = [...crt.addresses, '10.88.210.19'];
    }),
    'certificate-of-departed',
    'warning',
    'apiserver.crt contains 10.88.210.19',
  ],
  ...webhookCases,
  [
    'a registered API without a service',
    broken((draft) => {
      cluster(draft).unservedApis = [{ name: 'v1beta1.custom.metrics.k8s.io', why: 'ServiceNotFound' }];
    }),
    'api-unserved',
    'warning',
    'apiservice/v1beta1.custom.metrics.k8s.io is not available: ServiceNotFound',
  ],
  [
    'a copy of the certificate in the kubeconfig of a kubelet',
    broken((draft) => {
      on(draft, 'w-1').kubeconfigs['/etc/kubernetes/kubelet.conf']!.embedsCertificate = true;
    }),
    'kubelet-certificate-not-renewed',
    'warning',
    '/etc/kubernetes/kubelet.conf contains a copy of the client certificate',
  ],
  [
    'a kubelet that does not renew its certificate',
    broken((draft) => {
      const { kubeletConfig } = on(draft, 'w-1');
      if (kubeletConfig.state === 'known')
        kubeletConfig.value.fields['rotateCertificates'] = { text: 'false', line: 9 };
    }),
    'kubelet-certificate-not-renewed',
    'warning',
    'rotateCertificates',
  ],
  [
    'a certificate of a kubelet that was due for renewal',
    broken((draft) => {
      const certificate = on(draft, 'w-1').kubeconfigs['/etc/kubernetes/kubelet.conf']!.clientCertificate!;
      Object.assign(certificate, { notBefore: '2016-11-24T00:00:00.000Z', notAfter: '2027-02-01T00:00:00.000Z' });
    }),
    'kubelet-certificate-not-renewed',
    'warning',
    'should have been renewed by now',
  ],
];
