import { parseCorefile, zonesOf } from '../../model/corefile.ts';
import { DNS_INDEX } from '../../model/dns.ts';
import { amountOf } from '../../model/quantity.ts';
import { addressInRange, addressText, parseRange, rangeContains } from '../../model/ranges.ts';
import { parseNameServer } from '../dns-schema.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import type { Check } from './check.ts';
import { DNS_CACHE_ADDRESS } from '../../model/dns-cache.ts';

type Dns = NonNullable<NonNullable<PartlyClusterFile['spec']>['dns']>;

const at = (...path: DocumentPath): DocumentPath => ['spec', 'dns', ...path];

/** Checks `spec.dns` against itself and the service range. */
export const checkDns: Check = ({ spec }) => {
  const [dns, services] = [spec?.dns ?? {}, spec?.network?.serviceCIDR ?? ''];
  const address = dns.address ?? (parseRange(services) && addressInRange(services, DNS_INDEX));
  return [
    ...addressFindings(dns, services),
    ...unused(dns),
    ...twoServerLists(dns),
    ...loops(dns, address),
    ...zones(dns),
    ...misplaced(dns),
    ...requestsOverLimits(dns),
    ...oneReplica(dns),
  ];
};

function addressFindings({ address }: Dns, services: string): readonly SpecFinding[] {
  const range = parseRange(services);
  if (address === undefined || range === undefined) return [];
  const taken = [range.first, range.first + 1, range.last].map(addressText);
  if (rangeContains(range, address) && !taken.includes(address)) return [];
  const fix = `an address from ${addressText(range.first + 2)} to ${addressText(range.last - 1)}`;
  return [
    {
      code: 'dns-address-unusable',
      path: at('address'),
      message: `${address} is not a free address of serviceCIDR ${services}`,
      fix,
    },
  ];
}

function unused(dns: Dns): readonly SpecFinding[] {
  if (dns.provider !== 'none') return [];
  const isSet = (value: unknown): boolean => value !== undefined && JSON.stringify(value) !== '{}';
  const keys = (
    [
      'replicas',
      'resources',
      'nodeSelector',
      'tolerations',
      'upstreams',
      'stubDomains',
      'extraPlugins',
      'extraServers',
    ] as const
  ).filter((key) => isSet(dns[key]));
  return keys.map((key) => ({
    code: 'dns-setting-unused',
    path: at(key),
    message: `${key} has no effect with provider: none`,
  }));
}

function twoServerLists({ cache, clusterDNS }: Dns): readonly SpecFinding[] {
  if (cache !== true || clusterDNS === undefined) return [];
  return [{ code: 'dns-cache-bypassed', path: at('clusterDNS'), message: 'clusterDNS cannot be set with cache: true' }];
}

function loops(
  { upstreams = [], stubDomains = {}, cache, clusterDNS = cache === true ? [DNS_CACHE_ADDRESS] : [] }: Dns,
  own: string | undefined,
): readonly SpecFinding[] {
  const lists = [
    [at('upstreams'), upstreams] as const,
    ...Object.entries(stubDomains).map(([domain, servers = []]) => [at('stubDomains', domain), servers] as const),
  ];
  const isItself = ({ address, port }: { readonly address: string; readonly port: number }): boolean =>
    port === 53 && (address === own || clusterDNS.includes(address) || /^(127\.|0\.0\.0\.0$|::1?$)/.test(address));
  return lists.flatMap(([path, servers]) =>
    servers.flatMap((text, index): readonly SpecFinding[] => {
      const server = parseNameServer(text ?? '');
      return server !== undefined && isItself(server)
        ? [
            {
              code: 'dns-loop',
              path: [...path, index],
              message: `in a pod of CoreDNS, ${text} leads to CoreDNS itself`,
            },
          ]
        : [];
    }),
  );
}

/**
 * CoreDNS does not start with two blocks for a zone, and a block for the cluster's domain would take its names from the
 * plugin `kubernetes`.
 */
function zones({ domain = '', stubDomains = {}, extraServers = '' }: Dns): readonly SpecFinding[] {
  const stubs = Object.keys(stubDomains);
  const extra = (parseCorefile(extraServers) ?? []).flatMap(zonesOf);
  const hiding = stubs.filter((stub) => [domain, `svc.${domain}`].includes(stub));
  const twice = extra.filter((zone, index) => zone === '.' || stubs.includes(zone) || extra.indexOf(zone) < index);
  return [
    ...hiding.map((stub): SpecFinding => ({
      code: 'dns-zone-taken',
      path: at('stubDomains', stub),
      message: `${stub} has the names of the cluster's services`,
    })),
    ...twice.map((zone): SpecFinding => ({
      code: 'dns-zone-taken',
      path: at('extraServers'),
      message: `the Corefile would have two server blocks for ${JSON.stringify(zone)}`,
    })),
  ];
}

function misplaced({ extraPlugins = '', extraServers = '' }: Dns): readonly SpecFinding[] {
  const code = 'corefile-misplaced';
  const plugins = (parseCorefile(extraPlugins) ?? []).flatMap(
    ({ words: [name = '', zone] }): readonly SpecFinding[] => {
      const path = at('extraPlugins');
      if (name === 'forward' && zone === '.')
        return [
          {
            code,
            path,
            message: 'the usual Corefile has "forward ." already, and the first one answers',
            fix: 'write the name servers into upstreams',
          },
        ];
      // No plugin has these characters in its name. A variable may stand for a plugin.
      return /^[^{]*[.:]/.test(name)
        ? [
            {
              code,
              path,
              message: `${JSON.stringify(name)} starts a server block, and extraPlugins takes only the lines inside one`,
            },
          ]
        : [];
    },
  );
  // The zones of a block may continue on the next line after a comma.
  const loose = (parseCorefile(extraServers) ?? []).filter(
    ({ words, inner }) =>
      inner.length === 0 && !/^(import$|\{)/.test(words[0] ?? '') && words.at(-1)?.endsWith(',') !== true,
  );
  return [
    ...plugins,
    ...loose.map(({ words }): SpecFinding => ({
      code,
      path: at('extraServers'),
      message: `${JSON.stringify(words[0])} is not a server block with plugins`,
    })),
  ];
}

function requestsOverLimits({ resources }: Dns): readonly SpecFinding[] {
  return (['cpu', 'memory'] as const).flatMap((name): readonly SpecFinding[] => {
    const [request, limit] = [resources?.requests?.[name], resources?.limits?.[name]];
    if (request === undefined || limit === undefined || amountOf(name, request) <= amountOf(name, limit)) return [];
    return [
      {
        code: 'dns-request-over-limit',
        path: at('resources', 'requests', name),
        message: `the request of ${request} is above the limit of ${limit}`,
      },
    ];
  });
}

function oneReplica({ replicas }: Dns): readonly SpecFinding[] {
  return replicas === 1 ? [{ code: 'dns-one-replica', path: at('replicas'), message: 'CoreDNS has one replica' }] : [];
}
