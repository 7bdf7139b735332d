import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import type { UpstreamFact } from '../../facts/pod-view/reach-facts.ts';
import { known } from '../../plan/fact.ts';
import type { VerifyInput } from '../verify/verify-input.ts';
import type { BrokenCase } from './broken-case.ts';
import * as broken from './broken-inputs.ts';
import { healthyClusterFacts, withCluster } from './healthy-snapshot.ts';

const KUBEADM = 'kube-system/kubeadm-config';

function withoutConfigMap(name: string): VerifyInput {
  return withCluster({
    configMaps: Object.fromEntries(Object.entries(healthyClusterFacts.configMaps).filter(([other]) => other !== name)),
  });
}

const unnamed: EtcdMemberFact = {
  id: 'ff',
  name: '',
  peerURLs: ['https://10.0.0.14:2380'],
  clientURLs: [],
  isLearner: false,
  isHealthy: true,
  isLeader: false,
};

const FULL = { sizeBytes: 1800 * 1024 ** 2, usedBytes: 300 * 1024 ** 2, quotaBytes: 2 * 1024 ** 3 };

function withMoreMembers(member: EtcdMemberFact): VerifyInput {
  const { etcdMembers } = healthyClusterFacts;
  return withCluster({ etcdMembers: known([...(etcdMembers.state === 'known' ? etcdMembers.value : []), member]) });
}

/** The healthy upstreams, with one of them in another state. */
function upstreams(name?: string, status = 'UP', check = 'L7OK'): readonly UpstreamFact[] {
  return ['cp-1', 'cp-2', 'cp-3'].map((server) =>
    server === name ? { name: server, status, check } : { name: server, status: 'UP', check: 'L7OK' },
  );
}

export const sharedStateCases: readonly BrokenCase[] = [
  [
    'a full database',
    broken.withMember('cp-2', { alarms: ['NOSPACE'], database: FULL }),
    'etcd-alarm',
    undefined,
    'member cp-2 has raised the alarm NOSPACE',
  ],
  [
    'a corrupt member',
    broken.withMember('cp-2', { alarms: ['CORRUPT'] }),
    'etcd-alarm',
    undefined,
    'member cp-2 has raised the alarm CORRUPT',
  ],
  [
    'an almost full database',
    broken.withMember('cp-2', { database: FULL }),
    'etcd-space',
    'cp-2',
    '1800 MiB of at most 2048 MiB (87%)',
  ],
  ['no leader', broken.withMember('cp-1', { isLeader: false }), 'etcd-health', undefined, '0 leaders'],
  [
    'an unnamed member',
    withMoreMembers(unnamed),
    'etcd-health',
    undefined,
    'member ff, which has no name yet, belongs to no control plane',
  ],
  [
    'an address in kubeadm-config',
    broken.withConfigMap(
      KUBEADM,
      'ClusterConfiguration',
      'apiServer: { extraArgs: [{ name: advertise-address, value: 10.0.0.1 }] }\n',
    ),
    'shared-config-leak',
    undefined,
    'apiServer.extraArgs.0.value contains 10.0.0.1, the address of cp-1',
  ],
  [
    'a name in the kubelet configuration',
    broken.withConfigMap('kube-system/kubelet-config', 'kubelet', 'hostnameOverride: w-1\n'),
    'shared-config-leak',
    undefined,
    'kubelet: hostnameOverride contains w-1',
  ],
  [
    "one control plane as kube-proxy's server",
    broken.withConfigMap(
      'kube-system/kube-proxy',
      'kubeconfig.conf',
      'clusters: [{ cluster: { server: "https://10.0.0.12:6443" } }]\n',
    ),
    'shared-config-leak',
    undefined,
    'server contains 10.0.0.12',
  ],
  [
    'an address in a text that is no YAML',
    broken.withConfigMap('kube-public/cluster-info', 'kubeconfig', '\t: [ https://10.0.0.13:6443'),
    'shared-config-leak',
    undefined,
    'kubeconfig contains 10.0.0.13',
  ],
  [
    'a shared ConfigMap missing',
    withoutConfigMap(KUBEADM),
    'shared-config-leak',
    undefined,
    'ConfigMap kube-system/kubeadm-config is absent',
  ],
  [
    'an upstream down',
    broken.withProxy('w-1', { answers: true, upstreams: upstreams('cp-2', 'DOWN', 'L4TOUT') }),
    'proxy-upstreams',
    'w-1',
    'cp-2 is DOWN (L4TOUT)',
  ],
  [
    'an upstream missing',
    broken.withProxy('w-1', { answers: true, upstreams: upstreams().slice(1) }),
    'proxy-upstreams',
    'w-1',
    'cp-1 is not among its upstreams',
  ],
  [
    'an upstream too many',
    broken.withProxy('w-1', {
      answers: true,
      upstreams: [...upstreams(), { name: 'cp-9', status: 'DOWN', check: 'L4TOUT' }],
    }),
    'proxy-upstreams',
    'w-1',
    'cp-9 (DOWN) is an upstream, but not a control plane',
  ],
  [
    'a proxy that does not answer',
    broken.withProxy('w-1', { answers: false, why: 'Connection refused' }),
    'proxy-upstreams',
    'w-1',
    'Connection refused',
  ],
];
