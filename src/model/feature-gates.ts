import type { ComponentArg } from './cluster.ts';
import type { ClassifiedComponent } from './flag-table.ts';

/** One feature gate that a cluster sets. */
export interface SetGate {
  readonly program: ClassifiedComponent | 'kube-proxy' | 'kubeadm';
  /** `NodeSwap=true`. */
  readonly gate: string;
  /** The flag `--emulated-version`. The program then has the gates of that version. */
  readonly emulated?: string | undefined;
}

const GATE = /^(\w+:)?[\w-]+=\w+$/;

/** The gates among the flags of one process. */
export function gatesOfFlags(program: SetGate['program'], flags: readonly ComponentArg<string>[]): readonly SetGate[] {
  const emulated = flags.findLast(({ name }) => name === 'emulated-version')?.value;
  return flags
    .flatMap(({ name, value }) => (name === 'feature-gates' ? value.replaceAll(' ', '').split(',') : []))
    .flatMap((gate) => (GATE.test(gate) ? [{ program, gate, emulated }] : []));
}

/** The gates in the field `featureGates` of a configuration. */
export function gatesOfField(program: SetGate['program'], field: unknown): readonly SetGate[] {
  const value = Object.entries(field ?? {})
    .map(([name, isOn]) => `${name}=${String(isOn)}`)
    .join(',');
  return gatesOfFlags(program, [{ name: 'feature-gates', value }]);
}
