import { recordIn, type AddonRecords } from '../facts/addon-records.ts';
import { dryRunScript, parseDryRuns, type DryRun, type DryRunRequest } from '../facts/dry-run.ts';
import {
  liveAddonsScript,
  parseLiveAddons,
  releaseKey,
  type LiveAddons,
  type ReleaseName,
} from '../facts/live-addons.ts';
import { parseReleaseManifests, releaseManifestsScript } from '../facts/release-manifests.ts';
import type { Host } from '../../hosts/host.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { apiPathIn, placed } from '../../model/api-kinds.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { managerOf } from '../../shell/addon-shell.ts';
import type { Rendered } from './addon-status.ts';
import { nextHooks } from './deleted-hooks.ts';
import { parseObjects } from './parse-objects.ts';

const LIVE_TIMEOUT_MS = 90_000;
const DRY_RUN_TIMEOUT_MS = 300_000;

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
 * One round trip to a control plane. It takes two more if somebody else has made the last revision of a release.
 * No record lists its objects, but Helm would delete those that the next revision lacks.
 */
export async function readLive(host: Pick<Host, 'read'>, addons: Addons, signal: AbortSignal): Promise<LiveAddons> {
  const read = (script: string): Promise<string> => host.read(script, { signal, timeoutMs: LIVE_TIMEOUT_MS });
  const live = parseLiveAddons(await read(liveAddonsScript(addons.records)));
  const foreign = managedReleases(addons).filter((release) => live.releases.get(releaseKey(release))?.isOwn === false);
  if (foreign.length === 0) return live;
  const manifests = parseReleaseManifests(await read(releaseManifestsScript(foreign)), foreign);
  const inherited = new Map(
    foreign.map((release, index) => {
      const objects = parseObjects(manifests[index] ?? '', { addon: release.name, file: 'its installed release' });
      return [
        releaseKey(release),
        objects.map((object) => refOf(placed(object, release.namespace, live.kinds))),
      ] as const;
    }),
  );
  return {
    ...parseLiveAddons(await read(liveAddonsScript(addons.records, { more: [...inherited.values()].flat() }))),
    inherited,
  };
}

/** Helm adds these to every object of a release. */
function withHelmMarks(object: ApiObject, { name, namespace }: Rendered['inputs']['entry']): ApiObject {
  const { labels, annotations } = object.metadata;
  const marks = { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace };
  return {
    ...object,
    metadata: {
      ...object.metadata,
      labels: { ...labels, 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: { ...annotations, ...marks },
    },
  };
}

/** Tries all objects of kinds that the cluster serves, in one round trip. By `identityOf`. */
export async function readDryRuns(
  host: Pick<Host, 'read'>,
  all: readonly Rendered[],
  { kinds }: LiveAddons,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, DryRun>> {
  const hooks = all.flatMap((each) => nextHooks(each, kinds)).map((object) => ({ object, manager: 'helm' }));
  const requests = all
    .flatMap(({ inputs: { entry }, rendering: { first, others } }) => [
      ...first.map((object) => ({ object, manager: managerOf(entry.name) })),
      ...others.map((object) =>
        entry.type === 'chart'
          ? { object: withHelmMarks(object, entry), manager: 'helm' }
          : { object, manager: managerOf(entry.name) },
      ),
    ])
    .concat(hooks)
    .flatMap((request): readonly DryRunRequest[] => {
      const path = apiPathIn(kinds, refOf(request.object));
      return path === undefined ? [] : [{ ...request, path }];
    });
  if (requests.length === 0) return new Map();
  const runs = parseDryRuns(
    await host.read(dryRunScript(requests), { signal, timeoutMs: DRY_RUN_TIMEOUT_MS }),
    requests.length,
  );
  return new Map(
    runs.map((run, index) => [requests[index] === undefined ? '' : identityOf(refOf(requests[index].object)), run]),
  );
}
