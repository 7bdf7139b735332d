import { NO_NETWORK } from '../../facts/cluster-facts.ts';
import { flannelRestart } from '../../model/flannel-restart.ts';
import type { CauseRule } from './cause.ts';

export const nodeNotReadyCause: CauseRule = {
  code: 'node-not-ready',
  meaning: 'the kubelet of a node that others wait for reports that the node is not Ready',
  remedy: 'see journalctl -u kubelet on the node, repair what it names, then run the command again',
  explain: ({ node, output, facts: { conditions } }) => {
    // If a script failed on the node itself, the node is often not Ready yet. That is not the cause.
    const ready =
      output.length > 0
        ? undefined
        : conditions.find((condition) => condition.node === node && condition.type === 'Ready');
    if (ready === undefined) return undefined;
    return {
      what: `${node} is not Ready: ${ready.message}`,
      ...(ready.message.includes(NO_NETWORK) && { remedy: `if the cluster uses flannel, ${flannelRestart(node)}` }),
    };
  },
};
