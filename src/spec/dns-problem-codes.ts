import { error, form, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for DNS. */
export const dnsProblemCodes = {
  'dns-domain-invalid': form(
    'is not a DNS domain',
    'it goes into the Corefile unchanged',
    'lower-case letters, digits, "-" and ".", like corp.example, without a dot at its end',
  ),
  'dns-address-unusable': error(
    'the DNS service cannot have this address',
    'it needs an address in the service CIDR, and the service kubernetes has the first',
    'another address of spec.network.serviceCIDR',
  ),
  'dns-server-invalid': form(
    'is not a name server',
    'CoreDNS takes only addresses here',
    'ADDRESS or ADDRESS:PORT. For DNS over TLS, write a server block in extraServers',
  ),
  'dns-server-count': error(
    'a list of name servers is empty or too long',
    'CoreDNS takes at most 15, and a pod at most 3',
    'write at least one, and no more than that',
  ),
  'dns-loop': error(
    'CoreDNS would ask itself',
    'it stops when it notices the loop, and no name resolves',
    'the address of a name server outside the cluster',
  ),
  'dns-zone-taken': error(
    'another server block of the Corefile has this zone',
    'CoreDNS would not start, or not answer for services',
    'remove it, or use extraPlugins',
  ),
  'dns-toleration-invalid': form(
    'is not a toleration',
    'the API server would reject it',
    'a key with its value, or operator: Exists without a value',
  ),
  'dns-replicas-invalid': form(
    'is not a number of replicas',
    'without CoreDNS, no name resolves',
    'a whole number from 1 to 1000',
  ),
  'dns-one-replica': warning(
    'CoreDNS has one replica',
    'no name resolves while it restarts or its node is down',
    'write 2 or more',
  ),
  'dns-amount-invalid': form(
    'is not an amount',
    'Kubernetes rejects it, or CoreDNS cannot run with it',
    'cores like 1, 0.5 or 100m; memory as a whole number, like 170Mi or 1Gi',
  ),
  'dns-request-over-limit': error(
    'a request is above its limit',
    'Kubernetes rejects it',
    'raise the limit, or lower the request',
  ),
  'dns-setting-unused': error(
    'a setting of CoreDNS, which kubewright does not run',
    'it would have no effect',
    'remove it, or remove provider: none',
  ),
  'dns-cache-bypassed': error(
    'two keys choose the name servers of pods',
    "with cache: true, pods get the address of kubewright's DNS cache, and that of the DNS service",
    'remove clusterDNS. To keep a cache that you run yourself, remove cache',
  ),
  'corefile-misplaced': warning(
    'a part of the Corefile is under the wrong key',
    'CoreDNS would ignore it, or not start',
    'write plugins into extraPlugins, and server blocks into extraServers',
  ),
  'corefile-invalid': form(
    'is not a part of a Corefile',
    'it would break the rest of the Corefile',
    'close every brace and quote, write spaces around braces, and leave out comments that start with "# kubewright:"',
  ),
} as const;
