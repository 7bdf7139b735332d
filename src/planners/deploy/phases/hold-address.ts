import { fileKey, platformKey, unitKey } from '../../../facts/keys.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../../facts/kubernetes-paths.ts';
import { interfaceFor, interfaceWith, KEEPALIVED_CONFIG, type HeldAddress } from '../../../facts/virtual-address.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import type { HostId } from '../../../plan/plan.ts';
import {
  after,
  isPlanned,
  unrefused,
  type DraftNeed,
  type SomeStep,
  type StepHandle,
} from '../../board/step-handle.ts';
import { goal, means } from '../../board/step-types.ts';
import { Turns } from '../../board/turns.ts';
import type { Removal } from '../../changes/departures.ts';
import {
  isStartedFor,
  VIRTUAL_ADDRESS_INPUTS,
  virtualAddressFiles,
  type Candidate,
} from '../../files/virtual-address.ts';
import { fileOfNode } from '../../machine/file-of-node.ts';
import { isOpenOn } from '../../machine/step-rollback.ts';
import { isLeftOut, hostIdOfNode, isControlPlane, type Planning } from '../../planning/planning.ts';
import { formerAddresses, planFormerNames } from '../../settings/plan-serving-certificate.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';
import { endKubeVip, kubeVipEnd } from './kube-vip.ts';

type Before = Reached<'prepared' | 'creation' | 'joins' | 'proofs' | 'settings' | 'upgraded'>;

const isRunningOn = ({ board }: Planning, hostId: HostId): boolean =>
  board.read(hostId, unitKey(VIRTUAL_ADDRESS_UNIT))?.active === 'active';

/** Gives the cluster the virtual address of the file. An earlier one goes last, and then leaves the certificates. */
export function holdAddress(deployment: Deployment, reached: Before): Reached<'addressHeld'> {
  const { planning, concerned } = deployment;
  const { board, wide } = planning;
  board.ask(REMOVAL);
  board.look({ probe: 'file', path: KEEPALIVED_CONFIG, text: true });
  const former = new Map(
    concerned.filter(isControlPlane).map((context) => [context, formerAddresses(planning, context)]),
  );
  const address = wide.virtualAddress;
  const steps = address === undefined ? planRemoval(deployment, reached) : planHolders(deployment, reached, address);
  const addressHeld = steps.filter(isPlanned);
  const turns = new Turns(board, { needs: after(...addressHeld) });
  for (const [context, addresses] of former)
    if (addresses.length > 0) planFormerNames(planning, context, addresses, turns);
  return { addressHeld };
}

const REMOVAL = { kind: 'unit-absent', unit: VIRTUAL_ADDRESS_UNIT, files: VIRTUAL_ADDRESS_INPUTS } as const;

/** By then, the certificates have the name that may replace the address. */
function planRemoval({ planning, concerned }: Deployment, { settings, upgraded }: Before): readonly StepHandle[] {
  const holders = concerned.filter(
    (context) => isControlPlane(context) && !isLeftOut(planning, context) && isOpenOn(planning, context, REMOVAL),
  );
  return holders.map((context) =>
    planning.board.add({
      id: `${context.node.name}/virtual-address`,
      title: 'remove the virtual IP',
      on: { hostId: hostIdOfNode(context) },
      needs: after(...unrefused([...settings.restarts, ...upgraded])),
      actions: [goal(REMOVAL)],
    }),
  );
}

/**
 * Lets the control planes hold the virtual address, once their certificates contain it. A candidate that hears nothing
 * takes the address, and a holder sends only to its own list of peers. So those that leave stop first, then the others
 * get the new list, and only then new ones start. If none stays, those that leave stop when they retire.
 */
function planHolders(deployment: Deployment, reached: Before, address: string): readonly StepHandle[] {
  const { planning, concerned, leaving } = deployment;
  const controlPlanes = concerned.filter(isControlPlane);
  const running = controlPlanes.filter((context) => isRunningOn(planning, hostIdOfNode(context)));
  const arrivalOf = ({ node: { name } }: NodeContext): readonly SomeStep[] => [
    reached.prepared.get(name)?.machine,
    reached.joins.get(name),
    reached.proofs.get(name),
  ];
  const fresh = controlPlanes.filter((context) => !running.includes(context));
  const arrivals = controlPlanes.flatMap(arrivalOf);
  const settled = unrefused([
    ...reached.creation.inits,
    ...reached.settings.restarts,
    ...reached.upgraded,
    ...arrivals,
  ]);
  const kubeVip = endKubeVip(deployment, address, after(...settled));
  const free = kubeVip === undefined ? offerCheck(deployment, address, reached) : undefined;
  const leavers = running.length === 0 ? [] : leaving.forGood.filter(({ hostId }) => isRunningOn(planning, hostId));
  const moving = running.filter((context) => formerAddresses(planning, context).length > 0);
  const planAfter = (
    earlier: readonly SomeStep[],
    context: NodeContext,
    former: readonly HeldAddress[] = [],
  ): StepHandle => {
    const needs = after(...earlier, free, ...arrivalOf(context));
    return planCandidate(planning, context, { address, former, isMoving: moving.includes(context) }, needs);
  };

  const stopped = leavers.map((removal) => planGivingUp(planning, removal, after(...settled)));
  const doubled = moving.map((context) =>
    planAfter([...settled, ...stopped], context, formerAddresses(planning, context)),
  );
  const beforeUpdates = [...settled, ...stopped, ...doubled, ...(kubeVip?.ended ?? [])];
  const updated = running.map((context) => planAfter(beforeUpdates, context));
  const beforeStarts = [...beforeUpdates, ...unrefused(updated)];
  const isLast = (context: NodeContext): boolean => context === kubeVip?.last;
  const taken = fresh.filter(isLast).map((context) => planAfter(beforeStarts, context));
  const started = fresh
    .filter((context) => !isLast(context))
    .map((context) => planAfter([...beforeStarts, ...taken], context));
  return [...stopped, ...doubled, ...updated, ...taken, ...started];
}

