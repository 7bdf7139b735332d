import type { Cluster } from '../../model/cluster.ts';
import { loadCluster } from '../load-cluster.ts';
import { formatProblem } from '../problem.ts';
import { loadOptions } from './cluster-texts.ts';

export function clusterOf(text: string, file = 'cluster.yaml'): Cluster {
  const result = loadCluster(text, file, loadOptions);
  if (!result.ok) throw new Error(result.problems.flatMap(formatProblem).join('\n'));
  return result.cluster;
}
