import {
  apiPauseReasons,
  pausesReadiness,
  untriedParts,
  type AdoptionTraits,
} from '../../../../model/adoption-risks.ts';
import { compareVersions, isRelease } from '../../../../model/kubernetes-version.ts';
import { LEAST_CONTROL_PLANES_FOR_MOVE } from '../../../../model/quorum.ts';
import { formatPath } from '../../../../spec/document-path.ts';
import { isDictionary, isList, isUnknown, placeWords, textOf, type Value, type Variable } from '../ansible/variable.ts';
import { BLOCKERS, DOUBTS, type Blocker } from './blockers.ts';
import { isControlPlane, isEtcdMember, isNode, movesEtcd } from './draft-nodes.ts';
import type { Draft } from './draft.ts';
import { shownName } from './left-out.ts';
import { DUAL_STACK_SWITCHES, type Machine } from './machine.ts';
import { kubernetesOf } from './versions.ts';

/** A line of the inventory that stands against an adoption. It contains no value. */
export interface Obstacle {
  /** A variable or a group. */
  readonly name: string;
  /** `FILE:LINE` of each definition. */
  readonly places: readonly string[];
  readonly why: string;
  readonly isCertain: boolean;
}

type Seen = Omit<Obstacle, 'places'> & Pick<Variable, 'place'>;

/** What `adopt` will reject, as far as the inventory shows it. Certain obstacles come first. */
export function obstaclesOf(machines: readonly Machine[], draft: Draft, ofVersion: string): readonly Obstacle[] {
  const nodes = machines.filter(isNode);
  const all = [
    ...ofEtcdLayout(machines),
    ...ofTable(BLOCKERS, nodes, true),
    ...ofTable(DOUBTS, nodes, false),
    ...ofLoader(draft, ofVersion),
  ].toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain));
  const byName = new Map<string, { readonly first: Seen; readonly places: Set<string> }>();
  for (const seen of all) {
    const entry = byName.get(seen.name) ?? { first: seen, places: new Set<string>() };
    entry.places.add(placeWords(seen.place));
    byName.set(seen.name, entry);
  }
  return [...byName].map(([name, { first, places }]) => ({
    name,
    places: [...places],
    why: first.why,
    isCertain: first.isCertain,
  }));
}

function hasUnknown(value: Value): boolean {
  if (isDictionary(value)) return [...value.values()].some((entry) => hasUnknown(entry.value));
  return isList(value) ? value.some(hasUnknown) : isUnknown(value);
}

function ofTable(
  table: Readonly<Record<string, Blocker>>,
  nodes: readonly Machine[],
  isCertain: boolean,
): readonly Seen[] {
  return Object.entries(table).flatMap(([name, { what, on, when }]) =>
    nodes.flatMap((node) => {
      const place = node.definition(name)?.place;
      if (place === undefined || !node.isChanged(name)) return [];
      const applies = on === undefined || node.answer(on);
      if (applies === false) return [];
      const value = node.peek(name) ?? null;
      const why = `adopt rejects ${what}`;
      if (hasUnknown(value))
        return [{ name, place, why: `only Ansible knows the value, and ${why}`, isCertain: false }];
      const blocks = when === undefined || node.answer(() => when(value, node));
      if (blocks === false) return [];
      return applies === undefined || blocks === undefined
        ? [{ name, place, why: `only Ansible knows whether it applies, and ${why}`, isCertain: false }]
        : [{ name, place, why, isCertain }];
    }),
  );
}

function ofEtcdLayout(machines: readonly Machine[]): readonly Seen[] {
  const odd = machines.find((machine) => isEtcdMember(machine) !== isControlPlane(machine));
  if (odd === undefined || !movesEtcd(machines)) return [];
  const group = { name: 'the group etcd', place: odd.place };
  const { length } = machines.filter(isControlPlane);
  if (length < LEAST_CONTROL_PLANES_FOR_MOVE) {
    const why = `adopt moves etcd only to ${LEAST_CONTROL_PLANES_FOR_MOVE} or more control planes, and the inventory has ${length}. Add control planes with Kubespray first`;
    return [{ ...group, why, isCertain: true }];
  }
  const why = 'copy /etc/ssl/etcd/ssl/ca-key.pem from a host of etcd to the same path on one control plane';
  return machines.filter(isEtcdMember).some(isNode) ? [] : [{ ...group, why, isCertain: false }];
}

