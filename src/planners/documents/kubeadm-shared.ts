import { tagOf } from '../../catalogue/release-of.ts';
import type { ConntrackDecision } from '../../facts/decisions/conntrack.ts';
import { CLUSTER_CA, ETCD_DATA, MANIFESTS_DIR, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { USUAL_KEY_TYPE, USUAL_PERIOD } from '../../model/certificates.ts';
import type { ClusterWide, ComponentArg } from '../../model/cluster.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { Features } from '../../model/features.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { constant, sharedDocument, text, type ClusterScoped, type SharedDocument } from '../../model/scope.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { flagsWithDefaults, volumesOf } from './default-flags.ts';
import { settingsTree } from './shared-text.ts';
import { podNameServers } from '../../model/dns-cache.ts';

export const KUBEADM_API = 'kubeadm.k8s.io/v1beta4';

/** The formats in which kubewright reads and writes the configurations that kubeadm keeps in the cluster. */
export const API_OF_KIND = {
  ClusterConfiguration: KUBEADM_API,
  KubeletConfiguration: 'kubelet.config.k8s.io/v1beta1',
  KubeProxyConfiguration: 'kubeproxy.config.k8s.io/v1alpha1',
} as const;

/**
 * The configuration that kubeadm stores in `kube-system/kubeadm-config` and reads at every later join.
 * It has only shared settings, with kubeadm's defaults filled in (kubeadm v1beta4/defaults.go).
 */
export function clusterConfiguration(wide: ClusterWide, defaults: Features): SharedDocument {
  const flags = (component: ControlPlaneComponent) => flagsWithDefaults(component, wide, defaults);
  const mounted = (component: ControlPlaneComponent) => {
    const extraVolumes = volumesOf(component, wide, defaults);
    return extraVolumes.length > 0 && { extraVolumes };
  };
  return sharedDocument({
    apiVersion: KUBEADM_API,
    kind: 'ClusterConfiguration',
    caCertificateValidityPeriod: '87600h0m0s',
    certificateValidityPeriod: wide.validityPeriod ?? USUAL_PERIOD,
    certificatesDir: constant(PKI_DIR),
    clusterName: wide.name,
    kubernetesVersion: text`v${wide.kubernetesVersion}`,
    controlPlaneEndpoint: text`${wide.endpoint.host}:${wide.endpoint.port}`,
    networking: {
      podSubnet: rangesOf(wide.network, 'podCIDR'),
      serviceSubnet: rangesOf(wide.network, 'serviceCIDR'),
      dnsDomain: wide.network.dnsDomain,
    },
    apiServer: { certSANs: wide.certSANs, ...extraArgs(flags('apiServer')), ...mounted('apiServer') },
    controllerManager: extraArgs(flags('controllerManager')),
    ...(flags('scheduler').length > 0 && { scheduler: { ...extraArgs(flags('scheduler')), ...mounted('scheduler') } }),
    ...(wide.dns?.provider === 'none' && { dns: sharedDocument({ disabled: true }) }),
    encryptionAlgorithm: wide.keyType ?? USUAL_KEY_TYPE,
    etcd: { local: { dataDir: constant(ETCD_DATA), ...(flags('etcd').length > 0 && extraArgs(flags('etcd'))) } },
    imageRepository: 'registry.k8s.io',
    ...(wide.kubeProxyMode === 'none' && { proxy: sharedDocument({ disabled: true }) }),
  });
}

/** For phases of `kubeadm init` that create shared objects. They can run on any control plane. */
export const sharedPhaseConfiguration = sharedDocument({
  apiVersion: KUBEADM_API,
  kind: 'InitConfiguration',
  nodeRegistration: { criSocket: constant(`unix://${RUNTIME_SOCKET}`) },
});

/**
 * The configuration for writing a member's manifest again. If the disk was emptied, the member must not start a cluster
 * of its own. `image`: kubeadm writes the flags that its version has. Undefined for kubeadm's own.
 */
export function restoredMember(
  wide: ClusterWide,
  defaults: Features,
  image: ClusterScoped<string> | undefined,
): SharedDocument {
  const flags: readonly SharedArg[] = [
    ...flagsWithDefaults('etcd', wide, defaults),
    { name: constant('initial-cluster-state'), value: constant('existing') },
  ];
  const tag = image !== undefined && { imageTag: tagOf(image) };
  return {
    ...clusterConfiguration(wide, defaults),
    ...sharedDocument({ etcd: { local: { ...extraArgs(flags), ...tag } } }),
  };
}

type SharedArg = ComponentArg<ClusterScoped<string>>;

const extraArgs = (args: readonly SharedArg[]) => ({ extraArgs: args.map(({ name, value }) => ({ name, value })) });

/**
 * The shared settings of all kubelets, with kubeadm's defaults filled in (kubeadm componentconfigs/kubelet.go), because
 * a running cluster is compared with all of them. `resolvConf` is set, or kubeadm would use that of the init node.
 * A node with another resolver has it in its own patch.
 */
export function kubeletConfiguration(wide: ClusterWide, defaults: Features): SharedDocument {
  const base = sharedDocument({
    apiVersion: API_OF_KIND.KubeletConfiguration,
    kind: 'KubeletConfiguration',
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: constant(CLUSTER_CA) },
    },
    authorization: { mode: 'Webhook' },
    cgroupDriver: 'systemd',
    clusterDNS: podNameServers(wide),
    clusterDomain: wide.network.dnsDomain,
    healthzBindAddress: '127.0.0.1',
    healthzPort: 10_248,
    resolvConf: constant('/etc/resolv.conf'),
    rotateCertificates: true,
    staticPodPath: constant(MANIFESTS_DIR),
  });
  return {
    ...base,
    ...(defaults.has('seccomp-default') && sharedDocument({ seccompDefault: true })),
    ...(defaults.has('signed-kubelet-certificates') && sharedDocument({ serverTLSBootstrap: true })),
    ...settingsTree(wide.kubeletConfig),
  };
}

/**
 * The settings of kube-proxy, with kubeadm's defaults filled in (kubeadm componentconfigs/kubeproxy.go).
 * For conntrack, the hosts decide the limits, and the user sets the timeouts.
 */
export function kubeProxyConfiguration(wide: ClusterWide, { leaveAlone }: ConntrackDecision): SharedDocument {
  const base = sharedDocument({
    apiVersion: API_OF_KIND.KubeProxyConfiguration,
    kind: 'KubeProxyConfiguration',
    bindAddress: '0.0.0.0',
    clientConnection: { kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf' },
    clusterCIDR: rangesOf(wide.network, 'podCIDR'),
    // kubeadm ignores this document if kube-proxy is disabled.
    mode: wide.kubeProxyMode === 'none' ? 'iptables' : (wide.kubeProxyMode ?? 'iptables'),
  });
  const settings = settingsTree(wide.kubeProxyConfig) as SharedDocument & { readonly conntrack?: SharedDocument };
  const limits = sharedDocument({ maxPerCore: 0, min: 0 });
  return { ...base, ...settings, ...(leaveAlone && { conntrack: { ...limits, ...settings.conntrack } }) };
}
