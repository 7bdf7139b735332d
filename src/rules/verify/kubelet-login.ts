import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { complainOf, defineRule } from '../rule.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/**
 * See kubernetes 71825. The kubelet writes the renewed certificate to a file,
 * but its kubeconfig may contain a copy of the first one.
 */
export const kubeletLogin: VerifyRule = defineRule({
  code: 'kubelet-certificate-not-renewed',
  severity: 'warning',
  title: 'a kubelet will lose its login to the cluster',
  why: 'nobody renews the copy. When it expires, the node drops out of the cluster',
  fix:
    `in ${KUBELET_CONF}, set client-certificate ` +
    `and client-key to ${KUBELET_CLIENT_CERTIFICATE} in place of the embedded data, and restart the kubelet`,
  probes: () => [{ probe: 'kubeconfig', path: KUBELET_CONF }],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'kubeconfigs', ({ kubeconfigs }) => {
        const conf = kubeconfigs[KUBELET_CONF];
        if (conf?.embedsCertificate !== true) return [];
        return complainOf(
          [
            `${KUBELET_CONF} contains a copy of the client certificate, ` +
              `which expires at ${conf.clientCertificate?.notAfter ?? 'a time that cannot be read'}`,
          ],
          {
            node: node.name,
          },
        );
      }),
    ),
});
