import { defineMachineRule } from './preflight-rule.ts';

const MEBIBYTE = 1024 * 1024;
/**
 * In MiB. kubeadm stops if a control plane has less (constants.ControlPlaneMem).
 * On a worker, the kubelet and its system pods need this much.
 */
const NEEDED = { 'control-plane': 1700, worker: 900 } as const;
/** A machine with 1 GiB reports less, because its kernel reserves some. */
const COMFORTABLE = { 'control-plane': 1700, worker: 1024 } as const;

export const memoryLow = defineMachineRule({
  code: 'memory-low',
  severity: 'error',
  grades: 'for a worker with 900 MiB to 1 GiB it is a warning: little is left for pods',
  title: 'the machine has too little memory',
  why: 'kubeadm requires it for control planes. With less, the kernel kills etcd or the API server when they grow',
  fix: 'give it more memory, or another role',
  judgeMachine: ({ node, host }) => {
    const mebibytes = Math.floor(host.platform.memoryBytes / MEBIBYTE);
    if (mebibytes < NEEDED[node.role])
      return [`it has ${mebibytes} MiB, a ${node.role.replace('-', ' ')} needs ${NEEDED[node.role]} MiB`];
    return mebibytes >= COMFORTABLE[node.role]
      ? []
      : [{ severity: 'warning', title: 'the machine has little memory', evidence: [`it has ${mebibytes} MiB`] }];
  },
});
