import { DNS_CACHE_LINK, DNS_CACHE_NAME, DNS_CACHE_WORKLOAD } from '../../../model/dns-cache.ts';
import type { NodePort } from '../../../model/node-ports.ts';
import { objectRefs } from '../../object-refs.ts';
import type { BuiltInAddon } from '../../part.ts';
import { CACHE_PORTS, cacheObjects, leavingCacheObjects } from './dns-cache-objects.ts';

const title = 'NodeLocal DNSCache';

/** Its workload is not `isOfNetwork`, which would name it in the plans of all clusters. `foundParts` says that. */
export const dnsCache: BuiltInAddon = {
  name: 'dns-cache',
  owner: 'kubewright',
  title,
  steps: { install: `install ${title}`, remove: `remove ${title}` },
  hasOwnPhases: true,
  isWanted: ({ wide }) => wide.dns?.cache === true,
  ports: Object.values(CACHE_PORTS).map((port): NodePort => ({
    port,
    protocol: 'tcp',
    owner: title,
    on: 'all',
    from: 'itself',
  })),
  openings: [{ for: 'dns-cache' }],
  objects: objectRefs('kube-system', [
    ['ConfigMap', DNS_CACHE_NAME],
    ['DaemonSet', DNS_CACHE_NAME],
  ]),
  workloads: [{ name: DNS_CACHE_WORKLOAD, check: 'runs' }],
  leftovers: { links: [DNS_CACHE_LINK] },
  documents: ({ wide }) => cacheObjects(wide),
  cleanup: { title: "pods that remove the cache's interface and rules when they end", documents: leavingCacheObjects },
};
