/** A file that all machines have in addition to Debian's packages. */
export interface RootfsFile {
  readonly path: string;
  readonly content: string;
}

/**
 * On a cgroup v1 host, systemd-nspawn leaves the controllers read-only, but kubelet and container runtime must write to
 * them. Mounts must be shared, so that volumes reach containers.
 * The unit runs before basic.target, so that no service starts earlier.
 */
const PREPARE_UNIT = `[Unit]
Description=Make cgroups writable and mounts shared
DefaultDependencies=no
Before=basic.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/lib/kubewright-lab/prepare

[Install]
WantedBy=basic.target
`;

const PREPARE_SCRIPT = `#!/bin/sh
for controller in /sys/fs/cgroup/*; do
  if [ ! -h "$controller" ] && mountpoint -q "$controller" && [ ! -w "$controller" ]; then
    mount -o remount,bind,rw "$controller" || exit 1
  fi
done
mount --make-rshared /
`;

export const PREPARE_UNIT_NAME = 'kubewright-lab.service';

/** An executable program of the machine. */
export const PREPARE_SCRIPT_FILE: RootfsFile = {
  path: 'usr/local/lib/kubewright-lab/prepare',
  content: PREPARE_SCRIPT,
};

export const ROOTFS_FILES: readonly RootfsFile[] = [
  { path: `etc/systemd/system/${PREPARE_UNIT_NAME}`, content: PREPARE_UNIT },
  // Each machine gets its own id at its first boot.
  { path: 'etc/machine-id', content: '' },
  // Logs survive a power cut. You can read them from the host with journalctl -D.
  {
    path: 'etc/systemd/journald.conf.d/lab.conf',
    content: '[Journal]\nStorage=persistent\nSystemMaxUse=200M\nSyncIntervalSec=5s\n',
  },
  // A container's first process may ignore SIGTERM. A shutdown then waits for this time instead of 90 s.
  { path: 'etc/systemd/system.conf.d/lab.conf', content: '[Manager]\nDefaultTimeoutStopSec=15s\n' },
  // No name server knows the machines. Without this, each login would wait for one.
  { path: 'etc/ssh/sshd_config.d/lab.conf', content: 'UseDNS no\n' },
];
