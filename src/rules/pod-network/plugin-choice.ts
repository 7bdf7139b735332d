import { networkAgentsOf } from '../../facts/network-agents.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { canonicalIPv6 } from '../../model/ipv6.ts';
import { mainPluginOf } from '../../model/network-agent.ts';
import { isPublicAddress } from '../../model/public-address.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { PreflightView } from '../preflight/preflight-input.ts';
import { definePreflightRule } from '../preflight/preflight-rule.ts';
import { complainOf } from '../rule.ts';

/** The internet does not route the addresses for examples (RFC 5737). */
const EXAMPLE = /^(192\.0\.2|198\.51\.100|203\.0\.113)\./;

const isFresh = (name: string, { fresh }: PreflightView): boolean => fresh.some(({ node }) => node.name === name);

export const overlayPublic = definePreflightRule({
  code: 'overlay-public',
  severity: 'warning',
  title: 'the pod network runs over public addresses',
  why: 'vxlan neither authenticates nor encrypts packets. Everyone who reaches its UDP port at these addresses can send packets to pods, with a forged source that passes NetworkPolicies',
  fix: "give the nodes addresses of a private network. Or admit that port only from the nodes in your provider's firewall, and continue with --allow",
  judge: (view) => {
    if (!view.parts.ports.some(({ owner }) => owner.startsWith('vxlan of'))) return [];
    const exposed = view.nodes.flatMap(({ name, address, ipv6Address = '' }) =>
      [address, ipv6Address].some((each) => isPublicAddress(each) && !EXAMPLE.test(each)) ? name : [],
    );
    // Once such a node is a member, the user has decided.
    if (exposed.length === 0 || !exposed.every((name) => isFresh(name, view))) return [];
    return complainOf([`the cluster file has a public address for ${nameRanges(exposed)}`]);
  },
});

export const pluginHarmsHost = definePreflightRule({
  code: 'plugin-harms-host',
  severity: 'error',
  grades: "a warning if the plugin's values choose its nodes",
  title: 'the CNI plugin would change the kernel of the lab host',
  why: 'lab containers share the kernel of their host. Cilium, and Calico with eBPF, change its settings and attach programs to its root cgroup',
  fix: 'use flannel or Calico without eBPF, or virtual machines (kubewright lab up --vm)',
  judge: ({ plugin, nodes, snapshot }) => {
    if (plugin?.usesEbpf !== true) return [];
    const containers = nodes.flatMap(({ name }) => {
      const host = hostOfNode(snapshot, name);
      return host.state === 'known' && host.value.platform.container === 'systemd-nspawn' ? name : [];
    });
    if (containers.length === 0) return [];
    const fix = "check that the plugin's nodeSelector or affinity excludes these nodes, and continue with --allow";
    return complainOf(
      [`containers of systemd-nspawn: ${nameRanges(containers)}`],
      plugin.choosesNodes ? { severity: 'warning', fix } : {},
    );
  },
});

export const pluginNeedsOneNode = definePreflightRule({
  code: 'plugin-needs-one-node',
  severity: 'error',
  title: 'the CNI plugin would reach the API through only one control plane',
  why: 'if that node fails, the plugin loses the API on all nodes, although the other control planes work',
  fix: "remove that value and its port, so that the plugin uses each node's own proxy. Calico without kube-proxy needs the address of a load balancer",
  judge: (view) => {
    const api = view.plugin?.api;
    const controlPlanes = view.nodes.filter(({ role }) => role === 'control-plane');
    // A running cluster must stay manageable. `validate` warns there.
    const isNew = controlPlanes.every(({ name }) => isFresh(name, view));
    if (api === undefined || controlPlanes.length < 2 || !isNew) return [];
    return complainOf(
      controlPlanes
        .filter(({ name, address, ipv6Address }) => [name, address, ipv6Address].includes(canonicalIPv6(api.host)))
        .map(({ name }) => `the value ${api.key} is ${api.host}, the address of ${name}`),
    );
  },
});

export const policyOfOtherPlugin = definePreflightRule({
  code: 'policy-of-other-plugin',
  severity: 'error',
  title: 'spec.network.policy is enabled, but the cluster does not run flannel',
  why: "kubewright's policy controller works only next to flannel. With another CNI plugin, its rules would compete with the plugin's own",
  fix: 'remove spec.network.policy',
  judge: ({ parts, snapshot: { cluster } }) => {
    const hasController = parts.workloads.some(({ check }) => check === 'policies');
    if (!hasController || parts.network.name === 'flannel' || cluster.state !== 'known') return [];
    const main = mainPluginOf(networkAgentsOf(cluster.value));
    return complainOf(main === undefined || main.product === 'flannel' ? [] : [`the CNI plugin is ${main.workload}`]);
  },
});
