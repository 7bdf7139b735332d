import { shellFile } from '../../shell/shell-file.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { CLUSTER_CA } from '../kubernetes-paths.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';
import { PACKET_FILTER, whyUnread } from '../preflight/packet-filter.ts';

/** Those that explain a failure most often come first. */
const KINDS = ['firewall chain', 'mount', 'link', 'kernel', 'kernel setting', 'file', 'service', 'package'];

/** What a machine has. The keys are words for people, such as `file /etc/hosts`. */
export interface Inventory {
  /** The value of a file is a checksum. */
  readonly values: ReadonlyMap<string, string>;
  /** Seconds since each change after the join. */
  readonly changes: ReadonlyMap<string, number>;
  /** Why some firewall chains may be missing. */
  readonly whyChainsUnread?: string | undefined;
}

export const INVENTORY_SCRIPT = shellFile('facts/surroundings/inventory.sh', {
  values: { CLUSTER_CA },
  shell: { PACKET_FILTER },
});

export const rankOfItem = (item: string): number => KINDS.findIndex((kind) => item.startsWith(`${kind} `));

/** Undefined if the answer is incomplete. */
export function parseInventory(answer: string): Inventory | undefined {
  const lines = linesOf(answer);
  if (lines.at(-1) !== 'inventory|complete') return undefined;
  const [values, changes] = [new Map<string, string>(), new Map<string, number>()];
  for (const [first = '', second = '', third = '', fourth = ''] of lines.map((line) => fieldsOf(line, 4))) {
    if (KINDS.includes(first)) values.set(`${first} ${plainLine(second)}`, plainLine(third));
    if (first === 'changed' && KINDS.includes(third))
      changes.set(`${third} ${plainLine(fourth)}`, Math.max(0, Number(second) || 0));
  }
  const unread = lines.flatMap((line) => /^unread\|(.*)/.exec(line)?.[1] ?? []);
  return { values, changes, whyChainsUnread: whyUnread(unread) };
}
