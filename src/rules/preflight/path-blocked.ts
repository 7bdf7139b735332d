import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const pathBlocked = defineMachineRule({
  code: 'path-blocked',
  severity: 'error',
  title: 'kubewright cannot write files that the node needs',
  why: 'the first step on the node would fail',
  fix: 'move or delete what is there',
  judgeMachine: ({ preflight: { leftovers } }) => {
    const immutable = leftovers.obstacles.filter(({ what }) => what === 'immutable').map(({ path }) => path);
    const others = leftovers.obstacles.map(({ path }) => path).filter((path) => !immutable.includes(path));
    const fixes = [
      ...(immutable.length === 0 ? [] : [`chattr -i ${immutable.join(' ')}`]),
      ...others.map((path) => `mv ${path} ${path}.old`),
    ];
    return complainOf(
      leftovers.obstacles.map(({ path, what }) => `${path} is ${what}`),
      { fix: fixes.join('; ') },
    );
  },
});
