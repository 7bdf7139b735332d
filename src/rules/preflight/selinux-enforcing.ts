import { defineMachineRule } from './preflight-rule.ts';

export const selinuxEnforcing = defineMachineRule({
  code: 'selinux-enforcing',
  severity: 'error',
  grades: 'with spec.machines.selinux: label, it is a notice',
  title: 'SELinux is in enforcing mode',
  why: "systemd may not start kubewright's programs without their label, and HAProxy may use only web ports",
  fix:
    'set spec.machines.selinux: label, which keeps the mode. ' +
    "Or set it to permissive, as kubeadm's documentation recommends",
  judgeMachine: ({ host: { platform }, preflight: { isSelinuxEnforcing } }, { wide: { machines } }) => {
    if (!isSelinuxEnforcing) return [];
    const evidence = ['/sys/fs/selinux/enforce says 1'];
    if (platform.container !== 'none')
      return [
        {
          evidence,
          fix:
            "use a VM, or change the mode on the container's host. " +
            'kubewright never changes the kernel from a container',
        },
      ];
    if (machines?.selinux === undefined) return [{ evidence }];
    const fix =
      'nothing to do. No cluster was tested in this mode. ' +
      'If a step fails, ausearch -m avc shows what the policy denied';
    return machines.selinux === 'label'
      ? [{ evidence, severity: 'notice', title: 'SELinux stays in enforcing mode, and the plan sets labels', fix }]
      : [];
  },
});
