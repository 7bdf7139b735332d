export interface UpgradeSettings {
  readonly namespace: string;
  /** Only for hooks that run after the objects. `addon-ready` decides whether the add-on is ready. */
  readonly waits: boolean;
  readonly isClientSide?: true;
  /** Only if the plan has named fields that others own. */
  readonly forces: boolean;
}

/** Each revision is a Secret of up to 1 MiB. */
const KEPT_REVISIONS = 5;

export function upgradeFlags({ namespace, waits, forces, isClientSide }: UpgradeSettings): readonly string[] {
  return [
    `--namespace=${namespace}`,
    `--server-side=${isClientSide !== true}`,
    '--skip-crds',
    '--reset-values',
    `--history-max=${KEPT_REVISIONS}`,
    ...(waits ? ['--wait'] : []),
    ...(forces && isClientSide !== true ? ['--force-conflicts'] : []),
  ];
}
