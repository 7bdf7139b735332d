import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { runAdvice, type Advice } from '../../errors/advice.ts';
import type { DamageInput } from './damage.ts';
import { roundOf } from './find-damage.ts';
import { haveOthersQuorum, restoreAdvice } from './lost-data.ts';

/**
 * The way to the earlier version if a member crashes after the cluster version of etcd has risen.
 * `newer`: the version of Kubernetes that the cluster has.
 */
export function adviceForCrashedEtcd(node: string, newer: string, input: DamageInput): Advice {
  const { links } = roundOf(input);
  const then = `write ${newer} into the cluster file again, and run`;
  if (haveOthersQuorum(node, input))
    return {
      text: `${then} kubewright node remove ${node}. Then roll back, and add ${node} again. If only its data is damaged, add --allow rebuild=${node} instead`,
    };
  const crashes = (name: string): boolean => links.get(name)?.link === 'etcd' && links.get(name)?.state === 'ending';
  if (!controlPlanesOf(input.expected).every(({ name }) => crashes(name)))
    return {
      text: `${then} kubewright recover, which shows how etcd can go on without the crashing members. Then roll back`,
    };
  // The earlier etcd cannot use the snapshots that the newer one has taken.
  const inspections = new Map(
    [...input.inspections].map(([name, inspection]) => {
      const snapshots = inspection.snapshots.filter((snapshot) => snapshot.name.startsWith(`before-${newer}-etcd`));
      return [name, { ...inspection, snapshots }];
    }),
  );
  return [...inspections.values()].some(({ snapshots }) => snapshots.length > 0)
    ? restoreAdvice(links, { ...input, inspections }, 'the earlier etcd cannot read the present data')
    : runAdvice('kubewright backup list', 'and give a backup from before the upgrade to kubewright restore');
}
