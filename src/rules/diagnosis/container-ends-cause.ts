import type { EndedContainer } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule } from './cause.ts';
import { wordsOf } from './service-stopped-cause.ts';

const COMPONENTS = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-flannel',
  'kube-proxy',
  'install-cni',
  'install-cni-plugin',
  'coredns',
  'metrics-server',
];
/** Exit code after SIGKILL: 128 + 9. */
const KILLED = 137;
const TELLS = /fatal|panic|error|failed|invalid|unknown/i;

/** Components that others need come first: an API server ends if its etcd does. */
const firstOf = (ended: readonly EndedContainer[]): EndedContainer | undefined =>
  COMPONENTS.flatMap((name) => ended.filter((container) => container.name === name && container.exitCode !== 0))[0];

export const containerEndsCause: CauseRule = {
  code: 'container-ends',
  meaning: 'a component of Kubernetes stops right after its start',
  remedy: 'fix the problem in its last log lines, then run the command again',
  explain: ({ node, facts: { ended } }) => {
    const container = firstOf(ended);
    if (container === undefined) return undefined;
    const { name, exitCode, reason, log } = container;
    if (reason === 'OOMKilled' || exitCode === KILLED)
      return {
        what:
          `${name} on ${node} was killed: ` +
          (reason === 'OOMKilled' ? 'the node has too little memory' : 'by signal 9'),
        remedy: 'give the node more memory, then run the command again',
        seen: log,
      };
    const last = log.findLast((line) => TELLS.test(line)) ?? log.at(-1);
    return {
      what: `${name} on ${node} ends with exit code ${exitCode}${last === undefined ? '' : `: ${wordsOf(last)}`}`,
      seen: log,
    };
  },
};
