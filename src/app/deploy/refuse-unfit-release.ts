import { nativeArchitecture } from '../../artifacts/architecture.ts';
import type { Minor, Release } from '../../catalogue/release.ts';
import type { ChangeJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { NO_FEATURES } from '../../model/features.ts';
import { constant } from '../../model/scope.ts';
import { plannedDefaults, plansInit } from '../../planners/deploy/plan-deploy.ts';
import {
  clusterConfiguration,
  kubeletConfiguration,
  kubeProxyConfiguration,
} from '../../planners/documents/kubeadm-shared.ts';
import type { Fields } from '../../util/fields.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';
import type { OnProgress } from '../../util/progress.ts';
import { entersNextMinor } from '../consents/next-minor-consent.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import { askRelease } from '../releases/ask-release.ts';
import { rejectedGates } from '../releases/rejected-gates.ts';
import {
  ASKED_ARTIFACTS,
  isUnanswered,
  openPrograms,
  whyInvalid,
  type ReleasePrograms,
} from '../releases/release-programs.ts';
import { givenFlags, givenGates, type Seen } from './given-settings.ts';

interface Judged {
  readonly minor: Minor;
  readonly seen: Seen;
  readonly changes: readonly ChangeJson[];
}

type Source = Pick<ArtifactSource, 'release' | 'architectures' | 'countMissing' | 'obtain'>;

/**
 * Throws `refused` if the programs of the file's version would not start with the settings of the cluster.
 * The catalogue has no feature gates, and nothing about the next minor version. Only the way into that version must
 * have an answer. Other plans ask the programs if they are in the cache and run on the workstation.
 */
export async function refuseUnfitRelease(
  { minor, seen, changes }: Judged,
  source: Source,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: OnProgress },
): Promise<void> {
  const { release } = source;
  const isNext = minor.presumedFrom !== undefined;
  // No default sets a gate.
  const gates = givenGates(seen, givenFlags(seen, NO_FEATURES));
  if (!isNext && gates.length === 0) return;
  if (changes.every(({ change }) => change === 'leaves') && !plansInit(seen)) return;
  const isRequired = entersNextMinor(minor, seen);
  const ask = async (): Promise<readonly string[]> => {
    await using programs = await programsOf(source, isRequired, signal);
    onProgress(`checking the cluster's settings against the Kubernetes ${release.kubernetes} binaries`);
    return [
      ...(isNext ? await misfitsOfNext(programs, release, { minor, seen }) : []),
      ...(await rejectedGates(programs, gates)),
    ];
  };
  const details = await ask().catch((error: unknown) => {
    if (isRequired || !isUnanswered(error)) throw error;
    onProgress(`not checked: ${isNext ? 'flags and ' : ''}feature gates (${error.message})`);
    return [];
  });
  if (details.length === 0) return;
  throw new AppError('refused', `Kubernetes ${release.kubernetes} would not work with this cluster`, {
    changed: 'nothing',
    details,
    hint:
      'remove these settings. Before an upgrade, apply that with the old version first' +
      (isNext ? '. If they are not yours, update kubewright' : ''),
  });
}

async function programsOf(source: Source, mayObtain: boolean, signal: AbortSignal): ReturnType<typeof openPrograms> {
  const { release, architectures } = source;
  const native = architectures.find((architecture) => architecture === nativeArchitecture());
  if (native === undefined)
    throw new AppError(
      'program-missing',
      `the Kubernetes ${release.kubernetes} binaries do not run on this workstation`,
      {
        hint: `run this command once on Linux with ${architectures.join(' or ')}, or update kubewright`,
      },
    );
  const wanted = new Map([[native, ASKED_ARTIFACTS]]);
  if (!mayObtain && (await source.countMissing(wanted)) > 0)
    throw new AppError('program-missing', `the cache has no Kubernetes ${release.kubernetes} binaries for ${native}`);
  return openPrograms(release, (await source.obtain(wanted)).get(native), signal);
}

/** Formats, images, flags and fields that do not fit a release of the next minor version, one line each. */
async function misfitsOfNext(
  programs: ReleasePrograms,
  release: Release,
  { minor, seen }: Omit<Judged, 'changes'>,
): Promise<readonly string[]> {
  const { wide, nodes } = seen.cluster;
  const defaults = plannedDefaults(seen);
  const answers = await askRelease(programs, release);
  const goneFlags = givenFlags(seen, defaults).flatMap(({ program, flags }) => {
    const known = answers.programs.find((answer) => answer.program === program)?.flags ?? [];
    // Preflight judges the flags of running kubelets that an earlier version has removed.
    const gone = minor.settings.flags[program].filter((name) => !known.includes(name));
    return flags.flatMap(({ name }) => (gone.includes(name) ? [`${program} no longer has the flag --${name}`] : []));
  });
  const shared = kubeletConfiguration(wide, defaults) as unknown as Fields;
  const ofKubelets = nodes.map(({ name, kubeletConfig }) => mergePatch(shared, kubeletConfig.openFor(name)));
  const documents = [
    ...ofKubelets,
    kubeProxyConfiguration(wide, { leaveAlone: constant(true), why: 'it sets the most fields' }),
  ];
  const invalid: string[] = [];
  for (const document of new Map(documents.map((each) => [JSON.stringify(each), each])).values()) {
    const why = await whyInvalid(programs, clusterConfiguration(wide, defaults), document);
    if (why !== undefined) invalid.push(`kubeadm rejects the configuration: ${why}`);
  }
  return [...new Set([...answers.misfits, ...goneFlags, ...invalid])];
}
