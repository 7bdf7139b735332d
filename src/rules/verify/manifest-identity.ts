import type { FileFact } from '../../facts/host-facts.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { parseManifest } from '../../facts/probes/manifests.ts';
import { complainOf, type Complaint, type Verdict } from '../rule.ts';
import { IDENTITY_COMPONENTS, foreignFlags, type IdentityComponent } from './evidence/component-flags.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule, onHost, othersOf } from './identity-rule.ts';
import type { IdentityInput } from './verify-input.ts';

const MISSING = {
  title: 'the manifest of a static pod is missing',
  fix: 'run kubewright apply, which writes it again',
  command: 'kubewright apply',
};

function judgeManifest(
  component: IdentityComponent,
  file: FileFact | undefined,
  node: ExpectedNode,
  input: IdentityInput,
): readonly Verdict[] {
  const path = manifestPath(component);
  const on: Omit<Complaint, 'evidence'> = { node: node.name };
  if (file === undefined || (file.type === 'file' && file.text === undefined))
    return [{ node: node.name, what: path, why: 'its text was not read' }];
  if (file.type === 'absent') return complainOf([`${path} is absent`], { ...on, ...MISSING });
  if (file.type !== 'file') return complainOf([`${path} is a ${file.type}`], on);
  const manifest = parseManifest(path, file.text ?? '');
  if (manifest.type === 'broken') return complainOf([`${path} contains no pod`], on);
  const args = manifest.args.map(({ text }) => text);
  return complainOf(
    foreignFlags(component, args, node, othersOf(node, input)).map((line) => `${path}: ${line}`),
    on,
  );
}

/** Manifests of static pods: see Kubespray 11423, kubeadm 3175. */
export const manifestIdentity = defineIdentityRule({
  code: 'manifest-identity',
  severity: 'error',
  title: "a static pod manifest does not have the node's identity",
  why:
    "the component does not start, or it starts with another node's address or name, " +
    'so clients do not reach its API server or etcd member. If that other node is removed, clients of this one fail',
  fix:
    'run kubewright apply, which restores the flags of static pods. ' +
    'If the finding stays, correct the value in the reported manifest',
  command: 'kubewright apply',
  probes: ({ role }) =>
    role === 'worker'
      ? []
      : IDENTITY_COMPONENTS.map((component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const),
  judgeNode: (node, input) =>
    node.role === 'worker'
      ? []
      : onHost(node, input, 'static pod manifests', ({ files }) =>
          IDENTITY_COMPONENTS.flatMap((component) =>
            judgeManifest(component, files[manifestPath(component)], node, input),
          ),
        ),
});
