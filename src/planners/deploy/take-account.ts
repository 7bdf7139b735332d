import { markOf, type ChangeAttempt } from '../../facts/attempts.ts';
import { FAILED_CHANGE } from '../../facts/decisions/rollout-stops.ts';
import { joinState } from '../../facts/join-state.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster, ClusterNode } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { UPGRADE_UNPROVEN } from '../../shell/remote-paths.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { FREE, NodeAccount, type AccountInput, type Standing } from '../board/node-account.ts';
import { rollbackIn, type Change } from '../changes/change.ts';
import type { LeftOut, Removal } from '../changes/departures.ts';
import { NO_DAMAGE_LEFT, ofNodeItself, withheldObjects, type LeftDamage } from '../repair/left-damage.ts';
import { VERSION_SUBJECT } from '../upgrade/upgrade-kubelet.ts';

/** What the command, and the stages before the planner, say about single nodes. */
export interface NodeChoices extends Pick<AccountInput, 'allowed'> {
  /** Members of the cluster that were not observed. */
  readonly aside?: ReadonlySet<string>;
  /** The only worker that gets rolling changes. Default: all of them. */
  readonly until?: string | undefined;
  readonly left?: LeftDamage;
}

interface Found {
  readonly snapshot: Snapshot;
  readonly held: ReadonlySet<string>;
  readonly changes: readonly Change[];
  readonly removals: readonly Removal[];
  /** They wait for a decision of the user. */
  readonly undecided: readonly LeftOut[];
  /** The plan has no cure for their damage. */
  readonly hopeless: ReadonlyMap<string, string>;
}

/** Decides for each node of the file what `apply` may do to it. */
export function takeAccount(board: DraftBoard, cluster: Cluster, choices: NodeChoices, found: Found): NodeAccount {
  const { aside, until, allowed = [], left = NO_DAMAGE_LEFT } = choices;
  const { snapshot, held, changes, removals } = found;
  const leftOut = leftOutNodes(left, found);
  const damaged = new Map(ofNodeItself(left).map(({ node, link }) => [node, link]));
  const leaving = removals.flatMap(({ node, successor }) => [node, successor ?? node]);
  // The API servers must not roll back unless every kubelet has.
  const isRollback = rollbackIn(changes) !== undefined;
  const mayFail = (name: string): boolean =>
    !isRollback && (damaged.has(name) || allowed.some(({ code, node }) => code === FAILED_CHANGE && node === name));
  const isDeferred = (name: string): boolean =>
    until !== undefined &&
    name !== until &&
    !leaving.includes(name) &&
    joinState(name, 'worker', board.reading(toHostId(name))) === 'joined';
  const standingOf = ({ name, role }: ClusterNode): Standing => {
    if (aside?.has(name)) return { is: 'aside' };
    if (held.has(name)) return { is: 'held' };
    const standing = leftOut.get(name);
    if (standing !== undefined || role === 'control-plane') return standing ?? FREE;
    if (isDeferred(name)) return { is: 'deferred' };
    return mayFail(name) ? { is: 'doubtful' } : FREE;
  };
  const moreAttempts = (name: string): readonly ChangeAttempt[] => unprovenUpgrade(snapshot, name);
  return new NodeAccount({
    cluster,
    snapshot,
    allowed,
    standingOf,
    damaged,
    leaving,
    moreAttempts,
    withheld: withheldObjects(left),
  });
}

/** A later reason replaces an earlier one. */
function leftOutNodes(left: LeftDamage, { hopeless, undecided, changes }: Found): ReadonlyMap<string, Standing> {
  const ofWithheld = left.withheld.flatMap(({ node, title }) => (node === undefined ? [] : [[node, title] as const]));
  const reasons = new Map([
    ...hopeless,
    ...ofWithheld,
    ...undecided.map(({ node, leftOut }) => [node, leftOut] as const),
    ...changes.flatMap((change) =>
      change.change === 'strange' && change.isMember ? [[change.node, change.why] as const] : [],
    ),
  ]);
  return new Map(
    [...reasons].map(([name, why]) => {
      const isOwn = ({ node }: { readonly node?: string }): boolean => node === name;
      return [
        name,
        { is: 'left-out', why, isWithheld: left.withheld.some(isOwn), isReported: left.damages.some(isOwn) },
      ];
    }),
  );
}

/** kubewright 0.5.0 and earlier recorded no attempts. A kubelet that has failed its pod test left this trace. */
function unprovenUpgrade(snapshot: Snapshot, name: string): readonly ChangeAttempt[] {
  const host = hostOfNode(snapshot, name);
  if (snapshot.cluster.state !== 'known' || host.state !== 'known') return [];
  const version = snapshot.cluster.value.nodes[name]?.kubeletVersion;
  if (version === undefined || host.value.files[UPGRADE_UNPROVEN]?.type !== 'file') return [];
  return [{ topic: 'upgrade', hasPassed: false, to: [markOf(VERSION_SUBJECT, version)], from: [] }];
}
