import { FIX_REQUEST, WHY_CERTIFICATE, openRequest } from '../../../rules/evidence/serving-request-words.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

/**
 * See kubeadm 591. With serverTLSBootstrap, someone must approve the first request of each kubelet, and each renewal.
 */
export const kubeletCertificatePending = defineAuditRule({
  code: 'kubelet-certificate-pending',
  severity: 'error',
  title: 'a kubelet waits for its serving certificate',
  why: WHY_CERTIFICATE,
  fix:
    `${FIX_REQUEST}. Each renewal needs an approval too: ` +
    "run an approver in the cluster, or remove serverTLSBootstrap from the kubelet's configuration",
  judge: ({ cluster, now }) =>
    Object.values(cluster?.nodes ?? {}).flatMap((node) => {
      const request = openRequest(node, now);
      return complainOf(request === undefined ? [] : [`node ${node.name}: ${request}`], { node: node.name });
    }),
});
