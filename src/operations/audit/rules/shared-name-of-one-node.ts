import { isOrdinaryValue } from '../../../rules/evidence/ordinary-words.ts';
import type { Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import type { Machine } from './evidence/machine.ts';
import { wordIn } from './evidence/names-in-text.ts';
import { sharedValueAt, valuesOf, type SharedValue } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

/** Variables and paths that kubeadm gives to every control plane. Other rules judge flags. */
const GIVEN_TO_ALL = new RegExp(
  String.raw`^(?:(apiServer|controllerManager|scheduler|etcd\.local)\.(?:extraEnvs\.\d+\.value|` +
    String.raw`extraVolumes\.\d+\.hostPath)|(etcd\.local)\.dataDir)$`,
);

const PROGRAMS: Readonly<Record<string, string>> = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  'etcd.local': 'etcd',
};

/** Other control planes do not have what these names point to. */
export const sharedNameOfOneNode = defineAuditRule({
  code: 'shared-name-of-one-node',
  severity: 'warning',
  title: 'kubeadm-config gives every control plane a variable or path that names single machines',
  why:
    'each control plane that joins or is upgraded gets this value. It may use a proxy to reach machines ' +
    'that the value does not name, or mount a directory that only another machine has',
  fix:
    'remove the value from the ConfigMap kube-system/kubeadm-config, ' +
    'or use one that fits every control plane: address ranges, and paths without machine names',
  judge: (view) => namesOfSingleMachines(view).map((leak) => complain(view, leak)),
});

/** A variable or a path in kubeadm-config that names single machines. */
interface NamingValue {
  readonly field: SharedValue;
  /** The component that gets it. */
  readonly program: string;
  /** Undefined for a path. */
  readonly variable: string | undefined;
  /** The place of the value, and the machines that it names. */
  readonly words: string;
}

/** Finds all such values. A list of all control planes is correct as long as they do not change. */
export function namesOfSingleMachines(view: AuditView): readonly NamingValue[] {
  return valuesOf(view, KUBEADM).flatMap((field) => {
    const [, component, ofData] = GIVEN_TO_ALL.exec(field.path) ?? [];
    const program = PROGRAMS[component ?? ofData ?? ''];
    if (program === undefined) return [];
    const named = view.machines.filter((machine) => isNamed(field.value, machine));
    if (named.length === 0 || view.controlPlanes.every((machine) => named.includes(machine))) return [];
    const variable = variableOf(view, field);
    const where = `${field.where}${variable === undefined ? '' : ` (${variable})`}`;
    return [
      {
        field,
        program,
        variable,
        words:
          `${where} is ${field.value}, ` +
          `which names ${named.map(({ name }) => name).join(', ')} and not every control plane`,
      },
    ];
  });
}

function complain(view: AuditView, { field, program, variable, words }: NamingValue): Complaint {
  const what = variable === undefined ? `the path ${field.value}` : `the variable ${variable}`;
  return {
    evidence: [words],
    fix: [
      `kubectl -n kube-system edit configmap kubeadm-config: in ${KUBEADM.key}, ` +
        `remove ${field.path.replace(/\.(?:value|hostPath)$/, '')}, or make it fit every control plane`,
      `then change ${what} in the manifest of ${program} in the same way on ` +
        `${view.controlPlanes.map(({ name }) => name).join(', ')}, one after another. Wait until each is healthy`,
    ].join('; '),
  };
}

function isNamed(text: string, { name, addresses }: Machine): boolean {
  return addresses.some((address) => wordIn(text, address)) || (wordIn(text, name) && !isOrdinaryValue(name));
}

function variableOf(view: AuditView, { path }: SharedValue): string | undefined {
  return path.endsWith('.value') ? sharedValueAt(view, KUBEADM, path.replace(/value$/, 'name'))?.value : undefined;
}
