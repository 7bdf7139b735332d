import { requestedMiB, type EndedPod, type Pod, type PodNode, type PodState, type Token } from './pod-state.ts';

/**
 * Lets the kubelet of a Ready node admit its pods, and start them. Static pods are critical, so a larger one preempts
 * others. After a restart with other settings, the oldest pods come first (`HandlePodAdditions`).
 */
export function runKubelet(state: PodState, node: PodNode, tokens: readonly Token[]): PodState {
  const own = state.pods.filter((pod) => pod.node === node.name);
  const running = own.filter(({ hasStarted }) => hasStarted);
  let freeMiB = node.allocatableMiB - node.staticMiB;
  const hasGrown = node.staticMiB > (state.staticMiB[node.name] ?? 0);
  const victims = hasGrown ? victimsAmong(running, requestedMiB(running) - freeMiB) : [];
  const reasons = new Map<Pod, EndedPod['reason']>(victims.map((pod) => [pod, 'Preempting']));
  for (const pod of own.filter((each) => !victims.includes(each))) {
    const { sysctl, memoryMiB } = pod.app;
    if (sysctl !== undefined && !node.unsafeSysctls.includes(sysctl)) reasons.set(pod, 'SysctlForbidden');
    else if (memoryMiB > Math.max(0, freeMiB)) reasons.set(pod, 'OutOfmemory');
    else freeMiB -= memoryMiB;
  }
  const ended = [...reasons].flatMap(([pod, reason]) => (pod.hasStarted ? [{ pod, reason }] : []));
  return {
    ...state,
    pods: state.pods.flatMap((pod) => (reasons.has(pod) ? [] : own.includes(pod) ? started(pod, tokens) : pod)),
    ended: [...state.ended, ...ended],
    staticMiB: { ...state.staticMiB, [node.name]: node.staticMiB },
  };
}

function started(pod: Pod, tokens: readonly Token[]): Pod {
  const all = new Map([...pod.tokens, ...tokens].map((token) => [`${token.issuer} ${token.audiences.join()}`, token]));
  return { ...pod, hasStarted: true, isReady: true, aloneSinceMs: undefined, tokens: [...all.values()] };
}

/** As `getPodsToPreemptByDistance`: the pod that leaves the least to free, and among equals the smallest. */
function victimsAmong(pods: readonly Pod[], missingMiB: number): readonly Pod[] {
  const left = ({ app }: Pod): number => Math.max(0, missingMiB - app.memoryMiB);
  const [best, ...rest] = pods
    .filter(({ app }) => app.memoryMiB > 0)
    .toSorted((a, b) => left(a) - left(b) || a.app.memoryMiB - b.app.memoryMiB);
  return best === undefined || missingMiB <= 0 ? [] : [best, ...victimsAmong(rest, left(best))];
}
