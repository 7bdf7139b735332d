import { cluster, each, file, managed, node, type FlagRules } from './flag-rule.ts';
import { commonFlagRules } from './flag-table-common.ts';
import { isWildcard } from './wildcards.ts';

const NODE_ARGS = 'write it under each node: spec.nodes[].apiServer.extraArgs';
const BY_KUBEADM = 'kubeadm sets it, to files or values that it creates';

/** kube-apiserver of the Kubernetes releases in the catalogue. */
export const kubeApiserverFlags: FlagRules = {
  ...commonFlagRules,
  'advertise-address': node(
    'the address of this API server for the cluster. kubeadm stores extraArgs once for the whole cluster, so every API server would advertise this address. If its node fails, the service kubernetes, CoreDNS and metrics-server fail with it (kubeadm issue 3175, Kubespray issue 11423)',
    'remove it: each API server advertises the address of its own node, spec.nodes[].address',
    'spec.nodes[].address',
  ),
  'bind-address': {
    ...node(
      'an address of this machine. An API server on another machine cannot listen on it, and does not start',
      NODE_ARGS,
    ),
    fitsAll: isWildcard,
  },
  ...each(node('the address that other API servers use for this one', NODE_ARGS), [
    'peer-advertise-ip',
    'peer-advertise-port',
  ]),
  'external-hostname': node('the host name of this API server', NODE_ARGS),

  'anonymous-auth': managed(
    'kubeadm, the kubelet and the API proxy of every node read /readyz and /livez without a login. If that is denied, every API server looks dead',
  ),
  'authentication-config': managed(
    'it may deny anonymous requests to /readyz, which the API proxy of every node needs',
  ),
  'authorization-config': managed('it may lack the authorizers Node and RBAC, which the nodes need'),
  'authorization-mode': managed('joins and anonymous requests to /readyz need Node,RBAC, which kubeadm sets'),
  'secure-port': managed('the API proxy of every node and the checks connect to port 6443'),
  ...each(managed('kubeadm derives it from the etcd members on the control planes'), [
    'etcd-servers',
    'etcd-servers-overrides',
    'etcd-cafile',
    'etcd-certfile',
    'etcd-keyfile',
  ]),
  'etcd-prefix': managed('it is the prefix of all objects. An API server with another one sees an empty cluster'),
  'service-cluster-ip-range': managed(
    'the service CIDR is part of the network',
    'write it as spec.network.serviceCIDR',
  ),
  'endpoint-reconciler-type': managed(
    'only the lease removes a dead API server from the endpoints of the service kubernetes',
  ),
  'enable-bootstrap-token-auth': managed('nodes join with bootstrap tokens'),
  'allow-privileged': managed('kube-proxy and the network plugin are privileged pods'),
  ...each(managed(BY_KUBEADM), [
    'client-ca-file',
    'cert-dir',
    'tls-cert-file',
    'tls-private-key-file',
    'kubelet-client-certificate',
    'kubelet-client-key',
    'proxy-client-cert-file',
    'proxy-client-key-file',
    'requestheader-client-ca-file',
    'requestheader-allowed-names',
    'requestheader-extra-headers-prefix',
    'requestheader-group-headers',
    'requestheader-username-headers',
    'service-account-key-file',
    'service-account-signing-key-file',
  ]),
  'service-account-signing-endpoint': managed(
    'it conflicts with --service-account-signing-key-file, which kubeadm always sets',
  ),

  'enable-admission-plugins': {
    ...cluster('names of plugins. Your list replaces the one that kubeadm sets'),
    mustHold: 'NodeRestriction',
  },
  ...each(file('a file that every control plane must have'), [
    'admission-control-config-file',
    'audit-log-path',
    'audit-policy-file',
    'audit-webhook-config-file',
    'authentication-token-webhook-config-file',
    'authorization-policy-file',
    'authorization-webhook-config-file',
    'debug-socket-path',
    'egress-selector-config-file',
    'encryption-provider-config',
    'kubelet-certificate-authority',
    'oidc-ca-file',
    'peer-ca-file',
    'storage-compression-config',
    'token-auth-file',
    'tracing-config-file',
  ]),
  ...each(cluster('it describes files of another flag'), [
    'audit-log-compress',
    'audit-log-maxage',
    'audit-log-maxbackup',
    'audit-log-maxsize',
    'encryption-provider-config-automatic-reload',
  ]),
  ...each(cluster('how all API servers stop'), ['shutdown-delay-duration', 'shutdown-send-retry-after']),
  ...each(cluster('the identity provider of the cluster'), [
    'oidc-client-id',
    'oidc-issuer-url',
    'oidc-username-claim',
    'oidc-username-prefix',
  ]),
  ...each(cluster('the identity of the cluster as an issuer of tokens'), [
    'api-audiences',
    'service-account-issuer',
    'service-account-jwks-uri',
  ]),
  'cors-allowed-origins': cluster('origins of web pages, not machines of the cluster'),
  'enable-aggregator-routing': cluster('a way of routing, not an address'),
  'enable-endpoint-load-metrics': cluster('a switch, not an address'),
  'kubelet-preferred-address-types': cluster('kinds of addresses, not addresses'),
  'watch-cache-sizes': cluster('names of resources'),
};
