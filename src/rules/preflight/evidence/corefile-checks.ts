import type { ClusterFacts } from '../../../facts/cluster-facts.ts';
import { KUBEADM_ADDONS } from '../../../facts/kubeadm-addons.ts';
import type { FailedCheck } from '../../../facts/upgrade/kubeadm-checks.ts';
import { corefileWith, parseCorefile } from '../../../model/corefile.ts';
import type { DnsSettings } from '../../../model/dns.ts';
import { compareVersions, isRelease } from '../../../model/kubernetes-version.ts';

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
export function corefileChecks(
  { workloads, configMaps }: ClusterFacts,
  to: string,
  dns: DnsSettings,
): readonly FailedCheck[] {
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
