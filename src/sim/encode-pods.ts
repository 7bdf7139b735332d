import type { NodeFact } from '../facts/cluster-facts.ts';
import { toHostId } from '../plan/plan.ts';
import type { Reply, Request } from './encode-answers.ts';
import type { ListedWorkloads } from './encode-workloads.ts';
import {
  budgetJson,
  HOSTNAME,
  namespaceJson,
  podJson,
  replicaSetJson,
  serviceJson,
  STATIC_PRIORITY,
  webhookJson,
} from './pods/api-objects.ts';
import { whyNotCreated, whyNotEvicted } from './pods/api-server.ts';
import type { PodState } from './pods/pod-state.ts';
import { capacityMiB, podNodeOf, staticPodsOn } from './sim-pods.ts';
import type { SimWorld } from './sim-world.ts';

function nodeJson(world: SimWorld, node: NodeFact): object {
  const [{ name, labels, annotations }, { isReady, isCordoned, allocatableMiB }] = [node, podNodeOf(world, node)];
  const machine = world.machines.get(toHostId(name));
  const capacity = { cpu: String(machine?.facts.platform.cpus ?? 0), memory: `${capacityMiB(machine)}Mi`, pods: '110' };
  const taints = [
    ...node.taints,
    ...(isReady ? [] : [{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }]),
  ];
  return {
    metadata: { name, labels: { [HOSTNAME]: name, ...labels }, annotations },
    spec: { taints, unschedulable: isCordoned },
    status: { capacity, allocatable: { ...capacity, memory: `${Math.floor(allocatableMiB * 1024)}Ki` } },
  };
}

function mirrorPods(world: SimWorld, { name }: NodeFact): readonly object[] {
  return staticPodsOn(world.machines.get(toHostId(name))).map(([program, memoryMiB]) => ({
    metadata: {
      name: `${program}-${name}`,
      namespace: 'kube-system',
      annotations: { 'kubernetes.io/config.mirror': '' },
    },
    spec: {
      nodeName: name,
      priority: STATIC_PRIORITY,
      containers: [{ resources: { requests: { memory: `${memoryMiB}Mi` } } }],
    },
    status: { phase: 'Running', qosClass: 'Burstable' },
  }));
}

/** The objects that the API lists. */
export function listsOfPods(world: SimWorld, state: PodState): ListedWorkloads {
  const nodes = Object.values(world.cluster?.nodes ?? {});
  const backends = state.apps.filter(({ webhook }) => webhook !== undefined);
  const namespaces = new Set(['kube-system', ...state.apps.map(({ namespace }) => namespace)]);
  return {
    nodes: nodes.map((node) => nodeJson(world, node)),
    pods: [...nodes.flatMap((node) => mirrorPods(world, node)), ...state.pods.map(podJson)],
    budgets: state.apps.flatMap((app) => (app.minAvailable === undefined ? [] : budgetJson(state, app))),
    namespaces: [...namespaces].map((name) => namespaceJson(state, name)),
    services: backends.map(serviceJson),
    validating: backends.map((app) => webhookJson(app)),
  };
}

/** Whether these values fit a selector such as `a=b,c!=d`. It ignores terms about other keys. */
function fits(selector: string | null, values: Readonly<Record<string, string>>): boolean {
  const terms = [...(selector ?? '').matchAll(/([\w.]+)(!?)=([^,]*)/g)];
  return terms.every(([, key = '', not, value]) => !(key in values) || (values[key] === value) === (not === ''));
}

/** The API server lists pods by namespace and name. The model has no other objects to sample. */
function samplesAt(path: string, { pods }: PodState): readonly object[] {
  const { pathname, searchParams } = new URL(path, 'https://kubernetes');
  const selected = pods.filter(
    ({ app, node = '', hasStarted }) =>
      pathname === '/api/v1/pods' &&
      fits(searchParams.get('labelSelector'), { app: app.name }) &&
      fits(searchParams.get('fieldSelector'), {
        'spec.nodeName': node,
        'status.phase': hasStarted ? 'Running' : 'Pending',
      }),
  );
  const keyOf = ({ app, name }: (typeof pods)[number]): string => `${app.namespace}|${name}|`;
  return selected
    .toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
    .map(({ name, app }) => {
      const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: app.name, controller: true }];
      return { metadata: { namespace: app.namespace, name, ownerReferences } };
    });
}

interface SentPod {
  readonly spec: {
    readonly containers?: readonly { readonly securityContext?: { readonly privileged?: boolean } }[];
    readonly securityContext?: { readonly sysctls?: readonly { readonly name: string }[] };
  };
}

const failure = (status: number, message: string | undefined): Reply | undefined =>
  message === undefined ? undefined : { status, body: { message } };

/** Lists pods, reads a ReplicaSet, or rejects a dry run. Undefined for every other request. */
export const replyOfPods = (request: Request, state: PodState): Reply | undefined =>
  request.path.startsWith('/api/v1/pods?')
    ? { status: 200, body: { items: samplesAt(request.path, state) } }
    : replyOfOne(request, state);

function replyOfOne({ method, path, body }: Request, state: PodState): Reply | undefined {
  const [, namespace = '', resource, name, part] = /\/namespaces\/([^/]+)\/(\w+)\/?([^/?]*)\/?(\w*)/.exec(path) ?? [];
  if (method === 'GET' && resource === 'replicasets') {
    const app = state.apps.find((each) => each.namespace === namespace && each.name === name);
    return app && { status: 200, body: replicaSetJson(state, app) };
  }
  if (method !== 'POST' || resource !== 'pods') return undefined;
  if (part === 'eviction') {
    const pod = state.pods.find((each) => each.name === name);
    return failure(429, pod && whyNotEvicted(state, pod));
  }
  const { containers = [], securityContext } = (body as SentPod).spec;
  const isPrivileged = containers.some((each) => each.securityContext?.privileged === true);
  const sysctl = securityContext?.sysctls?.[0]?.name;
  return failure(403, whyNotCreated(state, { namespace, isPrivileged, ...(sysctl !== undefined && { sysctl }) }));
}
