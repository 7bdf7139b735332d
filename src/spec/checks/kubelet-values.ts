import { amountOf, isQuantity } from '../../model/quantity.ts';
import { remembered } from '../../util/remembered.ts';
import type { SpecFinding } from '../problem.ts';
import { shown } from '../shown-value.ts';
import { suggest } from '../suggest.ts';
import { placedNodes, type Check } from './check.ts';
import { merged } from './kubelet-fields.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { placedFields, type PlacedFields } from './placed-settings.ts';
import { isDuration } from '../../model/flag-type.ts';

/** Words that follow the name of a field. */
interface Fault {
  readonly words: string;
  readonly fix: string;
}

/**
 * `config`: all settings of the same kubelet. A value of the wrong type has no fault here,
 * because another check reports it.
 */
type Rule = (value: unknown, config: Fields) => Fault | false;

const wrong = (value: unknown, wanted: string): Fault => ({ words: `is ${shown(value)}`, fix: `write ${wanted}` });
const unless = (isRight: boolean, value: unknown, wanted: string): Fault | false => !isRight && wrong(value, wanted);

function oneOf(...choices: readonly string[]): Rule {
  return (value) =>
    typeof value === 'string' &&
    value !== '' &&
    !choices.includes(value) &&
    wrong(value, suggest(value, choices) ?? `one of ${choices.join(', ')}`);
}

function whole(least: number, most = Infinity): Rule {
  const wanted = `a whole number from ${least}${most === Infinity ? '' : ` to ${most}`}`;
  return (value) =>
    typeof value === 'number' && unless(Number.isInteger(value) && value >= least && value <= most, value, wanted);
}

const text =
  (isRight: (value: string) => boolean, wanted: string): Rule =>
  (value) =>
    typeof value === 'string' && unless(isRight(value), value, wanted);

const duration = text(isDuration, 'a time with the unit s, m or h, like 30s or 168h');
const quantity = text(isQuantity, 'an amount like 500Mi or 1Gi, or for CPU like 100m');
const threshold = text(
  (value) => isQuantity(value) || /^(\d+(\.\d*)?|\.\d+)%$/.test(value),
  'an amount like 500Mi, or a percentage like 10%',
);

/** A map with these keys, whose values follow `rule`. */
function entries(keys: readonly string[], rule: Rule): Rule {
  return (map, config) => {
    const faults = Object.entries(isFields(map) ? map : {}).flatMap(([key, value]): readonly Fault[] => {
      if (!keys.includes(key))
        return [
          {
            words: `has the unknown key ${shown(key)}`,
            fix: `write ${suggest(key, keys) ?? `one of ${keys.join(', ')}`}`,
          },
        ];
      const fault = rule(value, config);
      return fault === false ? [] : [{ ...fault, words: `${key} ${fault.words}` }];
    });
    return faults[0] ?? false;
  };
}

const RESOURCES = ['cpu', 'memory', 'ephemeral-storage', 'pid'];
const SIGNALS = [
  ...['memory', 'allocatableMemory', 'pid'].map((name) => `${name}.available`),
  ...['nodefs', 'imagefs', 'containerfs'].flatMap((name) => [`${name}.available`, `${name}.inodesFree`]),
];
const DURATIONS = [
  [
    'syncFrequency',
    'fileCheckFrequency',
    'httpCheckFrequency',
    'nodeStatusUpdateFrequency',
    'nodeStatusReportFrequency',
    'streamingConnectionIdleTimeout',
  ],
  [
    'imageMinimumGCAge',
    'imageMaximumGCAge',
    'volumeStatsAggPeriod',
    'cpuManagerReconcilePeriod',
    'runtimeRequestTimeout',
    'cpuCFSQuotaPeriod',
  ],
  [
    'evictionPressureTransitionPeriod',
    'containerLogMonitorInterval',
    'shutdownGracePeriod',
    'shutdownGracePeriodCriticalPods',
  ],
].flat();
const COUNTS = [
  'maxPods',
  'podsPerCore',
  'maxOpenFiles',
  'eventBurst',
  'eventRecordQPS',
  'kubeAPIBurst',
  'kubeAPIQPS',
  'registryBurst',
  'registryPullQPS',
];
const [DEFAULT_GC_LOW, DEFAULT_GC_HIGH] = [80, 85];

const mapAt = (config: Fields, field: string): Fields => (isFields(config[field]) ? config[field] : {});

