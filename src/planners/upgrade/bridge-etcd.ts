import type { NodeContext } from '../../model/cluster.ts';
import { BEFORE_ETCD_36, isEtcd35, isReadyForEtcd36, KUBEADM_FLAGS_OF_35 } from '../../model/etcd.ts';
import type { SomeStep } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { withList, withValue } from '../documents/yaml-edit.ts';
import { isTooOldToLeave, leavingEtcd, needsEtcdBridge } from '../planning/needs-etcd-bridge.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { commandIn } from '../settings/static-pod-manifest.ts';
import { changeImage } from './change-image.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

/**
 * Drafts what one member needs before the next minor version of etcd: a newer patch, and for 3.5 two more flags. If it
 * does not work with them, it gets its old manifest back.
 * Later steps wait until every member has them, and are refused if one cannot get them.
 */
export function bridgeEtcd(planning: Planning, context: NodeContext, turns: Turns): SomeStep {
  const { board, release } = planning;
  const hostId = hostIdOfNode(context);
  const id = `${context.node.name}/bridge-etcd`;
  const leaving = leavingEtcd(board, context, release);
  if (leaving === undefined) return undefined;
  const isBridged = needsEtcdBridge(board, context, release);
  const [before, version] = [leaving.manifest, isBridged ? release.versions['etcd-bridge'] : leaving.version];
  const obstacle = whyNotTo36(planning, version);
  if (obstacle !== undefined) return turns.refuse(id, hostId, obstacle);
  const text = bridgedManifest(before, version, isBridged ? release.images['etcd-bridge'] : undefined);
  const title = `run etcd ${version} before ${etcdOf(release).version}`;
  return changeImage(planning, context, turns, { id, title, component: 'etcd', text });
}

/** Undefined if the manifest cannot be edited. */
function bridgedManifest(before: string, version: string, image: string | undefined): string | undefined {
  const found = commandIn(before, 'etcd') ?? [];
  const text = image === undefined ? before : withValue(before, 'spec.containers.0.image', image);
  if (!isEtcd35(version) || isReadyForEtcd36(found)) return text;
  return text && withList(text, 'spec.containers.0.command', [...found, ...BEFORE_ETCD_36]);
}

function whyNotTo36({ wide, release }: Planning, version: string): string | undefined {
  if (!isEtcd35(version)) return undefined;
  if (isTooOldToLeave(version))
    return `etcd ${version} must have 3.5.26 or a later patch before ${release.versions.etcd}. Upgrade to another release of 1.34 first`;
  const clashing = wide.args.etcd.flatMap(({ name }) => (Object.hasOwn(KUBEADM_FLAGS_OF_35, name) ? [name] : []));
  if (clashing.length === 0) return undefined;
  return `etcd 3.6 does not start with ${clashing.join(' or ')} next to kubeadm's flags. Remove that from spec.controlPlane.etcd.extraArgs, and apply the file with the old version first`;
}
