import type { Action } from '../../actions/action.ts';
import type { FirstMember } from '../../actions/kinds/etcd-data-shell.ts';
import { fileKey } from '../../facts/keys.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG, RESTORE_MARK } from '../../shell/remote-paths.ts';
import { after, finished, unrefused, type SomeStep } from '../board/step-handle.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { AGENT_SECONDS } from '../planning/plugin-waits.ts';
import { CONTROL_PLANES, goal, means } from '../board/step-types.ts';
import { BACKUP_ENCRYPTION, SNAPSHOT_KEY, backupKeySlot, type Restoration } from '../planning/restoration.ts';

/** Nodes may have to pull the images of the backends. */
const WEBHOOK_SECONDS = 300;
/** For a webhook that `--allow` names, unless an earlier run has waited for it. */
const GRACE_SECONDS = 120;

/** What the first control plane gets before `kubeadm init`, which then keeps these files. */
export function restoreActions(member: FirstMember, restoration: Restoration): readonly Planned<Action>[] {
  const { backup, blob, sizeBytes, bumpRevisions, waitingPods, keyFiles, defaults, webhooks } = restoration;
  const secrets = keyFiles.map((file) =>
    means({ kind: 'place-secret', path: `${PKI_DIR}/${file}`, slot: backupKeySlot(file) }),
  );
  if (defaults.has('encrypted-secrets'))
    secrets.push(means({ kind: 'place-secret', path: ENCRYPTION_CONFIG, slot: BACKUP_ENCRYPTION }));
  const snapshot = { backup, blob, sizeBytes, key: SNAPSHOT_KEY, bumpRevisions, waitingPods };
  return [
    ...secrets,
    goal({ kind: 'etcd-restored', ...member, ...snapshot, ...(webhooks && { entries: webhooks.entries }) }),
  ];
}

interface Restored {
  /** The steps after which the control planes serve. */
  readonly served: readonly SomeStep[];
  /** The steps after which the whole cluster is there. */
  readonly settled: readonly SomeStep[];
}

/** Drafts the removal of the mark, once the whole cluster is there. Until then, the same restore can continue. */
export function planRestored(planning: Planning, contexts: readonly NodeContext[], steps: Restored): void {
  const { settled } = steps;
  const { board } = planning;
  // If the machine cannot be reached, no step is reported as left out.
  const marked = contexts.filter(
    (context) => board.read(hostIdOfNode(context), fileKey(RESTORE_MARK))?.type === 'file',
  );
  const webhooks = planWebhooksBack(planning, steps, marked.length > 0);
  const ready = marked.length === 0 ? undefined : planAddonsReady(planning, [...settled, webhooks]);
  for (const context of marked) {
    board.add({
      id: `${context.node.name}/restored`,
      title: 'finish the restore',
      on: { hostId: hostIdOfNode(context) },
      needs: after(...settled, webhooks, ready),
      actions: [goal({ kind: 'absent', path: RESTORE_MARK, because: 'the backup is restored', secret: false })],
    });
  }
}

/**
 * Any run removes a gate that it finds, so that it never outlasts the mark. A worker that fails does not prevent that,
 * because no user's pod starts on any node before.
 */
function planWebhooksBack({ board, restored }: Planning, { served, settled }: Restored, isMarked: boolean): SomeStep {
  const cluster = board.peek();
  const isSeen = cluster.state === 'known' && cluster.value.hasRestoreGate === true;
  if (!isSeen && !(isMarked && restored?.webhooks !== undefined)) return undefined;
  const allowed = restored?.webhooks?.allowed ?? [];
  return board.addMeans({
    id: 'cluster/webhooks-restored',
    title: 'wait for the webhooks of the backup',
    on: { anyOf: CONTROL_PLANES },
    needs: [...after(...unrefused(served)), ...finished(...settled.filter((step) => !served.includes(step)))],
    actions: [
      means({
        kind: 'webhooks-back',
        allowed,
        graceSeconds: isSeen ? 0 : GRACE_SECONDS,
        deadlineSeconds: WEBHOOK_SECONDS,
      }),
    ],
  });
}

/** The backup has the objects of the add-ons, so no step installs them and waits for their pods. */
function planAddonsReady({ board, restored }: Planning, settled: readonly SomeStep[]): SomeStep {
  const agents = (restored?.network?.agents ?? []).map(({ workload }) => workload);
  const actions = [
    ...(agents.length === 0 ? [] : [means({ kind: 'plugin-ready', agents, deadlineSeconds: AGENT_SECONDS })]),
    ...(restored?.addons ?? []).map((addon) => means({ kind: 'addon-ready', ...addon })),
  ];
  if (actions.length === 0) return undefined;
  return board.addMeans({
    id: 'cluster/addons-restored',
    title: 'wait for the add-ons of the backup',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...settled),
    actions,
  });
}
