import type { Cluster } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import type { KnownSettings } from '../../model/known-settings.ts';

/**
 * Settings of the cluster that programs with these known settings would reject, each as text and once.
 * The cluster file was checked only against its own version.
 */
export function unknownSettings(
  { wide, nodes }: Pick<Cluster, 'wide' | 'nodes'>,
  { flags, fields }: KnownSettings,
): readonly string[] {
  const args = [wide.args, ...nodes.map((node) => node.args.openFor(node.name))];
  const unknownFlags = controlPlaneComponents.flatMap((component) => {
    const program = CONTROL_PLANE_PROGRAMS[component];
    return args
      .flatMap((each) => each[component])
      .flatMap(({ name }) => (flags[program].includes(name) ? [] : [`${program} --${name}`]));
  });
  const ofKubelets = [
    ...wide.kubeletConfig.entries.map(([key]): string => key),
    ...nodes.flatMap((node) => Object.keys(node.kubeletConfig.openFor(node.name))),
  ];
  const unknownFields = [
    ...ofKubelets
      .filter((field) => !(field in fields.KubeletConfiguration))
      .map((field) => `spec.kubelet.config.${field}`),
    ...wide.kubeProxyConfig.entries.flatMap(([field]) =>
      field in fields.KubeProxyConfiguration ? [] : [`spec.kubeProxy.config.${field}`],
    ),
  ];
  return [...new Set([...unknownFlags, ...unknownFields])];
}
