import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { configuredVersion } from '../facts/node-versions.ts';
import type { Phase } from './kubeadm-init.ts';
import { upgradePhases, workerPhases } from './kubeadm-upgrade.ts';
import { awaitOn, runPhases, restartControlPlane } from './run-phases.ts';
import type { SimWorld } from './sim-world.ts';
import { apiServerVersion } from './versions.ts';
import { textOf, ScriptFailed, type Effect } from './work.ts';
import { compareVersions } from '../model/kubernetes-version.ts';
import { UPGRADE_DIR } from '../shell/remote-paths.ts';
import { objectName } from '../model/part-lists.ts';
import { OBJECTS_OF_NODES, refOf } from '../parts/kubeadm-objects.ts';
import { damageIn } from './repair-effects.ts';

/**
 * kubeadm changes no add-on while a control plane of the cluster has another version (phases/upgrade/postupgrade.go).
 * The script notices that and fails.
 */
export function expectNewServers({ cluster, machines }: SimWorld): void {
  const wanted = configuredVersion({ configMaps: cluster?.configMaps ?? {} });
  const old = [...machines.values()].filter(
    (machine) => cluster?.nodes[machine.name]?.isControlPlane === true && apiServerVersion(machine) !== wanted,
  );
  if (old.length > 0)
    throw new ScriptFailed(
      `kubeadm skipped the add-ons, because ${old.map(({ name }) => name).join(', ')} has not been upgraded`,
    );
}

/** Effects of the actions that upgrade a node. */
export const upgradeEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'kubeadm-upgraded': async (action, work) => {
    if (
      action.isFirst &&
      action.version.includes('-rc.') &&
      !/^ {2}allowRCUpgrades: true$/m.test(textOf(action.config, work))
    )
      throw new ScriptFailed(`kubeadm does not upgrade to the unstable version ${action.version}`);
    const phases = upgradePhases(work.world, work.machine, action, textOf(action.config, work));
    const isOfPod = ({ name }: Phase): boolean => action.pods.some((pod) => name.startsWith(`${pod.name}:`));
    const [preflight, later] = [phases.slice(0, 1), phases.slice(1)];
    await runPhases(work, preflight);
    // Only rollbacks depend on this folder.
    if (compareVersions(action.version, apiServerVersion(work.machine)) < 0)
      work.machine.put({ [UPGRADE_DIR]: { type: 'directory', mode: '700', owner: 'root:root' } });
    await restartControlPlane(work, 'etcd', () => runPhases(work, later.filter(isOfPod)));
    await runPhases(
      work,
      later.filter((phase) => !isOfPod(phase)),
    );
    work.machine.remove(UPGRADE_DIR);
    const { cluster } = work.world;
    // The phase bootstrap-token of the first control plane publishes cluster-info.
    if (cluster !== undefined && (action.isFirst || action.hidesClusterInfo === true))
      cluster.isClusterInfoPrivate = action.hidesClusterInfo === true;
    const objects = damageIn.get(work.world)?.objects;
    for (const object of action.isFirst ? OBJECTS_OF_NODES : []) objects?.set(objectName(refOf(object)), object);
    for (const name of action.deletes ?? []) objects?.delete(name);
  },
  'etcd-saved': async ({ node, server }, { world, machine, pause }) => {
    await pause();
    const member =
      server === undefined
        ? world.memberOf(machine)
        : world.cluster?.members.find(({ clientURL }) => clientURL === server);
    if (member === undefined || !world.isAlive(member))
      throw new ScriptFailed(`the etcd member of ${node} is not healthy`);
  },
  'upgrade-proven': ({ version }, work) =>
    awaitOn(work, 60, () => work.world.isServing(work.machine) && apiServerVersion(work.machine) === version),
  'etcd-downgrade': async ({ to }, work) => {
    const { world } = work;
    await awaitOn(work, 120, () => world.memberFacts().every(({ isHealthy }) => isHealthy));
    const [{ cluster }, minor] = [world, Number(to?.split('.')[1])];
    if (cluster === undefined || cluster.etcdMinor === minor) return;
    if (to !== undefined && cluster.etcdMinor !== minor + 1) throw new ScriptFailed('invalid downgrade target version');
    cluster.isEtcdDowngrading = to !== undefined;
    if (to !== undefined) cluster.etcdMinor = minor;
    await work.pause();
  },
  'kubelet-prepared': (_action, work) => runPhases(work, workerPhases(work.world, work.machine)),
  'kubelet-version': async ({ node, version }, work) => {
    const { world } = work;
    const obstacle = world.obstacleTo(`kubelet ${version}`);
    if (obstacle === undefined) return awaitOn(work, 180, () => world.cluster?.nodes[node]?.kubeletVersion === version);
    throw new ScriptFailed(obstacle);
  },
};
