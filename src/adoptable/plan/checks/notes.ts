import type { Finding } from '../../../rules/finding.ts';
import { nameRanges } from '../../../util/name-ranges.ts';

const CHANGE_IT = 'change it with the tool that made the cluster, then run the command again';

/** The reasons against an adoption, by their codes. */
const REASONS = {
  'adopt-nodes': [
    'the nodes of the file are not those of the cluster',
    'apply would remove these nodes, or let them join again',
    'list every node with its name, role and address, or declare workers in spec.otherWorkers',
  ],
  'adopt-version': [
    'the cluster does not run one supported version',
    'kubewright installs the binaries of the version that runs',
    'upgrade the cluster with the tool that made it',
  ],
  'adopt-health': [
    'the cluster is not healthy',
    'the conversion restarts its components, one after another',
    'repair it first. kubewright audit shows common causes',
  ],
  'adopt-machine': [
    'kubewright cannot prepare the machine',
    'every node gets packages, a proxy and a line in /etc/hosts',
    'correct it on the machine',
  ],
  'adopt-etcd': [
    'etcd has a layout that kubewright cannot convert',
    'backups, upgrades and recovery need one member on each control plane',
    CHANGE_IT,
  ],
  'adopt-keys': [
    'the CAs and keys are not where kubeadm keeps them',
    'joins, renewals and backups need the same files on every control plane',
    'copy them from another control plane',
  ],
  'adopt-setting': [
    'a setting of the cluster has no place in the cluster file',
    'the next apply or upgrade would drop it',
    CHANGE_IT,
  ],
  'adopt-encryption': [
    'Secrets are encrypted in a way that kubewright cannot keep',
    'new control planes and backups need the key, or Secrets cannot be read',
    'encrypt only Secrets, with one key of the provider secretbox whose name starts with "key". The page "Encrypting Confidential Data at Rest" of Kubernetes shows how to change keys',
  ],
  'adopt-runtime': [
    'the container runtime is not one that kubewright can keep',
    'a change of the runtime restarts all pods, and an adoption restarts none',
    CHANGE_IT,
  ],
  'adopt-file': [
    'the cluster file asks for more than the cluster has',
    'an adoption changes only the layout, so that it can be undone',
    'remove it from the file',
  ],
  'adopt-network': [
    'the network has a layout that kubewright cannot keep',
    'nodes that join later would not fit the others',
    CHANGE_IT,
  ],
} as const satisfies Readonly<Record<string, readonly [title: string, why: string, fix: string]>>;

const LISTS = {
  'adopt-converts': [
    'adopt converts this',
    'kubewright keeps only its own layout',
    'nothing. adopt --undo rolls back, unless etcd moves from other machines',
  ],
  'adopt-keeps': [
    'this stays as it is, and stays yours',
    'kubewright neither changes nor upgrades it',
    'keep it up to date yourself',
  ],
} as const;

/** A place in the cluster file. With `node`, the path starts at the entry of that node. */
export interface FileSetting {
  readonly node?: string;
  readonly path: readonly string[];
  /** Undefined removes the key. */
  readonly value: unknown;
}

/** A pool of the cluster file that has nodes. */
export interface GivenPool {
  readonly name: string;
  readonly members: readonly string[];
  readonly written: unknown;
}

/**
 * Collects what the check finds: settings for the cluster file, reasons against the adoption,
 * and what changes or stays.
 */
export class Notes {
  readonly settings: FileSetting[] = [];
  pools: readonly GivenPool[] = [];
  readonly #reasons: Finding[] = [];
  readonly #lists = { 'adopt-converts': new Map<string, Set<string>>(), 'adopt-keeps': new Map<string, Set<string>>() };

  set(path: readonly string[], value: unknown, node?: string): void {
    const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0;
    this.settings.push({ path, value: isEmpty ? undefined : value, ...(node !== undefined && { node }) });
  }

  reject(
    code: keyof typeof REASONS,
    seen: string,
    { node, why, fix }: { readonly node?: string; readonly why?: string; readonly fix?: string } = {},
  ): void {
    const [title, usualWhy, usualFix] = REASONS[code];
    this.#reasons.push({
      code,
      severity: 'error',
      ...(node !== undefined && { node }),
      title,
      evidence: [seen],
      why: why ?? usualWhy,
      fix: fix ?? usualFix,
    });
  }

  /** Whether a reason of this node starts with these words. */
  hasRejected(start: string, node: string): boolean {
    return this.#reasons.some((reason) => reason.node === node && reason.evidence[0]?.startsWith(start) === true);
  }

  converts(line: string, node?: string): void {
    this.#list('adopt-converts', line, node);
  }

  keeps(line: string, node?: string): void {
    this.#list('adopt-keeps', line, node);
  }

  findings(): readonly Finding[] {
    const lists = (['adopt-converts', 'adopt-keeps'] as const).flatMap((code): readonly Finding[] => {
      const [title, why, fix] = LISTS[code];
      const evidence = [...this.#lists[code]].map(([line, nodes]) =>
        nodes.size === 0 ? line : `${nameRanges([...nodes])}: ${line}`,
      );
      return evidence.length === 0 ? [] : [{ code, severity: 'notice', title, evidence, why, fix }];
    });
    return [...this.#reasons, ...lists];
  }

  #list(code: keyof typeof LISTS, line: string, node: string | undefined): void {
    const nodes = this.#lists[code].get(line) ?? new Set<string>();
    this.#lists[code].set(line, node === undefined ? nodes : nodes.add(node));
  }
}
