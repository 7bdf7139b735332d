import type { SharedPlace } from '../../../rules/repair.ts';
import { KUBEADM, KUBELET, KUBE_PROXY, KUBE_PROXY_WORKLOAD } from '../../../facts/shared-names.ts';
import type { SomeStep } from '../../../planners/board/step-handle.ts';
import { repairsOf, type ByHand, type RepairPlanning } from './repair-planning.ts';
import { planSharedEdit, type EntryEdit } from './shared-edit.ts';
import { withList, withValue, withoutPaths } from '../../../planners/documents/yaml-edit.ts';

/** A value in shared state that is removed, or replaced by one that fits every machine. */
interface WantedValue {
  readonly code: string;
  readonly place: SharedPlace;
  /** Undefined: the value is removed. */
  readonly to: string | undefined;
}

/**
 * Drafts changes of shared state, before any machine changes. So a node that joins or is upgraded in the meantime gets
 * no value of another machine. Returns the step for kubeadm-config.
 */
export function planSharedValues(planning: RepairPlanning): SomeStep {
  const wanted = wantedValues(planning);
  const of = ({ configMap }: { readonly configMap: string }) =>
    wanted.filter(({ place }) => place.configMap === configMap);
  const ofKubeadm = planSharedEdit(planning, {
    id: 'shared/kubeadm-config',
    title: 'remove values of one machine from kubeadm-config',
    edits: [...editsOf(of(KUBEADM)), ...etcdEndpoints(planning)],
  });
  planSharedEdit(planning, {
    id: 'shared/kubelet-config',
    title: 'remove values of one machine from kubelet-config',
    edits: editsOf(of(KUBELET)),
  });
  planSharedEdit(planning, {
    id: 'shared/kube-proxy',
    title: 'remove values of one machine from the configuration of kube-proxy',
    edits: editsOf(of(KUBE_PROXY)),
    restarts: KUBE_PROXY_WORKLOAD,
  });
  return ofKubeadm;
}

function wantedValues(planning: RepairPlanning): readonly WantedValue[] {
  const flags = repairsOf(planning, 'own-flag').flatMap(({ code, shared }) =>
    shared.map((place) => ({ code, place: argumentOf(place), to: undefined })),
  );
  const values = repairsOf(planning, 'shared-value').flatMap(({ code, shared, to }) =>
    shared.map((place) => ({ code, place, to })),
  );
  return [...flags, ...values];
}

/** Removes an extra argument as a whole, with its name and its value. */
function argumentOf(place: SharedPlace): SharedPlace {
  return { ...place, path: place.path.replace(/(\.extraArgs\.\d+)\.value$/, '$1') };
}

/**
 * Makes one edit for each entry. Removing an item from a list moves those after it, so all changes are made at once.
 */
function editsOf(wanted: readonly WantedValue[]): readonly EntryEdit[] {
  const places = new Map(
    wanted.map(({ place: { configMap, key } }) => [`${configMap} ${key}`, { configMap, key }] as const),
  );
  return [...places.values()].map(({ configMap, key }) => {
    const here = wanted.filter(({ place }) => place.configMap === configMap && place.key === key);
    return { configMap, key, edit: (text) => changed(text, here), byHand: here.map(handwork) };
  });
}

function changed(text: string, wanted: readonly WantedValue[]): string | undefined {
  const set = wanted.reduce<string | undefined>(
    (now, { place, to }) => (now === undefined || to === undefined ? now : withValue(now, place.path, to)),
    text,
  );
  const gone = wanted.flatMap(({ place, to }) => (to === undefined ? [place.path] : []));
  return set === undefined || gone.length === 0 ? set : withoutPaths(set, gone);
}

function handwork({ code, place: { configMap, key, path, value }, to }: WantedValue): ByHand {
  const [namespace = '', name = ''] = configMap.split('/');
  const what =
    to === undefined
      ? `remove ${path}${value === '' ? '' : `, which is ${value}`}`
      : `set ${path} to ${to === '' ? 'the empty string' : to}`;
  return { code, steps: [`kubectl -n ${namespace} edit configmap ${name}: in ${key}, ${what}`] };
}

/** Sets the list of external etcd members that a control plane gets when it joins. */
function etcdEndpoints(planning: RepairPlanning): readonly EntryEdit[] {
  return repairsOf(planning, 'etcd-servers').flatMap(({ code, shared, servers }) => {
    const [first] = shared;
    if (first === undefined) return [];
    const path = first.path.replace(/\.\d+$/, '');
    const byHand = [
      { code, steps: [`in ${first.key} of ConfigMap ${first.configMap}, make ${path} the list ${servers.join(', ')}`] },
    ];
    return [
      { configMap: first.configMap, key: first.key, edit: (text: string) => withList(text, path, servers), byHand },
    ];
  });
}
