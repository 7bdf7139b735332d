import { violatesPodSecurity, webhooksFor, whyNotCreated } from './api-server.ts';
import { runKubelet } from './kubelet.ts';
import {
  CONTROL_PLANE_TAINT,
  podsOf,
  requestedMiB,
  type App,
  type Pod,
  type PodNode,
  type PodState,
  type Token,
} from './pod-state.ts';

const OUT_OF_SERVICE_TAINT = 'node.kubernetes.io/out-of-service';
/** The default toleration of a node that is not Ready. */
const TOLERATION_MS = 300_000;

export interface Surroundings {
  readonly nodes: readonly PodNode[];
  readonly nowMs: number;
  /** What the API servers issue now. */
  readonly tokens: readonly Token[];
  /** A restore holds the pods that need a webhook, except those of the webhooks. */
  readonly isHeld: boolean;
  /** Picks one of the nodes that take the pod, or leaves it Pending. Default: the best one. */
  readonly choose?: (pod: Pod, nodes: readonly PodNode[], state: PodState) => PodNode | undefined;
}

/** Lets the controllers, the scheduler and the kubelets do all that they can do now. */
export function settlePods(before: PodState, around: Surroundings): PodState {
  const runKubelets = (state: PodState): PodState =>
    around.nodes.filter(({ isReady }) => isReady).reduce((now, node) => runKubelet(now, node, around.tokens), state);
  let state = runKubelets({ ...before, pods: before.pods.flatMap((pod) => afterItsNode(pod, around)) });
  // Each webhook that gets a ready pod may admit more.
  const rounds = 1 + state.apps.filter(({ webhook }) => webhook !== undefined).length;
  for (let round = 0; round < rounds; round += 1) {
    for (const app of state.apps) state = replicate(state, app, around);
    const pending = state.pods.filter(({ node }) => node === undefined);
    if (pending.length === 0) break;
    state = runKubelets(pending.reduce((now, pod) => schedule(now, pod, around), state));
  }
  return state;
}

/** The controllers delete the pods of a node that is gone, out of service, or not Ready for too long. */
function afterItsNode(pod: Pod, { nodes, nowMs }: Surroundings): readonly Pod[] {
  if (pod.node === undefined) return [pod];
  const node = nodes.find(({ name }) => name === pod.node);
  if (node === undefined || node.taints.includes(OUT_OF_SERVICE_TAINT)) return [];
  if (node.isReady) return [pod];
  const { aloneSinceMs = nowMs } = pod;
  return nowMs - aloneSinceMs >= TOLERATION_MS ? [] : [{ ...pod, isReady: false, aloneSinceMs }];
}

function isAdmitted(state: PodState, app: App, { isHeld }: Surroundings): boolean {
  if (!isHeld) return whyNotCreated(state, app) === undefined;
  return (
    !violatesPodSecurity(state, app) && (app.webhook !== undefined || webhooksFor(state, app.namespace).length === 0)
  );
}

function replicate(state: PodState, app: App, around: Surroundings): PodState {
  const missing = app.replicas - podsOf(state, app).length;
  if (missing <= 0 || !isAdmitted(state, app, around)) return state;
  const pods = Array.from({ length: missing }, (_, index): Pod => {
    const name = `${app.name}-${String(state.created + index).padStart(5, '0')}`;
    return { name, app, hasStarted: false, isReady: false, tokens: [] };
  });
  return { ...state, pods: [...state.pods, ...pods], created: state.created + missing };
}

const freeMiB = ({ pods }: PodState, { name, allocatableMiB, staticMiB }: PodNode): number =>
  allocatableMiB - staticMiB - requestedMiB(pods.filter(({ node }) => node === name));

function takes(state: PodState, node: PodNode, { nodes, memoryMiB }: App): boolean {
  const isTolerated = (taint: string): boolean => nodes !== undefined && taint === CONTROL_PLANE_TAINT;
  const isOpen = node.isReady && !node.isCordoned && node.taints.every(isTolerated);
  return isOpen && nodes?.includes(node.name) !== false && memoryMiB <= Math.max(0, freeMiB(state, node));
}

/** The scheduler spreads the pods of a ReplicaSet, and prefers nodes with much room. */
function best({ app }: Pod, nodes: readonly PodNode[], state: PodState): PodNode | undefined {
  const replicasOn = ({ name }: PodNode): number => podsOf(state, app).filter(({ node }) => node === name).length;
  return nodes.toSorted((a, b) => replicasOn(a) - replicasOn(b) || freeMiB(state, b) - freeMiB(state, a))[0];
}

function schedule(state: PodState, pod: Pod, { nodes, choose = best }: Surroundings): PodState {
  const takers = nodes.filter((node) => takes(state, node, pod.app));
  const node = choose(pod, takers, state)?.name;
  if (node === undefined) return state;
  return { ...state, pods: state.pods.map((other) => (other === pod ? { ...pod, node } : other)) };
}
