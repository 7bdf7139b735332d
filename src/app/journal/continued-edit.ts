import { AppError } from '../../errors/app-error.ts';
import { hasEdits } from '../../spec/edit/edit-nodes.ts';
import { readClusterFile as readStrictly, type ClusterFileOptions, type LoadedCluster } from '../files/cluster-file.ts';
import { failedChecksOf } from './failed-checks.ts';
import { journalDirectory, lastRun } from './run-journal.ts';
import { withoutHolds } from '../../model/cluster.ts';
import type { NodeEdit } from '../../spec/edit/node-edit.ts';

/**
 * Reads the cluster file for a command. A command such as `node remove` writes its edit before its run, and must
 * continue if the user repeats it. After a run that has succeeded and passed its checks, an edit that the file has
 * already stays an error.
 */
export async function readClusterFile(
  path?: string,
  signal?: AbortSignal,
  options: ClusterFileOptions = {},
): Promise<LoadedCluster> {
  const { edits = [] } = options;
  try {
    return overridingHolds(await readStrictly(path, signal, options), edits);
  } catch (error) {
    if (edits.length === 0 || !(error instanceof AppError) || error.code !== 'usage') throw error;
    const loaded = await readStrictly(path, signal, { ...options, edits: [] }).catch(() => Promise.reject(error));
    if (hasEdits(loaded.text, edits) && isUnfinished(loaded)) return overridingHolds(loaded, edits);
    // Others may have joined such a node.
    const isUnlisted = (edit: NodeEdit): edit is Extract<NodeEdit, { edit: 'remove' }> =>
      edit.edit === 'remove' && loaded.cluster.nodes.every(({ name }) => name !== edit.name);
    const unlisted = edits.filter(isUnlisted).map(({ name }) => name);
    if (unlisted.length === 0) throw error;
    const rest = edits.filter((edit) => !isUnlisted(edit));
    return { ...(await readClusterFile(path, signal, { ...options, edits: rest })), unlisted };
  }
}

/** A `node` command overrides the hold of the nodes that it names. The file keeps the hold. */
function overridingHolds(loaded: LoadedCluster, edits: readonly NodeEdit[]): LoadedCluster {
  const names = edits.map((edit) => {
    if (edit.edit === 'add') return edit.node.name;
    return edit.edit === 'set' && edit.field === 'name' ? edit.value : edit.name;
  });
  return { ...loaded, cluster: withoutHolds(loaded.cluster, names) };
}

function isUnfinished({ cluster }: LoadedCluster): boolean {
  try {
    const run = lastRun(journalDirectory(cluster.wide.name));
    if (run === undefined) return false;
    return run.finished?.result !== 'succeeded' || failedChecksOf(run.path).failedChecks !== undefined;
  } catch {
    // The error about the edit advises `apply`, which reports the journal.
    return false;
  }
}
