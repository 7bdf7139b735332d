/**
 * Keeps two replicas on different nodes. The second waits for another node, so that nothing has to move once all nodes
 * are there. Nodes where the pod cannot run (such as a dead one, tainted by the node controller) and replicas of an
 * older template do not count. If only one node takes such pods, both run on it.
 */
export function spreadOverNodes<const L extends object>(labels: L, isSingleNode: boolean) {
  const constraint = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    matchLabelKeys: ['pod-template-hash'],
    labelSelector: { matchLabels: labels },
  } as const;
  return isSingleNode ? constraint : ({ ...constraint, minDomains: 2 } as const);
}
