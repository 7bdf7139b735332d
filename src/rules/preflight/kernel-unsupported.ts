import { familyOf } from '../../catalogue/distributions.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** The versions in kubeadm's own check (k8s.io/system-validators v1.12.1, DefaultSysSpec). */
const NAMED = [/^5\.(4|10|15)(\D|$)/, /^([6-9]|[1-9]\d+)\./];

export const kernelUnsupported = defineMachineRule({
  code: 'kernel-unsupported',
  severity: 'warning',
  title: 'kubeadm does not list this kernel version',
  why:
    'kubeadm only prints a warning. ' +
    'Runtime, kube-proxy and network plugins are tested with maintained kernels, and may fail later on others',
  fix: 'install a kernel 6.x, 5.15, 5.10 or 5.4, or continue with --allow',
  judgeMachine: ({ host: { platform } }) => {
    // With cgroup v1, kubewright lets kubeadm skip this check.
    const isChecked = platform.cgroup === 'v2';
    const isOwn = familyOf(platform)?.ownKernel?.test(platform.kernel) === true;
    return !isChecked || isOwn || NAMED.some((form) => form.test(platform.kernel))
      ? []
      : [`uname -r says ${platform.kernel}`];
  },
});
