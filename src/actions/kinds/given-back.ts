import { ledgerKey } from '../../facts/keys.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import {
  formOf,
  isAsBefore,
  treeWas,
  wasReplacedByLink,
  type LedgerForm,
  type LedgerItem,
} from '../../facts/ledger/ledger-facts.ts';
import { deletingCopy } from '../../facts/ledger/secret-copies.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { BACKUP_DIR } from '../../shell/remote-paths.ts';
import { command, quote } from '../../shell/quote.ts';
import { RESOLVED_CONFIG, RESTART_RESOLVED } from '../../shell/resolver-shell.ts';
import { setMode } from '../../shell/set-mode.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { asPlanned, isSame } from './as-planned.ts';
import { machineState } from '../../shell/machine-shell.ts';
import { ACCEPT_REDIRECTS } from '../../shell/ledger-shell.ts';
import { isTrustPath, TRUSTED_CA_LIST, UPDATE_TRUST_SHELL } from '../../shell/trust-store.ts';

/**
 * Restores paths of the ledger to their state before the first change. New files are removed, and old ones get their
 * bytes, mode and owner back. If a file differs from what the plan saw,
 * the action fails as drifted before it changes anything.
 */
export interface GivenBackAction {
  readonly kind: 'given-back';
  readonly items: readonly LedgerItem[];
  /** Paths with secrets of the cluster that are deleted too. */
  readonly copies?: readonly string[];
}

const backupOf = ({ backup }: LedgerItem): string => `${BACKUP_DIR}/${backup}`;

export const GIVE_BACK_SHELL = `
kw_copy_back() {
  beside=$(dirname "$1")/.$(basename "$1").kubewright-new
  mkdir -p "$(dirname "$1")"
  # An owner without a name on this machine has only the numbers of the copy.
  cp -p "$2" "$beside" && { chown "$4" "$beside" 2> /dev/null || chown --reference="$2" "$beside"; } &&
    chmod "$3" "$beside" && sync -d "$beside" && mv -fT "$beside" "$1" || { rm -f "$beside"; exit 1; }
  kw_label "$1"
}
kw_link_back() {
  mkdir -p "$(dirname "$1")"; ln -sfn "$2" "$1.kubewright-new"; mv -fT "$1.kubewright-new" "$1"
}
kw_remove_tree() { if [ -L "$1" ]; then rm "$1"; elif [ -d "$1" ]; then rmdir "$1"; fi; }
kw_empty() {
  [ -d "$1" ] || return 0
  # The directory may be a link to another place.
  kw_unmount "$(readlink -f "$1")"
  find "$1/" -xdev -mindepth 1 -delete
}`.trim();

/** Shell that restores one path, except a new file. */
function shellOf(item: LedgerItem): string {
  const { path, was } = item;
  switch (formOf(item)) {
    case 'tree':
      return `${command('kw_empty', path)}\n${treeBack(item)}`;
    case 'directory':
      // The directory stays if other software has put something into it.
      return `[ ! -d ${quote(path)} ] || ${command('rmdir', '--ignore-fail-on-non-empty', path)}`;
    case 'unit':
      return was.startsWith('enabled')
        ? ':'
        : `${command('systemctl', '--no-reload', 'disable', '-q', path)} 2>/dev/null || :`;
    case 'setting':
      // The setting exists only while its module is loaded.
      return `[ ! -e ${quote(path)} ] || printf '%s\\n' ${quote(was)} > ${quote(path)}`;
    case 'state':
      return machineState(item.what)?.back(was) ?? ':';
    case 'file':
      return `${isSame(item)}\n${restoreOf(item)}`;
    case 'names':
    case 'kept':
      return ':';
  }
}

function treeBack(item: LedgerItem): string {
  const remove = command('kw_remove_tree', item.path);
  if (!item.existed) return remove;
  const directoryBack = `[ ! -L ${quote(item.path)} ] || ${remove}; ${command('mkdir', '-p', item.path)}`;
  return wasReplacedByLink(item) ? `${directoryBack}\n${modeBack(item)}` : modeBack(item);
}

