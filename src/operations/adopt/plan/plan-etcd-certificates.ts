import { ETCD_WORK_DIR } from '../actions/etcd-certificates.ts';
import { slotId, toHostId, type Slot } from '../../../plan/plan.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import { hostIdOfNode, traitsOf } from '../../../planners/planning/planning.ts';
import { phaseConfiguration } from '../../../planners/documents/kubeadm-node.ts';
import { clusterConfiguration } from '../../../planners/documents/kubeadm-shared.ts';
import { nodeText } from '../../../planners/documents/shared-text.ts';
import type { Adoption } from './adoption.ts';
import { etcdAuthorityOf, keyHoldersOf } from '../../../adoptable/plan/etcd-move.ts';
import { getsEtcdPod } from '../../../adoptable/plan/found-cluster.ts';

const CA_KEY_SLOT: Slot<'text'> = {
  slot: slotId('adopted-etcd-ca-key'),
  type: 'text',
  secret: true,
  shown: "key of etcd's CA",
};

/**
 * Drafts kubeadm's certificates for etcd from the old CA.
 * Control planes without a member lack its key, and get it through the workstation's memory.
 */
export function planEtcdCertificates(
  { planning, cluster, controlPlanes }: Adoption,
  prepared: ReadonlyMap<string, StepHandle>,
): readonly StepHandle[] {
  const { board, wide, defaults } = planning;
  const { authority, authorityKey } = etcdAuthorityOf(cluster);
  const holders = keyHoldersOf(cluster);
  const [holder] = holders;
  const read =
    holder &&
    board.offerMeans({
      id: `${holder.name}/read-etcd-ca`,
      title: "read the key of etcd's CA",
      on: { hostId: toHostId(holder.name) },
      actions: [
        means({
          kind: 'read-files',
          title: "the key of etcd's CA",
          files: [{ path: authorityKey, slot: CA_KEY_SLOT }],
        }),
      ],
    });
  return controlPlanes.flatMap(({ context, found }) => {
    const traits = traitsOf(planning, context);
    if (!getsEtcdPod(found) || traits === undefined) return [];
    const given = holders.includes(found) ? undefined : read;
    const documents = [
      phaseConfiguration(context, traits),
      { ...clusterConfiguration(wide, defaults), certificatesDir: ETCD_WORK_DIR },
    ];
    const config = board.texts.add(documents.map(nodeText).join('---\n'));
    return board.add({
      id: `${found.name}/etcd-certificates`,
      title: 'issue certificates for etcd',
      on: { hostId: hostIdOfNode(context) },
      needs: after(prepared.get(found.name), given),
      actions: [
        goal({
          kind: 'etcd-certificates',
          authority,
          authorityKey: given === undefined ? authorityKey : CA_KEY_SLOT,
          config,
        }),
      ],
    });
  });
}
