import { NODE_SERVICES } from '../../facts/node-services.ts';
import { sysctlPath } from '../../model/node-system.ts';
import { EARLIER_LEDGER } from '../../shell/adoption-paths.ts';
import { glob } from '../../shell/each-setting.ts';
import { command, quote } from '../../shell/quote.ts';
import {
  BACKUP_DIR,
  hostLayout,
  KEPT_DIR,
  LEDGER,
  STATE_DIR,
  ROLLBACK_DIR,
  ROLLBACK_LINK,
  ROLLBACK_UNIT,
} from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT } from '../kind.ts';
import { firewallCommands, type FirewallChange } from './firewall-rules.ts';
import { withoutStates, type KubeletState } from './kubelet-settings.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { isTrustPath, UPDATE_TRUST_SHELL } from '../../shell/trust-store.ts';

/** What a step changes on a node, and restores if the change fails. */
export interface StepRollback {
  /** Files, and links to programs. */
  readonly paths: readonly string[];
  readonly sysctls: readonly string[];
  /** The units of `os.files`. If the step has restarted one, it restarts again, or stops if it did not run before. */
  readonly units: readonly string[];
  readonly states: readonly KubeletState[];
  readonly firewalls: readonly FirewallChange[];
}

/** While this file exists, the change is not kept. Only `settle` removes it. */
export const ARMED = `${ROLLBACK_DIR}/armed`;
/** The program that ends a rollback. It undoes the change, unless its argument is `keep`. */
export const SETTLE = `${ROLLBACK_DIR}/settle`;

/** Tells the rollback that the step restarts this unit. A unit of the type `oneshot` would not show that. */
export const noteRestart = (unit: string): string => `[ ! -e ${ARMED} ] || : > "${ROLLBACK_DIR}/restarted-${unit}"`;

const SERVICES = [NODE_SERVICES.containerd, NODE_SERVICES.kubelet];
const START_OF = `start_of() { systemctl show -p InvocationID,ActiveState "$1" | sort | tr '\\n' ' '; }`;

/** It runs before the network and the kernel's settings are set up, so that the machine boots with its old files. */
const UNIT = `# Written by kubewright.
[Unit]
Description=Undo an unfinished change of kubewright
DefaultDependencies=no
ConditionPathExists=${SETTLE}
After=local-fs.target
Wants=network-pre.target
Before=network-pre.target systemd-sysctl.service sysinit.target

[Service]
Type=oneshot
Environment=kw_is_ending=yes
ExecStart=/bin/sh ${SETTLE}
TimeoutStartSec=120
`;

const RESTORE = shellFile('actions/kinds/step-rollback-restore.sh', { values: { LEDGER }, shell: { START_OF } });

/** Restores as much as it can, and lists the rest in `$lost`. A service restarts only if the step has restarted it. */
function undoLines({ paths, units, states, firewalls }: StepRollback): readonly string[] {
  const asBefore = (unit: string): string => `restore_unit ${quote(unit)} || lost="$lost "${quote(unit)}`;
  return [
    'restore_values',
    ...paths.map(quote).map((path, index) => `restore ${path} ${index} || lost="$lost "${path}`),
    // A file that keeps the new content also keeps its record.
    `[ -n "$lost" ] || restore_ledger || lost=' ${LEDGER}'`,
    ...(paths.some(isTrustPath) ? [UPDATE_TRUST_SHELL, 'kw_update_trust || lost="$lost the trust store"'] : []),
    ...firewalls
      .flatMap(({ firewall, add, remove }) => firewallCommands({ firewall, add: remove, remove: add }))
      .map((line) => `{ ${line}; } > /dev/null 2>&1`),
    'systemctl daemon-reload',
    ...[...units, NODE_SERVICES.containerd].map((unit) => `! has_restarted ${quote(unit)} || ${asBefore(unit)}`),
    `if has_restarted ${NODE_SERVICES.kubelet}; then`,
    ...withoutStates(states),
    asBefore(NODE_SERVICES.kubelet),
    'fi',
  ];
}

function settleProgram(back: StepRollback): string {
  const folders = back.paths.map((path) => path.slice(0, path.lastIndexOf('/')) || '/');
  return shellFile('actions/kinds/step-rollback-settle.sh', {
    values: {
      SEARCH_PATH: hostLayout.path,
      STATE_DIR,
      ARMED,
      ROLLBACK_DIR,
      ROLLBACK_LINK,
      ROLLBACK_UNIT,
      KEPT_DIR,
      BACKUP_DIR,
      LEDGER,
      EARLIER_LEDGER,
    },
    shell: {
      RESTORE,
      UNDO: undoLines(back).join('\n'),
      SYNC_ALL: command('sync', STATE_DIR, ...back.paths, ...new Set(folders)),
    },
  });
}

const KEEP = `${START_OF}
keep() { if [ -e "$1" ] || [ -L "$1" ]; then cp -a "$1" "file-$2"; else : > "absent-$2"; fi; }
keep_values() { for path; do ! value=$(cat "$path" 2> /dev/null) || printf '%s %s\\n' "$path" "$value"; done; }`;

/**
 * Each script holds the node's lock for scripts. So this unit runs when the step has ended, however that happened,
 * and never during a step.
 */
const WATCH = command(
  'systemd-run',
  '--quiet',
  '--collect',
  '--description=Undo an unfinished change of kubewright',
  'flock',
  `${hostLayout.runDir}/lock`,
  '/bin/sh',
  '-c',
  `[ ! -e ${SETTLE} ] || exec /bin/sh ${SETTLE}`,
);

/** Writes the rollback to the disk: first the program `settle`, then the copies, and `ARMED` last. */
export function armShell(back: StepRollback): string {
  const { paths, sysctls, units } = back;
  return `${KEEP}
if [ -e ${ARMED} ]; then sh ${SETTLE}; echo 'the files of an unfinished earlier step'; exit ${DRIFTED_EXIT}; fi
kw_ground; kw_whole_lines
rm -rf ${ROLLBACK_DIR}; mkdir -m 700 ${ROLLBACK_DIR}; cd ${ROLLBACK_DIR}
printf %s ${quote(settleProgram(back))} > settle
${WATCH}
printf %s ${quote(UNIT)} > "$KW_IN/new"; kw_replace ${ROLLBACK_UNIT} 644 root:root
mkdir -p "$(dirname ${ROLLBACK_LINK})"; ln -sfn ${ROLLBACK_UNIT} ${ROLLBACK_LINK}
${paths.map((path, index) => `keep ${quote(path)} ${index}`).join('\n')}
keep_values ${sysctls.map(sysctlPath).map(glob).join(' ')} > values
for unit in ${command(...SERVICES, ...units)}; do start_of "$unit" > "start-$unit"; done
for path in ${command(...paths)}; do printf '{"path":"%s",\\n' "$path"; done > subjects
grep -aF -f subjects ${LEDGER} > lines || [ "$?" = 1 ]
sync ${STATE_DIR} ${ROLLBACK_UNIT} "$(dirname ${ROLLBACK_UNIT})" "$(dirname ${ROLLBACK_LINK})"
find . ! -type l -exec sync {} +
: > ${ARMED}; sync ${ARMED} .`;
}
