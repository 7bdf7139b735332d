import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';
import type { DnsSettings } from '../../model/dns.ts';
import { constant } from '../../model/scope.ts';
import { known } from '../../plan/fact.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import type { BrokenCase } from './broken-case.ts';
import * as broken from './broken-inputs.ts';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { healthyClusterFacts, healthyPodView, withCluster, withHost, healthyInput } from './healthy-snapshot.ts';
import { sharedStateCases } from './shared-state-cases.ts';

function withDns(settings: DnsSettings): VerifyInput {
  const input = withCluster({});
  return { ...input, expected: { ...input.expected, dns: { address: '10.96.0.10', settings } } };
}

function withoutNode(name: string): VerifyInput {
  return withCluster({
    nodes: Object.fromEntries(Object.entries(healthyClusterFacts.nodes).filter(([other]) => other !== name)),
  });
}

function withNodes(more: ClusterFacts['nodes']): VerifyInput {
  return withCluster({ nodes: { ...healthyClusterFacts.nodes, ...more } });
}

const stranger = {
  name: 'w-9',
  isReady: true,
  isControlPlane: false,
  internalIPs: ['10.0.0.29'],
  labels: {},
  annotations: {},
  taints: [],
  podCIDR: '',
  kubeletVersion: 'v1.36.3',
};

function withWorkload(name: string, change: Partial<WorkloadFact>): VerifyInput {
  const key = Object.keys(healthyClusterFacts.workloads).find((workload) => workload.endsWith(`/${name}`)) ?? name;
  const workload = healthyClusterFacts.workloads[key];
  if (workload === undefined) throw new Error(`no ${key}`);
  return withCluster({ workloads: { ...healthyClusterFacts.workloads, [key]: { ...workload, ...change } } });
}

function withoutPolicies(): VerifyInput {
  return withCluster({
    workloads: Object.fromEntries(
      Object.entries(healthyClusterFacts.workloads).filter(([name]) => !name.endsWith('/kube-router-netpol')),
    ),
  });
}

/** containerd stopped so long ago that its node is not Ready and has neither a probe pod nor metrics. */
function withoutContainerd(): VerifyInput {
  const unit = { load: 'loaded', active: 'inactive', enabled: 'disabled', mainPid: 0 };
  const { hosts } = withHost('w-1', ({ units }) => ({ units: { ...units, 'containerd.service': unit } })).snapshot;
  const { cluster } = broken.withNode('w-1', { isReady: false }).snapshot;
  const others = healthyPodView.probePods.filter(({ node }) => node !== 'w-1');
  const metrics = known({ nodes: others.map(({ node }) => node), complaint: '' });
  return { ...broken.withPodView({ probePods: others, metrics }), snapshot: { hosts, cluster } };
}

function withoutKubelet(): VerifyInput {
  const unit = { load: 'loaded', active: 'inactive', enabled: 'enabled', mainPid: 0 };
  return withHost('w-1', ({ units }) => ({ units: { ...units, 'kubelet.service': unit }, processes: [] }));
}

/** The machine of a dead node was installed again. */
function withBareMachine(): VerifyInput {
  const unit = { load: 'not-found', active: 'inactive', enabled: '', mainPid: 0 };
  const units = Object.fromEntries(Object.values(NODE_SERVICES).map((name) => [name, unit]));
  const { hosts } = withHost('w-1', () => ({
    units,
    files: { [KUBELET_CONF]: { type: 'absent' } },
    processes: [],
    certificates: {},
    kubeconfigs: {},
  })).snapshot;
  return {
    ...withoutContainerd(),
    snapshot: { hosts, cluster: broken.withNode('w-1', { isReady: false, isSilent: true }).snapshot.cluster },
  };
}

function withoutCoreDns(): VerifyInput {
  const { snapshot } = withCluster({
    workloads: Object.fromEntries(
      Object.entries(healthyClusterFacts.workloads).filter(([name]) => !name.endsWith('/coredns')),
    ),
  });
  const answers = Object.fromEntries(
    Object.keys(healthyPodView.answers).map((node) => [
      node,
      broken.withWrongAnswers(node, ({ ask }) => ask === 'name' || ask === 'dns'),
    ]),
  );
  const wrong = Object.entries(answers).flatMap(([node, { podView }]) =>
    podView.state === 'known' && podView.value.answers[node] !== undefined
      ? [[node, podView.value.answers[node]] as const]
      : [],
  );
  return { ...broken.withPodView({ answers: Object.fromEntries(wrong) }), snapshot };
}

