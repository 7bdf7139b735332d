import type { TlsProbe } from '../../hosts/try-tls.ts';
import { API_SERVER_PORT, type Cluster } from '../../model/cluster.ts';
import { sha256 } from '../../util/sha256.ts';
import type { OpenFleet } from '../fleet/open-fleet.ts';
import { atPlace, type WayToApi, type KubeconfigRequest } from './find-api.ts';

const TIMEOUT_MS = 4000;
/** Below the ports that kernels and Kubernetes hand out. */
const [FIRST_PORT, PORTS] = [16_500, 3000];

export interface TriedWay extends WayToApi {
  /** Why the workstation does not reach the API at this address. */
  readonly unreachable?: string;
}

/** Tries the address. If that of a control plane fails and its address for SSH works, returns that one instead. */
export async function fromWorkstation(
  way: WayToApi,
  { cluster, signal, tryTls }: KubeconfigRequest & Pick<OpenFleet, 'tryTls'>,
): Promise<TriedWay> {
  const whyNot = async (tried: WayToApi): Promise<string | undefined> =>
    tryTls?.({ ...tlsProbeOf(tried), timeoutMs: TIMEOUT_MS, signal });
  const unreachable = await whyNot(way);
  if (unreachable === undefined) return way;
  const node = cluster.nodes.find(({ name }) => name === way.through);
  const host = node && cluster.sshOf.get(node.name)?.host;
  if (host === undefined) return { ...way, unreachable };
  const other = atPlace(way, `${host.includes(':') ? `[${host}]` : host}:${API_SERVER_PORT}`, cluster);
  const isReached = URL.canParse(other.entries.cluster.server) && (await whyNot(other)) === undefined;
  return isReached ? other : { ...way, unreachable };
}

export function tlsProbeOf({ entries: { cluster } }: WayToApi): Pick<TlsProbe, 'url' | 'serverName' | 'ca'> {
  const ca = Buffer.from(cluster['certificate-authority-data'], 'base64');
  return { url: cluster.server, serverName: cluster['tls-server-name'], ca };
}

/** It follows from the name, so that the tunnels of several clusters can run at once. Kubeconfigs contain it. */
export function tunnelPortOf({ wide }: Cluster): number {
  return FIRST_PORT + (Number.parseInt(sha256(wide.name).slice(0, 8), 16) % PORTS);
}

export function throughTunnel(way: WayToApi, cluster: Cluster, port = tunnelPortOf(cluster)): TriedWay {
  return atPlace(way, `127.0.0.1:${port}`, cluster);
}
