import { NODE_SERVICES } from '../../facts/node-services.ts';
import { known } from '../../plan/fact.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { unitKind, type UnitAction } from './unit.ts';

/**
 * containerd runs with its current files, and serves Kubernetes.
 * It also starts if that part of it fails, so a restart alone proves nothing.
 */
export interface RuntimeRestartedAction {
  readonly kind: 'runtime-restarted';
  readonly inputs: readonly string[];
  /** containerd gets another data folder, which has no images. */
  readonly isEmptied?: true;
}

const UNIT = NODE_SERVICES.containerd;
const SERVING_SECONDS = 20;

const asUnit = ({ inputs }: RuntimeRestartedAction): UnitAction => ({
  kind: 'unit',
  unit: UNIT,
  want: 'running',
  inputs,
  onChange: 'restart',
});

/**
 * In `ctr plugins ls`, because crictl may come later.
 * A plugin that failed is listed with `error`, and one that is disabled is not listed.
 */
export const SERVING_LINE = String.raw`^io\.containerd\.grpc\.v1 +cri +[^ ]+ +ok`;
const SERVES =
  `serves() { timeout ${limit(10)} ctr --address ${RUNTIME_SOCKET} plugins ls 2> /dev/null | ` +
  `grep -Eq '${SERVING_LINE}'; }`;

export const runtimeRestartedKind: Kind<RuntimeRestartedAction> = {
  words: () => `restart ${UNIT}, and wait until it serves`,
  effects: {
    restarts: () => [UNIT],
    disrupts: () => ['runtime'],
  },
  details: (action) => unitKind.details(asUnit(action)),
  lasts: () => ({ usualSeconds: 2 }),
  probes: (action) => unitKind.probes?.(asUnit(action)) ?? [],
  progress: (action, reading) => unitKind.progress(asUnit(action), reading),
  script: (action) => ({
    shell: [
      SERVES,
      `said=$(containerd config dump 2>&1 > /dev/null) || { printf '%s\\n' "$said" | tail -n 5; ` +
        "echo 'containerd rejects its settings, so it was not restarted'; exit 1; }",
      unitKind.script({ ...asUnit(action), want: 'enabled' }).shell,
      `${command('systemctl', 'restart', UNIT)} && ` +
        `kw_until ${SERVING_SECONDS} 'containerd serves Kubernetes' serves && exit 0`,
      `journalctl -u ${UNIT} --no-pager -o cat -n 300 | grep -E 'failed to load plugin|^containerd: ' | tail -n 5`,
      `echo 'containerd does not serve Kubernetes with the new settings'; exit 1`,
    ].join('\n'),
  }),
  predict: (action, view) => {
    const started = unitKind.predict(asUnit(action), view);
    return action.isEmptied === true ? withHost(started, () => ({ images: known({}) })) : started;
  },
};
