import { CONFIG_DIR } from '../../shell/remote-paths.ts';

/** systemd reads the files of sysctl.d in the order of their names, and the last value counts. */
export const OWN_SYSCTLS = '/etc/sysctl.d/zz-kubewright.conf';
export const OWN_MODULES = '/etc/modules-load.d/kubewright-node.conf';

export function registryCaPath(registry: string): string {
  return `${CONFIG_DIR}/registry-cas/${registry}.pem`;
}
