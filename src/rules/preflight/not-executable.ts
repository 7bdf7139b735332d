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
  grades: 'an active fapolicyd is a warning, because its rules may permit the programs',
  title: 'programs cannot start from directories that kubewright uses',
  why: 'containerd, the kubelet and network plugins are there, and fail with "permission denied"',
  fix: 'mount the file system without noexec, or let fapolicyd permit the programs',
  judgeMachine: ({ preflight: { places, hasFapolicyd } }) => {
    const mountPoints = [
      ...new Set(
        places
          .filter(({ path, mountOptions }) => WITH_PROGRAMS.includes(path) && mountOptions.includes('noexec'))
          .map(({ mountPoint }) => mountPoint),
      ),
    ];
    const mounts = complainOf(
      mountPoints.map((mountPoint) => `${mountPoint} is mounted with noexec`),
      {
        fix:
          `${mountPoints.map((mountPoint) => `mount -o remount,exec ${mountPoint}`).join('; ')}, ` +
          'and change /etc/fstab',
      },
    );
    const denials = complainOf(hasFapolicyd === true ? ['fapolicyd.service is active'] : [], {
      severity: 'warning',
      title: "fapolicyd's default rules deny programs that come from no package",
      fix: 'run systemctl disable --now fapolicyd, or add rules for /usr/local, /opt/cni and containers',
    });
    return [...mounts, ...denials];
  },
});
