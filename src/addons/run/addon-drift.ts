import type { ObjectChangeJson } from '../../contract/addon-change.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Drift, Edit } from '../../facts/drift.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { objectWords } from '../../model/api-object.ts';
import { recordIn, type AddonRecord } from '../facts/addon-records.ts';
import type { LiveAddons } from '../facts/live-addons.ts';
import { readInputs, type AddonInputs } from './addon-inputs.ts';
import { addonStatusOf, type AddonStatus } from './addon-status.ts';
import { openSupply, type AddonSupply } from './addon-supply.ts';
import { afterComparison } from './comparisons.ts';
import { planAddons, type AddonRequest } from './plan-addons.ts';
import { readLive } from './read-addons.ts';

const NONE: Drift = { edits: [], pending: [] };
const pendingOf = (what: string): Drift => ({ edits: [], pending: [{ what }] });

/**
 * Finds manual changes of charts and manifests, and downloads nothing. The records show in one round trip whose objects
 * somebody has touched. Only such an add-on is rendered, because the edit may have been undone by hand.
 */
export async function addonDrift(given: AddonRequest): Promise<Drift> {
  const request = { ...given, onlyCached: true, upgradesTo: [], onProgress: () => undefined };
  const { entries, records, host, localTools, comparisons } = request;
  if (host === undefined) return NONE;
  const [supply, live] = await Promise.all([openSupply(request), readLive(host, request, localTools.signal)]);
  const driftOf = async (entry: AddonSpec): Promise<Drift> => {
    const record = recordIn(records, entry.name);
    // The rules about the health of add-ons report the others.
    if (record === undefined || record.digest === '') return NONE;
    const status = addonStatusOf(await inputsOf(entry, record, supply, request), record, live);
    return judge(await afterComparison(comparisons, status), live, request);
  };
  const all = await Promise.all(entries.map(driftOf));
  const leaving = Object.keys(records).filter((name) => !entries.some((entry) => entry.name === name));
  return {
    edits: all.flatMap(({ edits }) => edits),
    pending: [...all.flatMap(({ pending }) => pending), ...leaving.map((name) => ({ what: `add-on ${name}` }))],
  };
}

const isLacking = (error: unknown): error is AppError =>
  error instanceof AppError && error.code !== 'internal' && error.code !== 'interrupted';

/** If the workstation lacks the files, they count as unchanged, so that touched objects still show. */
async function inputsOf(
  entry: AddonSpec,
  { digest }: AddonRecord,
  supply: AddonSupply,
  request: AddonRequest,
): Promise<AddonInputs> {
  try {
    return await readInputs(entry, await supply.remoteOf(entry), request, request.defaults, { lacksSecrets: true });
  } catch (error) {
    if (!isLacking(error)) throw error;
    return { entry, files: new Map(), remote: undefined, values: {}, secrets: [], lacksSecrets: true, digest };
  }
}

async function judge(status: AddonStatus, live: LiveAddons, request: AddonRequest): Promise<Drift> {
  const { inputs, record, release, state, why, doubted = [] } = status;
  const addon = `add-on ${inputs.entry.name}`;
  if (state === 'install' || state === 'upgrade') return pendingOf(addon);
  if (state === 'repair') return release?.isOwn === false ? { ...NONE, edits: [{ line: `${addon}: ${why}` }] } : NONE;
  // An object that is missing makes the add-on unhealthy.
  const touched = doubted.flatMap((identity) => live.objects.get(identity)?.ref ?? []);
  if (record === undefined || state === 'current' || touched.length === 0) return NONE;
  try {
    const { changes } = await planAddons({
      ...request,
      entries: [inputs.entry],
      records: { [inputs.entry.name]: record },
    });
    const objects = changes
      .flatMap((change) => change.objects)
      .filter(({ object }) => touched.some((ref) => objectWords(ref) === object));
    return {
      edits: objects.flatMap((each): readonly Edit[] =>
        isOnlyScaled(each) ? [] : [{ line: `${addon}: ${each.object} differs` }],
      ),
      pending: objects.filter(isOnlyScaled).map(({ object }) => ({ what: `the replicas of ${object}` })),
    };
  } catch (error) {
    if (!isLacking(error) || request.localTools.signal.aborted) throw error;
    const line = `${addon}: somebody has written to ${touched.map(objectWords).join(', ')}`;
    return { ...NONE, edits: [{ line, doubt: `not compared: ${error.message}` }] };
  }
}

/** Autoscalers do that. Built-in add-ons may have any number of replicas too. */
const isOnlyScaled = ({ fields = [] }: ObjectChangeJson): boolean =>
  fields.length > 0 && fields.every(({ path }) => path === 'spec.replicas');
