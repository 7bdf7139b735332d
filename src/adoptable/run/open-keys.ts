import { homedir } from 'node:os';
import { parseDocument, stringify } from 'yaml';
import { readClusterFile, readClusterText, type LoadedCluster } from '../../app/files/cluster-file.ts';
import type { Fleet } from '../../app/fleet/fleet.ts';
import { observeFleet } from '../../app/look/observe-fleet.ts';
import { minors } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { isIPv6Address } from '../../model/ipv6.ts';
import { isIPv4Address, standInAddress } from '../../model/ranges.ts';
import { formatPath, valueAt, type DocumentPath } from '../../spec/document-path.ts';
import { isKnownToCluster } from '../../spec/known-to-cluster.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterFileError, isError } from '../../spec/problem.ts';
import { readDocument } from '../../spec/read-document.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { configurationOf } from '../plan/checks/read-cluster-settings.ts';

/** A cluster file as `import` writes it. Its open keys have no value, and the running cluster knows them. */
export interface OpenFile {
  readonly path: string;
  readonly text: string;
  readonly raw: unknown;
  readonly openKeys: readonly DocumentPath[];
}

/** Throws `cluster-file-invalid` if the file has open keys and also other errors. */
export async function readOpenFile(path: string, signal: AbortSignal): Promise<OpenFile> {
  const text = await readClusterText(path, signal);
  const read = readDocument(text, path);
  const raw = read.located === undefined ? undefined : read.raw;
  const result = loadCluster(text, path, { minors, home: homedir(), addressesOf: () => undefined });
  const errors = result.ok ? [] : result.problems.filter(isError);
  const wrong = new Set(errors.map((problem) => problem.path));
  const isUnreachable = (key: DocumentPath): boolean =>
    key[1] === 'nodes' && key[3] === 'address' && valueAt(raw, [...key.slice(0, 3), 'ssh', 'host']) === undefined;
  const openKeys = nullsIn(raw, []).filter(
    (key) => wrong.has(formatPath(key)) && isKnownToCluster(key) && !isUnreachable(key),
  );
  const open = new Set(openKeys.map(formatPath));
  const others = errors.filter((problem) => !open.has(problem.path));
  if (openKeys.length > 0 && others.length > 0) throw clusterFileError(others);
  return { path, text, raw, openKeys };
}

function nullsIn(value: unknown, path: DocumentPath): readonly DocumentPath[] {
  if (value === null) return [path];
  if (typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    nullsIn(inner, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

/** A valid file that only says how to log in to the nodes. ssh uses none of its stand-ins. */
export function loginsOf({ raw }: OpenFile): string {
  const { spec, ...head } = raw as { spec: Record<string, unknown> & { nodes?: readonly Record<string, unknown>[] } };
  const nodes = spec.nodes?.map(({ name, role, pool, address, ssh }, index) => ({
    name,
    role,
    pool,
    address: standInAddress(index),
    ssh: { host: address, ...(ssh as object) },
  }));
  const kubernetes = { version: `${minors.at(-1)?.minor}.0` };
  return stringify({ ...head, spec: { kubernetes, ssh: spec['ssh'], pools: spec['pools'], nodes } });
}

/**
 * Gives the open keys the values that the check of an adoption starts with. That check proves each address on its
 * node. The text keeps its open keys, so the check also reports and writes each of them.
 */
export async function withOpenKeys(
  { path, text, raw, openKeys }: OpenFile,
  { loaded, fleet }: { readonly loaded: LoadedCluster; readonly fleet: Fleet },
  { signal, secrets }: { readonly signal: AbortSignal; readonly secrets: boolean },
): Promise<LoadedCluster> {
  const controlPlanes = controlPlaneIds(loaded.cluster.nodes);
  const asked = new Map([...fleet].filter(([hostId]) => controlPlanes.includes(hostId)));
  const { cluster } = await observeFleet(asked, [], { controlPlanes, signal });
  if (cluster.state !== 'known')
    throw new AppError('cluster-unreachable', `no API server answers: ${cluster.why}`, {
      hint: 'a control plane needs kubectl and a working /etc/kubernetes/admin.conf',
      retry: 'safe',
    });
  const document = parseDocument(text, { merge: true });
  for (const key of openKeys) {
    const value = valueOf(key, raw, cluster.value);
    // Flags and files of control planes need each other, and the check reads all of them from the cluster.
    if (key[1] === 'controlPlane') document.deleteIn(key.slice(0, 2));
    else if (value === undefined) document.deleteIn(key);
    else document.setIn(key, value);
  }
  return { ...(await readClusterFile(path, signal, { text: document.toString(), secrets, isDialled: true })), text };
}

/** Undefined if the check can start with the default. */
function valueOf(key: DocumentPath, raw: unknown, facts: ClusterFacts): string | undefined {
  if (key[1] === 'nodes') {
    const name = String(valueAt(raw, [...key.slice(0, 3), 'name']));
    const addresses = facts.nodes[name]?.internalIPs ?? [];
    if (key[3] === 'ipv6Address') return addresses.find(isIPv6Address);
    return key[3] === 'address' ? (addresses.find(isIPv4Address) ?? refuseUnknownNode(name, facts)) : undefined;
  }
  const networking = configurationOf({ facts })?.networking;
  return new Map([
    ['spec.kubernetes.version', plainVersion(facts.version)],
    ['spec.network.plugin', 'none'],
    ['spec.network.podCIDR', networking?.podSubnet.split(',')[0]],
    ['spec.network.serviceCIDR', networking?.serviceSubnet.split(',')[0]],
  ]).get(formatPath(key));
}

function refuseUnknownNode(name: string, { nodes }: ClusterFacts): never {
  throw new AppError('refused', `the cluster has no IPv4 address for a node ${name}`, {
    changed: 'nothing',
    details: [`its nodes are ${nameRanges(Object.keys(nodes))}`],
    hint: 'correct the name in the cluster file, or add the node after the adoption',
  });
}
