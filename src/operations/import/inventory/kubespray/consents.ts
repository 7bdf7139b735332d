import {
  apiPauseReasons,
  pausesReadiness,
  untriedParts,
  type AdoptionTraits,
} from '../../../../model/adoption-risks.ts';
import { isRelease } from '../../../../model/kubernetes-version.ts';
import { LEAST_CONTROL_PLANES_FOR_MOVE } from '../../../../model/quorum.ts';
import { plainVersion } from '../../../../util/plain-version.ts';
import { textOf } from '../ansible/variable.ts';
import { isControlPlane, isEtcdMember, movesEtcd } from './draft-nodes.ts';
import { kubeProxyRemovalOf } from './draft-services.ts';
import { shownName } from './left-out.ts';
import { DUAL_STACK_SWITCHES, type Machine } from './machine.ts';

/** A word of `--allow` that `adopt` needs. */
export interface NeededConsent {
  readonly code: string;
  readonly why: string;
  readonly isCertain: boolean;
}

/** Stands for a version that the inventory does not show. */
const OLDEST = '1.0.0';

/** A word is uncertain if `adopt` needs it only in the worst case of the unknown values. */
export function consentsOf(machines: readonly Machine[], first: Machine): readonly NeededConsent[] {
  const known = reasonsOf(traitsOf(machines, first, false));
  return [...reasonsOf(traitsOf(machines, first, true))].flatMap(([code, inWorstCase]): readonly NeededConsent[] => {
    const reasons = known.get(code) ?? [];
    if (reasons.length > 0) return [{ code, why: reasons.join(', '), isCertain: true }];
    const why =
      code === 'readiness-pause'
        ? 'if Kubernetes is older than 1.35'
        : 'the inventory does not show all that decides it';
    return inWorstCase.length > 0 ? [{ code, why, isCertain: false }] : [];
  });
}

function reasonsOf(traits: AdoptionTraits): ReadonlyMap<string, readonly string[]> {
  const moves = traits.movesEtcd && traits.controlPlanes >= LEAST_CONTROL_PLANES_FOR_MOVE;
  return new Map([
    ['adopt-untried', untriedParts(traits)],
    ['api-pause', apiPauseReasons(traits)],
    ['readiness-pause', pausesReadiness(traits.version) ? ['Kubernetes is older than 1.35'] : []],
    ['move-etcd', moves ? ['etcd moves to the control planes, which cannot be undone'] : []],
  ]);
}

function traitsOf(machines: readonly Machine[], first: Machine, isWorstCase: boolean): AdoptionTraits {
  const members = machines.filter(isEtcdMember);
  const etcd = members[0] ?? first;
  const orUnknown = (isSo: boolean, node: Machine, ...names: readonly string[]): boolean =>
    names.some((name) => node.isUnknown(name)) ? isWorstCase : isSo;
  const isOn = (name: string): boolean => orUnknown(first.isOn(name), first, name);
  const version = plainVersion(textOf(first.peek('kube_version')) ?? '');
  const plugin = shownName(textOf(first.peek('kube_network_plugin')) ?? '');
  const isOpen = first.isUnknown('kube_network_plugin') || ['custom_cni', 'cni', 'none'].includes(plugin);
  const isOtherPlugin = isOpen ? isWorstCase : !['calico', 'flannel'].includes(plugin);
  const removal = kubeProxyRemovalOf(first);
  const hasIpvs = orUnknown(first.peek('kube_proxy_mode') === 'ipvs', first, 'kube_proxy_mode');
  const hasEtcdPods = etcd.peek('etcd_deployment_type') === 'kubeadm';
  return {
    version: isWorstCase && !isRelease(version) ? OLDEST : version,
    controlPlanes: machines.filter(isControlPlane).length,
    movesEtcd: movesEtcd(machines),
    hasEtcdPods: orUnknown(hasEtcdPods, etcd, 'etcd_deployment_type'),
    hasOtherEtcdFolder: orUnknown(etcd.isChanged('etcd_data_dir'), etcd, 'etcd_data_dir'),
    hasSingleEtcdUnit: members.length === 1 && isControlPlane(etcd) && !hasEtcdPods,
    otherPlugin: isOtherPlugin ? plugin : undefined,
    hasDnsCache: isOn('enable_nodelocaldns'),
    hasKubeVip: isOn('kube_vip_enabled'),
    hasIpvs: hasIpvs && (removal === undefined || orUnknown(false, first, removal)),
    isDualStack: orUnknown(first.hasIpv6(), first, ...DUAL_STACK_SWITCHES) && isOn('ipv4_stack'),
  };
}
