import pLimit from 'p-limit';
import { recordedRefs, type AddonRecords } from '../../../../addons/facts/addon-records.ts';
import { releaseKey, type LiveAddons, type ReleaseName } from '../../../../addons/facts/live-addons.ts';
import { parseRevisions, releaseManifestsScript } from '../../../../addons/facts/release-manifests.ts';
import { managersOf } from '../../../../addons/run/field-sets.ts';
import { readLive } from '../../../../addons/run/read-addons.ts';
import { ApiReader } from '../../../../app/fleet/api-reader.ts';
import { askNode, type AskedHost } from '../../../../app/fleet/ask-node.ts';
import { unreadable } from '../../../../facts/observe/sections.ts';
import type { Question } from '../../../../facts/question.ts';
import { apiPathIn } from '../../../../model/api-kinds.ts';
import {
  below,
  identityOf,
  isWorkload,
  itemsOf,
  objectWords,
  refOf,
  textOf,
  type ApiObject,
} from '../../../../model/api-object.ts';
import type { ObjectRef } from '../../../../model/part-lists.ts';
import { isClusterName } from '../../../../spec/value-forms.ts';
import { INSTALLED_LISTS, installedObjectIn } from '../../facts/installed-objects.ts';
import { isMainWorkload, isManifestOf, KNOWN_ADDONS, type KnownAddon } from './known-addons.ts';

/** An add-on in the cluster that can become an entry. */
export interface Installed extends ReleaseName {
  readonly known: KnownAddon;
  readonly workload: ApiObject;
  /** Empty for a release. */
  readonly objects: readonly ApiObject[];
  /** Helm's record of the running revision. It contains secrets. Absent for manifests. */
  readonly revision?: unknown;
}

export interface Inventory {
  readonly installed: readonly Installed[];
  /** The things that stay with their owners, for people. */
  readonly staying: readonly string[];
}

interface Asking {
  readonly host: AskedHost;
  readonly signal: AbortSignal;
}

const TIMEOUT_MS = 120_000;
const OBJECTS_AT_ONCE = 10;
const OF_GITOPS = /^(argocd|kustomize-controller$|helm-controller$)/;
/** Where Kubespray puts its optional applications. */
const SYSTEM_NAMESPACES =
  /^(kube-system|metallb-system|cert-manager|ingress-nginx|local-path-storage|node-feature-discovery|argocd)$/;

const revisionsQuestion = (releases: readonly ReleaseName[]): Question<readonly (readonly unknown[])[]> => ({
  id: 'release-manifests',
  script: releaseManifestsScript(releases),
  parse: (answer) => parseRevisions(answer, releases),
  timeoutMs: TIMEOUT_MS,
});

/** Finds the add-ons of the old tool, also those that are handed over already. Changes nothing. */
export async function findInstalled(host: AskedHost, records: AddonRecords, signal: AbortSignal): Promise<Inventory> {
  const asking = { host, signal };
  const live = await readLive(host, { entries: [], records: {} }, signal);
  const refs = await readNames(asking);
  const objects = (await readCandidates(refs, live, asking)).filter((object) => !hasController(object));
  const owners = new Map(
    Object.entries(records).flatMap(([name, record]) => recordedRefs(record).map((ref) => [identityOf(ref), name])),
  );
  const installed: Installed[] = [];
  for (const known of KNOWN_ADDONS) {
    const free = objects.filter((object) => (owners.get(identityOf(refOf(object))) ?? known.name) === known.name);
    const found = asManifests(known, free) ?? (await asRelease(known, objects, live, asking));
    if (found !== undefined) installed.push(found);
  }
  const taken = new Set([
    ...owners.keys(),
    ...installed.flatMap(identitiesOf),
    'apps/DaemonSet/kube-system/kube-proxy',
  ]);
  const workloads = refs.filter(
    (ref) => isWorkload(ref) && SYSTEM_NAMESPACES.test(ref.namespace ?? '') && !taken.has(identityOf(ref)),
  );
  const others = await readObjects(workloads, live, asking);
  const releases = [...live.releases].filter(([key, { isOwn }]) => !isOwn && !installed.map(releaseKey).includes(key));
  const staying = [
    ...releases.map(([key]) => `the release ${key}`),
    ...others
      .filter((each) => releaseOf(each) === undefined && !isBuiltIn(each))
      .map(refOf)
      .map(objectWords),
  ];
  return { installed, staying };
}

