import type { FakeVerbs } from '../../src/app/testing/fake-verbs.ts';

const WORKERS = 997;
const FIRST = /\bw-1\b/g;

/** Repeats each entry about `w-1` for the other workers. */
export function withWorkers<T extends object>(entries: readonly T[]): readonly T[] {
  return entries.flatMap((entry) => {
    const { name, node, id, step } = entry as Readonly<Record<string, unknown>>;
    if (![name, node, id, step].some((owner) => /^w-1(\/|$)/.test(String(owner)))) return [entry];
    const text = JSON.stringify(entry);
    return Array.from({ length: WORKERS }, (_, index) => JSON.parse(text.replaceAll(FIRST, `w-${index + 1}`)) as T);
  });
}

/**
 * The answers of a cluster with 1,000 nodes, made from those of one with a single worker.
 * Simulating all machines takes much longer, and shows no more of the page.
 */
export function withManyWorkers(verbs: FakeVerbs, notReady: readonly string[]): FakeVerbs {
  return {
    ...verbs,
    status: async () => ({
      clusterStatus: async (request) => {
        const status = await (await verbs.status!()).clusterStatus!(request);
        return {
          ...status,
          nodes: withWorkers(status.nodes).map((node) => ({ ...node, ready: !notReady.includes(node.name) })),
        };
      },
    }),
    certs: async () => {
      const certs = await verbs.certs!();
      return {
        ...certs,
        listCertificates: (request) =>
          certs.listCertificates!(request).then((list) => ({ ...list, certificates: withWorkers(list.certificates) })),
      };
    },
    estimate: async () => {
      const { withEstimate } = await verbs.estimate!();
      return {
        withEstimate: (planned) =>
          withEstimate!({ ...planned, json: { ...planned.json, steps: withWorkers(planned.json.steps) } }),
      };
    },
  };
}
