import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

export const CNI_DIR = '/opt/cni/bin';
export const CNI_PLUGINS = [
  'cni-bridge',
  'cni-loopback',
  'cni-host-local',
  'cni-portmap',
  'cni-bandwidth',
  'cni-firewall',
  'cni-tuning',
];

/**
 * The CNI programs that kubewright keeps up to date on a node. Calico's pod replaces four of the links with its own
 * files at each start. These files stay, because every plan would otherwise undo that.
 * Files from before kubewright do not stay: the link `firewall` shows that it has installed its programs.
 */
export function ownCniPrograms({ board, wide }: Planning, context: NodeContext): readonly string[] {
  const fileOf = (name: string) => board.read(hostIdOfNode(context), fileKey(`${CNI_DIR}/${name.replace('cni-', '')}`));
  if (wide.network.plugin === 'flannel' || fileOf('cni-firewall')?.type !== 'link') return CNI_PLUGINS;
  return CNI_PLUGINS.filter((name) => {
    const file = fileOf(name);
    return file?.type !== 'file' || file.sizeBytes === 0;
  });
}
