import { fileKey, unitKey } from '../../facts/keys.ts';
import { command } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';

/** A unit of kubewright that the cluster file no longer asks for. It does not run, and its files are gone. */
export interface UnitAbsentAction {
  readonly kind: 'unit-absent';
  readonly unit: string;
  readonly files: readonly string[];
}

export const unitAbsentKind: Kind<UnitAbsentAction> = {
  words: ({ unit }) => `remove ${unit}`,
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
    inputs: [],
  }),
  predict: ({ unit, files }, view) =>
    files.reduce(
      (seen, path) => withFile(seen, path, { type: 'absent' }),
      withHost(view, ({ units }) => ({
        units: { ...units, [unit]: { load: 'not-found', active: 'inactive', enabled: '', mainPid: 0 } },
      })),
    ),
};
