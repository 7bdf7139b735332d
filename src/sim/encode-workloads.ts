import { listedOf, listReplies } from '../facts/api/testing/list-replies.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../facts/workloads/parse-workloads.ts';
import type { WorkloadFacts } from '../facts/workloads/workload-facts.ts';
import type { Host } from '../hosts/host.ts';

/** Objects as the API lists them. */
export type ListedWorkloads = Readonly<Partial<Record<keyof typeof WORKLOAD_LISTS, readonly object[]>>>;

export const encodePodSecurity = (output: string | undefined): string =>
  JSON.stringify({
    namespaces: Buffer.from(output ?? '').toString('base64'),
    'namespaces.exit': output === undefined ? 1 : 0,
  });

/** The facts that a drain gets of these objects. */
export const workloadsIn = (lists: ListedWorkloads): WorkloadFacts => workloadsOf(listedOf(WORKLOAD_LISTS, lists));

/** The host with an API server that has only these objects. Other questions need their sections from `read`. */
export const withWorkloads = (host: Host, lists: ListedWorkloads): Host => ({
  ...host,
  api: async (call, { topic }) =>
    topic?.id === 'lists' ? listReplies(WORKLOAD_LISTS, lists)(call) : { status: 200, text: '{"items":[]}' },
});
