import { typed, type FieldTypes } from '../model/flag-type.ts';
import { constant } from '../model/scope.ts';
import { flags136 } from './flags-1.36.ts';
import { kubeletFields136 } from './kubelet-fields-1.36.ts';
import type { Minor } from './release.ts';

/**
 * Every field of KubeProxyConfiguration v1alpha1 in Kubernetes 1.36.3. kube-proxy does not start with any other field.
 */
const kubeProxyFields136: FieldTypes = {
  ...typed('boolean', [
    'bindAddressHardFail',
    'enableProfiling',
    'windowsRunAsService',
    'iptables.masqueradeAll',
    'iptables.localhostNodePorts',
    'ipvs.strictARP',
    'nftables.masqueradeAll',
    'conntrack.tcpBeLiberal',
    'winkernel.enableDSR',
    'winkernel.forwardHealthCheckVip',
  ]),
  ...typed('number', [
    'oomScoreAdj',
    'iptables.masqueradeBit',
    'nftables.masqueradeBit',
    'conntrack.maxPerCore',
    'conntrack.min',
    'clientConnection.qps',
    'clientConnection.burst',
  ]),
  ...typed('text', [
    'apiVersion',
    'kind',
    'hostnameOverride',
    'bindAddress',
    'healthzBindAddress',
    'metricsBindAddress',
    'showHiddenMetricsForVersion',
    'mode',
    'detectLocalMode',
    'clusterCIDR',
    'configSyncPeriod',
    'portRange',
    'clientConnection.kubeconfig',
    'clientConnection.acceptContentTypes',
    'clientConnection.contentType',
    'detectLocal.bridgeInterface',
    'detectLocal.interfaceNamePrefix',
    'iptables.syncPeriod',
    'iptables.minSyncPeriod',
    'ipvs.syncPeriod',
    'ipvs.minSyncPeriod',
    'ipvs.scheduler',
    'ipvs.tcpTimeout',
    'ipvs.tcpFinTimeout',
    'ipvs.udpTimeout',
    'nftables.syncPeriod',
    'nftables.minSyncPeriod',
    'conntrack.tcpEstablishedTimeout',
    'conntrack.tcpCloseWaitTimeout',
    'conntrack.udpTimeout',
    'conntrack.udpStreamTimeout',
    'winkernel.networkName',
    'winkernel.sourceVip',
    'winkernel.rootHnsEndpointName',
  ]),
  ...typed('list of text', ['nodePortAddresses', 'ipvs.excludeCIDRs']),
  ...typed('map of booleans', ['featureGates']),
  ...typed('map', ['logging']),
  ...typed('group', ['clientConnection', 'iptables', 'ipvs', 'nftables', 'winkernel', 'detectLocal', 'conntrack']),
};

/** The other minor versions are described by their differences from this one. */
export const kubernetes136 = {
  minor: '1.36',
  oldestGo: '1.26.8',
  agnhost: constant('2.63.0'),
  settings: {
    flags: flags136,
    fields: { KubeletConfiguration: kubeletFields136, KubeProxyConfiguration: kubeProxyFields136 },
  },
} as const satisfies Minor;
