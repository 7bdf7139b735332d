import { readyOf, withoutPods, type App, type Pod, type PodState, type Token } from './pod-state.ts';

/** What admission reads in a new pod. */
export type NewPod = Pick<App, 'namespace' | 'isPrivileged' | 'sysctl'>;

export const webhookName = ({ name }: App): string => `${name}.example.com`;

export const violatesPodSecurity = ({ baseline }: PodState, { namespace, isPrivileged, sysctl }: NewPod): boolean =>
  baseline.includes(namespace) && (isPrivileged === true || sysctl !== undefined);

/** The apps whose webhooks must admit the pods of this namespace. */
export const webhooksFor = ({ apps }: PodState, namespace: string): readonly App[] =>
  apps.filter(({ webhook }) => webhook !== undefined && !['kube-system', ...webhook.exempts].includes(namespace));

/** Why the API server rejects a new pod, in its words. Pod Security comes before the validating webhooks. */
export function whyNotCreated(state: PodState, pod: NewPod): string | undefined {
  if (violatesPodSecurity(state, pod)) return 'violates PodSecurity "baseline:latest"';
  const silent = webhooksFor(state, pod.namespace).find((backend) => readyOf(state, backend) === 0);
  return silent && `failed calling webhook "${webhookName(silent)}"`;
}

/** How many ready pods the budget of an app lets go. */
export const disruptionsAllowed = (state: PodState, app: App): number =>
  Math.max(0, readyOf(state, app) - (app.minAvailable ?? 0));

/** As `EvictionREST.Create` of Kubernetes 1.36. */
export function whyNotEvicted(state: PodState, { app, hasStarted, isReady }: Pod): string | undefined {
  const { minAvailable } = app;
  if (minAvailable === undefined || !hasStarted) return undefined;
  const isSpare = !isReady && minAvailable > 0 && readyOf(state, app) >= minAvailable;
  return isSpare || disruptionsAllowed(state, app) > 0
    ? undefined
    : "Cannot evict pod as it would violate the pod's disruption budget.";
}

/** Evicts those of the pods that their budgets let go. As in `kubectl drain`, no replacement is ready in between. */
export const evicting = (state: PodState, pods: readonly Pod[]): PodState =>
  pods.reduce((now, pod) => (whyNotEvicted(now, pod) === undefined ? withoutPods(now, [pod]) : now), state);

/** The flags of an API server about tokens. The first issuer signs. */
export interface TokenFlags {
  readonly issuers: readonly string[];
  /** Empty without the flag. The issuers are then the audiences. */
  readonly audiences: readonly string[];
}

const audiencesOf = ({ issuers, audiences }: TokenFlags): readonly string[] =>
  audiences.length > 0 ? audiences : issuers;

export const tokenFrom = (server: TokenFlags): Token => ({
  issuer: server.issuers[0] ?? '',
  audiences: audiencesOf(server),
});

export const accepts = (server: TokenFlags, { issuer, audiences }: Token): boolean =>
  server.issuers.includes(issuer) && audiences.some((each) => audiencesOf(server).includes(each));