const staticCpus: Rule = (policy, config) =>
  policy === 'static' &&
  (config['reservedSystemCPUs'] ?? '') === '' &&
  ['kubeReserved', 'systemReserved'].every((field) => amountOf('cpu', mapAt(config, field)['cpu']) === 0) && {
    words: 'is static, and no CPU is reserved',
    fix: 'add systemReserved: { cpu: 500m }, or reservedSystemCPUs',
  };

const staticMemory: Rule = (policy, { reservedMemory }) =>
  policy === 'Static' &&
  reservedMemory === undefined && { words: 'is Static, and reservedMemory is not set', fix: 'add reservedMemory' };

const gracePeriods: Rule = (_thresholds, config) => {
  const isOff = (value: unknown): boolean => value === '0%' || value === '100%';
  const [signal] =
    Object.entries(mapAt(config, 'evictionSoft')).find(
      ([key, value]) => !isOff(value) && !Object.hasOwn(mapAt(config, 'evictionSoftGracePeriod'), key),
    ) ?? [];
  return (
    signal !== undefined && {
      words: `has no grace period for ${signal}`,
      fix: `add evictionSoftGracePeriod: { ${signal}: 90s }`,
    }
  );
};

const gcOrder: Rule = (
  _percent,
  { imageGCLowThresholdPercent: low = DEFAULT_GC_LOW, imageGCHighThresholdPercent: high = DEFAULT_GC_HIGH },
) =>
  typeof low === 'number' &&
  typeof high === 'number' &&
  low >= high && {
    words: `makes the low threshold (${low}) reach the high one (${high})`,
    fix: 'set imageGCLowThresholdPercent below imageGCHighThresholdPercent',
  };

/**
 * The first fault of a field counts. From pkg/kubelet/apis/config/validation, pkg/kubelet/eviction/helpers.go and
 * pkg/kubelet/cm of Kubernetes 1.36.
 */
const RULES = new Map<string, readonly Rule[]>([
  ...DURATIONS.map((field) => [field, [duration]] as const),
  ...COUNTS.map((field) => [field, [whole(0)]] as const),
  ['cpuManagerPolicy', [oneOf('none', 'static'), staticCpus]],
  ['memoryManagerPolicy', [oneOf('None', 'Static'), staticMemory]],
  ['topologyManagerPolicy', [oneOf('none', 'best-effort', 'restricted', 'single-numa-node')]],
  ['topologyManagerScope', [oneOf('container', 'pod')]],
  ['kubeReserved', [entries(RESOURCES, quantity)]],
  ['systemReserved', [entries(RESOURCES, quantity)]],
  ['evictionHard', [entries(SIGNALS, threshold)]],
  ['evictionSoft', [entries(SIGNALS, threshold), gracePeriods]],
  ['evictionSoftGracePeriod', [entries(SIGNALS, duration)]],
  ['imageGCHighThresholdPercent', [whole(0, 100), gcOrder]],
  ['imageGCLowThresholdPercent', [whole(0, 100), gcOrder]],
  ['containerLogMaxSize', [text((value) => value === '' || isQuantity(value), 'an amount like 50Mi')]],
  ['containerLogMaxFiles', [whole(2)]],
  ['podLogsDir', [text((value) => value === '' || value.startsWith('/'), 'an absolute path')]],
]);

/**
 * Warns about values with which a kubelet does not start, at the place that sets them. It judges each node, because a
 * node may add what a shared setting needs. These are no errors, because a flag on the machine may override the value.
 */
export const checkKubeletValues: Check = (file) => {
  const [shared, ...others] = placedFields(file).filter(({ kind }) => kind === 'KubeletConfiguration');
  if (shared === undefined) return [];
  const byOwner = new Map<string, PlacedFields[]>();
  for (const placed of others) remembered(byOwner, JSON.stringify(placed.under.slice(1, 3)), () => []).push(placed);
  const at = (list: string, key: string | number | undefined): readonly PlacedFields[] =>
    byOwner.get(JSON.stringify([list, key])) ?? [];
  const findings = placedNodes(file).flatMap(({ index, node }) => {
    const layers = [shared, ...at('pools', node.pool), ...at('nodes', index)];
    const config = layers.reduce<Fields>((below, { fields }) => merged(below, fields), {});
    return Object.entries(config).flatMap(([field, value]): readonly SpecFinding[] => {
      const fault = RULES.get(field)
        ?.map((rule) => rule(value, config))
        .find((found) => found !== false);
      const { under } = layers.findLast(({ fields }) => Object.hasOwn(fields, field)) ?? shared;
      return fault === undefined
        ? []
        : [
            {
              code: 'field-value-rejected',
              path: [...under, field],
              message: `${field} ${fault.words}`,
              fix: fault.fix,
            },
          ];
    });
  });
  return [...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values()];
};
