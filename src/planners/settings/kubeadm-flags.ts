import { CLUSTER_CA, KUBERNETES_DIR, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { API_SERVER_PORT, type ComponentArg } from '../../model/cluster.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { isEtcd35, KUBEADM_FLAGS_OF_35 } from '../../model/etcd.ts';
import { usualIssuer } from '../../model/token-issuers.ts';
import { compareStrings } from '../../util/canonical-json.ts';

/** Values from which kubeadm makes the flags of a control plane. */
export interface FlagSource {
  readonly node: string;
  readonly address: string;
  readonly clusterName: string;
  readonly podCIDR: string;
  readonly serviceCIDR: string;
  readonly dnsDomain: string;
  /** Of this node's member. Default: 3.6 or newer. */
  readonly etcdVersion?: string | undefined;
}

const pki = (name: string): string => `${PKI_DIR}/${name}`;

function apiServer({ address, serviceCIDR, dnsDomain }: FlagSource): Readonly<Record<string, string>> {
  return {
    'advertise-address': address,
    'allow-privileged': 'true',
    'authorization-mode': 'Node,RBAC',
    'client-ca-file': CLUSTER_CA,
    'enable-admission-plugins': 'NodeRestriction',
    'enable-bootstrap-token-auth': 'true',
    'etcd-cafile': pki('etcd/ca.crt'),
    'etcd-certfile': pki('apiserver-etcd-client.crt'),
    'etcd-keyfile': pki('apiserver-etcd-client.key'),
    'etcd-servers': 'https://127.0.0.1:2379',
    'kubelet-client-certificate': pki('apiserver-kubelet-client.crt'),
    'kubelet-client-key': pki('apiserver-kubelet-client.key'),
    'kubelet-preferred-address-types': 'InternalIP,ExternalIP,Hostname',
    'proxy-client-cert-file': pki('front-proxy-client.crt'),
    'proxy-client-key-file': pki('front-proxy-client.key'),
    'requestheader-allowed-names': 'front-proxy-client',
    'requestheader-client-ca-file': pki('front-proxy-ca.crt'),
    'requestheader-extra-headers-prefix': 'X-Remote-Extra-',
    'requestheader-group-headers': 'X-Remote-Group',
    'requestheader-username-headers': 'X-Remote-User',
    'secure-port': String(API_SERVER_PORT),
    'service-account-issuer': usualIssuer(dnsDomain),
    'service-account-key-file': pki('sa.pub'),
    'service-account-signing-key-file': pki('sa.key'),
    'service-cluster-ip-range': serviceCIDR,
    'tls-cert-file': pki('apiserver.crt'),
    'tls-private-key-file': pki('apiserver.key'),
  };
}

/** Flags of a component with leader election that serves on loopback. */
function elected(kubeconfig: string): Readonly<Record<string, string>> {
  const file = `${KUBERNETES_DIR}/${kubeconfig}`;
  return {
    'authentication-kubeconfig': file,
    'authorization-kubeconfig': file,
    'bind-address': '127.0.0.1',
    kubeconfig: file,
    'leader-elect': 'true',
  };
}

function controllerManager({ clusterName, podCIDR, serviceCIDR }: FlagSource): Readonly<Record<string, string>> {
  return {
    ...elected('controller-manager.conf'),
    'allocate-node-cidrs': 'true',
    'client-ca-file': CLUSTER_CA,
    'cluster-cidr': podCIDR,
    'cluster-name': clusterName,
    'cluster-signing-cert-file': CLUSTER_CA,
    'cluster-signing-key-file': pki('ca.key'),
    controllers: '*,bootstrapsigner,tokencleaner',
    'requestheader-client-ca-file': pki('front-proxy-ca.crt'),
    'root-ca-file': CLUSTER_CA,
    'service-account-private-key-file': pki('sa.key'),
    'service-cluster-ip-range': serviceCIDR,
    'use-service-account-credentials': 'true',
  };
}

function etcd({ node, address, etcdVersion }: FlagSource): Readonly<Record<string, string>> {
  const [client, peer] = [2379, 2380].map((port) => `https://${address}:${port}`) as [string, string];
  return {
    'advertise-client-urls': client,
    'cert-file': pki('etcd/server.crt'),
    'client-cert-auth': 'true',
    'data-dir': '/var/lib/etcd',
    'initial-advertise-peer-urls': peer,
    'key-file': pki('etcd/server.key'),
    'listen-client-urls': `https://127.0.0.1:2379,${client}`,
    'listen-metrics-urls': 'http://127.0.0.1:2381',
    'listen-peer-urls': peer,
    name: node,
    'peer-cert-file': pki('etcd/peer.crt'),
    'peer-client-cert-auth': 'true',
    'peer-key-file': pki('etcd/peer.key'),
    'peer-trusted-ca-file': pki('etcd/ca.crt'),
    'snapshot-count': '10000',
    'trusted-ca-file': pki('etcd/ca.crt'),
    ...(isEtcd35(etcdVersion)
      ? KUBEADM_FLAGS_OF_35
      : { 'feature-gates': 'InitialCorruptCheck=true', 'watch-progress-notify-interval': '5s' }),
  };
}

const flags: Readonly<Record<ControlPlaneComponent, (source: FlagSource) => Readonly<Record<string, string>>>> = {
  apiServer,
  controllerManager,
  scheduler: () => elected('scheduler.conf'),
  etcd,
};

/**
 * The flags that kubeadm 1.31 to 1.38 set for a component by themselves, sorted (kubeadm
 * phases/controlplane/manifests.go, phases/etcd/local.go). Flags that etcd needed only to join are left out.
 */
export function kubeadmFlags(component: ControlPlaneComponent, source: FlagSource): readonly ComponentArg<string>[] {
  return Object.entries(flags[component](source))
    .map(([name, value]) => ({ name, value }))
    .sort((a, b) => compareStrings(a.name, b.name));
}
