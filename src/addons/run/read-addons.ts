import pLimit from 'p-limit';
import { ApiReader } from '../../app/fleet/api-reader.ts';
import { askNode } from '../../app/fleet/ask-node.ts';
import type { Question } from '../../facts/question.ts';
import { recordIn, type AddonRecords } from '../facts/addon-records.ts';
import { callsFor, parseDryRun, type DryRun, type DryRunRequest } from '../facts/dry-run.ts';
import { releaseKey, type LiveAddons, type ReleaseName, liveAddonsQuestion } from '../facts/live-addons.ts';
import { parseReleaseManifests, releaseManifestsScript } from '../facts/release-manifests.ts';
import type { Host } from '../../hosts/host.ts';
import { isClientSide, type AddonSpec } from '../../model/addon-spec.ts';
import { apiPathIn, placed } from '../../model/api-kinds.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { managerOf } from '../../shell/addon-shell.ts';
import type { Rendered } from './addon-status.ts';
import { nextHooks } from './deleted-hooks.ts';
import { parseObjects } from './parse-objects.ts';
import { parseFieldSet } from './field-sets.ts';
import { ignoredPaths } from './ignored-fields.ts';
import { withHelmMarks } from './sort-objects.ts';
import type { ApplyPreview } from './apply-preview.ts';
import { tryObjects, type Candidate } from './try-objects.ts';

const manifestsQuestion = (releases: readonly ReleaseName[]): Question<readonly string[]> => ({
  id: 'release-manifests',
  script: releaseManifestsScript(releases),
  parse: (answer) => parseReleaseManifests(answer, releases),
  timeoutMs: 90_000,
});

/** Each takes up to three requests, and webhooks see them. */
const OBJECTS_AT_ONCE = 4;
const ANSWER_MS = 40_000;
/** For the answers to each of the three. */
const LARGEST_BYTES = 256 * 1024 ** 2;

async function dryRun(
  host: Pick<Host, 'api'>,
  requests: readonly DryRunRequest[],
  signal: AbortSignal,
): Promise<readonly DryRun[]> {
  const limits = { timeoutMs: 300_000, limitBytes: 3 * LARGEST_BYTES };
  using reader = new ApiReader(host, { topic: { id: 'addon-dry-runs' }, signal, ...limits });
  return await pLimit(OBJECTS_AT_ONCE).map(requests, async (request) =>
    parseDryRun(await Promise.all(callsFor(request).map((call) => reader.send(call, ANSWER_MS)))),
  );
}

interface Addons {
  readonly entries: readonly AddonSpec[];
  readonly records: AddonRecords;
}

/** The releases that a run may upgrade or uninstall. */
function managedReleases({ entries, records }: Addons): readonly ReleaseName[] {
  const gone = Object.entries(records).flatMap(([name, { about }]) =>
    entries.some((entry) => entry.name === name) ? [] : [{ ...about, name }],
  );
  const isUnfinished = (name: string): boolean =>
    entries.some((entry) => entry.name === name) && recordIn(records, name)?.digest === '';
  return [...entries, ...gone].filter(
    ({ name, type, isBootstrapOnly }) => type === 'chart' && (!isBootstrapOnly || isUnfinished(name)),
  );
}

/**
 * One round trip to a control plane. It takes two more if somebody else has made the last revision of a release, or if
 * its step did not finish. No record lists all its objects, but Helm would delete those that the next revision lacks.
 */
export async function readLive(
  host: Pick<Host, 'read' | 'api'>,
  addons: Addons,
  signal: AbortSignal,
): Promise<LiveAddons> {
  const live = await askNode(host, liveAddonsQuestion(addons.records), signal);
  const unlisted = managedReleases(addons).filter((release) => {
    const last = live.releases.get(releaseKey(release));
    return last !== undefined && (!last.isOwn || recordIn(addons.records, release.name)?.digest === '');
  });
  if (unlisted.length === 0) return live;
  const manifests = await askNode(host, manifestsQuestion(unlisted), signal);
  const inherited = new Map(
    unlisted.map((release, index) => {
      const objects = parseObjects(manifests[index] ?? '', { addon: release.name, file: 'its installed release' });
      return [
        releaseKey(release),
        objects.map((object) => refOf(placed(object, release.namespace, live.kinds))),
      ] as const;
    }),
  );
  return {
    ...(await askNode(host, liveAddonsQuestion(addons.records, [...inherited.values()].flat()), signal)),
    inherited,
  };
}

function candidatesOf({ inputs: { entry }, record, rendering }: Rendered): readonly Omit<Candidate, 'path'>[] {
  const recorded = new Map(record?.objects.map(({ ref, fields }) => [identityOf(ref), fields]));
  const candidate = (object: ApiObject, manager: string): Omit<Candidate, 'path'> => ({
    object,
    manager,
    ignored: ignoredPaths(object, entry.ignored),
    recorded: parseFieldSet(recorded.get(identityOf(refOf(object)))?.[manager]),
    isClientSide: manager === 'helm' && isClientSide(entry),
  });
  const ofKubectl = (object: ApiObject): Omit<Candidate, 'path'> => candidate(object, managerOf(entry.name));
  const ofHelm = (object: ApiObject): Omit<Candidate, 'path'> => candidate(withHelmMarks(object, entry), 'helm');
  return [...rendering.first.map(ofKubectl), ...rendering.others.map(entry.type === 'chart' ? ofHelm : ofKubectl)];
}

const OF_HOOKS = { manager: 'helm', ignored: [], recorded: {}, isClientSide: false, isHook: true } as const;

/** Tries all objects of kinds that the cluster serves. By `identityOf`. */
export async function readDryRuns(
  host: Pick<Host, 'read' | 'api'>,
  all: readonly Rendered[],
  { kinds }: LiveAddons,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ApplyPreview>> {
  const hooks = all.flatMap((each) => nextHooks(each, kinds)).map((object) => ({ object, ...OF_HOOKS }));
  const candidates = [...all.flatMap(candidatesOf), ...hooks].flatMap((candidate): readonly Candidate[] => {
    const path = apiPathIn(kinds, refOf(candidate.object));
    return path === undefined ? [] : [{ ...candidate, path }];
  });
  const previews = await tryObjects(candidates, (requests) => dryRun(host, requests, signal));
  const identities = candidates.map(({ object }) => identityOf(refOf(object)));
  return new Map(previews.map((preview, index) => [identities[index] ?? '', preview]));
}