/** Restores the directory's mode and owner, and the empty directories in it, outer ones first. */
function modeBack({ path, was }: LedgerItem): string {
  const [, mode = '', owner = '', ...directories] = was.split(' ');
  const within = directories.map((words) => {
    const [itsMode = '', itsOwner = '', ...name] = words.split(',');
    const directory = `${path}/${name.join(',')}`;
    return (
      `${command('mkdir', '-p', directory)}; ${command('chown', itsOwner, directory)}; ` +
      `${setMode(directory, itsMode)}; `
    );
  });
  return (
    `[ ! -d ${quote(path)} ] || ` + `{ ${within.join('')}${command('chown', owner, path)}; ${setMode(path, mode)}; }`
  );
}

function restoreOf(item: LedgerItem): string {
  const { path, was } = item;
  if (was.startsWith('link ')) return command('kw_link_back', path, was.slice('link '.length));
  const [, mode = '', owner = ''] = was.split(' ');
  return command('kw_copy_back', path, backupOf(item), mode, owner);
}

/** Starts units again that other software relied on, once their files are back. */
function unitBack({ path, was }: LedgerItem): readonly string[] {
  const [enabled, active] = was.split(' ');
  return [
    ...(enabled === 'enabled' ? [command('systemctl', 'enable', '-q', path)] : []),
    ...(active === 'active' ? [command('systemctl', 'restart', path)] : []),
  ];
}

const isRunningKubelet = (item: LedgerItem): boolean =>
  formOf(item) === 'unit' && item.path === NODE_SERVICES.kubelet && item.was.split(' ')[1] === 'active';

const ORDER: readonly LedgerForm[] = ['unit', 'file', 'tree', 'directory', 'setting', 'state'];

/**
 * Units are disabled while their files still exist. Directories are removed once they are empty, innermost first.
 * A setting that another one changes comes after it.
 */
export function inOrder(items: readonly LedgerItem[]): readonly LedgerItem[] {
  const place = (item: LedgerItem): number => ORDER.indexOf(formOf(item)) + (item.path === ACCEPT_REDIRECTS ? 0.5 : 0);
  return [...items].sort(
    (a, b) =>
      place(a) - place(b) || (a.what === 'directory' ? compareStrings(b.path, a.path) : compareStrings(a.path, b.path)),
  );
}

/** Shell that runs these at the same time. It waits for all, and then fails if one has failed. */
function sideBySide(shells: readonly string[]): string {
  return [
    'started= failure=0',
    ...shells.map((shell) => `{\n${shell}\n} &\nstarted="$started $!"`),
    'for job in $started; do wait "$job" || failure=$?; done',
    '[ "$failure" = 0 ] || exit "$failure"',
  ].join('\n');
}

/** The list of CAs goes last. While it exists, a repeated run knows that the trust store may still have them. */
function removing(paths: readonly string[]): readonly string[] {
  const remove = (each: readonly string[]): string => command('rm', '-f', '--', ...each);
  if (!paths.some(isTrustPath)) return [remove(paths)];
  const [list, others] = [
    paths.filter((path) => path === TRUSTED_CA_LIST),
    paths.filter((path) => path !== TRUSTED_CA_LIST),
  ];
  return [remove(others), UPDATE_TRUST_SHELL, 'kw_update_trust', remove(list)];
}

function shownOf(item: LedgerItem): string {
  const { path, existed, was } = item;
  switch (formOf(item)) {
    case 'tree':
      return existed ? command('find', path, '-mindepth', '1', '-delete') : command('rm', '-r', path);
    case 'directory':
      return command('rmdir', path);
    case 'unit':
      return was.startsWith('enabled') ? command('systemctl', 'enable', path) : command('systemctl', 'disable', path);
    case 'setting':
      return `${command('sysctl', '-w', path.slice('/proc/sys/'.length).replaceAll('/', '.'))}=${quote(was)}`;
    case 'state':
      return machineState(item.what)?.shown(was) ?? '';
    case 'file':
      if (!existed) return command('rm', path);
      return was.startsWith('link ')
        ? command('ln', '-sfn', was.slice('link '.length), path)
        : `${command('cp', '-p', backupOf(item), path)}   # ${was}`;
    case 'names':
    case 'kept':
      return '';
  }
}

