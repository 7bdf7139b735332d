import { quote, command } from '../../shell/quote.ts';
import { LEDGER, BACKUP_DIR } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';
import { GIVE_BACK_SHELL } from './given-back.ts';
import { STAYS_UP_SHELL } from './stays-up-shell.ts';

/** Gives a path what it had before kubewright wrote there. Only the ledger knows that. Changes of others stay. */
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

const RESTORE = `kw_json "$path"; about="{\\"path\\":\\"$json\\","
first=$(grep -aF -m 1 "$about" ${LEDGER}) || exit 0
field() { printf '%s\\n' "$first" | sed -n "s/.*\\"$1\\":\\"\\([^\\"]*\\)\\".*/\\1/p"; }
has_written() { kw_has "$about\\"what\\":\\"$1\\",\\"sha256\\":\\"$2\\""; }
stays() { printf '${OWN_WARNING}%s stays as it is, because %s\\n' "$path" "$1"; exit 0; }
was=$(field was); backup=$(field backup)
[ -f "$path" ] && [ ! -L "$path" ] || exit 0
now=$(kw_sha "$path")
[ "$now" = "$backup" ] || has_written file "$now" || has_written secret "$(kw_seal "$path")" \
|| stays 'somebody else has changed it'
case $was in
  '') rm -f -- "$path" ;;
  link\\ *) kw_link_back "$path" "\${was#link }" ;;
  *) [ -n "$backup" ] || stays 'kubewright keeps no copy of a file that a secret replaces'
    kw_copy_back "$path" "${BACKUP_DIR}/$backup" \${was#file } ;;
esac`;

export const fileRestoredKind: MeansKind<FileRestoredAction> = {
  words: ({ path }) => `remove ${path}, or give it its earlier content back`,
  details: () => ({}),
  probes: () => [],
  script: ({ path }) => ({ shell: `${GIVE_BACK_SHELL}\npath=${quote(path)}\n${RESTORE}`, inputs: [] }),
};

const RESTART = `restart() {
  timeout ${limit(180)} systemctl "$1" "$2" || { systemctl status --no-pager -n 20 "$2" || :; exit 1; }
}
restart_or_stop() {
  systemctl -q is-active "$1" || return 0
  if [ "$(systemctl show -p LoadState --value "$1")" = loaded ]; then restart try-restart "$1"
  else restart stop "$1"; fi
}
systemctl daemon-reload`;

const namesOf = ({ units, ifRunning }: UnitsRestartedAction): string => [...units, ...ifRunning].join(', ');

export const unitsRestartedKind: MeansKind<UnitsRestartedAction> = {
  words: (action) => (namesOf(action) === '' ? 'let systemd read its files again' : `restart ${namesOf(action)}`),
  details: (action) => (namesOf(action) === '' ? {} : { restarts: namesOf(action) }),
  advice: () => 'correct the file or the name of its unit in os.files',
  probes: () => [],
  script: ({ units, ifRunning }) => ({
    shell: [
      RESTART,
      ...ifRunning.map((unit) => command('restart_or_stop', unit)),
      ...units.map((unit) => command('restart', 'restart', unit)),
      ...(units.length === 0 ? [] : [STAYS_UP_SHELL, command('stays_up', ...units)]),
    ].join('\n'),
    inputs: [],
  }),
};
