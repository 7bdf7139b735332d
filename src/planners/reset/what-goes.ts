import {
  formOf,
  holdsContainers,
  isAsBefore,
  isChangedByOthers,
  wasFilled,
  type LedgerFacts,
  type LedgerItem,
} from '../../facts/ledger/ledger-facts.ts';
import { CONFIG_DIR, KEPT_DIR } from '../../shell/remote-paths.ts';
import { HOSTS_FILE } from '../files/system.ts';
import { ACCEPT_REDIRECTS, IP_FORWARD } from '../../shell/ledger-shell.ts';

/** The changes that are undone on a machine, and those that stay, as text. Every reset reports what stays. */
export interface WhatGoes {
  readonly items: readonly LedgerItem[];
  readonly stays: readonly string[];
  /** Names of backups that are not restored, because others have changed the file since. */
  readonly keeps: readonly string[];
  /** Paths with keys, passwords or etcd data that would stay after the items are undone. They are deleted. */
  readonly copies: readonly string[];
  /** Containers of other software that end, because the runtime's directories are removed. */
  readonly others: readonly string[];
}

/**
 * The backup of `/etc/hosts` is not what the file would be without kubewright.
 * Either others have changed the file since, or kubewright wrote it more than once.
 */
export function isEdited(item: LedgerItem): boolean {
  return (
    item.path === HOSTS_FILE && !isAsBefore(item) && !(item.written.length === 1 && item.written[0] === item.digest)
  );
}

/** A secret of others that was there before. It has no backup. */
const isLost = ({ what, existed, backup }: LedgerItem): boolean => what === 'secret' && existed && backup === '';

/** A kernel setting that came later with its module. It disappears with the module. */
const isNew = (item: LedgerItem): boolean => formOf(item) === 'setting' && !item.existed;

/**
 * A unit that ran before kubewright. The reset stops kubewright's unit of the same name, and then starts the old one
 * again. This also works if an earlier reset died between the two.
 */
const isStartedAgain = (item: LedgerItem): boolean => formOf(item) === 'unit' && item.was.endsWith(' active');

/** The reset itself changes this setting. */
const isChangedByReset = ({ path }: LedgerItem, items: readonly LedgerItem[]): boolean =>
  path === ACCEPT_REDIRECTS && items.some((other) => other.path === IP_FORWARD && !isAsBefore(other));

const KUBELET_DIR = '/var/lib/kubelet';

/** The secrets of the cluster in an item that is not undone. */
function secretsIn(item: LedgerItem): readonly string[] {
  if (item.path === KUBELET_DIR) return [`${KUBELET_DIR}/pki`];
  if (item.what !== 'secret' || !item.now.startsWith('file ')) return [];
  // An edited file with the key for Secrets or for uploads still has a key of the cluster.
  return item.path.startsWith(`${CONFIG_DIR}/`) || item.written.includes(item.digest) ? [item.path] : [];
}

/**
 * Decides about everything in the ledger that has changed.
 * If a directory is removed as a whole, its content goes with it. Pure.
 */
export function decideWhatGoes(ledger: LedgerFacts): WhatGoes {
  const going = ledger.items.filter((item) => item.what === 'tree' && !wasFilled(item)).map(({ path }) => `${path}/`);
  const items = ledger.items.filter(
    (item) => item.what === 'tree' || !going.some((tree) => item.path.startsWith(tree)),
  );
  const differs = items.filter(
    (item) => (!isAsBefore(item) || isStartedAgain(item) || isChangedByReset(item, items)) && formOf(item) !== 'names',
  );
  const keeps = [
    ...new Set(
      differs
        .filter((item) => isChangedByOthers(item) && !isEdited(item) && item.backup !== '')
        .map(({ backup }) => backup),
    ),
  ].sort();
  const isLeft = (item: LedgerItem): boolean =>
    formOf(item) === 'kept' ||
    isNew(item) ||
    isEdited(item) ||
    isLost(item) ||
    isChangedByOthers(item) ||
    wasFilled(item);
  const undone = differs.filter((item) => !isLeft(item));
  const left = differs.filter((item) => isLeft(item) && !isEdited(item));
  const copies = [...(ledger.copies ?? []), ...left.flatMap(secretsIn)];
  return {
    items: undone,
    stays: staysOf(left.filter(({ path }) => !copies.includes(path))),
    keeps,
    copies,
    others: undone.some(holdsContainers) ? ledger.others : [],
  };
}

/** The line with which a plan lists the copies that it deletes. */
export const deletionLines = (node: string, copies: readonly string[]): readonly string[] =>
  copies.length === 0 ? [] : [`kubewright deletes these copies of secrets on ${node}: ${copies.join(', ')}`];

function staysOf(left: readonly LedgerItem[]): readonly string[] {
  const of = (what: LedgerItem['what']): readonly LedgerItem[] => left.filter((item) => item.what === what);
  return [
    ...told('installed packages', of('package'), 'other software may need them'),
    ...told('masked', of('masked'), 'its package stays, and its service is not wanted'),
    ...told('kernel modules', of('module'), 'loaded until the next boot'),
    ...told(
      'directories with new content',
      of('tree'),
      'they had content before the cluster, and kubewright does not know to whom the files belong',
    ),
    ...told('kernel settings', left.filter(isNew), 'they belong to a kernel module, and disappear with it'),
    ...told(
      'changed later by other software',
      left.filter((item) => isChangedByOthers(item) && item.backup === ''),
      'kubewright leaves them as they are',
    ),
    ...left
      .filter((item) => isChangedByOthers(item) && item.backup !== '')
      .flatMap((item) =>
        told(
          'changed later by other software',
          [item],
          `kubewright leaves it as it is. The earlier version: ${KEPT_DIR}/${item.backup}`,
        ),
      ),
    ...told(
      'changed without a copy',
      left.filter((item) => isLost(item) && !isChangedByOthers(item)),
      'kubewright keeps no copies of secrets, so it cannot restore the earlier version',
    ),
    '/var/lib/kubewright with its lock (the number of the last run, which keeps earlier runs from starting again)',
  ];
}

function told(what: string, items: readonly LedgerItem[], why: string): readonly string[] {
  const paths = items.map(({ path }) => path).sort();
  return paths.length === 0 ? [] : [`${what}: ${paths.join(', ')} (${why})`];
}
