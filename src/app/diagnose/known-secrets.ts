import type { ReadFile } from '../../spec/files/read-files.ts';
import { readClusterFile, secretSources, type LoadedCluster } from '../files/cluster-file.ts';
import { readControlPlaneFile, secretsIn } from '../files/read-control-plane-file.ts';
import { readableSecrets } from '../files/operator-secrets.ts';

/** The secrets that a cluster file refers to, as far as they can be read. */
export async function knownSecrets(
  { cluster, path, text }: LoadedCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const secrets = [...readableSecrets(secretSources(cluster))];
  const readFile: ReadFile = (file) => {
    const read = readControlPlaneFile(file);
    if ('text' in read) secrets.push(...secretsIn(read.text));
    return read;
  };
  // The cluster has none of its files for control planes if one is missing or wrong, so they are read again.
  if (cluster.fileSources !== undefined) await readClusterFile(path, signal, { text, readFile });
  return secrets;
}
