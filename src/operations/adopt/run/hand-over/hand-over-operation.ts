import { lookAtAll } from '../../../../adoptable/run/look-for-adoption.ts';
import { artifactNarrator } from '../../../../app/artifacts/artifact-narrator.ts';
import { withConsents } from '../../../../app/deploy/with-consents.ts';
import { checkAddonConsents, type AddonConsent } from '../../../../app/consents/addon-consents.ts';
import { deployOperation, type DeployRequest, type DeployVerbs } from '../../../../app/deploy/deploy-operation.ts';
import type { PlanRequest, PlannedCluster } from '../../../../app/deploy/plan-context.ts';
import { readClusterFile, type LoadedCluster } from '../../../../app/files/cluster-file.ts';
import type { Operation } from '../../../../app/flow/operation.ts';
import { toJson } from '../../../../app/plans/plan-json.ts';
import { runnableFor } from '../../../../app/plans/runnable-plan.ts';
import { rebootEdits } from '../../../../app/workloads/reboot-edits.ts';
import type { AddonChangeJson, ObjectChangeJson } from '../../../../contract/addon-change.ts';
import type { ChangeJson, PlanJson } from '../../../../contract/plan.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { adoptionStateOf } from '../../../../facts/adoption/adoption-state.ts';
import type { Snapshot } from '../../../../facts/snapshot.ts';
import { DraftBoard } from '../../../../planners/board/draft-board.ts';
import { draftHandOver, type HandOverDraft } from './draft-hand-over.ts';
import { findInstalled } from './find-installed.ts';
import { HandOverFiles, secretsFolderOf } from './hand-over-files.ts';
import { clusterHost } from '../../../../app/fleet/api-servers.ts';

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
      const mode = { kind: 'hand-over', addons: draft.names } as const;
      const context = { ...request, mode, onArtifact: artifactNarrator(request.onProgress) };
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
  context: PlanRequest,
): Promise<{ readonly snapshot: Snapshot; readonly draft: HandOverDraft; readonly edits: readonly string[] }> {
  const { snapshot, facts } = await lookAtAll(loaded.cluster, [], context);
  const state = adoptionStateOf(facts);
  if (state !== 'finished')
    throw new AppError('refused', 'a hand-over needs a finished adoption', {
      changed: 'nothing',
      hint:
        state === 'converted' || state === 'finishing'
          ? 'run kubewright adopt --finish first'
          : 'if another tool made this cluster, run kubewright adopt, then kubewright adopt --finish',
    });
  const host = clusterHost(context.fleet, snapshot);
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

function checked(planned: PlannedCluster, names: readonly string[], context: PlanRequest): PlannedCluster {
  const { json } = planned;
  refuseOtherChanges(json, names);
  const consents = checkAddonConsents(consentsForEffects(json.addons ?? []), context.purpose, context.onProgress);
  return withConsents(planned, [...planned.consentsNeeded, ...consents]);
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

/** A hand-over is a deployment, and must not carry out other edits of the file on the way. Throws `refused`. */
function refuseOtherChanges({ changes = [], addons = [] }: PlanJson, names: readonly string[]): void {
  const details = [
    ...changes.map(subjectOf),
    ...addons.filter(({ name }) => !names.includes(name)).map(({ name }) => `the add-on ${name}`),
  ];
  if (details.length > 0)
    throw new AppError('refused', 'the cluster differs from its file in other ways too', {
      changed: 'nothing',
      details: [...new Set(details)],
      hint: 'run kubewright apply first, or undo these edits',
    });
}

function subjectOf(change: ChangeJson): string {
  if (change.change === 'setting') return change.field;
  return change.change === 'version' ? 'spec.kubernetes.version' : `the node ${change.node}`;
}

/** The command itself allows a new owner. Anything more that the API server's dry run shows needs `--allow`. */
function consentsForEffects(addons: readonly AddonChangeJson[]): readonly AddonConsent[] {
  return addons.flatMap(({ name, objects }) =>
    objects.flatMap(effectOf).map((why) => ({ code: 'take-over' as const, addon: name, why })),
  );
}

function effectOf({ object, change, fields = [], restarts, unchecked }: ObjectChangeJson): readonly string[] {
  if (change === 'keep') return [];
  if (change !== 'update') return [`the hand-over would ${change} ${object}`];
  const paths = fields.map(({ path }) => path).filter((path) => !path.startsWith('metadata.'));
  const some = `${paths.slice(0, 3).join(', ')}${paths.length > 3 ? ' and more' : ''}` || 'random fields';
  if (restarts === true) return [`the pods of ${object} would restart, because of ${some}`];
  if (paths.length > 0) return [`${object} would change in ${some}`];
  return unchecked === undefined ? [] : [`${object} could not be compared: ${unchecked}`];
}