function planGivingUp({ board }: Planning, { node, hostId }: Removal, needs: readonly DraftNeed[]): StepHandle {
  return board.add({
    id: `${node}/virtual-address`,
    title: 'release the virtual IP',
    on: { hostId },
    needs,
    actions: [goal({ kind: 'address-given-up', node })],
  });
}

function candidateOf({ board }: Planning, context: NodeContext, address: string): Candidate | undefined {
  const own = context.node.address.openFor(context.node.name);
  const key = platformKey(
    `interfaces for ${address}`,
    (host) => `${interfaceFor(host, address, own) ?? ''} ${interfaceWith(host, own) ?? ''}`,
  );
  const [heldOn = '', talksOn = ''] = board.read(hostIdOfNode(context), key)?.split(' ') ?? [];
  return heldOn === '' || talksOn === '' ? undefined : { address, heldOn, talksOn };
}

interface Holding {
  readonly address: string;
  /** Earlier addresses that the step keeps. */
  readonly former: readonly HeldAddress[];
  /** The control plane had another address before the run. */
  readonly isMoving: boolean;
}

function updateTitle({ address, former, isMoving }: Holding): string {
  if (former.length > 0) return `serve ${address} next to the old address`;
  return isMoving ? 'remove the old virtual IP' : 'update keepalived';
}

function planCandidate(
  planning: Planning,
  context: NodeContext,
  holding: Holding,
  needs: readonly DraftNeed[],
): StepHandle {
  const { board } = planning;
  const { address, former, isMoving } = holding;
  const id = `${context.node.name}/${former.length > 0 ? 'both-virtual-addresses' : 'virtual-address'}`;
  const hostId = hostIdOfNode(context);
  // A reload leaves an address with its holder.
  const isStarted = isMoving || isStartedFor(address, board.read(hostId, unitKey(VIRTUAL_ADDRESS_UNIT))?.startedWith);
  const onChange = isStarted ? 'reload' : 'restart';
  const unit = {
    kind: 'unit',
    unit: VIRTUAL_ADDRESS_UNIT,
    want: 'running',
    inputs: VIRTUAL_ADDRESS_INPUTS,
    onChange,
  } as const;
  board.look(...VIRTUAL_ADDRESS_INPUTS.map((path) => ({ probe: 'file', path, text: true }) as const));
  const candidate = candidateOf(planning, context, address);
  if (candidate === undefined)
    return board.refuse(id, hostId, `kubewright has found no interface in the network of ${address}`);
  const ending = kubeVipEnd(planning, hostId, address);
  const start =
    ending.length === 0
      ? `start keepalived for ${address}`
      : `replace kube-vip by keepalived; ${address} pauses for some seconds`;
  return board.add({
    id,
    title: isRunningOn(planning, hostId) ? updateTitle(holding) : start,
    on: { hostId },
    needs,
    actions: [
      ...virtualAddressFiles(context, { ...candidate, former }).map((file) =>
        goal(fileOfNode(planning, context, file)),
      ),
      ...ending,
      goal(unit),
      means({ kind: 'address-served', address }),
    ],
  });
}

/**
 * Offers the check of an address that is new to the cluster.
 * A control plane that was not seen, or that leaves, may hold it rightly.
 */
function offerCheck({ planning, contexts, leaving }: Deployment, address: string, { prepared }: Before): SomeStep {
  const { board } = planning;
  const controlPlanes = contexts.filter(isControlPlane);
  const isNewTo = (context: NodeContext): boolean => {
    const file = board.read(hostIdOfNode(context), fileKey(KEEPALIVED_CONFIG));
    return file?.type === 'absent' || (file?.type === 'file' && file.text?.includes(` ${address}/32 `) === false);
  };
  const [first] = controlPlanes;
  const candidate = first && candidateOf(planning, first, address);
  if (first === undefined || candidate === undefined || !controlPlanes.every(isNewTo)) return undefined;
  if (leaving.all.some(({ role }) => role === 'control-plane')) return undefined;
  const check = board.offerMeans({
    id: `${first.node.name}/address-free`,
    title: `check that ${address} is free`,
    on: { hostId: hostIdOfNode(first) },
    needs: after(prepared.get(first.node.name)?.machine),
    actions: [means({ kind: 'address-free', address, interface: candidate.heldOn })],
  });
  return unrefused([check]).at(0);
}
