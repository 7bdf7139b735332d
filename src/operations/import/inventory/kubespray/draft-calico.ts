import { calicoPool } from '../../../../spec/presets.ts';
import { isUnknown, textOf, type Value } from '../ansible/variable.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const VALUES = ['spec', 'addons', 'charts', 'calico', 'values'];
const NETWORK = [...VALUES, 'installation', 'calicoNetwork'];
const FELIX = [...VALUES, 'defaultFelixConfiguration'];

/** Fields of the FelixConfiguration, with their variables. */
const FELIX_FIELDS = {
  wireguardEnabled: 'calico_wireguard_enabled',
  bpfExternalServiceMode: 'calico_bpf_service_mode',
  bpfLogLevel: 'calico_bpf_log_level',
  chainInsertMode: 'calico_felix_chaininsertmode',
  featureDetectOverride: 'calico_feature_detect_override',
  floatingIPs: 'calico_felix_floating_ips',
  iptablesBackend: 'calico_iptables_backend',
  logSeverityScreen: 'calico_felix_log_severity_screen',
  mtuIfacePattern: 'calico_felix_mtu_iface_pattern',
  prometheusMetricsEnabled: 'calico_felix_prometheusmetricsenabled',
  prometheusMetricsPort: 'calico_felix_prometheusmetricsport',
  usageReportingEnabled: 'calico_usage_reporting',
  vxlanPort: 'calico_vxlan_port',
  vxlanVNI: 'calico_vxlan_vni',
};
const OF_POOL = ['calico_pool_cidr', 'calico_pool_blocksize', 'calico_ipip_mode', 'calico_vxlan_mode', 'nat_outgoing'];
/** By the modes of IPIP and VXLAN. */
const ENCAPSULATIONS = new Map([
  ['Never Always', 'VXLAN'],
  ['Never CrossSubnet', 'VXLANCrossSubnet'],
  ['Always Never', 'IPIP'],
  ['CrossSubnet Never', 'IPIPCrossSubnet'],
  ['Never Never', 'None'],
]);

/** Writes Calico's settings as values of the preset, whose operator has other names for them. */
export function draftCalico(draft: Draft, first: Machine): void {
  if (first.peek('calico_mtu') !== undefined)
    draft.set([...NETWORK, 'mtu'], asYaml(first.take('calico_veth_mtu', 'calico_mtu')));
  const encapsulation = draftPool(draft, first) ?? 'VXLAN';
  const isBird = first.peek('calico_network_backend') === 'bird';
  // The operator rejects other pools without BGP.
  if (isBird || !encapsulation.startsWith('VXLAN')) {
    draft.set([...NETWORK, 'bgp'], { ...first.take('calico_network_backend'), value: 'Enabled' });
    draft.notes.push('Calico uses BGP. For a new cluster, open 179/tcp between the nodes, and add your peers');
  }
  draftDetection(draft, first, 'calico_ip_auto_method', 'nodeAddressAutodetectionV4');
  if (first.hasIpv6()) draftDetection(draft, first, 'calico_ip6_auto_method', 'nodeAddressAutodetectionV6');
  if (first.takeSwitch('calico_allow_ip_forwarding'))
    draft.set([...NETWORK, 'containerIPForwarding'], { value: 'Enabled' });
  if (first.takeSwitch('calico_apiserver_enabled')) draft.set([...VALUES, 'apiServer', 'enabled'], { value: true });
  const before = draft.settings.length;
  for (const [field, name] of Object.entries(FELIX_FIELDS)) draft.set([...FELIX, field], asYaml(first.take(name)));
  if (draft.settings.length > before) draft.set([...FELIX, 'enabled'], { value: true });
}

/** A list replaces that of the preset, so the pool is written whole or not at all. Returns its encapsulation. */
function draftPool(draft: Draft, first: Machine): string | undefined {
  if (!OF_POOL.some((name) => first.isChanged(name))) return undefined;
  const all = OF_POOL.map((name) => asYaml(first.takeOrDefault(name)));
  const [range, blockSize, ipip, vxlan, nat] = all.map((found) => found?.value);
  const cidr = textOf(range ?? first.peek('kube_pods_subnet'));
  const encapsulation = ENCAPSULATIONS.get(`${textOf(ipip)} ${textOf(vxlan)}`);
  const isReadable = cidr !== undefined && encapsulation !== undefined && typeof blockSize === 'number';
  if (!isReadable || typeof nat !== 'boolean' || first.hasIpv6()) {
    const why = first.hasIpv6() ? 'the cluster has IPv6' : 'import cannot make one valid pool from these variables';
    for (const found of all.filter((each) => each !== undefined))
      draft.leave(found, `${why}. Write ipPools as values of spec.addons.charts.calico`);
    return undefined;
  }
  const pool = { ...calicoPool(cidr, 4), blockSize, encapsulation, natOutgoing: nat ? 'Enabled' : 'Disabled' };
  for (const [field, value] of Object.entries<Value>(pool)) draft.set([...NETWORK, 'ipPools', 0, field], { value });
  draft.comments.push({ path: [...NETWORK, 'ipPools'], text: 'If you change podCIDR, change cidr here too.' });
  return encapsulation;
}

const METHODS = new Map<string, readonly [field: string, valueOf: (argument: string) => Value]>([
  ['first-found', ['firstFound', () => true]],
  ['kubernetes-internal-ip', ['kubernetes', () => 'NodeInternalIP']],
  ['interface', ['interface', String]],
  ['skip-interface', ['skipInterface', String]],
  ['can-reach', ['canReach', String]],
  ['cidr', ['cidrs', (ranges) => ranges.split(',')]],
]);

function draftDetection(draft: Draft, first: Machine, name: string, key: string): void {
  const found = first.take(name);
  if (found === undefined) return;
  if (isUnknown(found.value)) return draft.leave(found, found.value.unknown);
  const [word = '', argument = ''] = (textOf(found.value) ?? '').split(/=(.*)/s);
  const method = METHODS.get(word);
  // $(NODEIP) is a variable of Kubespray's own DaemonSet.
  if (method === undefined || argument.includes('$('))
    return draft.leave(found, "Calico's operator has no such method. The preset takes the address of the node");
  const [field, valueOf] = method;
  draft.set(
    [...NETWORK, key, field],
    withText(found, () => valueOf(argument)),
  );
}
