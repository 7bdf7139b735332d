import { execFileSync } from 'node:child_process';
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
function rowsAt(path: string, { pods }: PodState): readonly string[] {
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
  return selected.map(({ name, app }) => `${app.namespace}|${name}|apps/v1|ReplicaSet|${app.name}\n`).toSorted();
}

/**
 * The answer of `samplesScript`. Its awk programs decide which pods get a dry run. So the real awk runs them on the
 * lists of the model, because a copy of that choice would hide its faults.
 */
export function samplesOfPods(script: string, state: PodState): string {
  const lists = [...script.matchAll(/ (samples\d+) '\.metadata[^']*' '?([^'\s]+)/g)];
  const programs = [...script.matchAll(/awk '-F\|' '([^']*)' "\$d\/(samples\d+)"/g)];
  if (lists.length === 0 || lists.length !== programs.length) throw new Error('the script for samples has a new form');
  const answers = lists.map(([, name, path = '']) => {
    const [input, program = ''] = [rowsAt(path, state).join(''), programs.find((each) => each[2] === name)?.[1]];
    return input === '' ? '' : execFileSync('awk', ['-F|', program], { input, encoding: 'utf8' });
  });
  return answers.join('');
}

interface SentPod {
  readonly spec: {
    readonly containers?: readonly { readonly securityContext?: { readonly privileged?: boolean } }[];
    readonly securityContext?: { readonly sysctls?: readonly { readonly name: string }[] };
  };
}

const failure = (status: number, message: string | undefined): Reply | undefined =>
  message === undefined ? undefined : { status, body: { message } };

/** Reads a ReplicaSet, or rejects a dry run. Undefined for every other request. */
export function replyOfPods({ method, path, body }: Request, state: PodState): Reply | undefined {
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
