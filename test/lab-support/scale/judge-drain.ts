// A program that reads a cluster over SSH and judges a drain, as a command does. It runs alone, so that its memory is
// its own. Its argument is a `DrainQuestion`, and it prints a `JudgedDrain`.
import { readLists } from '../../../src/app/look/read-lists.ts';
import { judgeMaintenance } from '../../../src/facts/workloads/judge-maintenance.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../../../src/facts/workloads/parse-workloads.ts';
import type { HostTarget } from '../../../src/hosts/host.ts';
import { openSshHosts } from '../../../src/hosts/open-ssh-hosts.ts';
import { DEFAULT_DRAIN } from '../../../src/model/rollout.ts';
import type { HostLayout } from '../../../src/shell/remote-paths.ts';
import { movedHost } from '../../artifacts/moved-script.ts';

export interface DrainQuestion {
  readonly target: HostTarget;
  readonly layout: HostLayout;
  /** The directory that stands for the control plane. */
  readonly root: string;
  /** They are drained together. */
  readonly nodes: readonly string[];
}

export interface JudgedDrain {
  readonly seconds: number;
  readonly peakBytes: number;
  readonly receivedBytes: number;
  readonly nodes: number;
  readonly pods: number;
  readonly moves: number;
  readonly concerns: readonly string[];
}

const { target, layout, root, nodes } = JSON.parse(process.argv[2]!) as DrainQuestion;
const { signal } = new AbortController();
const start = performance.now();
await using opened = openSshHosts([target], { signal, layout });
const host = opened.hosts.get(target.name)!;
const facts = workloadsOf(await readLists(movedHost(root, host), WORKLOAD_LISTS, signal));
const drains = nodes.map((node) => ({ node, drain: { how: 'evicts', together: 'batch', canWait: true } as const }));
const verdicts = judgeMaintenance({ nodes: drains, arrivals: [], policy: DEFAULT_DRAIN }, facts);
const judged: JudgedDrain = {
  seconds: (performance.now() - start) / 1000,
  peakBytes: process.resourceUsage().maxRSS * 1024,
  receivedBytes: host.traffic().bytesReceived,
  nodes: facts.nodes.length,
  pods: facts.pods.length,
  moves: verdicts.flatMap(({ moves }) => moves).length,
  concerns: verdicts.flatMap(({ concerns }) => concerns.map(({ object, why }) => `${object}: ${why}`)),
};
console.log(JSON.stringify(judged));
