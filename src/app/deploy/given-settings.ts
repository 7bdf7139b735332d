import { componentOf } from '../../facts/machine/components.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ComponentArg } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import { gatesOfField, gatesOfFlags, type SetGate } from '../../model/feature-gates.ts';
import type { Features } from '../../model/features.ts';
import type { ClassifiedComponent } from '../../model/flag-table.ts';
import type { DeployInput } from '../../planners/deploy/plan-deploy.ts';
import { flagsWithDefaults } from '../../planners/documents/default-flags.ts';
import type { Fields } from '../../util/fields.ts';
import { settingsTree } from '../../planners/documents/shared-text.ts';
import { kubeletSettingsOf } from './kubelet-settings-of.ts';

export type Seen = Pick<DeployInput, 'cluster' | 'snapshot' | 'restoration'>;

/** The flags of one process, without those that kubeadm adds. */
interface GivenFlags {
  readonly program: ClassifiedComponent;
  readonly flags: readonly ComponentArg<string>[];
}

/** The kubelet's unit and kubeadm's configuration have these on every node. */
const OF_EVERY_KUBELET = ['bootstrap-kubeconfig', 'kubeconfig', 'config', 'hostname-override', 'node-ip'].map(
  (name) => ({ name, value: '' }),
);

/** The flags that the programs of the file's version get: from the file, from kubewright, and from the nodes. */
export function givenFlags({ cluster: { wide, nodes }, snapshot }: Seen, defaults: Features): readonly GivenFlags[] {
  // After the start of an upgrade, the file may correct the flags of a running kubelet.
  const isUpgrade =
    snapshot.cluster.state === 'known' && configuredVersion(snapshot.cluster.value) !== `v${wide.kubernetesVersion}`;
  return nodes.flatMap(({ name, role, args, kubeletArgs }): readonly GivenFlags[] => {
    const host = hostOfNode(snapshot, name);
    const running = isUpgrade && host.state === 'known' ? componentOf(host.value, 'kubelet')?.settings : undefined;
    return [
      { program: 'kubelet', flags: [...OF_EVERY_KUBELET, ...(running ?? []), ...(kubeletArgs?.openFor(name) ?? [])] },
      ...(role === 'control-plane' ? controlPlaneComponents : []).map((component) => ({
        program: CONTROL_PLANE_PROGRAMS[component],
        flags: [...flagsWithDefaults(component, wide, defaults), ...args.openFor(name)[component]],
      })),
    ];
  });
}

/** The feature gates in these flags, and in the configurations of the kubelets and of kube-proxy. */
export function givenGates({ cluster }: Seen, flags: readonly GivenFlags[]): readonly SetGate[] {
  const ofProxy = settingsTree(cluster.wide.kubeProxyConfig) as unknown as Fields;
  const kubeletSettings = kubeletSettingsOf(cluster);
  return [
    ...flags.flatMap((given) => gatesOfFlags(given.program, given.flags)),
    ...cluster.nodes.flatMap(({ name }) => gatesOfField('kubelet', kubeletSettings(name)['featureGates'])),
    ...gatesOfField('kube-proxy', ofProxy['featureGates']),
  ];
}
