import type { UnitFact } from '../../facts/host-facts.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { View } from '../../facts/snapshot.ts';
import { inputsRecord, STARTED_LATER } from '../../facts/unit-inputs.ts';
import type { Reading } from '../../plan/fact.ts';
import { command, quote } from '../../shell/quote.ts';
import type { Kind, Progress } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { STAYS_UP_SHELL } from './stays-up-shell.ts';

/**
 * A systemd unit. `running`: the process was started (or reloaded) with the current input files. So no restart is lost
 * if a run dies after it changed a file. `enabled`: the unit starts at boot, whether it runs now or not.
 */
export interface UnitAction {
  readonly kind: 'unit';
  readonly unit: string;
  readonly want: 'running' | 'enabled';
  readonly inputs: readonly string[];
  readonly onChange: 'restart' | 'reload';
  /** The action fails if the process ends right after its start. */
  readonly staysUp?: true;
}

/** Whether the process was started with the current inputs. Inputs that an earlier step will write count as new. */
function inputsProgress(inputs: readonly string[], startedWith: string | undefined, reading: Reading<View>): Progress {
  const facts = inputs.map((path) => [path, reading.read(fileKey(path))] as const);
  const files = facts.flatMap(([path, fact]) => (fact.state === 'known' ? [[path, fact.value] as const] : []));
  if (files.length < inputs.length) return 'unknown';
  const record = inputsRecord(files);
  return record !== undefined && startedWith === record ? 'done' : 'absent';
}

/** A timer has no process, and so no record of inputs. */
const isTimer = ({ unit }: UnitAction): boolean => unit.endsWith('.timer');

function progress(action: UnitAction, reading: Reading<View>): Progress {
  const fact = reading.read(unitKey(action.unit));
  if (fact.state !== 'known') return 'unknown';
  if (fact.value.enabled !== 'enabled') return 'absent';
  if (action.want === 'enabled') return 'done';
  if (fact.value.active !== 'active') return 'absent';
  if (isTimer(action) || fact.value.startedWith === STARTED_LATER) return 'done';
  return inputsProgress(action.inputs, fact.value.startedWith, reading);
}

/** `reload-or-restart` starts a unit that does not run. */
const verb = ({ onChange }: UnitAction): string => (onChange === 'reload' ? 'reload-or-restart' : 'restart');

/**
 * Shell that succeeds if systemd knows all files of the unit in `/etc`.
 * `NeedDaemonReload` stays `no` if new ones shadow those of a package.
 */
function knowsFiles(unit: string): string {
  const path = quote(`/etc/systemd/system/${unit}`);
  const loaded = command('systemctl', 'show', '-p', 'FragmentPath,DropInPaths', '--value', unit);
  return (
    `(loaded=$(${loaded} | tr ' ' '\\n'); for file in ${path} ${path}.d/*.conf; do ` +
    '[ ! -f "$file" ] || echo "$loaded" | grep -qxF "$file" || exit 1; done)'
  );
}

/** Shell that succeeds if the unit starts at boot and systemd has read its files since their last change. */
const isCurrent = (unit: string): string =>
  `{ [ "$(systemctl is-enabled ${quote(unit)} 2>/dev/null) $(systemctl show ` +
  `-p NeedDaemonReload --value ${quote(unit)})" = 'enabled no' ] && ${knowsFiles(unit)}; }`;

/**
 * Shell that enables a unit without a reload, if the machine is not a node yet and systemd has just read the unit's
 * current file. It fails otherwise. systemd reads a unit when it is first asked for it, and kubeadm reloads all units
 * before it starts the kubelet. With the variable, systemctl makes the links itself.
 */
function enableNew(unit: string): string {
  const state =
    `$(${command('systemctl', 'show', '-p', 'ActiveState,FragmentPath,LoadState,NeedDaemonReload', unit)} | ` +
    "sort | tr '\\n' ' ')";
  const fresh = `ActiveState=inactive FragmentPath=/etc/systemd/system/${unit} LoadState=loaded NeedDaemonReload=no `;
  return (
    `{ [ ! -e ${KUBELET_CONF} ] && [ "${state}" = ${quote(fresh)} ] && ` +
    `SYSTEMCTL_INSTALL_CLIENT_SIDE=1 ${command('systemctl', 'enable', '-q', '--no-reload', unit)}; }`
  );
}

