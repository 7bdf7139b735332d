import { holdsCredential } from '../../facts/audit/credentials.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { SomeStep } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { withValue } from '../repair/yaml-edit.ts';
import type { Planning } from '../deploy/planning.ts';
import { hostIdOfNode } from '../deploy/planning.ts';
import { healthOf, servingProof } from '../settings/plan-components.ts';
import { commandIn } from '../settings/static-pod-manifest.ts';
import { goal } from '../board/step-types.ts';
import { manifestToBridge } from './needs-etcd-bridge.ts';

/** Drafts a newer patch of etcd on one control plane. If the member does not work with it, it gets the old one back. Later steps wait until every member has it, and are refused if one cannot get it. */
export function bridgeEtcd(planning: Planning, context: NodeContext, turns: Turns): SomeStep {
  const { board, release } = planning;
  const path = manifestPath('etcd');
  const hostId = hostIdOfNode(context);
  const id = `${context.node.name}/bridge-etcd`;
  const before = manifestToBridge(board, context, release);
  const file = board.read(hostId, fileKey(path));
  const text = before === undefined ? undefined : withValue(before, 'spec.containers.0.image', release.images['etcd-bridge']);
  if (before === undefined || file?.type !== 'file') return undefined;
  if (text === undefined) return turns.refuse(id, hostId, `${path} has no image that kubewright can change. Compare it with that of another control plane`);
  // The texts of a plan are shown and written to the journal.
  if (holdsCredential(before))
    return turns.refuse(id, hostId, `${path} contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again`);
  const command = commandIn(before, 'etcd') ?? [];
  return turns.require({
    id,
    title: `run etcd ${release.versions['etcd-bridge']} before ${release.versions.etcd}`,
    on: { hostId },
    actions: [
      goal({
        kind: 'component-settings',
        component: 'etcd',
        path,
        content: board.texts.add(text),
        was: { sha256: file.sha256, text: before },
        command,
        health: healthOf('etcd', context, command),
      }),
      servingProof(context),
    ],
  });
}
