import type { SpecFinding } from '../problem.ts';
import type { Check } from './check.ts';
import { merged } from './kubelet-fields.ts';
import { type Fields } from '../../util/fields.ts';
import { placedFields } from './placed-settings.ts';

/**
 * A field whose effect is larger than its name says.
 * `effect` gets all settings of the kubelet, and returns nothing if they are harmless.
 */
interface Surprise {
  readonly field: string;
  readonly effect: (config: Fields) => string | false;
  readonly fix: string;
}

const keysOf = (value: unknown): readonly string[] =>
  typeof value === 'object' && value !== null ? Object.keys(value) : [];
const reservesCpu = (config: Fields): boolean =>
  [config['kubeReserved'], config['systemReserved']].some((reserved) => keysOf(reserved).includes('cpu'));
const DEFAULT_SIGNALS = [
  'memory.available',
  'nodefs.available',
  'nodefs.inodesFree',
  'imagefs.available',
  'imagefs.inodesFree',
];

/**
 * From the reference of KubeletConfiguration, "Node-pressure Eviction" and "Reserve Compute Resources for System
 * Daemons" on kubernetes.io.
 */
const SURPRISES: readonly Surprise[] = [
  {
    field: 'evictionHard',
    effect: ({ evictionHard, mergeDefaultEvictionSettings }) => {
      const lost = DEFAULT_SIGNALS.filter((signal) => !keysOf(evictionHard).includes(signal));
      return (
        mergeDefaultEvictionSettings === undefined &&
        lost.length > 0 &&
        `switches off the default thresholds for ${lost.join(', ')}`
      );
    },
    fix: 'add mergeDefaultEvictionSettings: true. To keep the current behaviour without this warning, set it to false',
  },
  {
    field: 'reservedSystemCPUs',
    effect: (config) =>
      Boolean(config['reservedSystemCPUs']) &&
      reservesCpu(config) &&
      'replaces the cpu of kubeReserved and systemReserved',
    fix: 'keep one of the two ways to reserve CPUs',
  },
  {
    field: 'enforceNodeAllocatable',
    effect: ({ enforceNodeAllocatable: groups }) =>
      Array.isArray(groups) &&
      groups.some((group) => group === 'system-reserved' || group === 'kube-reserved') &&
      'makes reservations hard limits, at which the kernel kills system services',
    fix: 'measure these services first, or use system-reserved-compressible and kube-reserved-compressible',
  },
  {
    field: 'cpuCFSQuota',
    effect: ({ cpuCFSQuota }) =>
      cpuCFSQuota === false && 'false makes the node ignore the CPU limits of all containers',
    fix: 'remove it, unless you want that',
  },
  {
    field: 'readOnlyPort',
    effect: ({ readOnlyPort }) =>
      Boolean(readOnlyPort) && 'shows all pods of the node, with their variables, without authentication',
    fix: 'remove it',
  },
  {
    field: 'imageGCHighThresholdPercent',
    effect: ({ imageGCHighThresholdPercent: percent }) =>
      percent === 100 && '100 switches off the removal of unused images by disk usage',
    fix: 'write a value below the threshold at which pods are evicted, such as 80',
  },
  {
    field: 'imageMaximumGCAge',
    effect: ({ imageMaximumGCAge: age }) =>
      typeof age === 'string' &&
      /[1-9]/.test(age) &&
      'also removes unused images that the node cannot pull again, such as imported ones',
    fix: 'remove it if the nodes reach no registry',
  },
];

/** Warns at the place that sets the field. */
export const checkKubeletSurprises: Check = (file) => {
  const shared = file.spec?.kubelet?.config ?? {};
  return placedFields(file).flatMap(({ kind, fields, under }) =>
    SURPRISES.flatMap(({ field, effect, fix }): readonly SpecFinding[] => {
      const words = kind === 'KubeletConfiguration' && Object.hasOwn(fields, field) && effect(merged(shared, fields));
      return words === false
        ? []
        : [{ code: 'field-surprising', path: [...under, field], at: 'key', message: `${field} ${words}`, fix }];
    }),
  );
};
