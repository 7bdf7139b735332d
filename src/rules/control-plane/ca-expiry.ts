import { heldCas, newCaFile } from '../../facts/ca-rotation.ts';
import { AUTHORITIES } from '../../facts/expiring-certificates.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { EXPIRED_CA_ADVICE } from '../../model/certificates.ts';
import { nearCaExpiry } from '../evidence/near-expiry.ts';
import { complainBySeverity, defineRule, type Complaint } from '../rule.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

const PREPARE = 'kubewright rotate ca --prepare';
const FIX = `run ${PREPARE}, give every user a new kubeconfig, and then run kubewright rotate ca. An expired CA cannot be rotated`;
const EXPIRED = { title: 'a CA has expired', fix: EXPIRED_CA_ADVICE, isRootCause: true } as const;

function adviceOf({ expected, snapshot }: VerifyInput): Pick<Complaint, 'fix' | 'command'> {
  const hosts = controlPlanesOf(expected).flatMap(({ name }) => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'known' ? [host.value] : [];
  });
  if (hosts.length > 0 && hosts.every((host) => heldCas(host, CLUSTER_CA).hasLogin))
    return {
      fix: 'the rotation is prepared. Give every user a new kubeconfig, and then run kubewright rotate ca',
      command: 'kubewright rotate ca',
    };
  const first = expected.hasCompanyCa === true ? 'write the next intermediate into spec.controlPlane.ca. Then ' : '';
  return { fix: `${first}${FIX}`, command: PREPARE };
}

/** The rule `certificate-expiry` asks for the CAs, and reports those that cannot be read. */
export const caExpiry: VerifyRule = defineRule({
  code: 'ca-expiry',
  severity: 'error',
  grades: 'a CA is due 90 days before its end, or when a quarter of its life is left if that is less',
  title: 'a CA expires soon',
  why: 'all certificates that it has signed stop working with it, and kubewright certs renew renews no CA',
  fix: FIX,
  command: PREPARE,
  probes: ({ role }) => (role === 'worker' ? [] : [{ probe: 'certificate', path: newCaFile('ca.crt') }]),
  judge: (input: VerifyInput) => {
    const advice = adviceOf(input);
    return input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'certificates', ({ certificates }) => {
        const near = (node.role === 'worker' ? [CLUSTER_CA] : AUTHORITIES).flatMap((path) => {
          const ca = certificates[path];
          return (ca && nearCaExpiry(path, ca, input.now)) ?? [];
        });
        return complainBySeverity(near, (some, severity) => ({
          node: node.name,
          evidence: some.map(({ line }) => line),
          ...(severity === 'error' ? EXPIRED : advice),
        })).map((complaint) => ({ ...complaint, severity: 'error' }));
      }),
    );
  },
});
