import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const nodeNotReady = defineAuditRule({
  code: 'node-not-ready',
  severity: 'error',
  title: 'a node is not Ready',
  why:
    'Kubernetes evicts its pods. If it is a control plane, its etcd member does not help to keep the quorum. ' +
    'Settings that name this node do not work until it is back',
  fix:
    'check whether the machine runs, and read journalctl -u kubelet. ' +
    'If the machine will not come back, remove it from the cluster, with its etcd member',
  judge: ({ cluster }) =>
    Object.values(cluster?.nodes ?? {}).flatMap(({ name, isReady }) =>
      complainOf(isReady ? [] : [`condition Ready of node ${name} is not True`], { node: name }),
    ),
});
