import { ledgerKey } from '../../facts/keys.ts';
import { NO_LEDGER, hasRemains } from '../../facts/ledger/ledger-facts.ts';
import { deletingCopy, SNAPSHOT_FOLDERS } from '../../facts/ledger/secret-copies.ts';
import {
  BACKUP_DIR,
  BLOB_DIR,
  INIT_MARK,
  INPUTS_DIR,
  JOIN_MARK,
  KEPT_DIR,
  LEDGER,
  SALT,
  UPGRADE_DIR,
  UPGRADE_UNPROVEN,
  ROLLBACK_DIR,
} from '../../shell/remote-paths.ts';
import { command } from '../../shell/quote.ts';
import { doneUnless, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { KUBECTL_CACHE } from '../../shell/kubectl.ts';
import { RENEWAL_MARK } from '../../facts/expiring-certificates.ts';
import { RENEWAL_RESULT, RENEWAL_SERVICE } from '../../facts/renewal-timer.ts';

/**
 * Removes the ledger, because everything in it is undone.
 * The number of the last run stays, so that the host still rejects earlier runs.
 */
export interface LedgerClosedAction {
  readonly kind: 'ledger-closed';
  /** Descriptions of things that stay on the host. */
  readonly stays: readonly string[];
  /**
   * Names of copies that were not restored, because other software has changed the originals.
   * They are moved to a directory that no later reset removes.
   */
  readonly keeps: readonly string[];
  /** The machine joins again as a control plane. */
  readonly keepsSnapshots?: true;
}

// The ledger goes last. While it exists, the next run continues one that died here.
const REMOVAL = [
  command('rm', '-rf', BACKUP_DIR, BLOB_DIR, UPGRADE_DIR, INPUTS_DIR, KUBECTL_CACHE),
  command('rm', '-rf', ROLLBACK_DIR),
  command('rm', '-f', INIT_MARK, JOIN_MARK, UPGRADE_UNPROVEN, RENEWAL_MARK, RENEWAL_RESULT, SALT, LEDGER),
].join('\n');

/** A control plane may have taken its first snapshot since the plan. */
const snapshotsOf = ({ keepsSnapshots }: LedgerClosedAction): readonly string[] =>
  keepsSnapshots === true ? [] : SNAPSHOT_FOLDERS;

// systemd lists a failed unit even after its file is gone.
const FORGET_FAILURE = `[ ! -e ${RENEWAL_RESULT} ] || systemctl reset-failed ${RENEWAL_SERVICE} 2> /dev/null || :`;

// Restored files must be on the disk before their copies are deleted.
const SYNC = 'sync';

function keep(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const moved = `[ ! -f ${BACKUP_DIR}/"$copy" ] || mv -f ${BACKUP_DIR}/"$copy" ${KEPT_DIR}/`;
  return [`(umask 077; mkdir -p ${KEPT_DIR})`, `for copy in ${command(...names)}; do ${moved}; done`];
}

export const ledgerClosedKind: Kind<LedgerClosedAction> = {
  words: ({ stays }) => `close the ledger; what stays here: ${stays.join('; ') || 'nothing'}`,
  effects: 'none',
  details: (action) => ({
    command: [
      ...action.keeps.map((name) => command('mv', `${BACKUP_DIR}/${name}`, KEPT_DIR)),
      ...snapshotsOf(action).map((folder) => command('rm', '-rf', folder)),
      REMOVAL,
    ].join('\n'),
  }),
  probes: () => [{ probe: 'ledger' }],
  progress: (_action, reading) => doneUnless(reading.read(ledgerKey), (value) => hasRemains(value)),
  script: (action) => ({
    shell: [...keep(action.keeps), ...snapshotsOf(action).map(deletingCopy), FORGET_FAILURE, SYNC, REMOVAL].join('\n'),
  }),
  predict: (_action, view) => withHost(view, () => ({ ledger: NO_LEDGER })),
};