const identitiesOf = ({ objects }: Installed): readonly string[] => objects.map(refOf).map(identityOf);

function readCandidates(refs: readonly ObjectRef[], live: LiveAddons, asking: Asking): Promise<readonly ApiObject[]> {
  const present = KNOWN_ADDONS.filter((known) => refs.some((ref) => isMainWorkload(known, ref)));
  const wanted = refs.filter((ref) => present.some((known) => isMainWorkload(known, ref) || isManifestOf(known, ref)));
  return readObjects(wanted, live, asking);
}

async function readNames({ host, signal }: Asking): Promise<readonly ObjectRef[]> {
  using reader = new ApiReader(host, { topic: { id: 'installed-names' }, signal, timeoutMs: TIMEOUT_MS });
  return (await Promise.all(INSTALLED_LISTS.map((list) => reader.list(list)))).flat();
}

async function readObjects(
  refs: readonly ObjectRef[],
  { kinds }: LiveAddons,
  { host, signal }: Asking,
): Promise<readonly ApiObject[]> {
  using reader = new ApiReader(host, { topic: { id: 'installed-objects' }, signal, timeoutMs: TIMEOUT_MS });
  return await pLimit(OBJECTS_AT_ONCE).map(refs, async (ref) => {
    const path = apiPathIn(kinds, ref);
    if (path === undefined) throw unreadable(`the API server does not serve the kind ${ref.kind}`);
    return installedObjectIn(await reader.get({ path }), ref);
  });
}

/** An operator, Argo CD or Flux would undo the changes of kubewright. */
function hasController(object: ApiObject): boolean {
  const isOwned = itemsOf(below(object, 'metadata', 'ownerReferences')).length > 0;
  return isOwned || managersOf(object).some(({ manager }) => OF_GITOPS.test(manager));
}

/** Such as kubewright's own metrics-server, which the user may have turned on since the adoption. */
const isBuiltIn = (object: ApiObject): boolean => managersOf(object).some(({ manager }) => manager === 'kubewright');

function releaseOf(object: ApiObject): ReleaseName | undefined {
  const mark = (key: string): string => textOf(below(object, 'metadata', 'annotations', `meta.helm.sh/release-${key}`));
  return mark('name') === '' ? undefined : { name: mark('name'), namespace: mark('namespace') };
}

function asManifests(known: KnownAddon, all: readonly ApiObject[]): Installed | undefined {
  const objects = all.filter((object) => isManifestOf(known, refOf(object)) && releaseOf(object) === undefined);
  const workload = objects.find((object) => isMainWorkload(known, refOf(object)) && !isBuiltIn(object));
  return workload && { known, name: known.name, namespace: workload.metadata.namespace ?? '', workload, objects };
}

/** Only the Secrets of these releases leave the node. The name of a release becomes that of a file. */
async function asRelease(
  known: KnownAddon,
  all: readonly ApiObject[],
  { releases }: LiveAddons,
  asking: Asking,
): Promise<Installed | undefined> {
  const workload = all.find((object) => isMainWorkload(known, refOf(object)) && releaseOf(object) !== undefined);
  const release = workload && releaseOf(workload);
  if (known.chart === undefined || workload === undefined || release === undefined) return undefined;
  if (!releases.has(releaseKey(release)) || ![release.name, release.namespace].every(isClusterName)) return undefined;
  const [revisions = []] = await askNode(asking.host, revisionsQuestion([release]), asking.signal);
  const revision = revisions.find((each) => below(each, 'info', 'status') === 'deployed') ?? revisions.at(-1);
  if (below(revision, 'chart', 'metadata', 'name') !== known.chart.chart) return undefined;
  return { known, ...release, workload, objects: [], revision };
}
