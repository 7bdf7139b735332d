import type { KubeconfigView } from '../../facts/audit-facts.ts';
import { componentOf, valueOf } from '../../../../facts/machine/components.ts';
import type { Severity } from '../../../../rules/finding.ts';
import { complainBySeverity, type Complaint } from '../../../../rules/rule.ts';
import type { AuditView } from '../audit-view.ts';
import { seenMachines, type Machine } from './machine.ts';
import { severityOfNamed, whomServerNames } from './servers.ts';

/** Purpose of a kubeconfig, derived from the process that uses it. */
export type KubeconfigUse = 'kubelet' | 'controller' | 'people';

export interface UsedKubeconfig {
  readonly machine: Machine;
  readonly path: string;
  readonly use: KubeconfigUse;
  readonly view: KubeconfigView;
}

const CONTROLLER_FLAGS = ['kubeconfig', 'authentication-kubeconfig', 'authorization-kubeconfig'];

/** Kubeconfigs on all machines that were looked at. A file that no process uses is for people, such as admin.conf. */
export function usedKubeconfigs(view: Pick<AuditView, 'machines'>): readonly UsedKubeconfig[] {
  return seenMachines(view).flatMap((machine) => {
    const kubelet = componentOf(machine.facts, 'kubelet');
    const ofKubelet = [valueOf(kubelet, 'kubeconfig'), valueOf(kubelet, 'bootstrap-kubeconfig')];
    const controllers = (['kube-controller-manager', 'kube-scheduler'] as const).flatMap((name) =>
      CONTROLLER_FLAGS.map((flag) => valueOf(componentOf(machine.facts, name), flag)),
    );
    return Object.entries(machine.facts.kubeconfigs).map(([path, kubeconfig]) => ({
      machine,
      path,
      use: ofKubelet.includes(path)
        ? ('kubelet' as const)
        : controllers.includes(path)
          ? ('controller' as const)
          : ('people' as const),
      view: kubeconfig,
    }));
  });
}

/**
 * Finds kubeconfigs of one purpose whose server is another machine, or no machine.
 * Returns one complaint for each severity.
 */
export function judgeKubeconfigs(view: AuditView, use: KubeconfigUse): readonly Complaint[] {
  const wrong = usedKubeconfigs(view)
    .filter((each) => each.use === use && each.view.server !== '')
    .flatMap(({ machine, path, view: { server, line } }) => {
      const whom = whomServerNames(view, server, machine);
      if (whom.kind !== 'one' && whom.kind !== 'nobody') return [];
      const severity: Severity = severityOfNamed(view, whom);
      return [{ severity, machine, server, where: `${path}:${line}`, words: whom.words }];
    });
  return complainBySeverity(wrong, (some) => ({
    evidence: some.map(({ machine, where, server, words }) => `${machine.name}: ${where}: server ${server}: ${words}`),
    ...oneNode(some.map(({ machine }) => machine.name)),
    repair: {
      kind: 'stable-endpoint',
      shared: [],
      nodes: some.map(({ machine, where, server }) => ({ node: machine.name, where, from: server, to: '' })),
    },
  }));
}

function oneNode(names: readonly string[]): { readonly node?: string } {
  const [first, ...others] = new Set(names);
  return first !== undefined && others.length === 0 ? { node: first } : {};
}
