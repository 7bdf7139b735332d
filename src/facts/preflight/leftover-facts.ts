/** A file that systemd reads for one of kubewright's units. It is a unit file or a drop-in. */
export interface UnitFileFact {
  readonly unit: string;
  readonly path: string;
  /** Target of a link. Empty for a file. A link to `/dev/null` masks the unit. */
  readonly target: string;
  /**
   * `KEY=VALUE`, with the value up to its first blank.
   * For `Environment` only the name of one variable, because values may contain credentials.
   */
  readonly settings: readonly string[];
}

/** A variable whose name starts with `KUBELET_`. Its value contains flags of the kubelet. */
export interface KubeletVariable {
  readonly path: string;
  readonly name: string;
  readonly value: string;
}

/** A line of a file in `sysctl.d` or `modprobe.d`. */
export interface SettingLine {
  readonly path: string;
  readonly line: string;
}

/** Leftovers of an earlier installation that may override what kubewright installs. */
export interface LeftoverFacts {
  /** In systemd's order of precedence. If two drop-ins have the same name, the first one counts. */
  readonly unitFiles: readonly UnitFileFact[];
  readonly kubeletVariables: readonly KubeletVariable[];
  /** Names of the proxy variables that systemd passes to every service. */
  readonly managerProxies: readonly string[];
  /** Programs that PATH finds before kubewright's programs. */
  readonly shadows: readonly string[];
  /** Units of other Kubernetes installations that start at boot. */
  readonly startedAtBoot: readonly string[];
  readonly sysctlLines: readonly SettingLine[];
  readonly modprobeLines: readonly SettingLine[];
  /** VXLAN interfaces with their UDP ports. */
  readonly vxlans: readonly { readonly name: string; readonly port: number }[];
  /** Directories without any file, in places that must be empty for kubeadm. */
  readonly emptyDirectories: readonly string[];
  /** Paths of kubewright's files that contain something else, or that cannot be changed (`chattr +i`). */
  readonly obstacles: readonly { readonly path: string; readonly what: string }[];
}
