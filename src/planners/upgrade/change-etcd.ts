import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import type { SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, means, type Gate } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import { withValue } from '../documents/yaml-edit.ts';
import { etcdOfRollback, hasNewerEtcd, manifestOn } from '../planning/needs-etcd-bridge.ts';
import type { Planning } from '../planning/planning.ts';
import { wantedCommand, withExistingCluster } from '../settings/static-pod-command.ts';
import { changedManifest, commandIn } from '../settings/static-pod-manifest.ts';
import { agreementGate } from './agreement-gate.ts';
import { changeImage } from './change-image.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

const IMAGE = 'spec.containers.0.image';

const minorPart = (version: string): string => version.split('.', 2).join('.');

/** The image of a member after the steps so far. Empty if it has no manifest, or if kubeadm will write it. */
export const etcdImageOn = ({ board }: Pick<Planning, 'board'>, { node }: NodeContext): string =>
  imageIn(manifestOn(board, node.name, 'etcd'));

/** A version of Kubernetes on the way to that of the file may need another etcd than the file names. */
export const isEtcdNamed = ({ wide, release }: Planning): boolean => wide.etcdVersion === etcdOf(release).version;

/** Only the cluster file lowers a member's patch release, and only a rollback its minor version. */
export function lacksNewEtcd(planning: Planning, context: NodeContext): boolean {
  const [image, wanted] = [etcdImageOn(planning, context), etcdOf(planning.release)];
  const now = imageVersion(image);
  if (image === '' || image === wanted.image) return false;
  if (!isRelease(now) || compareVersions(now, wanted.version) <= 0) return true;
  return isEtcdNamed(planning) && minorsBetween(now, wanted.version) === 0;
}

/** Drafts the release's etcd for one member. kubeadm would copy its data first, and restore that copy after a failure. */
export function upgradeEtcd(
  planning: Planning,
  context: NodeContext,
  controlPlanes: readonly NodeContext[],
  turns: Turns,
): SomeStep {
  if (!lacksNewEtcd(planning, context)) return undefined;
  const { board, release, defaults } = planning;
  const { image, version } = etcdOf(release);
  const before = manifestOn(board, context.node.name, 'etcd');
  // kubeadm's flags for etcd depend on its minor version.
  const found = commandIn(before, 'etcd') ?? [];
  const command = withExistingCluster(wantedCommand('etcd', context, { found, defaults, etcdVersion: version }));
  const withFlags = changedManifest(before, { component: 'etcd', command, volumes: [] }) ?? before;
  const [oldest, ...others] = controlPlanes.filter(
    (each) => minorsBetween(imageVersion(etcdImageOn(planning, each)), version) > 0,
  );
  return changeImage(planning, context, turns, {
    id: `${context.node.name}/upgrade-etcd`,
    title: `${compareVersions(imageVersion(imageIn(before)), version) > 0 ? 'roll back' : 'upgrade'} etcd to ${version}`,
    gates: [agreementGate(planning, controlPlanes)],
    component: 'etcd',
    text: withValue(withFlags, IMAGE, image),
    ...(oldest === context && others.length === 0 && { raisesEtcdTo: minorPart(version) }),
  });
}

/** Drafts the release's etcd for a member that crashes with another patch release. `isOneOfMany`: others crash too. */
export function replaceCrashedEtcd(
  planning: Planning,
  context: NodeContext,
  turns: Turns,
  isOneOfMany: boolean,
): SomeStep {
  const { image, version } = etcdOf(planning.release);
  return changeImage(planning, context, turns, {
    id: `${context.node.name}/replace-etcd`,
    title: `start etcd with ${version}`,
    component: 'etcd',
    text: withValue(manifestOn(planning.board, context.node.name, 'etcd'), IMAGE, image),
    isDown: true,
    ...(isOneOfMany && { lacksQuorum: true }),
  });
}

/** Drafts the previous minor version for all members that have the next one. */
export function rollBackEtcd(planning: Planning, controlPlanes: readonly NodeContext[], turns: Turns): void {
  const { board, release } = planning;
  const newer = controlPlanes.filter(({ node }) => hasNewerEtcd(board, node.name, release));
  const { image, version } = etcdOfRollback(release);
  const gates: readonly Gate[] = [agreementGate(planning, controlPlanes)];
  const to = minorPart(version);
  // The cluster version rises only when the last member has the newer one.
  if (newer.length === controlPlanes.length)
    turns.addMeans({
      id: 'cluster/etcd-downgrade',
      title: `prepare etcd for ${to}`,
      on: { anyOf: CONTROL_PLANES },
      gates,
      actions: [means({ kind: 'etcd-downgrade', to })],
    });
  for (const context of newer)
    changeImage(planning, context, turns, {
      id: `${context.node.name}/roll-back-etcd`,
      title: `roll back etcd to ${version}`,
      gates,
      component: 'etcd',
      text: withValue(manifestOn(board, context.node.name, 'etcd'), IMAGE, image),
    });
}
