import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { EARLY_CERTIFICATE } from '../evidence/early-certificate-texts.ts';
import { defineRule, complainOf } from '../rule.ts';
import { certificatesOn } from './certificate-expiry.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyRule, VerifyInput } from './verify-input.ts';

/** The rules about expiry ask for these files. */
export const certificateNotYetValid: VerifyRule = defineRule({
  ...EARLY_CERTIFICATE,
  fix: 'check the clocks of the control planes. Then run kubewright apply. It does not replace a CA',
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'certificates', (host) => {
        const serving = [KUBELET_SERVING_CERTIFICATE, host.certificates[KUBELET_SERVING_CERTIFICATE]] as const;
        const evidence = [...certificatesOn(host, node.role), serving].flatMap(([path, certificate]) =>
          certificate?.startsAt === undefined ? [] : [`${path} is not valid before ${certificate.startsAt}`],
        );
        return complainOf(evidence, { node: node.name });
      }),
    ),
});
