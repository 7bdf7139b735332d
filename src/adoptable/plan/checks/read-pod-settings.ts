import { isDeepStrictEqual } from 'node:util';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { isProxyVariable } from '../../../facts/machine/proxy-variables.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../../model/control-plane-components.ts';
import { singleAddressesIn } from '../../../model/ipv6.ts';
import { canonicalAmount, KUBEADM_REQUESTS } from '../../../model/pod-settings.ts';
import type { Fields } from '../../../util/fields.ts';
import { controlPlanesOf, getsEtcdPod, podOf, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { spread } from './spread.ts';

/** Reads `resources` and `env` of a component into the cluster file, whose checks then judge the values. */
export function readPodSettings(found: FoundCluster, component: ControlPlaneComponent, notes: Notes): void {
  const controlPlanes = controlPlanesOf(found);
  // A member that moves into a static pod gets the values of the file.
  if (component === 'etcd' && controlPlanes.some(getsEtcdPod)) return;
  const isNeutral = (value: unknown): boolean => nodesNamedIn(String(value), found).length === 0;
  const read = (key: readonly string[], valuesOn: (node: FoundNode) => Fields): void => {
    const byNode = new Map(controlPlanes.map((node) => [node.name, valuesOn(node)]));
    // A later control plane must not get a proxy without its exceptions.
    const proxies = [...byNode.values()].map((values) =>
      Object.entries(values).filter(([name]) => isProxyVariable(name)),
    );
    const sharesProxy = proxies.every(
      (each) => isDeepStrictEqual(each, proxies[0]) && each.every(([, value]) => isNeutral(value)),
    );
    spread(notes, byNode, {
      shared: ['spec', 'controlPlane', component, ...key],
      own: [component, ...key],
      mayShare: (name, value) => (isProxyVariable(name) ? sharesProxy : isNeutral(value)),
    });
  };
  read(['resources', 'requests'], (node) => requestsOn(node, component, notes));
  read(['resources', 'limits'], (node) => amountsOn(node, component, 'limits'));
  read(['env'], (node) => variablesOn(found, node, component, notes));
}

function nodesNamedIn(text: string, { nodes, facts }: FoundCluster): readonly FoundNode[] {
  const named = singleAddressesIn(text);
  return nodes.filter(({ name, address }) =>
    [address, ...(facts.nodes[name]?.internalIPs ?? [])].some((own) => named.includes(own)),
  );
}

function amountsOn(node: FoundNode, component: ControlPlaneComponent, group: string): Fields {
  const amounts = Object.entries(podOf(node, component)?.containers[0]?.resources[group] ?? {});
  return Object.fromEntries(amounts.map(([resource, amount]) => [resource, canonicalAmount(resource, amount)]));
}

/** Those that differ from kubeadm's. The file keeps a request of kubeadm, so it must name a limit that replaces one. */
function requestsOn(node: FoundNode, component: ControlPlaneComponent, notes: Notes): Fields {
  const usual = KUBEADM_REQUESTS[component];
  const [written, limits] = [amountsOn(node, component, 'requests'), amountsOn(node, component, 'limits')];
  const requests = { ...Object.fromEntries(Object.entries(limits).filter(([name]) => name in usual)), ...written };
  for (const [resource, amount] of Object.keys({ ...written, ...limits }).length === 0 ? [] : Object.entries(usual))
    if (!(resource in requests))
      notes.converts(`${CONTROL_PLANE_PROGRAMS[component]} gets kubeadm's ${resource} request of ${amount}`, node.name);
  return Object.fromEntries(Object.entries(requests).filter(([resource, amount]) => amount !== usual[resource]));
}

function variablesOn(found: FoundCluster, node: FoundNode, component: ControlPlaneComponent, notes: Notes): Fields {
  const program = CONTROL_PLANE_PROGRAMS[component];
  const path = manifestPath(program);
  // The check rejects such a manifest, and its report would show the variables.
  if (holdsCredential(node.survey.texts.get(path) ?? '')) return {};
  const all = podOf(node, component)?.containers[0]?.env ?? [];
  for (const { name } of all.filter(({ valueFrom }) => valueFrom !== undefined))
    notes.reject('adopt-setting', `${path} sets the variable ${name} with valueFrom`, { node: node.name });
  // kubeadm copies them from its shell, where Kubespray lists every node. Without that list, the proxy would do harm.
  const proxies = all.filter(({ name }) => isProxyVariable(name));
  const listsNodes = proxies.some(({ value }) => nodesNamedIn(value, found).some((named) => named !== node));
  const kept = listsNodes ? all.filter((variable) => !proxies.includes(variable)) : all;
  for (const { name } of listsNodes ? proxies : [])
    notes.converts(`${program} loses ${name}${kept.length === 0 ? ' at the next upgrade' : ''}`, node.name);
  return Object.fromEntries(kept.map(({ name, value }) => [name, value]));
}
