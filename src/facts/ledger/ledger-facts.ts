import { CLUSTER_TREES } from '../../shell/ledger-shell.ts';

/**
 * Subjects of the ledger and their forms. Files come first, by what kubewright did to them.
 * Then come things that a cluster changes by itself. `kept`: `reset` does not undo it, but reports it.
 */
const FORMS = {
  file: 'file',
  removed: 'file',
  secret: 'file',
  mark: 'file',
  program: 'file',
  directory: 'directory',
  tree: 'tree',
  unit: 'unit',
  sysctl: 'setting',
  swap: 'state',
  ufw: 'state',
  firewalld: 'state',
  semodule: 'state',
  enforce: 'state',
  resolver: 'state',
  links: 'names',
  chains: 'names',
  tables: 'names',
  package: 'kept',
  module: 'kept',
  masked: 'kept',
} as const;

export type LedgerSubject = keyof typeof FORMS;
export type LedgerForm = (typeof FORMS)[LedgerSubject];

export const isLedgerSubject = (word: unknown): word is LedgerSubject =>
  typeof word === 'string' && Object.hasOwn(FORMS, word);

export const formOf = ({ what }: Pick<LedgerItem, 'what'>): LedgerForm => FORMS[what];

/** One change on a host by kubewright or the cluster, with the state before and now. */
export interface LedgerItem {
  readonly path: string;
  readonly what: LedgerSubject;
  readonly existed: boolean;
  /** Name of the copy of its bytes. Empty if there is none. */
  readonly backup: string;
  /** The earlier state, in the same form as `now`. It does not include a file's content. */
  readonly was: string;
  /** Digests of the contents that kubewright wrote there, in order. A tree has one if a link has replaced it. */
  readonly written: readonly string[];
  /**
   * `absent`, `directory`, `link TARGET` or `file MODE OWNER`. For a unit `ENABLED ACTIVE`, for a setting its value,
   * for names the list. For a tree its number of entries, then `MODE OWNER`.
   */
  readonly now: string;
  /**
   * Digest of a regular file. For a file with a secret, it is made with the machine's own salt, here and in `written`.
   * `link` for a tree that is a link.
   */
  readonly digest: string;
}

/**
 * The ledger of a host, compared with the host's current state. If kubewright never changed a host, it has no ledger.
 */
export interface LedgerFacts {
  readonly items: readonly LedgerItem[];
  /** Number of Kubernetes' containers that still run, under any runtime. */
  readonly containers: number;
  /**
   * Containers in other namespaces of this machine's containerd, as `NAMESPACE/ID`.
   * Other software runs them or ran them.
   */
  readonly others: readonly string[];
  /** The machine's cluster in the last record. Ledgers of earlier versions do not have it. */
  readonly claim?: LedgerClaim;
  /** Number of uploaded files that were not used yet. A run that died before its first script leaves only these. */
  readonly uploads?: number;
  /** Paths of copies of the cluster's keys or etcd data. Absent if there are none. */
  readonly copies?: readonly string[];
}

/** The name of a cluster and the digest of its CA. The digest is empty if the machine never had a CA. */
export interface LedgerClaim {
  readonly cluster: string;
  readonly authority: string;
}

export const NO_LEDGER: LedgerFacts = { items: [], containers: 0, others: [] };

/** Whether the ledger starts with the machine's original state. Ledgers of early versions do not. */
export function hasPreflight({ items }: LedgerFacts): boolean {
  return items.some(({ what }) => what === 'tree');
}

export function isBegun({ items }: LedgerFacts): boolean {
  return items.length > 0;
}

/** Whether kubewright has left anything on the host. */
export function hasRemains(ledger: LedgerFacts): boolean {
  return isBegun(ledger) || (ledger.uploads ?? 0) > 0;
}

/**
 * A tree that was not empty before the first change.
 * Other software uses it too, so nobody can know who made its later files.
 */
export function wasFilled({ what, existed, was }: LedgerItem): boolean {
  return what === 'tree' && existed && !was.startsWith('0 ') && was.split(' ').length <= TREE_WORDS;
}

/** A directory of the container runtime. Removing it also removes the containers of other software. */
export function holdsContainers({ what, path }: Pick<LedgerItem, 'what' | 'path'>): boolean {
  return what === 'tree' && RUNTIME_TREES.includes(path);
}

/** Whether these items include all directories of the container runtime. */
export function losesRuntime(items: readonly Pick<LedgerItem, 'what' | 'path'>[]): boolean {
  return RUNTIME_TREES.every((tree) => items.some((item) => item.path === tree && holdsContainers(item)));
}

const RUNTIME_TREES = ['/run/containerd', '/var/lib/containerd'];

/**
 * The record of a tree has its number of entries, its mode and its owner.
 * If the tree contained only empty directories, they follow, each as `MODE,OWNER,PATH`.
 */
const TREE_WORDS = 3;

/** The earlier state of a tree, in the same form as `now`. */
export function treeWas({ was }: LedgerItem): string {
  return was.split(' ').slice(0, TREE_WORDS).join(' ');
}

/** A directory in whose place kubewright has put a link. Links that the machine had before stay. */
export function wasReplacedByLink({ what, written }: LedgerItem): boolean {
  return what === 'tree' && written.length > 0;
}

/** Whether this is as it was before the first change. */
export function isAsBefore(item: LedgerItem): boolean {
  const { existed, was, now } = item;
  switch (formOf(item)) {
    case 'tree':
      return existed ? now === treeWas(item) && !(wasReplacedByLink(item) && item.digest !== '') : now === 'absent';
    case 'names':
      return now === '';
    case 'unit':
    case 'state':
      return now === was;
    case 'setting':
      return now === was || now === 'absent';
    case 'kept':
      return false;
    case 'file':
    case 'directory':
      return isFileAsBefore(item);
  }
}

function isFileAsBefore({ what, existed, was, now, backup, digest }: LedgerItem): boolean {
  // There is neither a copy nor a digest of the earlier content, so this cannot be known.
  if (what === 'secret' && existed && backup === '') return false;
  return existed ? now === was && (backup === '' || digest === backup) : now === 'absent';
}

/** Whether the content is neither kubewright's nor the original. Then something else has changed it since. */
export function isChangedByOthers(item: LedgerItem): boolean {
  if (item.what !== 'file' && item.what !== 'removed' && item.what !== 'program' && item.what !== 'secret')
    return false;
  // The cluster's own programs write such files again, for example the kubelet its state.
  if (item.what === 'removed' && CLUSTER_TREES.some((tree) => item.path.startsWith(`${tree}/`))) return false;
  if (isAsBefore(item) || item.now === 'absent') return false;
  // Ledgers of earlier versions do not record what was written to a secret file. It then counts as unchanged.
  // If only the salt is missing, it counts as changed and stays.
  if (item.what === 'secret' && item.now.startsWith('file '))
    return item.written.length > 0 && !item.written.includes(item.digest);
  return item.what === 'program'
    ? !item.now.startsWith(OWN_LINK)
    : !item.now.startsWith('file ') || !item.written.includes(item.digest);
}

const OWN_LINK = 'link /usr/local/lib/kubewright/store/';
