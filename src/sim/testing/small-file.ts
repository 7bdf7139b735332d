import { rootCertificates } from 'node:tls';
import type { ReadFile } from '../../spec/files/read-files.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../../spec/testing/cluster-texts.ts';
import { loadedOf } from '../deployment.ts';

export const workerLine = (number: number, rest = 'labels: {}'): string =>
  `{ name: w-${number}, address: 10.0.0.2${number}, role: worker, ${rest} }`;

/** The files `0.pem`, `1.pem` and so on have public CAs. */
const readCaFile: ReadFile = (path) => {
  const text = rootCertificates[Number(/\/(\d+)\.pem$/.exec(path)?.[1])];
  return text === undefined ? { why: 'no such file or directory' } : { text, isSecret: false };
};

/** A valid file with these lines under `spec`. By default, it has one control plane and two workers. */
export function fileWith(
  spec = 'ssh: {}',
  nodes = [controlPlane(1), workerLine(1), workerLine(2)],
  version?: string,
  needsFiles = true,
): LoadedCluster {
  const { whyMissing: _whyMissing, ...lenient } = loadOptions;
  const result = loadCluster(clusterText({ spec, nodes, ...(version !== undefined && { version }) }), 'cluster.yaml', {
    ...(needsFiles ? loadOptions : lenient),
    readFile: readCaFile,
  });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return loadedOf(result.cluster);
}

/** The same file with this worker on hold. */
export function holding({ cluster }: LoadedCluster, worker: string): LoadedCluster {
  const nodes = cluster.nodes.map((node) => (node.name === worker ? { ...node, isHeld: true as const } : node));
  return loadedOf({ ...cluster, nodes });
}
