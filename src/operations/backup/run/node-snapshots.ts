import { askNode } from '../../../app/fleet/ask-node.ts';
import { SHARED_PKI_FILES } from '../../../facts/kubernetes-paths.ts';
import { snapshotListJson, type SnapshotJson, type SnapshotListJson } from '../../../contract/backup.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import type { Question } from '../../../facts/question.ts';
import type { Host } from '../../../hosts/host.ts';
import { LIST_SNAPSHOTS, snapshotKeysShell } from '../../../shell/snapshot-shell.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { Fleet } from '../../../app/fleet/fleet.ts';
import { unseenFact } from '../../../app/look/unseen-fact.ts';
import { keyFilesIn, type KeyFile } from './read-key-files.ts';

const TIMEOUT_MS = 30_000;
const SECOND_MS = 1000;

const snapshotsQuestion = (node: string): Question<readonly NodeSnapshot[]> => ({
  id: 'snapshots',
  script: LIST_SNAPSHOTS,
  parse: (answer) => parseSnapshots(answer, node),
  timeoutMs: TIMEOUT_MS,
});

const keysQuestion = (host: Host, path: string): Question<readonly KeyFile[]> => ({
  id: 'snapshot-keys',
  script: snapshotKeysShell(path, SHARED_PKI_FILES),
  parse: (answer) => keyFilesIn(host, answer),
  timeoutMs: TIMEOUT_MS,
});

/** A snapshot of etcd on the disk of a control plane. */
export interface NodeSnapshot extends SnapshotJson {
  readonly path: string;
}

/** Snapshots on one control plane, the oldest first. */
export async function snapshotsOn(host: Host, signal: AbortSignal): Promise<readonly NodeSnapshot[]> {
  return askNode(host, snapshotsQuestion(host.target.name), signal);
}

function parseSnapshots(answer: string, node: string): readonly NodeSnapshot[] {
  return answer
    .split('\n')
    .flatMap((line): readonly NodeSnapshot[] => {
      const [, path, name, sizeBytes, seconds] =
        /^(\/[\w./-]*\/([\w.-]+)\.db) (\d{1,15}) (\d{1,11})[.\d]*$/.exec(line) ?? [];
      if (path === undefined || name === undefined) return [];
      return [
        {
          name: `${node}:${name}`,
          node,
          time: new Date(Number(seconds) * SECOND_MS).toISOString(),
          sizeBytes: Number(sizeBytes),
          path,
        },
      ];
    })
    .toSorted((a, b) => a.time.localeCompare(b.time) || a.name.localeCompare(b.name));
}

/** Snapshots on all control planes, the oldest first. */
export async function listSnapshots(
  { cluster }: LoadedCluster,
  fleet: Fleet,
  signal: AbortSignal,
): Promise<SnapshotListJson> {
  const hosts = controlPlaneIds(cluster.nodes).flatMap((hostId) => fleet.get(hostId) ?? []);
  const silent: string[] = [];
  const found = await Promise.all(
    hosts.map((host) =>
      snapshotsOn(host, signal).catch((error: unknown) => {
        const fact = unseenFact(error, signal);
        silent.push(fact.state === 'known' ? host.target.name : fact.why);
        return [];
      }),
    ),
  );
  const snapshots = found.flat().toSorted((a, b) => a.time.localeCompare(b.time));
  return snapshotListJson({ snapshots: snapshots.map(({ path: _path, ...snapshot }) => snapshot), silent });
}

/** The keys that belong to a snapshot. */
export async function keysOfSnapshot(
  host: Host,
  { path }: Pick<NodeSnapshot, 'path'>,
  signal: AbortSignal,
): Promise<readonly KeyFile[]> {
  return askNode(host, keysQuestion(host, path), signal);
}
