import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import type { AddonChangeJson } from '../../contract/addon-change.ts';
import type { SlotId } from '../../plan/plan.ts';
import { planDeploy, type DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { addonsForPlan, type AddonPlanContext } from '../../addons/run/addons-for-plan.ts';
import type { ObtainedArtifacts } from '../releases/artifact-source.ts';
import type { AddonConsent } from '../consents/addon-consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { refuseWhatCannotBe } from '../refusals/refuse-plan.ts';
import type { Look } from './look-for-plan.ts';
import type { PlanContext } from './plan-context.ts';

/** The input of a plan with its charts and manifests. */
export interface WithAddons {
  readonly input: Look['input'] & Pick<DeployInput, 'addonWork'>;
  /** With the images of the add-ons. */
  readonly obtained: ObtainedArtifacts;
  readonly given: ReadonlyMap<SlotId, Uint8Array>;
  readonly changes: readonly AddonChangeJson[];
  readonly consents: readonly AddonConsent[];
  readonly pins: readonly LockedAddonJson[];
}

/** Renders the charts and manifests that need it. A cluster without any costs no round trip. */
export async function withAddons(
  loaded: LoadedCluster,
  { input, secrets }: Look,
  context: AddonPlanContext & Pick<PlanContext, 'mode'>,
): Promise<WithAddons> {
  const { obtained, mode } = context;
  const takenOver = mode.kind === 'hand-over' ? mode.addons : [];
  const { cluster } = input.snapshot;
  if (
    loaded.cluster.addonSpecs === undefined &&
    (cluster.state !== 'known' || cluster.value.addonRecords === undefined)
  )
    return { input, obtained, given: secrets, changes: [], consents: [], pins: [] };
  // These reasons need no download, and explain more than what a chart would say about the same change.
  // The real plan needs the rendered charts, so the planner runs here without them, only for its refusals.
  refuseWhatCannotBe(loaded, input.snapshot, planDeploy(input));
  const { work, snapshot, images, given, ...rest } = await addonsForPlan(input, context);
  return {
    ...rest,
    consents: rest.consents.filter(({ code, addon }) => code !== 'take-over' || !takenOver.includes(addon)),
    input: { ...input, snapshot, addonWork: work },
    obtained: new Map(
      [...obtained].map(([architecture, artifacts]) => [
        architecture,
        new Map([...artifacts, ...(images.get(architecture) ?? [])]),
      ]),
    ),
    given: new Map([...secrets, ...given]),
  };
}
