import { whyExcluded, type Places } from './placement.ts';
import type { PodGroup } from './pod-groups.ts';
import type { Pod } from './workload-facts.ts';

/** The cluster during a whole plan. */
export interface Course {
  /** The nodes before the plan, and with its joins and labels. */
  readonly places: readonly Places[];
  /** The nodes whose pods must go. `turn` names its drain, if the node takes pods again before the next one starts. */
  readonly emptied: ReadonlyMap<string, { readonly turn: string | undefined }>;
  /** The pods that wait for a node. */
  readonly waiting: readonly Pod[];
}

/**
 * Whether the replacement of a pod can start only on the pod's own node, at every moment of the plan.
 * `Placement` cannot tell that: it looks at one drain, and guesses where other pods go.
 */
export function comesHome(pod: Pod, course: Course): boolean {
  return course.places.every(({ all, index, groups }) => {
    const open = all.filter((node) => node.name !== pod.node && whyExcluded(pod, node, index) === undefined);
    if (open.length === 0) return true;
    const held = [
      ...pod.antiAffinity.map((term) => groups.selectedBy([term], term.topologyKey)),
      ...groups.repelling(pod),
    ].map((group) => heldAgainst(pod, group, course));
    return open.every(({ name }) => held.some((isHeld) => isHeld(name)));
  });
}

/** Whether a pod of the group keeps this one off a node for as long as it is Pending. */
function heldAgainst(pod: Pod, { byNode, domains }: PodGroup, { emptied, waiting }: Course): (node: string) => boolean {
  const own = emptied.get(pod.node)?.turn;
  // A replica that waits already may take the node first.
  const takesTurns = own !== undefined && !waiting.some((other) => isReplicaOf(pod, other));
  const stays = (other: Pod): boolean => {
    if (other.deleted !== undefined || other.controller?.kind === 'Job') return false;
    if (!emptied.has(other.node)) return true;
    const turn = emptied.get(other.node)?.turn;
    // Another replica has the same rules, so it comes home too. Other pods may move away.
    return takesTurns && turn !== undefined && turn !== own && isReplicaOf(pod, other);
  };
  const held = new Set(
    [...byNode].flatMap(([node, pods]) => (pods.some(stays) ? (domains.byNode.get(node) ?? []) : [])),
  );
  return (node) => {
    const domain = domains.byNode.get(node);
    return domain !== undefined && held.has(domain);
  };
}

const isReplicaOf = (a: Pod, b: Pod): boolean =>
  a.namespace === b.namespace && a.controller?.kind === b.controller?.kind && a.controller?.name === b.controller?.name;