export const unitKind: Kind<UnitAction> = {
  words: (action) => (action.want === 'enabled' ? `enable ${action.unit}` : `${verb(action)} ${action.unit}`),
  effects: {
    restarts: ({ unit, want }) => (want === 'running' ? [unit] : []),
    disrupts: ({ unit, want }) => (unit === NODE_SERVICES.containerd && want === 'running' ? ['runtime'] : []),
  },
  details: (action) =>
    action.want === 'enabled'
      ? { command: command('systemctl', 'enable', action.unit) }
      : { command: command('systemctl', verb(action), action.unit), restarts: action.unit },
  probes: (action) => [
    { probe: 'unit', unit: action.unit },
    ...action.inputs.map((path) => ({ probe: 'file', path, text: false }) as const),
  ],
  progress,
  script: (action) => ({
    shell: [
      command('kw_ledger', action.unit, 'unit'),
      // The last one also makes systemd read all changed units again, which takes longer than most restarts.
      `${enableNew(action.unit)} || ${isCurrent(action.unit)} || ${command('systemctl', 'enable', '-q', action.unit)}`,
      ...(action.want === 'running'
        ? [
            `${command('systemctl', verb(action), action.unit)} || ` +
              `{ systemctl status --no-pager -n 20 ${action.unit}; exit 1; }`,
          ]
        : []),
      ...(action.staysUp === true ? [STAYS_UP_SHELL, command('stays_up', action.unit)] : []),
    ].join('\n'),
  }),
  predict: (action, view) =>
    withHost(view, ({ units, files }) => {
      const now: UnitFact = units[action.unit] ?? {
        load: 'loaded',
        active: 'inactive',
        enabled: 'disabled',
        mainPid: 0,
      };
      const inputs = action.inputs.flatMap((path) => (files[path] === undefined ? [] : [[path, files[path]] as const]));
      const record = inputs.length === action.inputs.length ? inputsRecord(inputs) : undefined;
      const started = isTimer(action) ? {} : { startedWith: record ?? STARTED_LATER };
      const running = action.want === 'running' ? { active: 'active', ...started } : {};
      return { units: { ...units, [action.unit]: { ...now, load: 'loaded', enabled: 'enabled', ...running } } };
    }),
};

/** A unit of kubewright that the cluster file no longer asks for. It does not run, and its files are gone. */
export interface UnitAbsentAction {
  readonly kind: 'unit-absent';
  readonly unit: string;
  readonly files: readonly string[];
}

export const unitAbsentKind: Kind<UnitAbsentAction> = {
  words: ({ unit }) => `remove ${unit}`,
  effects: 'none',
  details: ({ unit, files }) => ({
    command: [
      command('systemctl', 'disable', '--now', unit),
      ...(files.length === 0 ? [] : [command('rm', '-f', ...files)]),
    ].join('\n'),
  }),
  probes: ({ unit, files }) => [
    { probe: 'unit', unit },
    ...files.map((path) => ({ probe: 'file', path, text: false }) as const),
  ],
  progress: ({ unit, files }, reading) => {
    const seen = reading.read(unitKey(unit));
    const found = files.map((path) => reading.read(fileKey(path)));
    if (seen.state !== 'known' || found.some(({ state }) => state !== 'known')) return 'unknown';
    const isFileLeft = found.some((fact) => fact.state === 'known' && fact.value.type !== 'absent');
    return isFileLeft || seen.value.active === 'active' || seen.value.enabled === 'enabled' ? 'absent' : 'done';
  },
  script: ({ unit, files }) => ({
    shell: [
      `${command('systemctl', 'disable', '-q', '--now', unit)} 2>/dev/null || :`,
      ...files.flatMap((path) => [command('kw_ledger', path, 'removed'), command('rm', '-f', '--', path)]),
      'systemctl daemon-reload',
    ].join('\n'),
  }),
  predict: ({ unit, files }, view) =>
    files.reduce(
      (seen, path) => withFile(seen, path, { type: 'absent' }),
      withHost(view, ({ units }) => ({
        units: { ...units, [unit]: { load: 'not-found', active: 'inactive', enabled: '', mainPid: 0 } },
      })),
    ),
};
