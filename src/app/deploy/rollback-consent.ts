import { apiAdditionsAfter } from '../../catalogue/api-additions.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { imageVersion, podImageKey } from '../../facts/node-versions.ts';
import type { Observed } from '../../facts/observed.ts';
import { minorsBetween } from '../../model/kubernetes-version.ts';
import type { HostId } from '../../plan/plan.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { rollbackIn, type Change } from '../../planners/changes/change.ts';
import { allowFlags } from '../consents/consent-words.ts';
import { allowedIn, type Consent } from '../consents/consents.ts';
import { requireFlags } from '../consents/missing-consents.ts';
import { anyOf } from '../fleet/api-servers.ts';
import { readLosses } from '../look/read-losses.ts';
import type { Look } from './look-for-plan.ts';
import type { PlanContext } from './plan-context.ts';
import { repairedIn } from './plan-mode.ts';
import { OF_RESTORE, type Harm } from '../consents/harms.ts';

const SHOWN = 50;

/** Reports what a rollback would lose. Returns the consent that it needs, and rejects a run without it. */
export async function checkRollbackConsent(
  changes: readonly Change[],
  look: Look,
  context: PlanContext,
): Promise<readonly Consent[]> {
  const rollback = rollbackIn(changes);
  if (rollback === undefined) return [];
  const { purpose, onProgress } = context;
  const details = lossLines(await findLosses(look, context));
  const consent = { code: 'downgrade', ...(details.length > 0 && { node: 'objects' }) };
  const flag = allowFlags(consent);
  const what = `this plan rolls ${rollback.from === rollback.to ? 'etcd back for' : 'back to'} Kubernetes ${rollback.to}`;
  const isAllowed = allowedIn(purpose).some(
    ({ code, node }) => code === 'downgrade' && (node === 'objects' || (node === undefined && details.length === 0)),
  );
  if (purpose.kind === 'run' && !isAllowed)
    requireFlags(purpose, {
      what,
      details,
      consents: [consent],
      hint: `check spec.kubernetes.version. To roll back, take a backup and add ${flag}`,
      hasSaferWay: true,
    });
  else for (const line of [isAllowed ? what : `${what}; apply needs ${flag}`, ...details]) onProgress(line);
  return [consent];
}

/** A rollback of Kubernetes has its own consent. If an etcd member has crashed with a later release, this is its cure. */
export function intendedHarm(changes: readonly Change[], { mode }: PlanContext): readonly Harm[] {
  if (mode.kind === 'restore') return OF_RESTORE;
  const isCure = repairedIn(mode).some(({ damage }) => damage.link === 'etcd' && damage.cure.by === 'rollback');
  return isCure || rollbackIn(changes) !== undefined ? ['downgrade'] : [];
}

type Losses = Observed<readonly string[]> | undefined;

/** Only an API server of the newer minor version shows them. Undefined if there is none. */
async function findLosses({ input, fleet }: Look, { signal, onProgress }: PlanContext): Promise<Losses> {
  const { cluster, snapshot, release } = input;
  const board = new DraftBoard(snapshot);
  const versionOf = (hostId: HostId): string => imageVersion(board.read(hostId, podImageKey('kube-apiserver')) ?? '');
  const newer = controlPlaneIds(cluster.nodes).filter(
    (hostId) => fleet.has(hostId) && minorsBetween(release.kubernetes, versionOf(hostId)) >= 1,
  );
  if (newer[0] === undefined) return undefined;
  const additions = apiAdditionsAfter[release.minor];
  if (!additions)
    return { state: 'unknown', why: `kubewright has no list of what ${versionOf(newer[0])} has added to the API` };
  if (snapshot.cluster.state !== 'known') return snapshot.cluster;
  const trusted = [snapshot.cluster.value.via, ...(snapshot.spares ?? [])].filter((hostId) => newer.includes(hostId));
  const [first, ...spares] = trusted.flatMap((hostId) => fleet.get(hostId) ?? []);
  if (first === undefined) return { state: 'unknown', why: `${newer.join(', ')} may not answer for the cluster` };
  onProgress(
    `asking ${first.target.name} for objects and fields that Kubernetes ${release.minor} lacks. Fields behind feature gates may be missed`,
  );
  return await readLosses(anyOf(first, spares), additions, signal);
}

function lossLines(losses: Losses): readonly string[] {
  if (losses === undefined) return [];
  if (losses.state !== 'known') return [`not checked: what the rollback would lose (${losses.why})`];
  const { value } = losses;
  const more = value.length > SHOWN ? [`${value.length - SHOWN} more objects or fields`] : [];
  return [...value.slice(0, SHOWN), ...more].map((line) => `the rollback loses ${line}`);
}
