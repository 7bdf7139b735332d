import { fileAction } from '../../actions/kinds/file.ts';
import type { Action } from '../../actions/action.ts';
import { fileKey, ledgerKey } from '../../facts/keys.ts';
import { hasRemains, isBegun, type LedgerFacts } from '../../facts/ledger/ledger-facts.ts';
import type { Role } from '../../model/cluster.ts';
import { toHostId, type HostId, type Planned } from '../../plan/plan.ts';
import { isPlanned, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { HOSTS_FILE, withoutEndpoint } from '../files/system.ts';
import { goal } from '../board/step-types.ts';
import { hostAfterReset } from './after-reset.ts';
import { decideWhatGoes, isEdited, type WhatGoes } from './what-goes.ts';

const NOTHING: Pick<WhatGoes, 'stays' | 'others' | 'copies'> = { stays: [], others: [], copies: [] };

/** A machine that stops being a node. */
interface FormerNode {
  readonly node: string;
  /** Its machine, if that is listed under another name. */
  readonly hostId?: HostId;
  readonly needs?: readonly DraftNeed[];
  /** The role with which the machine joins again in the same plan. Later steps are planned for its state after the reset. */
  readonly rejoinsAs?: Role | undefined;
}

/** What stays on the machine, which copies go, which containers of other software end, and the step if there is one. */
interface MachineReset extends Pick<WhatGoes, 'stays' | 'others' | 'copies'> {
  readonly step?: StepHandle;
}

/** Drafts the step that gives a machine back in the state that its ledger describes. */
export function planMachineReset(
  board: DraftBoard,
  { node, hostId = toHostId(node), needs = [], rejoinsAs }: FormerNode,
): MachineReset {
  const id = `${node}/reset`;
  const ledger = board.read(hostId, ledgerKey);
  if (ledger === undefined) return { ...NOTHING, step: board.refuse(id, hostId, 'the machine could not be checked') };
  if (!hasRemains(ledger) && ledger.copies === undefined) return NOTHING;
  if (isHostsFileUnseen(board, hostId, ledger))
    return {
      ...NOTHING,
      step: board.refuse(
        id,
        hostId,
        `kubewright could not read ${HOSTS_FILE} as text, and only edits it: correct the file on the machine`,
      ),
    };
  const rejoins = rejoinsAs !== undefined;
  // A control plane gets all keys again. After a recovery, its copies may be the only ones with the lost writes.
  const keepsCopies = rejoinsAs === 'control-plane';
  const { items: all, stays, keeps, others, copies } = decideWhatGoes(keepsCopies ? { ...ledger, copies: [] } : ledger);
  // Only the digest is known of a file that is restored. This file is edited again later, so its text must be known.
  const items = rejoins ? all.filter(({ path }) => path !== HOSTS_FILE) : all;
  const givenBack = givingBack(items, copies);
  const closed = goal({ kind: 'ledger-closed', stays, keeps, ...(keepsCopies && { keepsSnapshots: true as const }) });
  const exempt = 'the node leaves or joins';
  if (!isBegun(ledger)) {
    // No script of kubewright ran here, so everything that runs is somebody else's.
    const work =
      copies.length === 0
        ? { title: 'remove uploaded files', actions: [closed] }
        : { title: 'delete copies of secrets', actions: [givenBack, closed] };
    return { stays, others: [], copies, step: board.add({ id, on: { hostId }, needs, exempt, ...work }) };
  }
  const hostsText = textWithoutEndpoint(board, hostId);
  const step = board.add({
    id,
    title: 'remove the cluster from the machine',
    exempt,
    on: { hostId },
    needs,
    actions: [
      goal({ kind: 'node-stopped', units: unitsOf(ledger), items, others }),
      networkGoal(ledger),
      givenBack,
      ...hostsActions(board, hostId, { isEdited: editedHosts(ledger) || rejoins }),
      closed,
    ],
  });
  if (rejoins && isPlanned(step))
    board.predict(hostId, (host) => hostAfterReset(host, { items, copies, ledger, hostsText }));
  return { stays, others, copies, step };
}

function textWithoutEndpoint(board: DraftBoard, hostId: HostId): string | undefined {
  const hosts = board.read(hostId, fileKey(HOSTS_FILE));
  return hosts?.type === 'file' && hosts.text !== undefined ? withoutEndpoint(hosts.text) : undefined;
}

const STOPPED_FIRST = ['kubelet.service'];

/** The kubelet stops first, because it would start stopped containers again. */
function unitsOf({ items }: LedgerFacts): readonly string[] {
  const units = items.filter(({ what }) => what === 'unit').map(({ path }) => path);
  return [...STOPPED_FIRST, ...units.filter((unit) => !STOPPED_FIRST.includes(unit)).sort()];
}

function networkGoal(ledger: LedgerFacts): Planned<Action> {
  const kept = namesOf(ledger, 'chains', 'was');
  return goal({
    kind: 'network-cleared',
    links: namesOf(ledger, 'links'),
    chains: namesOf(ledger, 'chains'),
    ...(kept.length > 0 && { kept }),
    tables: namesOf(ledger, 'tables'),
  });
}

/** `now`: the names that came with the cluster. `was`: those from before it. */
function namesOf(
  { items }: LedgerFacts,
  what: 'links' | 'chains' | 'tables',
  when: 'now' | 'was' = 'now',
): readonly string[] {
  return items
    .filter((item) => item.what === what)
    .flatMap((item) => item[when].split(' ').filter((name) => name !== ''));
}

export const editedHosts = ({ items }: LedgerFacts): boolean =>
  items.some((item) => item.path === HOSTS_FILE && isEdited(item));

function isHostsFileUnseen(board: DraftBoard, hostId: HostId, ledger: LedgerFacts): boolean {
  const now = board.read(hostId, fileKey(HOSTS_FILE));
  return editedHosts(ledger) && (now === undefined || (now.type === 'file' && now.text === undefined));
}

/** If others have changed the file since, it is edited: only the endpoint's line is removed. */
function hostsActions(
  board: DraftBoard,
  hostId: HostId,
  { isEdited: isOurs }: { readonly isEdited: boolean },
): readonly Planned<Action>[] {
  const now = board.read(hostId, fileKey(HOSTS_FILE));
  if (!isOurs || now?.type !== 'file' || now.text === undefined) return [];
  return [
    goal(
      fileAction(
        {
          path: HOSTS_FILE,
          mode: now.mode,
          owner: now.owner,
          content: board.texts.contentOf(withoutEndpoint(now.text)),
        },
        now,
      ),
    ),
  ];
}

type Going = ReturnType<typeof decideWhatGoes>;

const givingBack = (items: Going['items'], copies: Going['copies']): ReturnType<typeof goal> =>
  goal({ kind: 'given-back', items, ...(copies.length > 0 && { copies }) });
