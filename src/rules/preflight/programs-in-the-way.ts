import { familyOf } from '../../catalogue/distributions.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const programsInTheWay = defineMachineRule({
  code: 'programs-in-the-way',
  severity: 'error',
  title: 'another container runtime or kubelet is installed',
  why: "its unit has the same name or uses the same socket, and its updates would replace kubewright's programs",
  fix: 'remove the package with the command in the finding, or use another machine',
  judgeMachine: ({ host: { platform }, preflight: { programs } }) => {
    const remove = familyOf(platform)?.remedies.removeOthers;
    const evidence = programs.map((path) => `${path} exists`);
    return complainOf(
      evidence,
      remove === undefined ? {} : { fix: `remove its package (${remove}), or use another machine` },
    );
  },
});
