import type { Action, ActionByKind } from '../actions/action.ts';
import { isDrainBatch } from '../actions/kinds/drain-batch.ts';
import { DRAINED_ANNOTATION } from '../facts/cluster-facts.ts';
import { DEFAULT_DRAIN } from '../model/rollout.ts';
import { evicting, webhookName } from './pods/api-server.ts';
import { NO_PODS, readyOf, withoutPods, type Pod, type PodState } from './pods/pod-state.ts';
import { changePods } from './sim-pods.ts';
import type { SimWorld } from './sim-world.ts';
import { ScriptFailed, type Work } from './work.ts';

type Drain = ActionByKind['node-drained'];

/** Pods need no time to start, so few looks are enough. */
const LOOK_EVERY_MS = 30_000;

const stateOf = ({ cluster }: SimWorld): PodState => cluster?.pods ?? NO_PODS;
const idOf = ({ app, name }: Pod): string => `${app.namespace}/${name}`;

/** How many pods had ended when a script noted the running ones. */
const noted = new WeakMap<Work, number>();

/** What an action does to the pods of a cluster that has some, before its other effects. `actions`: its script. */
export async function actOnPods(action: Action, actions: readonly Action[], work: Work): Promise<void> {
  const { world, machine } = work;
  if (action.kind === 'pods-noted') noted.set(work, stateOf(world).ended.length);
  else if (action.kind === 'pods-kept') expectKept(action, work);
  else if (!world.isServing(machine)) return;
  else if (action.kind === 'webhooks-back') await awaitWebhooks(action, work);
  else if (isDrainBatch(actions)) await drain(action === actions[0] ? actions : [], work);
  else if (action.kind === 'node-drained') await drain([action], work);
}

function expectKept({ node, expected = [] }: ActionByKind['pods-kept'], work: Work): void {
  const lost = stateOf(work.world)
    .ended.slice(noted.get(work))
    .filter(({ pod }) => pod.node === node && !expected.includes(idOf(pod)))
    .map(({ pod, reason }) => `${idOf(pod)} (${reason})`);
  if (lost.length > 0) throw new ScriptFailed(`the kubelet of ${node} ended these pods: ${lost.join(', ')}`);
}

/** Returns false if the time runs out. */
async function holdsWithin(seconds: number, { world, pause }: Work, holds: () => boolean): Promise<boolean> {
  const untilMs = world.clock.now() + seconds * 1000;
  while (!holds()) {
    if (world.clock.now() >= untilMs) return false;
    await world.clock.sleep(LOOK_EVERY_MS, new AbortController().signal);
    await pause();
  }
  return true;
}

async function awaitWebhooks({ allowed, deadlineSeconds }: ActionByKind['webhooks-back'], work: Work): Promise<void> {
  const late = (): readonly string[] => {
    const state = stateOf(work.world);
    const silent = state.apps.filter((app) => app.webhook !== undefined && readyOf(state, app) === 0);
    return silent.map(webhookName).filter((name) => !allowed.includes(name));
  };
  if (!(await holdsWithin(deadlineSeconds, work, () => late().length === 0)))
    throw new ScriptFailed(`webhook ${late().join(', ')} is not back`);
}

/** All nodes of a batch are cordoned before the first eviction. Those that cannot be drained are uncordoned again. */
async function drain(drains: readonly Drain[], work: Work): Promise<void> {
  const { world } = work;
  const staying = (of = drains): readonly Pod[] =>
    stateOf(world).pods.filter((pod) =>
      of.some(({ node, keeps = [] }) => node === pod.node && !keeps.includes(`app=${pod.app.name}`)),
    );
  const cordoned = drains.filter(({ node }) => cordon(world, node));
  const { timeoutSeconds, podsThatStay } = drains[0]?.policy ?? DEFAULT_DRAIN;
  const isEmpty = (): boolean => {
    const evicted = evicting(stateOf(world), staying());
    if (world.cluster !== undefined) world.cluster.pods = evicted;
    return staying().length === 0;
  };
  if ((await holdsWithin(timeoutSeconds, work, isEmpty)) || podsThatStay === 'leave') return;
  if (podsThatStay === 'delete') return changePods(world, (state) => withoutPods(state, staying()));
  const why = staying().map((pod) => `pod ${idOf(pod)} on ${pod.node}: its budget does not let it go`);
  for (const { node } of cordoned) uncordon(world, node);
  throw new ScriptFailed(why.join('; '));
}

/** Returns false if a person has cordoned the node, or if there is none. */
function cordon({ cluster }: SimWorld, name: string): boolean {
  const node = cluster?.nodes[name];
  if (node === undefined) return false;
  const { [DRAINED_ANNOTATION]: mark = 'cordoned-before' } = node.annotations;
  if (node.isCordoned === true && mark === 'cordoned-before') return false;
  cluster?.put({ ...node, isCordoned: true, annotations: { ...node.annotations, [DRAINED_ANNOTATION]: 'begun' } });
  return true;
}

function uncordon({ cluster }: SimWorld, name: string): void {
  const now = cluster?.nodes[name];
  if (now === undefined) return;
  const { isCordoned: _cordon, ...node } = now;
  const { [DRAINED_ANNOTATION]: _mark, ...annotations } = node.annotations;
  cluster?.put({ ...node, annotations });
}
