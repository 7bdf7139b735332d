import { defineMachineRule } from './preflight-rule.ts';

export const runtimeReplaced = defineMachineRule({
  code: 'runtime-replaced',
  severity: 'warning',
  title: 'kubewright replaces a containerd that was installed by hand',
  why: 'its settings no longer apply, such as mirrors, logins, other runtimes and the directory for its data',
  fix:
    'move mirrors and logins to spec.registries, the rest to spec.containerd, and continue with --allow. ' +
    'kubewright keeps the old files on the machine, and reset restores them',
  judgeMachine: ({ preflight: { runtimeFiles } }) => runtimeFiles.map((path) => `the plan replaces ${path}`),
});
