import type { HostFacts } from '../../facts/host-facts.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../model/control-plane-components.ts';
import { FILE_FLAGS, FILE_FOLDERS } from '../../model/control-plane-files.ts';
import { complainOf, defineRule } from '../rule.ts';
import { controlPlanesOf, type ExpectedFile } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** Shows no digest, because a file may contain a secret. */
function judgeFile({ path, key, sha256 }: ExpectedFile, { files, processes }: HostFacts): readonly string[] {
  if (key !== undefined) {
    const { component, flag } = FILE_FLAGS[key];
    const program = CONTROL_PLANE_PROGRAMS[component];
    const word = `--${flag}=${path}`;
    if (processes.some(({ name, args }) => name === program && !args.includes(word)))
      return [`${program} runs without ${word}, the current version of spec.controlPlane.files.${key}`];
  }
  const file = files[path];
  if (file?.type !== 'file') return [`${path} is absent`];
  return file.sha256 === sha256 ? [] : [`${path} was changed on the node`];
}

/** Every control plane has the files of `spec.controlPlane.files`, and its components use them. */
export const controlPlaneFiles: VerifyRule = defineRule({
  code: 'control-plane-files',
  severity: 'error',
  title: 'the control plane does not use the files of the cluster file',
  why:
    'control planes with different files treat the same request in different ways. ' +
    'A component whose file is missing or broken fails at its next start',
  fix: 'run kubewright apply. Change these files only on your workstation',
  command: 'kubewright apply',
  probes: ({ role }) =>
    role === 'worker' ? [] : Object.values(FILE_FOLDERS).map((path) => ({ probe: 'folder', path }) as const),
  judge: (input: VerifyInput) => {
    const { files } = input.expected;
    if (files === 'unread')
      return [
        {
          what: 'the files of the control planes',
          why: 'those on your workstation are missing or wrong. kubewright plan shows why',
        },
      ];
    if (files === undefined) return [];
    return controlPlanesOf(input.expected).flatMap((node) =>
      onHost(node, input, 'the files of the control plane', (host) =>
        complainOf(
          files.flatMap((file) => judgeFile(file, host)),
          { node: node.name },
        ),
      ),
    );
  },
});
