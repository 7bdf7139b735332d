import type { AddonRecords } from '../../facts/addons/addon-records.ts';
import type { DryRun, DryRunRequest } from '../../facts/addons/dry-run.ts';
import { dryRunScript, parseDryRuns } from '../../facts/addons/dry-run.ts';
import type { LiveAddons } from '../../facts/addons/live-addons.ts';
import { liveAddonsScript, parseLiveAddons } from '../../facts/addons/live-addons.ts';
import type { Host } from '../../hosts/host.ts';
import { apiPathIn } from '../../model/api-kinds.ts';
import type { ApiObject } from '../../model/api-object.ts';
import { identityOf, refOf } from '../../model/api-object.ts';
import { managerOf } from '../../shell/addon-shell.ts';
import type { Rendered } from './judge-apply.ts';

const LIVE_TIMEOUT_MS = 90_000;
const DRY_RUN_TIMEOUT_MS = 300_000;

/** One round trip to a control plane. */
export async function readLive(host: Pick<Host, 'read'>, records: AddonRecords, signal: AbortSignal): Promise<LiveAddons> {
  return parseLiveAddons(await host.read(liveAddonsScript(records), { signal, timeoutMs: LIVE_TIMEOUT_MS }));
}

/** Helm adds these to every object of a release. */
function withHelmMarks(object: ApiObject, { name, namespace }: Rendered['inputs']['entry']): ApiObject {
  const { labels, annotations } = object.metadata;
  const marks = { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace };
  return { ...object, metadata: { ...object.metadata, labels: { ...labels, 'app.kubernetes.io/managed-by': 'Helm' }, annotations: { ...annotations, ...marks } } };
}

/** Tries all objects of kinds that the cluster serves, in one round trip. By `identityOf`. */
export async function readDryRuns(host: Pick<Host, 'read'>, all: readonly Rendered[], { kinds }: LiveAddons, signal: AbortSignal): Promise<ReadonlyMap<string, DryRun>> {
  const requests = all
    .flatMap(({ inputs: { entry }, rendering: { first, others } }) => [
      ...first.map((object) => ({ object, manager: managerOf(entry.name) })),
      ...others.map((object) => (entry.type === 'chart' ? { object: withHelmMarks(object, entry), manager: 'helm' } : { object, manager: managerOf(entry.name) })),
    ])
    .flatMap((request): readonly DryRunRequest[] => {
      const path = apiPathIn(kinds, refOf(request.object));
      return path === undefined ? [] : [{ ...request, path }];
    });
  if (requests.length === 0) return new Map();
  const runs = parseDryRuns(await host.read(dryRunScript(requests), { signal, timeoutMs: DRY_RUN_TIMEOUT_MS }), requests.length);
  return new Map(runs.map((run, index) => [requests[index] === undefined ? '' : identityOf(refOf(requests[index].object)), run]));
}
