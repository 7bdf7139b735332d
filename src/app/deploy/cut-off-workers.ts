import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { recordIn } from '../../addons/facts/addon-records.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { allOf } from '../../parts/parts-of.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { SIGNED, startsSigning } from '../../planners/changes/held-changes.ts';
import { plannedParts, type DeployAnswer, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import type { AddonWork } from '../../planners/planning/addon-work.ts';
import { NAME_KEYS } from '../../planners/settings/changed-keys.ts';
import type { Consent } from '../consents/consents.ts';
import { checkCutOff } from '../consents/cut-off-consent.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import type { PlanContext } from './plan-context.ts';

/** Finds the changes of a plan that running workers of others cannot follow. */
export function checkOtherWorkers(
  answer: DeployAnswer,
  input: DeployInput,
  source: Pick<ArtifactSource, 'bundle'>,
  context: PlanContext,
): readonly Consent[] {
  const { cluster, snapshot } = input;
  if (snapshot.cluster.state !== 'known') return [];
  const seen = snapshot.cluster.value;
  const leaving = new Set(answer.removals.map(({ node }) => node));
  const workers = otherWorkersOf(seen, cluster).flatMap(({ name, isSilent }) =>
    isSilent === true || leaving.has(name) ? [] : name,
  );
  if (workers.length === 0) return [];
  const actions = answer.plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  const isPublic = input.release.imageSet === 'published' && source.bundle === undefined;
  const reasons = [
    ...ofEndpoint(answer, cluster.wide),
    ...[
      ...(isPublic ? [] : imagesOfParts(actions, input, seen)),
      ...(source.bundle === undefined ? [] : imagesOfAddons(input.addonWork ?? [], seen)),
    ].flatMap((image) => ofImage(image, cluster.wide)),
    ...actions.flatMap((action) => kindOf(action).cutsOff()),
    ...(startsSigning(new DraftBoard(snapshot), cluster.wide)
      ? [`with the default ${SIGNED}, the API servers reject the certificates of their kubelets`]
      : []),
  ];
  const advice = 'switch these workers off first. If you have prepared them, or will replace them';
  return checkCutOff({ workers, reasons, advice }, context);
}

function ofEndpoint({ keys, removals }: DeployAnswer, wide: ClusterWide): readonly string[] {
  const lost = keys.filter(({ key, from }) => (key === NAME_KEYS.virtual || key === NAME_KEYS.external) && from);
  const hasSharedAddress = (wide.external ?? wide.virtualAddress ?? wide.kubeVip) !== undefined;
  const servers = hasSharedAddress ? [] : removals.filter(({ role }) => role === 'control-plane');
  return [
    ...lost.map(({ key, from }) => `they may reach the API at ${String(from)}, which ${key} no longer has`),
    ...servers.map(
      ({ node }) => `they may reach the API at ${node}, because the cluster has no virtual IP or load balancer`,
    ),
  ];
}

interface NewImage {
  readonly owner: string;
  readonly image: string;
}

/** A mirror in the file counts as a registry from which other workers pull too. */
function ofImage({ owner, image }: NewImage, { registries }: ClusterWide): readonly string[] {
  const mirrored = registries.filter(({ mirrors, server }) => mirrors.length > 0 || server);
  return mirrored.some(({ name }) => image.startsWith(`${name}/`))
    ? []
    : [`${owner} gets ${image}, which reaches nodes only over SSH. Put it into a mirror of spec.registries`];
}

function imagesOfParts(
  actions: readonly Action[],
  input: DeployInput,
  { workloads }: ClusterFacts,
): readonly NewImage[] {
  const changed = new Set(actions.flatMap((action) => kindOf(action).newImagesOf()));
  return allOf(plannedParts(input)).flatMap(({ artifacts, workloads: [workload] = [] }) => {
    if (workload === undefined || !changed.has(workload.name)) return [];
    const images: readonly string[] = (artifacts?.nodeImages ?? []).map((role) => input.release.images[role]);
    if (images.some((image) => workloads[workload.name]?.images?.includes(image))) return [];
    return images.map((image) => ({ owner: workload.name, image }));
  });
}

/** The new images of charts and manifests that run on every node. A plugin's operator makes its DaemonSet itself. */
export function imagesOfAddons(
  work: readonly AddonWork[],
  { addonRecords }: Pick<ClusterFacts, 'addonRecords'>,
): readonly NewImage[] {
  return work.flatMap((each) => {
    const { name, about } = each;
    if (!('entry' in each) || !(about.isNetwork || each.workloads.some(({ kind }) => kind === 'DaemonSet'))) return [];
    const before = recordIn(addonRecords, name)?.about;
    const known = new Set([...(before?.images ?? []), ...(before?.pinned ?? [])]);
    return about.pinned.filter((image) => !known.has(image)).map((image) => ({ owner: name, image }));
  });
}