function withRejection(): VerifyInput {
  return broken.withPodView({
    probePods: [],
    answers: {},
    rejection:
      'Error creating: Internal error occurred: failed calling webhook "pods.example.com": service "gone" not found',
  });
}

/** Problems of the whole cluster. */
export const clusterCases: readonly BrokenCase[] = [
  [
    'an API server that refuses one host',
    broken.withApi('w-1', 'cp-2', { isReady: false, detail: 'curl: (7) refused' }),
    'api-not-ready',
    'w-1',
    'asked from w-1 at 10.0.0.12: curl: (7) refused',
  ],
  [
    'an API server behind an HTTP proxy',
    broken.withKubeletError('cp-2', 'proxyconnect tcp'),
    'kubelet-unreachable',
    'cp-2',
    'w-1: proxyconnect tcp',
  ],
  [
    'an API server that refuses most hosts',
    broken.withApis(['cp-1', 'cp-3', 'w-1'], 'cp-2', { isReady: false, detail: 'curl: (7) refused' }),
    'api-not-ready',
    'cp-2',
    'asked from cp-3 at 10.0.0.12: curl: (7) refused',
  ],
  [
    'a worker that poses as a control plane',
    broken.withFiles('w-1', { '/etc/kubernetes/admin.conf': '', '/etc/kubernetes/manifests/kube-apiserver.yaml': '' }),
    'control-plane-authority',
    'w-1',
    'the cluster file lists it as a worker',
  ],
  ['a node missing', withoutNode('w-1'), 'node-set', 'w-1', 'no node of this name'],
  ['a node too many', withNodes({ 'w-9': stranger }), 'node-set', 'w-9', 'the cluster file has no node'],
  [
    'a node in another role',
    broken.withNode('w-1', { isControlPlane: true }),
    'node-set',
    'w-1',
    'it is a control-plane',
  ],
  [
    'a full disk',
    broken.withNode('w-1', { pressures: ['DiskPressure'] }),
    'node-pressure',
    'w-1',
    'DiskPressure is True',
  ],
  [
    'a node that the cloud does not know',
    broken.withNode('w-1', { taints: [{ key: UNINITIALIZED_TAINT, value: 'true', effect: 'NoSchedule' }] }),
    'node-uninitialized',
    'w-1',
    UNINITIALIZED_TAINT,
  ],
  ['a cordoned node', broken.withNode('w-1', { isCordoned: true }), 'node-cordoned', 'w-1', 'unschedulable'],
  ['a bare machine under the name of a dead node', withBareMachine(), 'machine-bare', 'w-1', 'has stopped reporting'],
  ['a kubelet that was stopped', withoutKubelet(), 'service-stopped', 'w-1', 'kubelet.service is inactive'],
  [
    'containerd that was stopped',
    withoutContainerd(),
    'service-stopped',
    'w-1',
    'containerd.service is inactive, and disabled',
  ],
  [
    'CoreDNS deleted, so that no name resolves anywhere',
    withoutCoreDns(),
    'addon-missing',
    undefined,
    'kube-system/Deployment/coredns is absent',
  ],
  [
    'CoreDNS scaled against the file',
    withDns({ replicas: constant(5) }),
    'dns-settings',
    undefined,
    'spec.dns.replicas is 5',
  ],
  [
    'upstreams that the Corefile lacks',
    withDns({ extraServers: constant('a.example { whoami }') }),
    'dns-settings',
    undefined,
    'the Corefile has other',
  ],
  [
    'the gate of a restore',
    withCluster({ hasRestoreGate: true }),
    'restore-unfinished',
    undefined,
    'kubewright-restore',
  ],
  [
    'a webhook that rejects every pod',
    withRejection(),
    'pods-rejected',
    undefined,
    'failed calling webhook "pods.example.com"',
  ],
  [
    'a copy of the certificate in the kubeconfig of a kubelet',
    withHost('w-1', ({ kubeconfigs }) => ({
      kubeconfigs: {
        ...kubeconfigs,
        '/etc/kubernetes/kubelet.conf': { ...kubeconfigs['/etc/kubernetes/kubelet.conf']!, embedsCertificate: true },
      },
    })),
    'kubelet-certificate-not-renewed',
    'w-1',
    'contains a copy of the client certificate, which expires at 2027-01-01',
  ],
  ['a node that is not Ready', broken.withNode('cp-3', { isReady: false }), 'node-not-ready', 'cp-3', 'Ready'],
  [
    'an endpoint of nobody',
    withCluster({ apiEndpoints: [...healthyClusterFacts.apiEndpoints, '10.0.0.99'] }),
    'api-endpoint-foreign',
    undefined,
    '10.0.0.99',
  ],
  ['a learner', broken.withMember('cp-2', { isLearner: true }), 'etcd-health', 'cp-2', 'is a learner'],
  ['an unhealthy member', broken.withMember('cp-2', { isHealthy: false }), 'etcd-health', 'cp-2', 'is not healthy'],
  ...sharedStateCases,
  [
    'CoreDNS on one node',
    withWorkload('coredns', { podNodes: ['w-1', 'w-1'] }),
    'replicas-spread',
    undefined,
    'all pods of kube-system/Deployment/coredns run on w-1',
  ],
  [
    'a chart whose last change did not finish',
    {
      ...healthyInput,
      addons: known({
        health: [
          {
            name: 'shop',
            type: 'chart',
            namespace: 'shop',
            version: '1.0.0',
            inFile: true,
            state: 'unfinished',
            problems: ['its last change did not finish'],
          },
        ],
        unbundled: [],
      }),
    },
    'addon-unhealthy',
    undefined,
    'shop: its last change',
  ],
  [
    'an image of an operator',
    { ...healthyInput, addons: known({ health: [], unbundled: ['registry.example.com/db:1'] }) },
    'image-not-bundled',
    undefined,
    'registry.example.com/db:1',
  ],
  [
    'a claim without a volume',
    { ...healthyInput, presetProofs: known({ gateway: '', storage: 'no pod could write' }) },
    'preset-broken',
    undefined,
    'storage: no pod could write',
  ],
  [
    'flannel without a ready pod',
    withWorkload('kube-flannel-ds', { ready: 0 }),
    'addon-down',
    undefined,
    'kube-flannel-ds has no pod that is ready',
  ],
  ['one replica of CoreDNS', withWorkload('coredns', { ready: 1 }), 'replicas-spread', undefined, 'has 1 pods ready'],
  [
    'a node without policies',
    withWorkload('kube-router-netpol', { podNodes: ['cp-1', 'cp-2', 'cp-3'], ready: 3 }),
    'network-policies',
    'w-1',
    'kube-router-netpol has no pod there',
  ],
  [
    'a policy controller that is not ready',
    withWorkload('kube-router-netpol', { ready: 3 }),
    'network-policies',
    undefined,
    'has 3 pods ready, 4 are needed',
  ],
  [
    'no policy controller',
    withoutPolicies(),
    'network-policies',
    undefined,
    'kube-system/DaemonSet/kube-router-netpol is absent',
  ],
  [
    'metrics-server on one node',
    withWorkload('metrics-server', { podNodes: ['w-1', 'w-1'] }),
    'replicas-spread',
    undefined,
    'metrics-server run on w-1',
  ],
  [
    'a kubelet whose request was denied',
    broken.withNode('w-1', { servingRequest: { name: 'csr-abcde', state: 'denied', since: '2026-05-31T23:59:59Z' } }),
    'kubelet-certificate',
    'w-1',
    'its request csr-abcde for a serving certificate was denied',
  ],
  [
    'a kubelet without a serving certificate',
    broken.withServing('w-1', undefined),
    'kubelet-certificate',
    'w-1',
    'kubelet-server-current.pem contains no certificate',
  ],
  [
    'a serving certificate of a kubelet that was not renewed',
    broken.withServing('w-1', { notAfter: '2026-06-21T00:00:00.000Z' }),
    'kubelet-certificate',
    'w-1',
    'was not renewed: it expires at 2026-06-21',
  ],
  [
    'a serving certificate of a kubelet for another address',
    broken.withServing('cp-2', { addresses: ['10.0.0.99'] }),
    'kubelet-certificate',
    'cp-2',
    'is not for 10.0.0.12',
  ],
  [
    'a certificate that expires soon',
    broken.withCertificate('w-1', '/var/lib/kubelet/pki/kubelet-client-current.pem', {
      notAfter: '2026-06-30T00:00:00.000Z',
    }),
    'certificate-expiry',
    'w-1',
    'expires in 29 days',
  ],
  [
    'a CA that expires in two months',
    broken.withCertificate('cp-1', '/etc/kubernetes/pki/etcd/ca.crt', { notAfter: '2026-08-01T12:00:00.000Z' }),
    'ca-expiry',
    'cp-1',
    'expires in 61 days',
  ],
  [
    'an expired certificate',
    broken.withCertificate('cp-1', '/etc/kubernetes/pki/front-proxy-client.crt', {
      notAfter: '2026-05-30T00:00:00.000Z',
    }),
    'certificate-expiry',
    'cp-1',
    'has been expired since',
  ],
];
