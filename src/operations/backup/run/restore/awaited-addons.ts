import { recordIn } from '../../../../addons/facts/addon-records.ts';
import type { AddonSpec } from '../../../../model/addon-spec.ts';
import type { AwaitedAddon } from '../../../../planners/planning/restoration.ts';
import type { BackupObjects } from './backup-objects.ts';

/**
 * The add-ons without which a restored cluster does not work: the network plugin, and those in kube-system, where a
 * hand-over finds DNS. Applications and StatefulSets may need volumes that no backup has, so they do not count.
 */
export function awaitedAddons(
  entries: readonly AddonSpec[],
  objects: Pick<BackupObjects, 'addonRecords' | 'workloads'>,
): readonly AwaitedAddon[] {
  return entries
    .filter(({ waits, isNetwork, namespace }) => waits && (isNetwork || namespace === 'kube-system'))
    .flatMap(({ name: addon, namespace, timeoutSeconds: deadlineSeconds }) => {
      const workloads = (recordIn(objects.addonRecords, addon)?.objects ?? [])
        .map(({ ref }) => ref)
        .filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet')
        .filter((ref) => objects.workloads.has(`${ref.namespace}/${ref.name}`));
      return workloads.length === 0 ? [] : [{ addon, namespace, deadlineSeconds, workloads }];
    });
}
