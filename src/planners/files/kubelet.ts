import type { DistributionFamily } from '../../catalogue/distributions.ts';
import { KUBELET_CONFIG, KUBELET_FLAGS } from '../../facts/kubernetes-paths.ts';
import { systemOf, type ClusterWide, type NodeContext } from '../../model/cluster.ts';
import { KUBELET_DROP_IN, RECORD_INPUTS } from '../../shell/remote-paths.ts';
import type { NodeFile } from '../documents/patches.ts';
import { proxyDropIn } from './outbound-proxy.ts';

export const KUBELET_UNIT = 'kubelet.service';
const UNIT_PATH = `/etc/systemd/system/${KUBELET_UNIT}`;
const INPUTS = [KUBELET_CONFIG, KUBELET_FLAGS, UNIT_PATH, KUBELET_DROP_IN, '/usr/local/bin/kubelet'];

/** The files that the kubelet is started with. */
export function kubeletInputs({ proxy }: Pick<ClusterWide, 'proxy'>): readonly string[] {
  return proxy === undefined ? INPUTS : [...INPUTS, proxyDropIn(KUBELET_UNIT)];
}

const UNIT = `# Written by kubewright.
[Unit]
Description=kubelet: the Kubernetes node agent
Wants=network-online.target
After=network-online.target containerd.service

[Service]
ExecStart=/usr/local/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=2

[Install]
WantedBy=multi-user.target
`;

/** One argument of `ExecStart`, in which systemd expands nothing. It has no blank (systemd.service(5)). */
function unitWord(word: string): string {
  return word
    .replaceAll(/[\\"' ]/g, (mark) => `\\x${mark.charCodeAt(0).toString(16)}`)
    .replaceAll(/[%$]/g, (mark) => mark.repeat(2));
}

/** The flags that the cluster file asks for, each after a blank. */
export function ownFlags({ node, wide: { cloudProvider } }: NodeContext): string {
  const ofCloud = cloudProvider === undefined ? [] : [{ name: 'cloud-provider', value: cloudProvider }];
  const args = [...ofCloud, ...(node.kubeletArgs?.openFor(node.name) ?? [])];
  return args.map(({ name, value }) => ` --${name}=${unitWord(value)}`).join('');
}

/** Whether this text is kubewright's drop-in, with other flags than the cluster file has for the node. */
export function hasOtherFlags(dropIn: string, context: NodeContext): boolean {
  const found = flagsOfDropIn(dropIn);
  return found !== undefined && found !== ownFlags(context);
}

/** In the form of `ownFlags`. Undefined if the drop-in is not kubewright's. */
export function flagsOfDropIn(dropIn: string): string | undefined {
  if (!dropIn.startsWith('# Written by kubewright.')) return undefined;
  return / \$KUBELET_KUBEADM_ARGS(.*) \$KUBELET_EXTRA_ARGS$/m.exec(dropIn)?.[1];
}

type KubeletNames = Pick<DistributionFamily, 'kubeletEnvironment'>;

/**
 * A drop-in that starts the kubelet with the files that kubeadm writes. kubeadm passes the node's name only if the host
 * has another one at the join. A later change of the host name would then cut the kubelet off from its Node object.
 */
const kubeadmDropIn = (
  context: NodeContext,
  inputs: readonly string[],
  { kubeletEnvironment }: KubeletNames,
  dataDir: string | undefined,
): string => `# Written by kubewright.
${dataDir === undefined ? '' : `[Unit]\nRequiresMountsFor=${dataDir}\n\n`}[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
--kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=${KUBELET_CONFIG}"
EnvironmentFile=-${KUBELET_FLAGS}
EnvironmentFile=-${kubeletEnvironment}
ExecStartPre=-${RECORD_INPUTS} ${KUBELET_UNIT} ${inputs.join(' ')}
ExecStart=
ExecStart=/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS --hostname-override=${context.node.name}\
${dataDir === undefined ? '' : ` --root-dir=${dataDir}`} $KUBELET_KUBEADM_ARGS${ownFlags(context)} $KUBELET_EXTRA_ARGS
`;

export function kubeletFiles(context: NodeContext, names: KubeletNames): readonly NodeFile[] {
  const { node, wide } = context;
  // CIS 4.1.1.
  const mode = '600';
  return [
    { path: UNIT_PATH, mode, text: UNIT },
    {
      path: KUBELET_DROP_IN,
      mode,
      text: kubeadmDropIn(context, kubeletInputs(wide), names, systemOf(node).kubeletDataDir),
    },
  ];
}
