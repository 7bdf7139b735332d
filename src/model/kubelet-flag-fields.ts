import { JUDGED_KUBELET_FIELDS } from './flag-table-kubelet.ts';

/** Reads all values that a flag was given. Undefined if the kubelet might read them otherwise. */
type Reader = (values: readonly string[]) => unknown;

const text: Reader = (values) => values.at(-1);
const whole: Reader = (values) => (/^(0|[1-9]\d{0,8})$/.test(values.at(-1) ?? '') ? Number(values.at(-1)) : undefined);
const truth: Reader = (values) => [true, false].find((each) => String(each) === values.at(-1));

/** Such a flag replaces the whole map of the configuration file, and its repetitions add to it. */
const pairs =
  (form: RegExp): Reader =>
  (values) => {
    const found = values.flatMap((value) => value.split(',')).map((pair) => form.exec(pair));
    return found.every((pair) => pair !== null)
      ? Object.fromEntries(found.map(([, name = '', value]) => [name, value]))
      : undefined;
  };
const assigned = pairs(/^([a-z][a-z-]*)=([\w.]+)$/);

const READERS: ReadonlyMap<string, Reader> = new Map([
  ['max-pods', whole],
  ['pods-per-core', whole],
  ['kube-reserved', assigned],
  ['system-reserved', assigned],
  ['eviction-hard', pairs(/^([a-z][a-zA-Z.]*)<([\w.%]+)$/)],
  ['reserved-cpus', text],
  ['cpu-manager-policy', text],
  ['cpu-manager-policy-options', assigned],
  ['topology-manager-policy', text],
  ['topology-manager-policy-options', assigned],
  ['topology-manager-scope', text],
  ['resolv-conf', text],
  ['fail-swap-on', truth],
  ['protect-kernel-defaults', truth],
]);

/** The field of `kubelet.config` that means the same as a flag which `kubelet.extraArgs` does not take. */
export function kubeletFieldOf(flag: string, values: readonly string[]): readonly [string, unknown] | undefined {
  const [field, value] = [JUDGED_KUBELET_FIELDS.get(flag), READERS.get(flag)?.(values)];
  return field === undefined || value === undefined || value === '' ? undefined : [field, value];
}
