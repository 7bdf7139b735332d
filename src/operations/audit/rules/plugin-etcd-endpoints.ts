import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

const PLACES = [
  ['kube-system/calico-config', 'etcd_endpoints'],
  ['kube-system/cilium-config', 'kvstore-opt'],
] as const;
const URL = /https?:\/\/[^\s,"'}]+/g;

/** Judges network plugins that keep their state in etcd. */
export const pluginEtcdEndpoints = defineAuditRule({
  code: 'plugin-etcd-endpoints',
  severity: 'error',
  title: 'the network plugin uses etcd members that do not exist',
  why: 'pods get no network on nodes whose plugin uses the member that is gone',
  fix: 'write the client URLs of the current members into the reported ConfigMap, and restart the network plugin',
  judge: ({ cluster, members }) => {
    if (cluster === undefined || members === undefined) return [];
    const hosts = members.flatMap(({ clientURLs }) => clientURLs.map(hostOfServer));
    return PLACES.flatMap(([configMap, key]) => {
      const urls = cluster.configMaps[configMap]?.[key]?.match(URL) ?? [];
      const dead = urls.filter((url) => !hosts.includes(hostOfServer(url)) && !isNeutralHost(hostOfServer(url)));
      return complainOf(dead.map((url) => `ConfigMap ${configMap}, ${key} contains ${url}, where etcd has no member`));
    });
  },
});
