import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/**
 * Directories with programs of kubewright and of network plugins.
 * Containers have their own file system, so the mount options of /var/lib/containerd do not matter.
 */
const WITH_PROGRAMS = ['/opt', '/opt/cni', '/opt/cni/bin', '/usr/local', '/usr/local/bin', '/usr/local/lib'];

export const notExecutable = defineMachineRule({
  code: 'not-executable',
  severity: 'error',
  title: 'programs cannot start from directories that kubewright uses',
  why: 'containerd, the kubelet and network plugins are there, and fail with "permission denied"',
  fix: 'mount the file system without noexec',
  judgeMachine: ({ preflight: { places } }) => {
    const mountPoints = [
      ...new Set(
        places
          .filter(({ path, mountOptions }) => WITH_PROGRAMS.includes(path) && mountOptions.includes('noexec'))
          .map(({ mountPoint }) => mountPoint),
      ),
    ];
    return complainOf(
      mountPoints.map((mountPoint) => `${mountPoint} is mounted with noexec`),
      {
        fix:
          `${mountPoints.map((mountPoint) => `mount -o remount,exec ${mountPoint}`).join('; ')}, ` +
          'and change /etc/fstab',
      },
    );
  },
});
