import { clusterText } from './cluster-texts.ts';
import { network, dns } from './problem-texts.ts';

const addons = (text: string): string => clusterText({ spec: `addons: { ${text} }` });
const chart = (text: string): string => addons(`charts: { shop: { chart: ./shop, ${text} } }`);

/** Files with problems of add-ons and DNS, by code. */
export const addonCases = {
  'value-ambiguous': [
    ...['{ ingress: { enabled: ¦no } }', '{ modes: [¦0644] }', '{ size: ¦1_000 }'].map((text) =>
      chart(`values: ${text}`),
    ),
    clusterText({ spec: 'containerd: { runtimes: { kata: { options: { SystemdCgroup: ¦off } } } }' }),
  ],
  'addon-name-invalid': [addons('charts: { ¦Shop: { chart: ./shop } }')],
  'addon-name-taken': [addons('gateway: {}, manifests: { ¦traefik: { path: ./m } }')],
  'addon-source': [
    ...[
      '{}',
      '{ chart: shop, repository: "https://example.com" }',
      '{ chart: ./shop, version: 1.0.0 }',
      '{ chart: "oci://u:p@example.com/shop", version: 1.0.0 }',
    ].map((entry) => addons(`charts: { ¦shop: ${entry} }`)),
    addons('manifests: { ¦base: {} }'),
    addons('manifests: { ¦base: { path: "https://example.com/a.yaml" } }'),
  ],
  'addon-needs': [chart('needs: ¦[base]'), chart('needs: ¦[shop]')],
  'addon-network': [chart('networkPlugin: ¦true'), network('plugin: ¦addon')],
  'addon-preset-namespace': [addons('gateway: {}, charts: { traefik: { namespace: ¦web } }')],
  'addon-path-invalid': [addons('manifests: { base: { path: ¦"" } }')],
  'addon-url-invalid': [chart('repository: ¦"https://u:p@example.com"')],
  'addon-keys-invalid': [chart('secretValues: { ¦"a..b": { fromEnv: A } }')],
  'addon-keys-overlap': ['a: { fromEnv: A }, ¦a.b: { fromEnv: B }', '¦a.b.c: { fromEnv: A }, a.b: { fromEnv: B }'].map(
    (values) => chart(`secretValues: { ${values} }`),
  ),
  'addon-ignore-identity': ['metadata', 'metadata.name', 'kind'].map((field) =>
    chart(`ignore: [{ kind: Pod, fields: [¦${field}] }]`),
  ),
  'addon-timeout-invalid': [chart('timeoutSeconds: ¦0')],
  'chart-version-invalid': [chart('version: ¦^1.0.0')],
  'namespace-invalid': [chart('namespace: ¦Shop')],
  'image-invalid': [chart('images: [¦"a b"]')],
  'addresses-invalid': [
    addons('loadBalancer: { addresses: [¦192.0.2.1] }'),
    addons('loadBalancer: { addresses: ¦[] }'),
  ],
  'addresses-unusable': [
    '¦10.0.0.0/24',
    '¦10.0.0.21-10.0.0.30',
    '¦10.0.0.250-10.0.0.240',
    '10.0.0.240/28, ¦10.0.0.255-10.0.1.3',
    '¦10.96.0.0/28',
    '¦10.244.3.0/28',
  ].map((ranges) => addons(`loadBalancer: { addresses: [${ranges}] }`)),
  'gateway-address-outside': ['', 'loadBalancer: { addresses: [10.0.0.240/28] }, '].map((pool) =>
    addons(`${pool}gateway: { address: ¦10.0.0.100 }`),
  ),
  'storage-path-invalid': [addons('storage: { path: ¦volumes }')],

  'policy-without-flannel': [network('plugin: calico, policy: ¦enabled'), network('plugin: cilium, policy: ¦enabled')],

  'dns-domain-invalid': [
    dns('domain: ¦Corp_Example'),
    dns('domain: ¦corp.example.'),
    dns('stubDomains: { ¦"a b": [192.0.2.1] }'),
  ],
  'dns-address-unusable': [dns('address: ¦10.97.0.10'), dns('address: ¦10.96.0.1'), dns('address: ¦10.96.255.255')],
  'dns-server-invalid': [
    dns('upstreams: [¦dns.example]'),
    dns('upstreams: [¦"192.0.2.1:70000"]'),
    dns('stubDomains: { a.example: [¦"192.0.2.1 }"] }'),
  ],
  'dns-server-count': [dns('upstreams: ¦[]'), dns('clusterDNS: ¦[192.0.2.1, 192.0.2.2, 192.0.2.3, 192.0.2.4]')],
  'dns-loop': [
    dns('upstreams: [¦127.0.0.53]'),
    dns('upstreams: [192.0.2.1, ¦10.96.0.10]'),
    dns('cache: true, upstreams: [¦169.254.20.10]'),
    dns('clusterDNS: [169.254.25.10], stubDomains: { a.example: [¦169.254.25.10] }'),
  ],
  'dns-zone-taken': [dns('stubDomains: { cluster.local: ¦[192.0.2.1] }'), dns('extraServers: ¦".:53 { log }"')],
  'dns-replicas-invalid': [dns('replicas: ¦0')],
  'dns-one-replica': [dns('replicas: ¦1')],
  'dns-amount-invalid': [
    dns('resources: { limits: { memory: ¦512m } }'),
    dns('resources: { requests: { cpu: ¦1core } }'),
  ],
  'dns-request-over-limit': [dns('resources: { requests: { memory: ¦1Gi }, limits: { memory: 1G } }')],
  'dns-setting-unused': [dns('provider: none, replicas: ¦3')],
  'dns-cache-bypassed': [dns('cache: true, clusterDNS: ¦[169.254.25.10]')],
  'corefile-misplaced': [
    dns('extraPlugins: ¦"forward . 192.0.2.1"'),
    dns('extraPlugins: ¦"a.example:53 { log }"'),
    dns('extraServers: ¦log'),
  ],
  'corefile-invalid': [dns('extraPlugins: ¦"hosts {"'), dns('extraPlugins: ¦"} a.example {"')],
};
