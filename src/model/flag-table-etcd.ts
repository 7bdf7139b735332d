import { cluster, each, fixed, managed, node, type FlagRules } from './flag-rule.ts';
import { isEtcdMetricsWildcard } from './wildcards.ts';

const OWN = 'remove it: kubeadm derives it on each control plane';
const NODE_ARGS = 'write it under each node: spec.nodes[].etcd.extraArgs';
/**
 * Where the kubelet checks the health of the member, as kubeadm configures it (kubeadm util/staticpod,
 * GetEtcdProbeEndpoint).
 */
const PROBED_URL = 'http://127.0.0.1:2381';
const ADDRESS = 'spec.nodes[].address';

/** etcd 3.5 to 3.7. */
export const etcdFlags: FlagRules = {
  name: node('the name of this member. etcd would confuse two members with the same name', OWN, 'spec.nodes[].name'),
  'advertise-client-urls': node(
    'the address of this member. kubeadm also writes it into --etcd-servers of every API server, and all of them would depend on this member',
    OWN,
    ADDRESS,
  ),
  'initial-advertise-peer-urls': node('the address that other members use for this one', OWN, ADDRESS),
  ...each(node('an address of this machine. etcd on another machine cannot listen on it', OWN, ADDRESS), [
    'listen-peer-urls',
    'listen-client-urls',
    'listen-client-http-urls',
  ]),
  'listen-metrics-urls': {
    ...node('addresses of this machine. The kubelet checks the health of the member on loopback', NODE_ARGS),
    mustHold: PROBED_URL,
    fitsAll: isEtcdMetricsWildcard,
  },
  ...each(fixed('settings for the first start of this member', OWN), [
    'initial-cluster',
    'initial-cluster-state',
    'initial-cluster-token',
  ]),
  ...each(node('the identity of this member', NODE_ARGS), [
    'distributed-tracing-instance-id',
    'experimental-distributed-tracing-instance-id',
  ]),

  ...each(managed('members join one by one through existing members, never by discovery'), [
    'discovery',
    'discovery-token',
    'discovery-endpoints',
    'discovery-cert',
    'discovery-key',
    'discovery-cacert',
    'discovery-user',
    'discovery-password',
    'discovery-fallback',
    'discovery-proxy',
    'discovery-srv',
    'discovery-srv-name',
    'discovery-dial-timeout',
    'discovery-request-timeout',
    'discovery-keepalive-time',
    'discovery-keepalive-timeout',
    'discovery-insecure-transport',
    'discovery-insecure-skip-tls-verify',
  ]),
  ...each(managed('kubeadm sets it, to files that it creates on each control plane'), [
    'cert-file',
    'key-file',
    'client-cert-auth',
    'client-cert-file',
    'client-key-file',
    'client-crl-file',
    'client-cert-allowed-hostname',
    'trusted-ca-file',
    'auto-tls',
    'peer-cert-file',
    'peer-key-file',
    'peer-client-cert-auth',
    'peer-client-cert-file',
    'peer-client-key-file',
    'peer-trusted-ca-file',
    'peer-cert-allowed-cn',
    'peer-cert-allowed-hostname',
    'peer-auto-tls',
    'peer-crl-file',
    'peer-skip-client-san-verification',
    'experimental-peer-skip-client-san-verification',
  ]),
  ...each(managed('kubeadm, the checks and repairs expect the data of the member there'), ['data-dir', 'wal-dir']),
  ...each(managed('it belongs to the API v2, which Kubernetes does not use and etcd 3.6 no longer has'), [
    'enable-v2',
    'experimental-enable-v2v3',
    'proxy',
    'proxy-dial-timeout',
    'proxy-failure-wait',
    'proxy-read-timeout',
    'proxy-refresh-interval',
    'proxy-write-timeout',
  ]),
  'config-file': managed('etcd would ignore all other flags, including those of kubeadm'),
  'force-new-cluster': managed('it makes this member forget all others. It is a repair, not a setting'),
  'strict-reconfig-check': managed('it prevents member changes that would lose quorum'),
  'unsafe-no-fsync': managed('a power cut would lose confirmed writes'),
  ...each(managed('the process would only print something and exit'), ['help', 'version']),

  ...each(cluster('numbers of files, not their places'), ['max-snapshots', 'max-wals', 'enable-log-rotation']),
  'enable-pprof': cluster('a handler on the port that is served anyway'),
  'host-whitelist': cluster('host names that HTTP clients may use, the same for each member'),
  'self-signed-cert-validity': cluster('a length of time'),
  ...each(cluster('how the process opens a port, not where'), ['socket-reuse-port', 'socket-reuse-address']),
  ...each(cluster('the collector for traces. By default, each machine has its own'), [
    'distributed-tracing-address',
    'experimental-distributed-tracing-address',
  ]),
};
