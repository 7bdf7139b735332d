import type { ActionByKind, ActionKind } from '../actions/action.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { manifestPath, type StaticPod } from '../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../facts/node-services.ts';
import { objectName } from '../model/part-lists.ts';
import { awaitOn, whileDown } from './run-phases.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { ScriptFailed, textOf, type Effect } from './work.ts';

/** A unit or a static pod that fails although its files are there. */
export interface SimFault {
  readonly of: string;
  /** `refused`: systemd does not start the unit. */
  readonly state: 'ending' | 'hung' | 'refused';
  readonly error?: string;
  readonly curedBy?: 'restart' | 'manifest' | 'rebuild';
}

/** The part of a world that only the search for damage sees. */
export interface SimDamage {
  /** By node: its facts before the damage. kubeadm would create the same files again. */
  readonly healthy: ReadonlyMap<string, HostFacts>;
  readonly faults: Map<string, SimFault>;
  /** By `kind/name`. */
  readonly objects: Map<string, object>;
  /** Nodes whose containers were terminated. */
  readonly emptied: string[];
}

export const damageIn = new WeakMap<SimWorld, SimDamage>();

export function podWorks(world: SimWorld, machine: SimMachine, pod: StaticPod): boolean {
  if (!machine.hasKubelet || machine.text(manifestPath(pod)) === '' || machine.crashes(pod)) return false;
  if (pod === 'etcd') return world.memberOf(machine) !== undefined && world.hasQuorum();
  return pod !== 'kube-apiserver' || world.isServing(machine);
}

function cure(world: SimWorld, { name }: SimMachine, by: SimFault['curedBy']): void {
  const faults = damageIn.get(world)?.faults;
  if (faults?.get(name)?.curedBy === by) faults?.delete(name);
}

function patched(object: object | undefined, patch: readonly { path: string; value: unknown }[]): object {
  const copy = structuredClone(object) as Record<string, unknown>;
  for (const { path, value } of patch) {
    const keys = path.split('/').map((key) => key.replaceAll('~1', '/'));
    const holder = keys.slice(1, -1).reduce((inner, key) => inner[key] as typeof copy, copy);
    holder[keys.at(-1) ?? ''] = value;
  }
  return copy;
}

const START_SECONDS = 5;

export const repairEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'node-started': async ({ pods, readers }, work) => {
    const { world, machine } = work;
    cure(world, machine, 'restart');
    const fault = damageIn.get(world)?.faults.get(machine.name);
    if (fault !== undefined) throw new ScriptFailed(`${fault.of} does not work. It says: ${fault.error}`);
    // Containers usually survive a restart of containerd. The simulation assumes the worst.
    const stopsEtcd = readers.includes('etcd') || readers.includes(NODE_SERVICES.containerd);
    if (world.isServing(machine) && (stopsEtcd || readers.includes('kube-apiserver')))
      await whileDown(work, stopsEtcd ? 'etcd' : 'kube-apiserver', work.pause);
    for (const unit of Object.values(NODE_SERVICES)) {
      machine.enable(unit);
      if (!machine.isRunning(unit) || readers.includes(unit)) machine.start(unit);
    }
    await work.pause();
    if (machine.crashes('kubelet')) throw new ScriptFailed('kubelet.service does not work. It says: panic');
    await awaitOn(work, START_SECONDS, () => pods.every((pod) => podWorks(world, machine, pod)));
  },
  'files-recreated': ({ paths }, { world, machine }) => {
    const healthy = damageIn.get(world)?.healthy.get(machine.name) ?? machine.facts;
    const restored = <T>(now: Readonly<Record<string, T>>, was: typeof now): typeof now => ({
      ...now,
      ...Object.fromEntries(Object.entries(was).filter(([path]) => paths.includes(path))),
    });
    const { facts } = machine;
    machine.facts = {
      ...facts,
      files: restored(facts.files, healthy.files),
      certificates: restored(facts.certificates, healthy.certificates),
      kubeconfigs: restored(facts.kubeconfigs, healthy.kubeconfigs),
    };
    if (paths.some((path) => path.includes('/manifests/'))) cure(world, machine, 'manifest');
  },
  'state-set-aside': ({ of }, { world, machine }) => {
    cure(world, machine, 'rebuild');
    if (of === 'containerd') damageIn.get(world)?.emptied.push(machine.name);
  },
  'member-rebuilt': ({ node, peerURL }, { world, machine }) => {
    const { cluster } = world;
    if (cluster === undefined || !world.hasQuorum()) throw new ScriptFailed('context deadline exceeded');
    if (cluster.members.some((member) => member.peerURL === peerURL))
      throw new ScriptFailed('etcd still lists the old member, so its data stays');
    const [id, clientURL] = [world.nextId(), peerURL.replace(':2380', ':2379')];
    cluster.members = [...cluster.members, { id, name: node, peerURL, clientURL, isLearner: false }];
    machine.etcdMemberId = id;
    machine.start(NODE_SERVICES.kubelet);
    world.done('member added', node);
    cure(world, machine, 'rebuild');
  },
  'object-repaired': ({ object, how, content }, work) => {
    const [{ cluster }, objects] = [work.world, damageIn.get(work.world)?.objects];
    if (cluster?.members.some(({ alarms = [] }) => alarms.length > 0) === true)
      throw new ScriptFailed('etcdserver: mvcc: database space exceeded');
    const given = JSON.parse(textOf([content], work)) as Parameters<typeof patched>[1] & { readonly data: object };
    const [name, map] = [objectName(object), `${object.namespace}/${object.name}`];
    if (object.kind !== 'ConfigMap') objects?.set(name, how === 'json' ? patched(objects.get(name), given) : given);
    else if (cluster !== undefined)
      cluster.configMaps = { ...cluster.configMaps, [map]: { ...cluster.configMaps[map], ...given.data } };
  },
};
