import type { AddedNode, FileEdit } from '../../app/files/file-edit.ts';
import { applyEdited, type ApplyFlags } from './apply.ts';
import type { CliContext } from '../context.ts';
import type { Placed } from '../flags/parse-placed.ts';
import { say } from '../terminal.ts';

export type NodeFlags = Omit<ApplyFlags, 'check' | 'dead' | 'plan' | 'until'>;

export interface RemoveFlags extends NodeFlags {
  readonly dead?: boolean;
}

export interface AddFlags extends NodeFlags {
  readonly role?: 'control-plane' | 'worker';
  readonly pool?: string;
  readonly label?: readonly string[];
  readonly taint?: readonly string[];
}

export async function add(
  this: CliContext,
  { role, pool, label, taint, ...flags }: AddFlags,
  ...nodes: readonly Placed[]
): Promise<void> {
  const settings: Omit<AddedNode, keyof Placed> = {
    ...(pool !== undefined && { pool }),
    ...(role !== undefined ? { role } : pool === undefined && { role: 'worker' as const }),
    ...(label !== undefined && { labels: Object.fromEntries(label.map(splitLabel)) }),
    ...(taint !== undefined && { taints: taint }),
  };
  await applyEdited(this, flags, {
    edits: nodes.map((node) => ({ edit: 'add', node: { ...node, ...settings } })),
    changed: new Set(nodes.map(({ name }) => name)),
  });
}

/** `node remove`. Naming a node here permits its removal. */
export async function remove(
  this: CliContext,
  { allow = [], dead, ...flags }: RemoveFlags,
  ...names: readonly string[]
): Promise<void> {
  const consents = names.map((node) => ({ code: 'remove', node }));
  await applyEdited(
    this,
    { ...flags, allow: [...allow, ...consents], ...(dead === true && { dead: names }) },
    { edits: [...new Set(names)].map((name) => ({ edit: 'remove', name })) },
  );
}

/** `node move`. Naming a node here permits it to leave and join again. */
export async function move(
  this: CliContext,
  { allow = [], ...flags }: NodeFlags,
  ...nodes: readonly Placed[]
): Promise<void> {
  const consents = nodes.map(({ name }) => ({ code: 'rejoin', node: name }));
  await applyEdited(
    this,
    { ...flags, allow: [...allow, ...consents] },
    {
      edits: nodes.flatMap((node) => [
        { edit: 'set', name: node.name, field: 'address', value: node.address } as const,
        ...ipv6Edits(node.name, node),
      ]),
    },
  );
}

function ipv6Edits(name: string, { ipv6Address }: Placed): readonly FileEdit[] {
  return ipv6Address === undefined ? [] : [{ edit: 'set', name, field: 'ipv6Address', value: ipv6Address }];
}

export interface ReplaceFlags extends RemoveFlags {
  readonly with?: Placed;
}

/** `node replace`. Naming a node here permits the removal of its old machine. */
export async function replace(
  this: CliContext,
  { allow = [], dead, with: successor, ...flags }: ReplaceFlags,
  name: string,
): Promise<void> {
  const consents = ['remove', 'rejoin', 'reinstalled'].map((code) => ({ code, node: name }));
  if (successor === undefined)
    say(this.terminal, `without --with, kubewright replaces ${name} only if its machine was reinstalled`);
  const isRenamed = successor !== undefined && successor.name !== name;
  if (dead === true && !isRenamed)
    say(
      this.terminal,
      `--dead has no effect if the name stays: kubewright asks the cluster whether the old machine of ${name} is dead`,
    );
  await applyEdited(
    this,
    { ...flags, allow: [...allow, ...consents], ...(dead === true && isRenamed && { dead: [name] }) },
    { edits: successionOf(name, successor) },
  );
}

/**
 * Replaces the old machine in the file with the new one.
 * All settings of the node stay, except `ssh.host` and `ssh.hostKey` of the old machine.
 */
function successionOf(name: string, successor: Placed | undefined): readonly FileEdit[] {
  // This edit changes nothing, but it fails if the file does not have the node.
  if (successor === undefined) return [{ edit: 'set', name, field: 'name', value: name }];
  const address: FileEdit = { edit: 'set', name, field: 'address', value: successor.address, isOtherMachine: true };
  const addresses = [address, ...ipv6Edits(name, successor)];
  return successor.name === name
    ? addresses
    : [...addresses, { edit: 'set', name, field: 'name', value: successor.name }];
}

function splitLabel(input: string): readonly [string, string] {
  const [key = '', ...value] = input.split('=');
  return [key, value.join('=')];
}
