import { recordIn } from '../../addons/facts/addon-records.ts';
import { pluginVersionIn } from '../../catalogue/plugin-versions.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { isBefore } from '../../model/kubernetes-version.ts';

/** A busy kube-proxy needs more than Kubespray's 5 s to take an evicted pod of CoreDNS out of the service. */
const LAMEDUCK_SECONDS = 15;
/** Before, Felix by default does not write the files for which the plugin waits (`EndpointStatusPathPrefix`). */
const FIRST_WAITING_CALICO = '3.30';

/**
 * The edits that an adopted cluster still needs for safe reboots, one line each.
 * `handedOver`: add-ons that get their files in this run.
 */
export function rebootEdits(
  facts: ClusterFacts,
  { dns }: ClusterWide,
  handedOver: readonly string[] = [],
): readonly string[] {
  if (adoptionStateOf(facts) === 'none') return [];
  const edits = [...calicoEdit(facts), ...(dns?.provider === 'none' ? dnsEdit(facts) : [])];
  return edits.map(({ addon, why, edit }) => {
    const hasFile = handedOver.includes(addon) || recordIn(facts.addonRecords, addon) !== undefined;
    const place = `${hasFile ? 'In' : 'After adopt --hand-over, in'} addons/${addon}/${addon}.yaml`;
    return `${why}. ${place}, ${edit}, and run kubewright apply`;
  });
}

type Edit = Readonly<Record<'addon' | 'why' | 'edit', string>>;

function calicoEdit(facts: ClusterFacts): readonly Edit[] {
  const calico = networkAgentsOf(facts).find(({ product }) => product === 'calico');
  if (calico === undefined || calico.isOperated === true || facts.plugin?.startsPodsEarly !== true) return [];
  const { version } = pluginVersionIn([calico.image]) ?? {};
  const isOld = version !== undefined && isBefore(version, FIRST_WAITING_CALICO);
  const why =
    'after a reboot, traffic passes NetworkPolicies for some seconds' +
    (isOld ? `. First upgrade Calico to ${FIRST_WAITING_CALICO}` : '');
  return [{ addon: 'calico', why, edit: 'add the line "policy_setup_timeout_seconds": 30, below "type": "calico"' }];
}

function dnsEdit({ configMaps }: ClusterFacts): readonly Edit[] {
  const corefile = configMaps['kube-system/coredns']?.['Corefile'] ?? '';
  const [, seconds] = /^[^#\n]*lameduck (\d{1,3})s\b/m.exec(corefile) ?? [];
  if (seconds === undefined || Number(seconds) >= LAMEDUCK_SECONDS) return [];
  const edit = `change lameduck ${seconds}s to lameduck ${LAMEDUCK_SECONDS}s`;
  return [{ addon: 'coredns', why: 'a drain can lose DNS requests', edit }];
}
