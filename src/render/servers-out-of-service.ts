import type { StatusJson } from '../contract/status.ts';

/**
 * Nodes whose API server runs, but has left the service `kubernetes`, as one that hangs does.
 * A server may advertise another address than that of its node. While such an address serves, nobody is named.
 */
export function serversOutOfService(serving: readonly string[], nodes: StatusJson['nodes']): readonly string[] {
  if (serving.some((server) => !nodes.some(({ name }) => name === server))) return [];
  return nodes
    .filter(({ components }) => components.some(({ name, running }) => name === 'kube-apiserver' && running === true))
    .flatMap(({ name }) => (serving.includes(name) ? [] : [name]));
}
