import { ListReader } from '../facts/api/api-lists.ts';
import { listsScript } from '../facts/api/lists-script.ts';
import { encodeLists } from '../facts/api/testing/encode-lists.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../facts/workloads/parse-workloads.ts';
import type { WorkloadFacts } from '../facts/workloads/workload-facts.ts';

/** Objects as the API lists them. */
export type ListedWorkloads = Readonly<Partial<Record<keyof typeof WORKLOAD_LISTS, readonly object[]>>>;

export const encodePodSecurity = (output: string | undefined): string =>
  JSON.stringify({
    namespaces: Buffer.from(output ?? '').toString('base64'),
    'namespaces.exit': output === undefined ? 1 : 0,
  });

export const WORKLOADS_SCRIPT = listsScript(WORKLOAD_LISTS);

/** The answer of that script for these objects. */
export const encodeWorkloads = (lists: ListedWorkloads): string => encodeLists(WORKLOAD_LISTS, lists);

export const parseWorkloads = (answer: string): WorkloadFacts =>
  workloadsOf(new ListReader(WORKLOAD_LISTS).take(answer).whole());
