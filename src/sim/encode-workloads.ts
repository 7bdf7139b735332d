import { listedOf, listReplies, replyWith } from '../facts/api/testing/list-replies.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../facts/workloads/parse-workloads.ts';
import type { WorkloadFacts } from '../facts/workloads/workload-facts.ts';
import type { Host } from '../hosts/host.ts';
import type { ApiCall, ApiReply } from '../shell/api-call.ts';

/** Objects as the API lists them. */
export type ListedWorkloads = Readonly<Partial<Record<keyof typeof WORKLOAD_LISTS, readonly object[]>>>;

/** By namespace: the reply to the dry run of a Pod Security level, and the pods. */
export type LevelTrials = Readonly<Record<string, Omit<ApiReply, 'text'> & { readonly pods?: readonly object[] }>>;

export const levelReplies =
  (trials: LevelTrials) =>
  ({ path, dryRun }: ApiCall): ApiReply => {
    const trial = trials[/namespaces\/([^/?]+)/.exec(path)?.[1] ?? ''];
    if (trial === undefined) return replyWith({ items: Object.keys(trials).map((name) => ({ metadata: { name } })) });
    return dryRun === undefined ? replyWith({ items: trial.pods ?? [] }) : { ...trial, text: '' };
  };

/** The facts that a drain gets of these objects. */
export const workloadsIn = (lists: ListedWorkloads): WorkloadFacts => workloadsOf(listedOf(WORKLOAD_LISTS, lists));

/** The host with an API server that has only these objects. Other questions need their sections from `read`. */
export const withWorkloads = (host: Host, lists: ListedWorkloads): Host => ({
  ...host,
  api: async (call, { topic }) =>
    topic?.id === 'lists' ? listReplies(WORKLOAD_LISTS, lists)(call) : { status: 200, text: '{"items":[]}' },
});
