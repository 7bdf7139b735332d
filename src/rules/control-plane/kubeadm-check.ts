import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { whySystemIsUnverified } from '../../facts/host-traits.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { FailedCheck } from '../../facts/upgrade/kubeadm-checks.ts';
import { corefileWith, parseCorefile } from '../../model/corefile.ts';
import type { DnsSettings } from '../../model/dns.ts';
import { compareVersions, isBefore, isRelease } from '../../model/kubernetes-version.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import type { Verdict } from '../rule.ts';
import type { PreflightInput, UpgradeInput } from '../preflight/preflight-input.ts';
import { definePreflightRule } from '../preflight/preflight-rule.ts';

/** The checks of kubeadm that would stop the upgrade. It leaves out what the run repairs before. */
export function failedKubeadmChecks(input: PreflightInput): readonly FailedCheck[] {
  const { upgrade, snapshot, wide } = input;
  if (upgrade === undefined || snapshot.cluster.state !== 'known') return [];
  const cluster = snapshot.cluster.value;
  const ofDns =
    wide.dns?.provider === 'none' || upgrade.coreDns === undefined
      ? []
      : corefileChecks(cluster, upgrade.coreDns, wide.dns ?? {});
  const all = [
    ...ofDns,
    ...notReady(input, cluster, upgrade),
    ...noPlaceForJob(cluster),
    ...oldRuntimes(cluster, upgrade),
    ...reported(input, upgrade),
  ];
  // Every control plane reports a rejected Job.
  return all.filter(
    (each, index) => each.check !== 'CreateJob' || all.findIndex(({ check }) => check === each.check) === index,
  );
}

/** Whether the run starts the kubelet or the runtime of this node. */
function isStarted({ snapshot }: PreflightInput, node: string): boolean {
  const host = hostOfNode(snapshot, node);
  const units = host.state === 'known' ? host.value.units : {};
  return (
    units['kubelet.service']?.active === 'inactive' ||
    (units[NODE_SERVICES.containerd]?.active ?? 'active') !== 'active'
  );
}

/** A rollback replaces a newer kubelet before kubeadm runs. */
function notReady(input: PreflightInput, { nodes }: ClusterFacts, { to }: UpgradeInput): readonly FailedCheck[] {
  const seen = input.nodes.filter(
    ({ name }) => hostOfNode(input.snapshot, name).state === 'known' && !isStarted(input, name),
  );
  const sick = seen.filter(({ name }) => {
    const node = nodes[name];
    return node?.isControlPlane === true && !node.isReady && compareVersions(node.kubeletVersion, to) <= 0;
  });
  return sick.map(({ name }) => ({ check: 'ControlPlaneNodesReady', why: `${name} is not Ready` }));
}

/** kubeadm skips this check only if all nodes are cordoned. */
function noPlaceForJob({ nodes }: ClusterFacts): readonly FailedCheck[] {
  const open = Object.values(nodes).filter(({ isCordoned }) => isCordoned !== true);
  if (open.length === 0 || open.some(({ taints }) => takesSystemPods(taints))) return [];
  return [
    {
      check: 'CreateJob',
      why: 'its pod tolerates only the taint of control planes, and every node has another taint or is cordoned',
    },
  ];
}

/**
 * containerd 1 lacks the call RuntimeConfig. The kubelet of 1.38.0 still works without it, and announces the end of
 * that for 1.39 (cmd/kubelet/app/server.go). The installed kubeadm only warns.
 * Only adopted nodes can have that runtime.
 */
function oldRuntimes({ nodes }: ClusterFacts, { to }: UpgradeInput): readonly FailedCheck[] {
  if (isBefore(to, '1.39')) return [];
  return Object.values(nodes)
    .filter(({ runtimeVersion = '' }) => /^containerd:\/\/v?1\./.test(runtimeVersion))
    .map(({ name, runtimeVersion }) => ({
      check: 'ContainerRuntimeVersion',
      node: name,
      why: `${runtimeVersion} is too old for ${to}. An upgrade to a patch release installs containerd 2 first`,
    }));
}

function reported(input: PreflightInput, { facts }: UpgradeInput): readonly FailedCheck[] {
  return Object.entries(facts).flatMap(([node, fact]) => {
    const checks = fact.state === 'known' && fact.value.kubeadm?.state === 'known' ? fact.value.kubeadm.value : [];
    const host = hostOfNode(input.snapshot, node);
    const isIgnored = ({ check }: FailedCheck): boolean =>
      check === 'SystemVerification'
        ? host.state === 'known' && whySystemIsUnverified(host.value) !== undefined
        : check === 'ContainerRuntimeVersion' && isStarted(input, node);
    return checks
      .filter((failed) => !isIgnored(failed))
      .map((failed) => (failed.check === 'CreateJob' ? failed : { ...failed, node }));
  });
}

