import { NODE_SERVICES } from '../../../facts/node-services.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { lastErrorLines } from './evidence/last-error.ts';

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
  judge: (view) =>
    Object.values(view.cluster?.nodes ?? {}).flatMap(({ name, isReady }) => {
      // The kubelet needs containerd, so only the first error counts.
      const quotes = [NODE_SERVICES.containerd, NODE_SERVICES.kubelet].flatMap((unit) =>
        lastErrorLines(view, name, unit),
      );
      const evidence = [`condition Ready of node ${name} is not True`, ...quotes.slice(0, 1)];
      return complainOf(isReady ? [] : evidence, { node: name });
    }),
});
