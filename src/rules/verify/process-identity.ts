import type { HostFacts } from '../../facts/host-facts.ts';
import { complainOf } from '../rule.ts';
import { IDENTITY_COMPONENTS, foreignFlags, type IdentityComponent } from './evidence/component-flags.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule, onHost, othersOf } from './identity-rule.ts';
import type { IdentityInput } from './verify-input.ts';

export const NOT_RUNNING = ' does not run';

/**
 * A host may run other processes with this name, for example of a cluster in a pod.
 * One process with the node's own identity is enough.
 */
function judgeComponent(
  component: IdentityComponent,
  { processes }: HostFacts,
  node: ExpectedNode,
  input: IdentityInput,
): readonly string[] {
  const wrong = processes
    .filter(({ name }) => name === component)
    .map(({ pid, args }) => ({ pid, lines: foreignFlags(component, args, node, othersOf(node, input)) }));
  if (wrong.some(({ lines }) => lines.length === 0)) return [];
  return wrong.length === 0
    ? [`${component}${NOT_RUNNING}`]
    : wrong.flatMap(({ pid, lines }) => lines.map((line) => `process ${pid}: ${line}`));
}

/** Judges the running processes, whatever the manifests contain. */
export const processIdentity = defineIdentityRule({
  code: 'process-identity',
  severity: 'error',
  title: "a control plane process does not run with the node's own identity",
  why: 'the running process counts, not its manifest. It uses the address of another node, or does not run at all',
  fix:
    'compare the manifest in /etc/kubernetes/manifests with the process. ' +
    'If the manifest is right, the kubelet has not restarted the pod: read journalctl -u kubelet',
  judgeNode: (node, input) =>
    node.role === 'worker'
      ? []
      : onHost(node, input, 'arguments of the control plane processes', (host) =>
          complainOf(
            IDENTITY_COMPONENTS.flatMap((component) => judgeComponent(component, host, node, input)),
            { node: node.name },
          ),
        ),
});
