import { fileKey } from '../../../facts/keys.ts';
import { parseReported, type Reported } from '../../../model/reported.ts';
import { isNode, type Machine } from '../rules/evidence/machine.ts';
import {
  after,
  isPlanned,
  type SomeStep,
  type StepsByNode,
  type StepHandle,
} from '../../../planners/board/step-handle.ts';
import { means, type Draft } from '../../../planners/board/step-types.ts';
import type { EndpointTarget } from './endpoint-target.ts';
import { flagOf, hostIdOfMachine, notSeen, type RepairPlanning } from './repair-planning.ts';
import { withIssuers } from '../../../model/ca-chain.ts';

export const NO_AUTHORITY = 'kubewright could not read the CA of the cluster on any control plane';

/**
 * Offers a proof for every machine that will use the endpoint: the endpoint must answer there. Every step that changes
 * something to the endpoint needs this proof, even if an earlier run has already written some of it.
 * `serving`: the steps that make the endpoint work on a machine. If one of them is planned, the proof is planned too.
 */
export function offerEndpointProofs(
  planning: RepairPlanning,
  { host, port, isOurs }: EndpointTarget,
  serving: (node: string) => readonly SomeStep[],
): StepsByNode {
  const { board, view } = planning;
  const authority = authorityText(planning);
  const offer = (machine: Machine): StepHandle => {
    const { name, facts } = machine;
    const [id, hostId] = [`${name}/prove-endpoint`, hostIdOfMachine(machine)];
    if (facts === undefined || authority === undefined)
      return board.refuse(id, hostId, facts === undefined ? notSeen(machine) : NO_AUTHORITY);
    const actions = [means({ kind: 'endpoint-answers', host, port, authority: board.texts.add(authority) })];
    const draft: Draft = {
      id,
      title: `verify that ${host} answers on the machine`,
      on: { hostId },
      needs: after(...serving(name)),
      actions,
    };
    // If this plan starts to serve the name, programs may already use it. So the proof is always planned then.
    return serving(name).some(isPlanned) ? board.addMeans(draft) : board.offerMeans(draft);
  };
  // A machine that is not a node gets no proxy, but it may still use somebody's load balancer.
  return new Map(
    view.machines.filter((each) => isNode(each) || !isOurs).map((machine) => [machine.name, offer(machine)]),
  );
}

/** Reads the CA from any control plane. They all have the same one, which the audit proves. */
export function authorityText({ board, view }: RepairPlanning): Reported<'certificates'> | undefined {
  for (const machine of view.controlPlanes) {
    const path = flagOf(machine, 'kube-apiserver', 'client-ca-file');
    if (path === undefined) continue;
    const ofPods = flagOf(machine, 'kube-controller-manager', 'root-ca-file') ?? path;
    const [certificates, chain] = [path, ofPods].map((each) => {
      board.look({ probe: 'file', path: each, text: true });
      const file = board.read(hostIdOfMachine(machine), fileKey(each));
      return file?.type === 'file' ? parseReported('certificates', file.text) : undefined;
    });
    if (certificates !== undefined) return parseReported('certificates', withIssuers(certificates, chain ?? ''));
  }
  return undefined;
}
