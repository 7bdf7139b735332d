import { lookAtAll } from '../../../../adoptable/run/look-for-adoption.ts';
import { checkAddonConsents } from '../../../../app/consents/addon-consents.ts';
import { deployOperation, type DeployRequest, type DeployVerbs } from '../../../../app/deploy/deploy-operation.ts';
import type { PlanContext, PlannedCluster } from '../../../../app/deploy/plan-context.ts';
import { readClusterFile, type LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { Operation } from '../../../../app/flow/operation.ts';
import { toJson } from '../../../../app/plans/plan-json.ts';
import { runnableFor } from '../../../../app/plans/runnable-plan.ts';
import { rebootEdits } from '../../../../app/workloads/reboot-edits.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { adoptionStateOf } from '../../../../facts/adoption/adoption-state.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import { DraftBoard } from '../../../../planners/board/draft-board.ts';
import { artifactNarrator } from '../../../../app/artifacts/artifact-narrator.ts';
import { draftHandOver, type HandOverDraft } from './draft-hand-over.ts';
import { findInstalled } from './find-installed.ts';
import { HandOverFiles, secretsFolderOf } from './hand-over-files.ts';
import { consentsForEffects, refuseOtherChanges } from './only-hand-over.ts';

export interface HandOverRequest extends DeployRequest {
  /** The plan has no steps. */
  readonly writeOnly: boolean;
}

export interface PlannedHandOver extends PlannedCluster, Pick<HandOverDraft, 'notes'> {
  readonly files: HandOverFiles;
  /** The hand-over restarts no pod, so it leaves these edits to the user. */
  readonly edits: readonly string[];
}

/**
 * Writes the add-ons of an adopted cluster into its file, and applies them as any others. The order makes it
 * repeatable: first their files, then the cluster file, then the records in the cluster.
 */
export function handOverOperation(
  loaded: LoadedCluster,
  { writeOnly, ...request }: HandOverRequest,
  verbs: DeployVerbs,
): Operation<PlannedHandOver> {
  const deployment = deployOperation(loaded, request, verbs);
  return {
    command: 'adopt --hand-over',
    plan: async () => {
      const { snapshot, draft, edits } = await lookAndDraft(loaded, request);
      const files = new HandOverFiles(loaded.path, draft.files);
      await files.refuseOthers();
      const edited = await withText(loaded, draft.text, request.signal);
      const own = { loaded: edited, files, notes: draft.notes, edits };
      if (writeOnly) return { ...withoutSteps(edited, snapshot), ...own };
      const { planCluster } = await verbs.plan();
      const context = { ...request, takenOver: draft.names, onArtifact: artifactNarrator(request.onProgress) };
      const planned = await files.withCopies(edited.cluster.addonSpecs ?? [], (addonSpecs) =>
        planCluster({ ...edited, cluster: { ...edited.cluster, addonSpecs } }, context),
      );
      return { ...checked(planned, draft.names, request), ...own };
    },
    beforeRun: async (planned) => {
      await planned.files.refuseOthers();
      await planned.files.write();
      await deployment.beforeRun?.(planned);
      if (planned.loaded.edited !== undefined) request.onProgress(`wrote the add-ons into ${loaded.path}`);
    },
    verify: (planned) => deployment.verify?.(planned),
  };
}

async function lookAndDraft(
  loaded: LoadedCluster,
  context: PlanContext,
): Promise<{ readonly snapshot: Snapshot; readonly draft: HandOverDraft; readonly edits: readonly string[] }> {
  const { snapshot, facts } = await lookAtAll(loaded.cluster, [], context);
  const state = adoptionStateOf(facts);
  if (state !== 'finished')
    throw new AppError('refused', 'a hand-over needs a finished adoption; nothing was changed', {
      hint:
        state === 'converted' || state === 'finishing'
          ? 'run kubewright adopt --finish first'
          : 'if another tool made this cluster, run kubewright adopt, then kubewright adopt --finish',
    });
  const host = context.fleet.get(facts.via);
  if (host === undefined) throw new AppError('internal', `${facts.via} has answered, but is not in the fleet`);
  context.onProgress('reading the installed add-ons');
  const records = facts.addonRecords ?? {};
  const inventory = await findInstalled(host, records, context.signal);
  const secretsFolder = secretsFolderOf(loaded.cluster.wide.name);
  const draft = draftHandOver(loaded, inventory, { records, secretsFolder });
  return { snapshot, draft, edits: rebootEdits(facts, loaded.cluster.wide, draft.names) };
}

async function withText(loaded: LoadedCluster, text: string, signal: AbortSignal): Promise<LoadedCluster> {
  if (text === loaded.text) return loaded;
  const read = await readClusterFile(loaded.path, signal, { text, secrets: 'presumed', isDialled: true });
  return { ...read, edited: { before: loaded.text, after: text } };
}

function checked(planned: PlannedCluster, names: readonly string[], context: PlanContext): PlannedCluster {
  const { json } = planned;
  refuseOtherChanges(json, names);
  const flags = checkAddonConsents(consentsForEffects(json.addons ?? []), context.purpose, context.onProgress);
  const allow = [...(json.allow ?? []), ...flags.map((flag) => flag.replace('--allow ', ''))];
  return { ...planned, consentsNeeded: [...planned.consentsNeeded, ...flags], json: { ...json, allow } };
}

function withoutSteps(loaded: LoadedCluster, snapshot: Snapshot): PlannedCluster {
  const { cluster, desired } = loaded;
  const plan = new DraftBoard(snapshot).plan(desired);
  const nothing = { refused: [], consentsNeeded: [], artifacts: new Map(), obtained: new Map() };
  return {
    ...runnableFor(cluster, snapshot),
    ...nothing,
    loaded,
    snapshot,
    plan,
    json: toJson(cluster.wide.name, plan),
  };
}