export const kubeadmCheck = definePreflightRule({
  code: 'kubeadm-check',
  severity: 'warning',
  title: 'a check of kubeadm would stop the upgrade',
  why: 'kubeadm runs its checks only in the turn of each node, after other changes',
  fix: 'correct the cause, or continue with --allow, which tells kubeadm to ignore these checks. For a plugin of CoreDNS, read the release notes first. The Corefile stays as it is',
  judge: (input) => {
    const failed = failedKubeadmChecks(input);
    const complaints = [...new Set(failed.map(({ node }) => node))].map((node): Verdict => ({
      ...(node !== undefined && { node }),
      evidence: failed.filter((each) => each.node === node).map(({ check, why }) => `${check}: ${why}`),
    }));
    const unseen = Object.entries(input.upgrade?.facts ?? {}).flatMap(([node, fact]): readonly Verdict[] =>
      fact.state === 'known' && fact.value.kubeadm?.state === 'unknown'
        ? [{ node, what: 'the checks of kubeadm', why: fact.value.kubeadm.why }]
        : [],
    );
    return [...complaints, ...unseen];
  },
});

/** The plugins that kubeadm knows, with their options (coredns/corefile-migration 1.0.31, for CoreDNS 1.12 to 1.14). */
const KNOWN: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    errors: 'consolidate|stacktrace',
    log: 'class',
    health: 'lameduck',
    ready: '',
    autopath: '',
    kubernetes: 'endpoint|tls|kubeconfig|namespaces|labels|pods|endpoint_pod_names|ttl|noendpoints|fallthrough|ignore',
    k8s_external: 'apex|ttl|fallthrough',
    prometheus: '',
    forward:
      'except|force_tcp|prefer_udp|expire|max_fails|tls|tls_servername|policy|' +
      'health_check|max_concurrent|next|failfast_all_unhealthy_upstreams',
    cache: 'success|denial|prefetch|serve_stale|disable|servfail|keepttl',
    loop: '',
    reload: '',
    loadbalance: '',
    hosts: String.raw`ttl|no_reverse|reload|fallthrough|\d+(\.\d+){3}|[\da-fA-F]{1,4}:[:\da-fA-F]+:[\da-fA-F]{1,4}`,
    rewrite: 'type|class|name|edns0|ttl|cname_target',
    transfer: 'to',
  }).map(([plugin, options]) => [plugin, new RegExp(`^(${options})$`)]),
);

function unknownIn(corefile: string): readonly string[] {
  const blocks = parseCorefile(corefile);
  if (blocks === undefined) return ['braces or quotes that do not match'];
  const found = blocks.flatMap(({ inner: plugins }) =>
    plugins.flatMap(({ words: [plugin = ''], inner }) => {
      const options = KNOWN.get(plugin);
      if (options === undefined) return [`the plugin ${plugin}`];
      return inner.flatMap(({ words: [option = ''] }) =>
        options.test(option) ? [] : [`the option ${option} of ${plugin}`],
      );
    }),
  );
  return [...new Set(found)];
}

/**
 * What kubeadm says about CoreDNS if its version changes.
 * It judges the Corefile with the settings of the file, because they come before the upgrade.
 */
function corefileChecks({ workloads, configMaps }: ClusterFacts, to: string, dns: DnsSettings): readonly FailedCheck[] {
  const { workload, configMap } = KUBEADM_ADDONS.coredns;
  const [image, corefile] = [workloads[workload]?.images?.[0], configMaps[configMap]?.['Corefile']];
  if (image === undefined || corefile === undefined) return [];
  const from = `v${(/:([^:/@]+)(@.*)?$/.exec(image)?.[1] ?? '').replace(/^v/, '')}`;
  if (from === to) return [];
  if (!isRelease(from) || compareVersions(from, to) > 0)
    return [{ check: 'CoreDNSMigration', why: `kubeadm knows no way from the image ${image} to CoreDNS ${to}` }];
  const wanted = corefileWith(corefile, dns);
  return unknownIn('text' in wanted ? wanted.text : corefile).map((what) => ({
    check: 'CoreDNSUnsupportedPlugins',
    why: `the Corefile has ${what}. kubeadm does not know whether it works with CoreDNS ${to}`,
  }));
}
