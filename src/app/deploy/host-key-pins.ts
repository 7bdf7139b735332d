import { AppError } from '../../errors/app-error.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { PinnedKeys, PinnedMachine } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { fingerprintOf } from '../../util/host-key.ts';
import type { OnProgress } from '../../util/progress.ts';
import { systemWords } from '../../util/system-words.ts';
import type { writeLock } from '../artifacts/artifact-lock.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { lookForLock } from '../files/lock-file.ts';
import type { Fleet } from '../fleet/fleet.ts';

export interface PinContext {
  readonly fleet: Fleet;
  readonly onProgress: OnProgress;
  readonly writeLock: typeof writeLock;
}

const NONE: PinnedKeys = { nodes: [], jumps: {} };

/** Keeps the host keys in the lock in step with a deployment. */
export class HostKeyPins {
  readonly #loaded: LoadedCluster;
  readonly #context: PinContext;
  readonly #accepted = new Map<string, string>();
  readonly #acceptedJumps = new Map<string, string>();

  /** Undefined for a cluster that leaves all host keys to ssh. */
  static of(loaded: LoadedCluster, context: PinContext): HostKeyPins | undefined {
    const targets = [...context.fleet.values()].map(({ target }) => target);
    const hasKeys = targets.some(
      (target) => (target.hostKey ?? target.jumpHostKeys ?? target.acceptsKeys) !== undefined,
    );
    return hasKeys || loaded.cluster.pinnedKeys !== undefined ? new HostKeyPins(loaded, context) : undefined;
  }

  private constructor(loaded: LoadedCluster, context: PinContext) {
    this.#loaded = loaded;
    this.#context = context;
  }

  /** Shows the keys that the look has accepted. Throws `refused` if one of them is that of a node of the cluster. */
  review({ cluster }: Snapshot): void {
    const { fleet, onProgress } = this.#context;
    const ofMembers: string[] = [];
    for (const [name, host] of fleet) {
      if (host.target.acceptsKeys === undefined || host.endAccepting === undefined) continue;
      const { own, jumps } = host.endAccepting();
      for (const [jump, key] of Object.entries(jumps)) this.#acceptedJumps.set(jump, key);
      if (own === undefined) continue;
      this.#accepted.set(name, own);
      const isMember = cluster.state === 'known' && Object.hasOwn(cluster.value.nodes, name);
      if (isMember && host.target.acceptsKeys !== 'changed') ofMembers.push(`${name} shows ${own}`);
    }
    if (ofMembers.length > 0)
      throw new AppError('refused', '--accept-host-keys is only for machines that are not nodes yet', {
        changed: 'nothing',
        details: ofMembers,
        hint: 'restore the lock with their keys. Or check each key, and set it as ssh.hostKey of its node. For a machine that was installed again, add --allow reinstalled=NODE',
      });
    for (const [jump, key] of this.#acceptedJumps)
      onProgress(`new host key of the jump host ${jump}: ${fingerprintOf(key)}`);
    for (const [name, key] of this.#accepted) onProgress(`new host key of ${name}: ${fingerprintOf(key)}`);
  }

  /** Machines that leave keep their keys, because an interrupted run needs them again. Throws if new keys get lost. */
  async beforeRun(): Promise<void> {
    const current = this.#current();
    const leaving = (this.#loaded.cluster.pinnedKeys?.nodes ?? []).filter(
      (old) => !current.some(({ name, address }) => name === old.name && address === old.address),
    );
    const why = await this.#write([...current, ...leaving]);
    if (why === undefined || this.#accepted.size + this.#acceptedJumps.size === 0) return;
    throw new AppError('local-file', `the new host keys cannot be pinned: ${why}; no machine was changed`, {
      hint: 'use a cluster file in a writable folder, or set ssh.hostKey for each node',
    });
  }

  /** Call it when the cluster has only the nodes of the file. */
  async afterRun(): Promise<void> {
    const why = await this.#write(this.#current());
    if (why !== undefined) this.#context.onProgress(`the host keys in the lock were not updated: ${why}`);
  }

  /** Drops the keys of these machines, and with the last one those of the jump hosts. */
  async afterReset(cleared: readonly string[]): Promise<void> {
    const { nodes, pinnedKeys = NONE } = this.#loaded.cluster;
    const addresses = nodes.flatMap(({ name, address }) => (cleared.includes(name) ? address.openFor(name) : []));
    const left = pinnedKeys.nodes.filter(({ address }) => !addresses.includes(address));
    if (left.length === pinnedKeys.nodes.length) return;
    const why = await this.#write(left, left.length === 0 ? {} : pinnedKeys.jumps);
    if (why !== undefined) this.#context.onProgress(`the host keys in the lock were not updated: ${why}`);
  }

  #currentJumps(): PinnedKeys['jumps'] {
    const { pinnedKeys, ssh } = this.#loaded.cluster;
    return { ...pinnedKeys?.jumps, ...Object.fromEntries(this.#acceptedJumps), ...ssh.jumpHostKeys };
  }

  #current(): readonly PinnedMachine[] {
    const { nodes, sshOf } = this.#loaded.cluster;
    return nodes.flatMap(({ name, address }) => {
      const machine = {
        name,
        address: address.openFor(name),
        host: sshOf.get(name)?.host,
        port: sshOf.get(name)?.port,
      };
      const key = this.#context.fleet.get(toHostId(name))?.target.hostKey ?? this.#accepted.get(name);
      // A node that was named as reinstalled, and did not answer, keeps its old key.
      if (key === undefined) return this.#loaded.cluster.pinnedKeys?.nodes.filter((old) => old.name === name) ?? [];
      return [{ ...machine, key }];
    });
  }

  /** Returns why it could not. */
  async #write(nodes: readonly PinnedMachine[], jumps = this.#currentJumps()): Promise<string | undefined> {
    const { pinnedKeys } = this.#loaded.cluster;
    const isEmpty = nodes.length + Object.keys(jumps).length === 0;
    if (isEmpty && pinnedKeys === undefined) return undefined;
    const file = await lookForLock(this.#loaded.path);
    if (file?.lock === undefined) return 'no lock could be written next to the cluster file';
    const { hostKeys = NONE, ...rest } = file.lock;
    if (canonicalJson(hostKeys) === canonicalJson({ nodes, jumps })) return undefined;
    try {
      await this.#context.writeLock(file.path, isEmpty ? rest : { ...rest, hostKeys: { nodes, jumps } });
    } catch (cause) {
      if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
      return `${file.path} cannot be written (${systemWords(cause)})`;
    }
    this.#context.onProgress(`updated the host keys in ${file.path}`);
    return undefined;
  }
}