/** `adopt` reads these settings from the cluster, and gives them to the same loader. It converts a few before. */
const READ_BY_ADOPT = /\.(extraArgs|(kubelet|kubeProxy)\.config|controlPlane\.files)\b/;

function ofLoader({ rejected }: Draft, ofVersion: string): readonly Seen[] {
  // With two zeros, kube-proxy leaves the size of the kernel's table alone. `adopt` accepts that.
  const zeros = rejected.filter(({ setting: { path, found } }) => path.at(-2) === 'conntrack' && found.value === 0);
  const judged = zeros.length === 2 ? rejected.filter((each) => !zeros.includes(each)) : rejected;
  return judged.flatMap(({ setting: { path, found }, code }): readonly Seen[] => {
    if (found.variable === undefined) return [];
    const { name, place } = found.variable;
    if (code === 'version-unknown') return [{ name, place, why: ofVersion, isCertain: true }];
    const why = `the cluster file does not accept one of its settings [${code}]`;
    return READ_BY_ADOPT.test(formatPath(path)) ? [{ name, place, why, isCertain: false }] : [];
  });
}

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

type InventoryTraits = AdoptionTraits & { readonly movesEtcd: boolean };

function reasonsOf(traits: InventoryTraits): ReadonlyMap<string, readonly string[]> {
  const moves = traits.movesEtcd && traits.controlPlanes >= LEAST_CONTROL_PLANES_FOR_MOVE;
  return new Map([
    ['adopt-untried', untriedParts(traits)],
    ['api-pause', apiPauseReasons(traits)],
    ['readiness-pause', pausesReadiness(traits.version) ? ['Kubernetes is older than 1.35'] : []],
    ['move-etcd', moves ? ['etcd moves to the control planes, which cannot be undone'] : []],
  ]);
}

function traitsOf(machines: readonly Machine[], first: Machine, isWorstCase: boolean): InventoryTraits {
  const members = machines.filter(isEtcdMember);
  const etcd = members[0] ?? first;
  const orUnknown = (isSo: boolean, node: Machine, ...names: readonly string[]): boolean =>
    names.some((name) => node.isUnknown(name)) ? isWorstCase : isSo;
  const isOn = (name: string): boolean => orUnknown(first.isOn(name), first, name);
  const releases = machines.filter(isNode).map(kubernetesOf).filter(isRelease);
  const version = releases.reduce(
    (oldest, each) => (compareVersions(each, oldest) < 0 ? each : oldest),
    kubernetesOf(first),
  );
  const plugin = shownName(textOf(first.peek('kube_network_plugin')) ?? '');
  const isOpen = first.isUnknown('kube_network_plugin') || ['custom_cni', 'cni', 'none'].includes(plugin);
  const isOtherPlugin = isOpen ? isWorstCase : !['calico', 'flannel'].includes(plugin);
  const hasEtcdPods = etcd.peek('etcd_deployment_type') === 'kubeadm';
  return {
    version: isWorstCase && !isRelease(version) ? OLDEST : version,
    controlPlanes: machines.filter(isControlPlane).length,
    movesEtcd: movesEtcd(machines),
    hasKubesprayEtcdPods: orUnknown(hasEtcdPods, etcd, 'etcd_deployment_type'),
    hasOtherEtcdFolder: orUnknown(etcd.isChanged('etcd_data_dir'), etcd, 'etcd_data_dir'),
    hasSingleEtcdUnit: members.length === 1 && isControlPlane(etcd) && !hasEtcdPods,
    otherPlugin: isOtherPlugin ? plugin : undefined,
    hasKubeVip: isOn('kube_vip_enabled'),
    isDualStack: orUnknown(first.hasIpv6(), first, ...DUAL_STACK_SWITCHES) && isOn('ipv4_stack'),
  };
}
