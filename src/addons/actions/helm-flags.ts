export interface UpgradeSettings {
  readonly namespace: string;
  readonly waits: boolean;
  /** Only if the plan has named fields that others own. */
  readonly forces: boolean;
}

/** Each revision is a Secret of up to 1 MiB. */
const KEPT_REVISIONS = 5;

export function upgradeFlags({ namespace, waits, forces }: UpgradeSettings): readonly string[] {
  return [
    `--namespace=${namespace}`,
    '--server-side=true',
    '--skip-crds',
    '--reset-values',
    `--history-max=${KEPT_REVISIONS}`,
    ...(waits ? ['--wait'] : []),
    ...(forces ? ['--force-conflicts'] : []),
  ];
}
