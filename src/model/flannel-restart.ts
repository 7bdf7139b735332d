/**
 * What to do if the network plugin of a node is not ready.
 * Only the start of flannel's pod writes the plugin and its configuration.
 */
export function flannelRestart(node: string): string {
  return (
    'restart the flannel pod of the node, which installs the plugin again: kubectl -n kube-flannel delete pod ' +
    `--field-selector spec.nodeName=${node}. If that does not help, read the log of the new pod`
  );
}
