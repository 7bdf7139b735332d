import { API_SERVER_PORT, type ClusterWide } from '../model/cluster.ts';
import { clusterScoped } from '../model/cluster-scoped.ts';
import { LAST_PORT, isCertSan } from './value-forms.ts';

interface EndpointEntry {
  readonly virtualAddress?: string | undefined;
  readonly external?: string | undefined;
}

/** Parses `k8s.example.com`, `10.0.0.5:443` or `[fd00::5]:443`. */
export function parseExternal(text: string): { readonly host: string; readonly port: number } | undefined {
  const { plain, inBrackets, port } =
    /^((?<plain>[^:*[\]]+)|\[(?<inBrackets>[0-9a-f]*:[0-9a-f:]*)\])(:(?<port>[1-9]\d{0,4}))?$/.exec(text)?.groups ?? {};
  const host = plain ?? inBrackets;
  const number = port === undefined ? API_SERVER_PORT : Number(port);
  return host !== undefined && isCertSan(host) && number <= LAST_PORT ? { host, port: number } : undefined;
}

/** The names under which people reach the API. Every API server has them in its certificate. */
export function endpointNames({ virtualAddress, external }: EndpointEntry): readonly string[] {
  return [virtualAddress, parseExternal(external ?? '')?.host].filter((name) => name !== undefined);
}

/** Empty if the file has neither key, so that such a cluster keeps its digest. */
export function resolveEndpoint(entry: EndpointEntry): Pick<ClusterWide, 'virtualAddress' | 'external'> {
  const external = parseExternal(entry.external ?? '');
  return {
    ...(entry.virtualAddress !== undefined && { virtualAddress: clusterScoped(entry.virtualAddress) }),
    ...(external !== undefined && {
      external: { host: clusterScoped(external.host), port: clusterScoped(external.port) },
    }),
  };
}
