import { quote, command } from '../../shell/quote.ts';
import { LEDGER, BACKUP_DIR, KEPT_DIR } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';
import { GIVE_BACK_SHELL } from './given-back.ts';
import { STAYS_UP_SHELL } from './stays-up-shell.ts';
import { noteRestart } from './step-rollback-shell.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { withFile } from '../predict.ts';

/** Starts the ledger's record of a new entry of `os.files`, with a copy of the file that is there now. */
export interface FileRecordedAction {
  readonly kind: 'file-recorded';
  readonly path: string;
  /** The file may have a secret too, so its copy is not named after its plain digest. */
  readonly isSecret: boolean;
}

/** Gives a path what it had before its entry, and ends its record in the ledger. Changes of others stay. */
export interface FileRestoredAction {
  readonly kind: 'file-restored';
  readonly path: string;
}

/** Lets systemd read its files again, and restarts units of other software. It does not enable them. */
export interface UnitsRestartedAction {
  readonly kind: 'units-restarted';
  readonly units: readonly string[];
  /** Their files are gone. One that has lost its unit file stops. */
  readonly ifRunning: readonly string[];
}

/** `forget` ends the record of `$path`. The rollback removes the copies that no line names any more. */
const FORGET = `kw_ground; kw_whole_lines
kw_json "$path"; about="{\\"path\\":\\"$json\\","
forget() {
  (umask 077; grep -avF "$about" ${LEDGER} > ${LEDGER}.new || [ "$?" = 1 ])
  sync -d ${LEDGER}.new; mv -f ${LEDGER}.new ${LEDGER}
}`;

export const fileRecordedKind: MeansKind<FileRecordedAction> = {
  words: ({ path }) => `keep a copy of ${path}, if it exists`,
  effects: 'none',
  details: () => ({}),
  // kubewright 0.3.0 kept the record of an entry after its removal.
  script: ({ path, isSecret }) => ({
    shell: `path=${quote(path)}\n${FORGET}
forget
kw_keeps_secret=yes
kw_ledger "$path" ${isSecret ? 'secret' : 'file'}`,
  }),
};

const RESTORE = shellFile('actions/kinds/file-restored.sh', { values: { LEDGER, OWN_WARNING, BACKUP_DIR, KEPT_DIR } });

export const fileRestoredKind: MeansKind<FileRestoredAction> = {
  words: ({ path }) => `remove ${path}, or give it its earlier content back`,
  effects: 'none',
  details: () => ({}),
  script: ({ path }) => ({ shell: `${GIVE_BACK_SHELL}\npath=${quote(path)}\n${FORGET}\n${RESTORE}` }),
  predict: ({ path }, view) => withFile(view, path, { type: 'later', after: 'the ledger' }),
};

const RESTART = `restart() {
  ${noteRestart('$2')}
  timeout ${limit(180)} systemctl "$1" "$2" || { systemctl status --no-pager -n 20 "$2" || :; exit 1; }
}
restart_or_stop() {
  systemctl -q is-active "$1" || return 0
  if [ "$(systemctl show -p LoadState --value "$1")" = loaded ]; then restart try-restart "$1"
  else restart stop "$1"; fi
}
systemctl daemon-reload`;

const namesOf = ({ units, ifRunning }: UnitsRestartedAction): string => [...units, ...ifRunning].join(', ');

/** systemctl takes a name without a type for a service. */
const unitsOf = ({ units, ifRunning }: UnitsRestartedAction): readonly string[] =>
  [...units, ...ifRunning].map((unit) => (unit.includes('.') ? unit : `${unit}.service`));

export const unitsRestartedKind: MeansKind<UnitsRestartedAction> = {
  words: (action) => (namesOf(action) === '' ? 'let systemd read its files again' : `restart ${namesOf(action)}`),
  effects: {
    restarts: unitsOf,
    disrupts: (action) => (unitsOf(action).includes(NODE_SERVICES.containerd) ? ['runtime'] : []),
  },
  details: (action) => (namesOf(action) === '' ? {} : { restarts: namesOf(action) }),
  advice: () => 'correct the file or the name of its unit in os.files',
  script: ({ units, ifRunning }) => ({
    shell: [
      RESTART,
      ...ifRunning.map((unit) => command('restart_or_stop', unit)),
      ...units.map((unit) => command('restart', 'restart', unit)),
      ...(units.length === 0 ? [] : [STAYS_UP_SHELL, command('stays_up', ...units)]),
    ].join('\n'),
  }),
};
