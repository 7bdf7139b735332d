import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inject } from 'vitest';
import { cachedKubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { SHARED_LAB, clearLab, type Machine } from './test-lab.ts';

/** The cluster that most tests share, and what was seen during its deployment. Its files are in their own directory. */
export interface SharedCluster {
  readonly directory: string;
  readonly clusterFile: string;
  /** Exists if the deployment reached its end. */
  readonly kubeconfig: string;
  readonly machines: readonly Machine[];
  /** Seconds since the epoch. Everything that kubewright wrote is newer. */
  readonly since: number;
  readonly labSeconds: number;
  readonly applySeconds: number;
  readonly applyExitCode: number | null;
  /** Remote commands of the deployment, by address. */
  readonly roundTrips: Readonly<Record<string, number>>;
  /** How often each fault of the local server happened during the downloads. */
  readonly faults: Readonly<Record<string, number>>;
  /** A bootstrap token of the deployment, if one was seen. */
  readonly token: string | undefined;
}

/** Names of files in the cluster's directory. */
export const SHARED_FILES = {
  events: 'apply.jsonl',
  errors: 'apply.err',
  planErrors: 'plan.err',
  seenArguments: 'arguments.txt',
  record: 'cluster.json',
} as const;

/**
 * Names a directory. Lab and cluster then stay after the tests, and the next run uses them.
 * This helps while you work on a test.
 */
export const KEPT_IN = process.env['KUBEWRIGHT_TEST_KEEP'];

declare module 'vitest' {
  interface ProvidedContext {
    sharedCluster: SharedCluster;
  }
}

const LINES_TOLD = 10;

/** The cluster as it was deployed, also if that failed. */
export function deployedCluster(): SharedCluster {
  const cluster = inject('sharedCluster') as SharedCluster | undefined;
  if (cluster === undefined)
    throw new Error(
      'this test needs the shared cluster: run it without KUBEWRIGHT_TEST_ALONE, ' +
        'and list a long test in scripts/checks/soak-files.ts',
    );
  return cluster;
}

/**
 * The failed steps with their errors, or the last messages if no step failed.
 * A log of CI keeps only the first lines of a failure.
 */
export function whyNotDeployed(cluster: SharedCluster): string {
  const failed = sharedFile(cluster, 'events').match(/^.*"type":"step\.failed".*$/gm);
  return (failed ?? sharedFile(cluster, 'errors').trimEnd().split('\n').slice(-LINES_TOLD)).join('\n');
}

/** The cluster, for tests that need a successful deployment. */
export function sharedCluster(): SharedCluster {
  const cluster = deployedCluster();
  if (cluster.applyExitCode !== 0) throw new Error(`the shared cluster was not deployed:\n${whyNotDeployed(cluster)}`);
  return cluster;
}

export async function operatorOf({ kubeconfig, directory }: SharedCluster): Promise<OperatorKubectl> {
  return { program: await cachedKubectl(directory), kubeconfig };
}

export function sharedFile({ directory }: SharedCluster, file: keyof typeof SHARED_FILES): string {
  return readFileSync(join(directory, SHARED_FILES[file]), 'utf8');
}

export const isControlPlane = ({ role }: Machine): boolean => role === 'control-plane';

/** The last test that needs the shared cluster calls this, so that other labs get the processors. */
export async function endSharedCluster(): Promise<void> {
  if (KEPT_IN === undefined) await clearLab(SHARED_LAB);
}
