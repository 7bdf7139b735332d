import { otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import { configuredMode, isSwitchDue } from '../../facts/kube-proxy-state.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

export const kubeProxyMode: VerifyRule = defineRule({
  code: 'kube-proxy-mode',
  severity: 'warning',
  title: 'kube-proxy does not have the mode of the cluster file',
  why: 'the modes treat NodePorts in different ways, and rules that another mode has left lead to pods that are gone',
  fix: 'run kubewright apply, which changes one node after another',
  command: 'kubewright apply',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the mode of kube-proxy' }, (cluster) => {
      const [wanted, found] = [kubeProxyModeOf(expected), configuredMode(cluster)];
      const others = new Set(otherWorkersOf(cluster, expected));
      const due = Object.values(cluster.nodes).filter((node) => isSwitchDue(node) && !others.has(node));
      return [
        ...complainOf(
          found === undefined || found === wanted ? [] : [`the cluster has the mode ${found}, the file has ${wanted}`],
        ),
        ...due.flatMap(({ name }) =>
          complainOf(['a change of the mode has not finished on this node'], { node: name }),
        ),
      ];
    }),
});
