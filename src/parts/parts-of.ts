import type { ClusterWide } from '../model/cluster.ts';
import { builtInAddons } from './addons/built-in-addons.ts';
import { coreDns, usersDns } from './addons/coredns/coredns.ts';
import { kubeProxy, kubeProxyFor } from './addons/kube-proxy/kube-proxy.ts';
import { localProxy } from './endpoint/local-proxy.ts';
import { stackedEtcd } from './etcd/stacked-etcd.ts';
import { controlPlane, kubelet } from './kubernetes.ts';
import { monitoringOf } from './monitoring.ts';
import { addonPlugin, calico, cilium, metalLb } from './network/chart-plugins.ts';
import { flannel } from './network/flannel/flannel.ts';
import { foundParts, usersPlugin } from './network/found-parts.ts';
import type { AppliedPart, BuiltInAddon, Choices, NetworkPlugin, Part } from './part.ts';
import { containerd } from './runtime/containerd.ts';

/** What one cluster is made of. */
export interface Parts {
  readonly etcd: Part;
  readonly runtime: Part;
  readonly endpoint: Part;
  readonly kubeProxy: AppliedPart;
  /** Absent if components serve their metrics only on loopback. */
  readonly monitoring?: Part;
  readonly network: NetworkPlugin;
  /** Presets that need something of the nodes. Entries of `spec.addons` install them. */
  readonly presets?: readonly Part[];
  /** Plugins and DNS caches in the cluster, whoever has installed them. */
  readonly found?: readonly Part[];
  readonly dns: AppliedPart;
  readonly addons: readonly BuiltInAddon[];
  /** Add-ons that are switched off. A plan removes them if kubewright has installed them. */
  readonly unwanted: readonly BuiltInAddon[];
}

export const networkPlugins: Readonly<Record<ClusterWide['network']['plugin'], NetworkPlugin>> = {
  flannel,
  cilium,
  calico,
  addon: addonPlugin,
  none: usersPlugin,
};

/** The only place that turns the settings of a cluster into its parts. */
export function partsOf(choices: Choices): Parts {
  const { wide } = choices;
  const network = networkPlugins[wide.network.plugin];
  const services = kubeProxyFor(wide.kubeProxyMode, network.owner);
  const isWanted = (addon: BuiltInAddon): boolean =>
    (addon.key === undefined || wide.addons[addon.key] === true) && addon.isWanted?.(choices, network) !== false;
  return {
    etcd: stackedEtcd,
    runtime: containerd,
    endpoint: localProxy(wide.endpoint),
    kubeProxy: services,
    ...(wide.exposesMetrics === true && { monitoring: monitoringOf([controlPlane, stackedEtcd, kubelet, services]) }),
    network,
    ...(wide.addons['loadBalancer'] === true && { presets: [metalLb] }),
    ...(choices.found !== undefined && { found: foundParts(choices.found, network) }),
    dns: wide.dns?.provider === 'none' ? usersDns : coreDns,
    addons: builtInAddons.filter(isWanted),
    unwanted: builtInAddons.filter((addon) => !isWanted(addon)),
  };
}

/** The parts that a cluster has. */
export function allOf(parts: Parts): readonly Part[] {
  return [
    controlPlane,
    parts.etcd,
    parts.runtime,
    kubelet,
    parts.endpoint,
    parts.kubeProxy,
    parts.network,
    parts.dns,
    ...parts.addons,
    ...(parts.presets ?? []),
    ...(parts.found ?? []),
    ...(parts.monitoring === undefined ? [] : [parts.monitoring]),
  ];
}

/** Every part with objects that any cluster can have. */
export function everyAppliedPart(): readonly AppliedPart[] {
  return [kubeProxy, ...Object.values(networkPlugins), coreDns, ...builtInAddons];
}
