import { writeFileSync } from 'node:fs';
import { pollUntil } from '../../src/util/poll.ts';
import { askEach, readLines } from './on-machine.ts';
import { kubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { PROBE_NAMESPACE, PROBE_PORT } from './probe-pods.ts';
import type { Machine } from './test-lab.ts';

/** Connections from the pod on one node to the pod on another, as `cp-1 > w-1`, sorted. */
export type Reach = readonly string[];

/** Maximum time until a policy takes effect on every node. */
export const EFFECT_DEADLINE_MS = 30_000;
const ANSWER = '"responses":["echo-';

/** All connections between different nodes. With `from`, only those from these nodes. */
export function everyWay(machines: readonly Machine[], from: readonly Machine[] = machines): Reach {
  return from
    .flatMap(({ name }) => machines.filter((other) => other.name !== name).map((other) => `${name} > ${other.name}`))
    .toSorted();
}

/**
 * Lets the pod of each node connect to the pods of all other nodes.
 * A node may always reach its own pod, which gets the question that way.
 */
async function podReach(machines: readonly Machine[], pods: ReadonlyMap<string, string>): Promise<Reach> {
  const answers = await askEach(machines, ({ name: from }) => {
    const dials = machines
      .filter(({ name }) => name !== from)
      .map(({ name: to }) => {
        const question =
          `http://${pods.get(from)}:${PROBE_PORT}/dial?host=${pods.get(to)}&` + `port=${PROBE_PORT}&request=hostname`;
        return (
          `{ curl -sS --noproxy '*' --max-time 8 '${question}' | grep -qF '${ANSWER}' && ` +
          `echo '${from} > ${to}'; } &`
        );
      });
    return readLines(
      machines.find(({ name }) => name === from)!,
      [...dials, 'wait'].join('\n'),
    );
  });
  return [...answers.values()].flat().toSorted();
}

/** Waits until exactly these connections work. Returns the milliseconds that it took. */
export async function untilOpen(
  expected: Reach,
  { machines, pods }: { readonly machines: readonly Machine[]; readonly pods: ReadonlyMap<string, string> },
): Promise<number> {
  const start = performance.now();
  let seen: Reach = [];
  await pollUntil(
    async () => {
      seen = await podReach(machines, pods);
      return seen.join() === expected.join() ? true : undefined;
    },
    {
      what: `${expected.length} ways between pods to be open`,
      deadlineMs: EFFECT_DEADLINE_MS,
      why: () => [
        `open: ${seen.filter((way) => !expected.includes(way)).join(', ')}`,
        `closed: ${expected.filter((way) => !seen.includes(way)).join(', ')}`,
      ],
    },
  );
  return performance.now() - start;
}

/** Applies a NetworkPolicy to the probe's pods. */
export async function applyPolicy(operator: OperatorKubectl, name: string, spec: object): Promise<void> {
  const file = `${operator.kubeconfig}.${name}.json`;
  writeFileSync(
    file,
    JSON.stringify({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name, namespace: PROBE_NAMESPACE },
      spec,
    }),
  );
  await kubectl(operator, 'apply', '--filename', file);
}
