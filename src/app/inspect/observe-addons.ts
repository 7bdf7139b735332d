import { randomUUID } from 'node:crypto';
import { makerNames, releasesFrom } from '../../artifacts/maker.ts';
import { PRESET_GATEWAY } from '../../catalogue/presets.ts';
import type { Release } from '../../catalogue/release.ts';
import { addonHealth, type AddonHealth } from '../../addons/facts/addon-health.ts';
import type { AddonRecords } from '../../addons/facts/addon-records.ts';
import { POD_IMAGES, type LiveAddons, liveAddonsQuestion } from '../../addons/facts/live-addons.ts';
import {
  parsePresetProofs,
  presetProofScript,
  PROOF_SLOT,
  type PresetProofs,
} from '../../addons/facts/preset-proofs.ts';
import { withKeptPlugin } from '../../addons/run/kept-plugin.ts';
import type { Host } from '../../hosts/host.ts';
import type { PresetKey } from '../../model/addon-spec.ts';
import type { Cluster } from '../../model/cluster.ts';
import { fullImageName } from '../../model/image-name.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import { askNode } from '../fleet/ask-node.ts';
import { bystanderFence } from '../look/observe-pod-view.ts';
import { readLists } from '../look/read-lists.ts';
import { unseenFact } from '../look/unseen-fact.ts';

interface AddonLook {
  readonly cluster: Cluster;
  readonly host: Host;
  readonly records: AddonRecords;
  /** How many nodes on hold are down. DaemonSets need no pods there. */
  readonly heldDown?: number;
  readonly signal: AbortSignal;
}

const PROOF_SECONDS = 90;
const PRESETS: readonly PresetKey[] = ['loadBalancer', 'gateway', 'storage'];

async function observeLive(
  { host, records, signal }: AddonLook,
  limit?: { readonly timeoutMs: number },
): Promise<Fact<LiveAddons>> {
  try {
    return known(await askNode(host, { ...liveAddonsQuestion(records), ...limit }, signal));
  } catch (error) {
    return unseenFact(error, signal);
  }
}

async function observeImages({ host, signal }: AddonLook): Promise<Fact<readonly string[]>> {
  try {
    return known([...new Set((await readLists(host, { pods: POD_IMAGES }, signal)).pods)].sort());
  } catch (error) {
    return unseenFact(error, signal);
  }
}

/** For `status`. It takes one round trip if the cluster has add-ons. */
export async function observeAddonHealth(look: AddonLook, timeoutMs: number): Promise<readonly AddonHealth[]> {
  const live = Object.keys(look.records).length === 0 ? undefined : await observeLive(look, { timeoutMs });
  const entries = withKeptPlugin(look.cluster, look.records);
  return addonHealth(entries, look.records, live?.state === 'known' ? live.value : undefined);
}

/** For `verify`. `release` is the one that the cluster runs. Without `withPods`, the presets are not tried. */
export async function observeAddons(
  look: AddonLook,
  release: Release,
  withPods: boolean,
): Promise<Pick<VerifyInput, 'addons' | 'presetProofs'>> {
  const { cluster, records } = look;
  if (cluster.addonSpecs === undefined) return {};
  const abouts = Object.values(records).map(({ about }) => about);
  const [live, images] = await Promise.all([
    observeLive(look),
    abouts.some(({ isBundled }) => isBundled) ? observeImages(look) : known<readonly string[]>([]),
  ]);
  if (live.state !== 'known') return { addons: live };
  if (images.state !== 'known') return { addons: images };
  const health = addonHealth(withKeptPlugin(cluster, records), records, live.value, look.heldDown);
  const own = makerNames.flatMap((maker) =>
    Object.values(releasesFrom(maker, release)).flatMap(({ images }) => Object.values(images)),
  );
  const bundled = new Set([...own.map(fullImageName), ...abouts.flatMap(({ pinned }) => pinned)]);
  const unbundled = [...new Set(images.value.map(fullImageName))].filter((image) => !bundled.has(image));
  // A preset that is not even ready would only let its proof wait in vain.
  const isBroken = health.some(
    ({ name, problems }) =>
      problems.length > 0 && cluster.addonSpecs?.some((addon) => addon.name === name && addon.isPreset),
  );
  const presets = withPods && !isBroken ? PRESETS.filter((key) => cluster.wide.addons[key] === true) : [];
  return {
    addons: known({ health, unbundled }),
    ...(presets.length > 0 && { presetProofs: await provePresets(look, presets, release.images.agnhost) }),
  };
}

async function provePresets(
  { host, signal }: AddonLook,
  presets: readonly PresetKey[],
  image: string,
): Promise<Fact<PresetProofs>> {
  const script = presetProofScript({
    presets,
    image,
    id: randomUUID().slice(0, 8),
    gateway: PRESET_GATEWAY,
    seconds: PROOF_SECONDS,
  });
  const request = {
    fence: bystanderFence(),
    stepId: 'verify-presets',
    script,
    inputs: new Map(),
    mode: 'attached',
    deadlineMs: 2 * PROOF_SECONDS * 1000,
  } as const;
  let proofs: Fact<PresetProofs> = unknown(`${host.target.name} could not create a namespace for the proofs`);
  try {
    for await (const event of host.run(request, signal))
      if (event.type === 'slot.provided' && event.slot === PROOF_SLOT)
        proofs = known(parsePresetProofs(Buffer.from(event.bytes).toString('utf8'), presets));
    return proofs;
  } catch (error) {
    return unseenFact(error, signal);
  }
}
