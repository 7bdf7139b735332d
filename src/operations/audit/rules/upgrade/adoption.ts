import { defineUpgradeRule } from './upgrade-view.ts';
import { judgeSeen } from '../../../../rules/rule.ts';

export const adoption = defineUpgradeRule({
  code: 'adoption',
  severity: 'warning',
  grades: 'a notice if adopt would accept it',
  title: 'kubewright adopt would reject this cluster',
  why: 'kubewright upgrades only clusters that it has made or adopted. An upgrade with another tool is not affected',
  fix: 'run kubewright adopt --check for the details. It changes nothing',
  judge: (view) =>
    judgeSeen(view.adoption, { what: 'whether adopt would accept the cluster' }, (found) => {
      if (found === 'kept') return [];
      const reasons = found
        .filter(({ severity }) => severity === 'error')
        .map(({ code, title, evidence }) => `${code}: ${evidence.join('; ') || title}`);
      if (reasons.length > 0) return [{ evidence: [...new Set(reasons)] }];
      const needs = found
        .filter(({ severity }) => severity === 'warning')
        .map(({ code, title }) => `it needs --allow ${code}: ${title}`);
      return [
        { severity: 'notice', title: 'kubewright adopt would accept this cluster', evidence: [...new Set(needs)] },
      ];
    }),
});
