import ipaddr from 'ipaddr.js';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { complainOf, defineRule } from '../rule.ts';
import { controlPlanesOf } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const CERTIFICATE = `${PKI_DIR}/apiserver.crt`;

/** An IPv6 address has several spellings. */
const plain = (name: string): string => (ipaddr.IPv6.isValid(name) ? ipaddr.IPv6.parse(name).toString() : name);

/** Every API server has the virtual address and the external name in its certificate. */
export const endpointCertified: VerifyRule = defineRule({
  code: 'endpoint-certified',
  severity: 'error',
  title: 'the certificate of an API server lacks the address for people',
  why: 'clients that use spec.endpoint.virtualAddress or spec.endpoint.external reject this API server',
  fix: 'run kubewright apply, which issues the certificate again',
  command: 'kubewright apply',
  probes: ({ role }) => (role === 'worker' ? [] : [{ probe: 'certificate', path: CERTIFICATE }]),
  judge: (input: VerifyInput) => {
    const wanted = [input.expected.virtualAddress, input.expected.externalHost].filter((name) => name !== undefined);
    return (wanted.length === 0 ? [] : controlPlanesOf(input.expected)).flatMap((node) =>
      onHost(node, input, 'serving certificates', ({ certificates: { [CERTIFICATE]: certificate } }) => {
        // The rule `serving-certificates` reports a certificate that is absent.
        const names = certificate === undefined ? wanted : [...certificate.names, ...certificate.addresses];
        const missing = wanted.filter((name) => !names.map(plain).includes(plain(name)));
        return complainOf(
          missing.map((name) => `${CERTIFICATE} lacks ${name}`),
          { node: node.name },
        );
      }),
    );
  },
});
