import type { ComponentName } from '../../../facts/machine/programs.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { isManaged, RESTORES_FLAGS } from './evidence/apply-first.ts';
import { componentOn } from './evidence/machine.ts';

type StaticComponent = Exclude<ComponentName, 'kubelet' | 'kube-proxy'>;
const COMPONENTS: readonly StaticComponent[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'];

/** Flags that other rules judge. */
const TOLD_ELSEWHERE: ReadonlySet<string> = new Set(['etcd-servers', 'initial-cluster', 'initial-cluster-state']);

const BY_HAND =
  'decide which value is right. ' +
  'Write it into extraArgs of the ConfigMap kube-system/kubeadm-config and into the manifests that lack it';

/** `apply` would undo manual edits. */
const IN_THE_FILE =
  `run kubewright apply, which ${RESTORES_FLAGS}. To keep a value, write it into that file first. ` +
  'If the file gives the nodes different values, make them equal there';

export const manifestsDiffer = defineAuditRule({
  code: 'manifests-differ',
  severity: 'warning',
  title: 'control planes run one component with different flags',
  why:
    'the cluster behaves differently, depending on the control plane that answers or leads. ' +
    'Faults come and go with the leader, and an upgrade overwrites manual changes',
  fix: BY_HAND,
  judge: (view) => {
    const fix = isManaged(view) ? IN_THE_FILE : BY_HAND;
    return COMPONENTS.flatMap((component) => complainOf(differences(view, component), { fix }));
  },
});

function differences(view: AuditView, component: StaticComponent): readonly string[] {
  const machines = view.controlPlanes.flatMap((machine) => {
    const found = componentOn(machine, component);
    return found === undefined ? [] : [{ machine, found }];
  });
  const flags = new Set(machines.flatMap(({ found }) => found.settings.map(({ name }) => name)));
  return [...flags].sort().flatMap((flag) => {
    if (TOLD_ELSEWHERE.has(flag) || classifyFlag(component, flag).scope === 'node') return [];
    const values = machines.map(({ machine, found }) => {
      const given = found.settings.filter(({ name }) => name === flag).map(({ value }) => value);
      return {
        machine: machine.name,
        shown: given.length === 0 ? 'not set' : given.join(' and '),
        plain: given.map((value) => withoutOwn(value, [machine.name, ...machine.addresses])).join('\n'),
      };
    });
    const isOne = (of: (value: (typeof values)[number]) => string): boolean => new Set(values.map(of)).size < 2;
    return isOne(({ shown }) => shown) || isOne(({ plain }) => plain)
      ? []
      : [`${component} --${flag}: ${values.map(({ machine, shown }) => `${machine} ${shown}`).join(', ')}`];
  });
}

/** A machine's own name and addresses in a value may differ. */
function withoutOwn(value: string, own: readonly string[]): string {
  return own.filter((word) => word !== '').reduce((text, word) => text.replaceAll(word, '<own>'), value);
}
