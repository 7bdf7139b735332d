import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';

/**
 * The defaults of Kubespray that are not in the file, and that a new cluster does not have. kubewright
 * has its own mechanism or no key for them, or `adopt` would apply the key to a cluster that may have another value.
 */
export function otherDefaultsOf({ settings }: Draft, nodes: readonly Machine[], first: Machine): readonly string[] {
  const keeps = (...names: readonly string[]): boolean => names.some((name) => !first.isChanged(name));
  const someKubeletLacks = (field: string): boolean => {
    const paths = settings.map(({ path }) => path).filter((path) => path.includes(field));
    const owners = new Set(paths.map(([, key, index]) => (key === 'nodes' ? index : 'all')));
    return !owners.has('all') && owners.size < nodes.length;
  };
  return [
    someKubeletLacks('kubeReserved') &&
      'reserved resources: CPU and memory by the size of each node, instead of 600m, 768Mi, disk space and PIDs',
    someKubeletLacks('shutdownGracePeriod') &&
      "shutdown: a node takes its pods out of their services, instead of the kubelet's grace period of 60s",
    keeps('drain_grace_period', 'drain_timeout') &&
      'drains: the defaults of spec.rollout.drain, instead of 300s for a pod and 360s for a node',
    keeps('enable_dns_autoscaler') && keeps('dns_mode') && 'CoreDNS: no autoscaler. Set spec.dns.replicas',
    keeps('preinstall_selinux_state') &&
      'SELinux: not set to permissive. If your machines enforce it, set spec.machines.selinux',
    someKubeletLacks('protectKernelDefaults') &&
      'kubelets: no protectKernelDefaults, so they set the same kernel settings themselves',
    keeps('kubelet_preferred_address_types') && 'API servers: they reach kubelets by address instead of by DNS name',
    first.hasContainerd() &&
      keeps('containerd_enable_unprivileged_ports', 'containerd_enable_unprivileged_icmp') &&
      'containerd: by default, pods need no capability for ping and for ports below 1024',
    first.hasPlugin('calico') && 'Calico: the defaults of the preset, with its operator',
    first.hasPlugin('cilium') && 'Cilium: the defaults of the preset, with Hubble and without resource limits',
  ].filter((line) => line !== false);
}
