import { hostOfNode } from '../../facts/observed.ts';
import { complainOf, defineRule } from '../rule.ts';
import { reachOf } from '../verify/evidence/reach-of-hosts.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

/** A kubelet without a serving certificate. `kubelet-certificate` reports that. */
const NO_CERTIFICATE = 'tls: internal error';

/** Other rules explain a node that is down. */
function workingNodes({ expected, snapshot }: VerifyInput): readonly string[] {
  const nodes = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  return expected.nodes.flatMap(({ name, isHeld }) =>
    isHeld !== true && nodes[name]?.isReady === true && hostOfNode(snapshot, name).state === 'known' ? name : [],
  );
}

export const kubeletUnreachable: VerifyRule = defineRule({
  code: 'kubelet-unreachable',
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: 'the API server does not reach a kubelet',
  why: 'kubectl logs fails for the pods of that node, whenever this API server gets the request',
  fix: "fix what the quoted error names. Check the --kubelet flags and the proxy variables in the API server's manifest, and the authentication settings of the kubelet",
  judge: (input: VerifyInput) =>
    controlPlanesOf(input.expected).flatMap(({ name: node }) => {
      const reach = reachOf(input, node);
      const errors = workingNodes(input).flatMap((name) => {
        const error = reach.state === 'known' ? reach.value.kubeletErrors?.get(name) : undefined;
        return error === undefined || error.includes(NO_CERTIFICATE) ? [] : `${name}: ${error}`;
      });
      return complainOf(errors, { node });
    }),
});
