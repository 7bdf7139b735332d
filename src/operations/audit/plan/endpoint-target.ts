import { hostOfServer, isAddress, serverAt } from '../../../facts/machine/addresses.ts';
import { parseReported } from '../../../model/reported.ts';
import { constant } from '../../../model/scope.ts';
import { seenMachines } from '../rules/evidence/machine.ts';
import { isUnanswered, whomServerNames } from '../rules/evidence/servers.ts';
import { sharedValueAt } from '../rules/evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import type { EndpointHost } from '../../../planners/files/system.ts';
import type { RepairPlanning } from './repair-planning.ts';

/** The API address that all machines will use. */
export interface EndpointTarget {
  readonly host: EndpointHost;
  readonly port: number;
  /** `https://host:port`. */
  readonly server: string;
  /**
   * Whether a proxy on every machine serves it, which the repair sets up.
   * Otherwise, somebody's load balancer already serves it.
   */
  readonly isOurs: boolean;
}

const PORT = 7443;
const API_PORT = 6443;

/**
 * Returns the cluster's endpoint if that does not name a single machine.
 * Otherwise returns a name of kubewright that each machine serves for itself. The result depends only on shared state.
 */
export function endpointTarget({ view }: Pick<RepairPlanning, 'view'>): EndpointTarget {
  const endpoint = sharedValueAt(view, KUBEADM, 'controlPlaneEndpoint')?.value ?? '';
  const host = parseReported('host', hostOfServer(endpoint));
  if (host !== undefined && whomServerNames(view, endpoint).kind === 'anyone') {
    const port = Number(/:(\d+)$/.exec(endpoint.replace(/^\[.*\]/, ''))?.[1] ?? API_PORT);
    return { host, port, server: serverAt(host, port), isOurs: false };
  }
  const name = sharedValueAt(view, KUBEADM, 'clusterName')?.value ?? '';
  const own =
    parseReported('host', `api.${name}.kubewright.internal`) ?? constant('api.kubernetes.kubewright.internal');
  return { host: own, port: PORT, server: serverAt(own, PORT), isOurs: true };
}

/**
 * Returns why the endpoint that the cluster already names must not be used: it is known to lead nowhere.
 * Undefined if no problem is known. A later proof on each machine shows whether it answers.
 */
export function leadsNowhere(
  { view }: Pick<RepairPlanning, 'view'>,
  { host, isOurs }: EndpointTarget,
): string | undefined {
  if (isOurs) return undefined;
  const lost = isAddress(host) ? [] : seenMachines(view).filter(({ facts }) => facts.names[host]?.length === 0);
  if (lost.length > 0) return `${host} does not resolve on ${lost.map(({ name }) => name).join(', ')}`;
  return isUnanswered(view, host) ? `${host} does not answer` : undefined;
}