function givenBackItem(item: LedgerItem): LedgerItem {
  const { existed, was, backup } = item;
  const form = formOf(item);
  if (form === 'unit' || form === 'setting' || form === 'state') return { ...item, now: was };
  if (form === 'tree' && existed)
    return { ...item, now: treeWas(item), ...(wasReplacedByLink(item) && { digest: '' }) };
  return existed ? { ...item, now: was, digest: backup } : { ...item, now: 'absent', digest: '' };
}

export const givenBackKind: Kind<GivenBackAction> = {
  words: ({ items, copies = [] }) => {
    const back = items.filter((item) => item.existed && formOf(item) === 'file');
    return (
      `remove files and settings of kubewright (${items.length - back.length})` +
      (back.length === 0 ? '' : `; restore ${back.map(({ path }) => path).join(', ')}`) +
      (copies.length === 0 ? '' : `; delete copies of secrets: ${copies.join(', ')}`)
    );
  },
  effects: {
    // Only an adopted node had a kubelet before. Other units get their files back on machines that have left.
    restarts: ({ items }) => (items.some(isRunningKubelet) ? [NODE_SERVICES.kubelet] : []),
    unguarded: 'it restores files that the ledger has kept',
  },
  details: ({ items, copies = [] }) => ({
    command: [...copies.map((path) => command('rm', '-rf', path)), ...inOrder(items).map(shownOf)].join('\n'),
  }),
  probes: () => [{ probe: 'ledger' }],
  progress: ({ items, copies = [] }, reading) => {
    const fact = reading.read(ledgerKey);
    if (fact.state !== 'known') return 'unknown';
    if (fact.value.copies?.some((path) => copies.includes(path)) === true) return 'absent';
    const wanted = new Set(items.map(({ path }) => path));
    return fact.value.items.every((item) => !wanted.has(item.path) || isAsBefore(item)) ? 'done' : 'absent';
  },
  script: ({ items, copies = [] }) => {
    const made = inOrder(items).filter((item) => formOf(item) === 'file' && !item.existed);
    const others = inOrder(items).filter((item) => !made.includes(item));
    const shellsOf = (...forms: readonly LedgerForm[]): readonly string[] =>
      others.flatMap((item) => (forms.includes(formOf(item)) ? [shellOf(item)] : []));
    const shell = [
      GIVE_BACK_SHELL,
      asPlanned(items),
      // They go first. After a power cut, a machine without kubeadm's files counts as cleaned.
      ...(copies.length === 0 ? [] : [...copies.map(deletingCopy), 'sync']),
      ...shellsOf('unit'),
      asPlanned(made),
      ...removing(made.map(({ path }) => path)),
      ...shellsOf('file'),
      // Both mostly wait, for the disk and for systemd.
      sideBySide([...shellsOf('tree'), 'systemctl daemon-reload']),
      ...shellsOf('directory', 'setting', 'state'),
      ...items.filter((item) => formOf(item) === 'unit').flatMap(unitBack),
      // It would go on asking the DNS of a cluster that the machine has left.
      ...(items.some(({ path }) => path.startsWith(RESOLVED_CONFIG)) ? [RESTART_RESOLVED] : []),
    ];
    return { shell: shell.join('\n') };
  },
  predict: ({ items, copies = [] }, view) =>
    withHost(view, ({ ledger, files }) => {
      if (ledger === undefined) return {};
      const wanted = new Set(items.map(({ path }) => path));
      const gone: Record<string, FileFact> = {};
      for (const { existed, path } of items)
        if (!existed && Object.hasOwn(files, path)) gone[path] = { type: 'absent' };
      const { copies: before = [], ...rest } = ledger;
      const left = before.filter((path) => !copies.includes(path));
      return {
        ledger: {
          ...rest,
          items: ledger.items.map((item) => (wanted.has(item.path) ? givenBackItem(item) : item)),
          ...(left.length > 0 && { copies: left }),
        },
        files: { ...files, ...gone },
      };
    }),
};
