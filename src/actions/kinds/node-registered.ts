import { clusterKey } from '../../facts/keys.ts';
import { CONTROL_PLANE_LABEL } from '../../facts/probes/cluster-overview.ts';
import { CONTROL_PLANE_TAINT, NO_BALANCER_LABEL } from '../../facts/schedulable.ts';
import { quote } from '../../shell/quote.ts';
import { recordWith } from '../../util/record-with.ts';
import { editing } from '../edits/editing.ts';
import { doneIf, type Kind } from '../kind.ts';
import { predictedNode, withCluster } from '../predict.ts';
import { kubeletKubectl } from '../kubelet-kubectl.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';

/** The node has its Node object again. A kubelet registers only when it starts (kubernetes 71398). */
export interface NodeRegisteredAction {
  readonly kind: 'node-registered';
  readonly node: string;
  /**
   * The new object gets another range of pod addresses.
   * The interface that flannel made for the old range would keep pods from starting.
   */
  readonly hasFlannel: boolean;
}

/**
 * Labels and taint of a control plane, as `kubeadm init phase mark-control-plane` sets them.
 * A kubelet may not set them itself.
 */
export interface ControlPlaneMarkedAction {
  readonly kind: 'control-plane-marked';
  readonly node: string;
}

const PODS_SECONDS = 90;
const REGISTERED_SECONDS = 60;

const ofNode = (node: string): readonly string[] => ['--all-namespaces', '--field-selector', `spec.nodeName=${node}`];

/**
 * Ends the pods of the old object first. The cluster has already released their addresses, and would delete the pods
 * within a minute. Mirror pods of manifests stay.
 */
function endPods(node: string): readonly string[] {
  const list = kubeletKubectl(
    'get',
    'pods',
    ...ofNode(node),
    '--output',
    'jsonpath={range .items[*]}{.metadata.namespace}{" "}{.metadata.name}{" ' +
      '"}{.metadata.annotations.kubernetes\\.io/config\\.source}{"\\n"}{end}',
  );
  return [
    `pods() { all=$(${list}) && printf '%s\\n' "$all" | awk 'NF > 0 && $3 != "file" { print $1, $2 }'; }`,
    `none_left() { left=$(pods) && [ -z "$left" ]; }`,
    'pods | while read -r space pod; do ' +
      `${kubeletKubectl('delete', 'pod', '--wait=false', '--ignore-not-found', '--namespace')} ` +
      '"$space" "$pod" < /dev/null; done',
    `kw_until ${PODS_SECONDS} ${quote(`the pods that ${node} had have ended`)} none_left`,
  ];
}

export const nodeRegisteredKind: Kind<NodeRegisteredAction> = {
  words: ({ node }) => `restart the kubelet of ${node}, which then registers the node again`,
  effects: {
    unguarded: 'only cures and restores have the action',
    interrupts: 'node',
    restarts: () => [NODE_SERVICES.kubelet],
    untriedWrites: 'only repairs have the action',
  },
  details: () => ({
    command: 'systemctl restart kubelet.service',
    restarts: 'kubelet.service, after the pods of the deleted Node object have ended',
  }),
  progress: ({ node }, reading) =>
    doneIf(reading.read(clusterKey(`Node object ${node}`, ({ nodes }) => node in nodes, String))),
  script: ({ node, hasFlannel }) => ({
    shell: [
      `is_registered() { ${kubeletKubectl('get', 'node', node)} > /dev/null 2>&1; }`,
      'if ! is_registered; then',
      ...endPods(node),
      'systemctl stop kubelet.service',
      ...(hasFlannel ? ['[ ! -e /sys/class/net/cni0 ] || ip link delete cni0', 'rm -f /run/flannel/subnet.env'] : []),
      'systemctl start kubelet.service',
      `kw_until ${REGISTERED_SECONDS} ${quote(`${node} to register`)} is_registered || ` +
        '{ journalctl -u kubelet --no-pager -n 10 2>&1; exit 1; }',
      'fi',
    ].join('\n'),
  }),
  predict: ({ node }, view) =>
    withCluster(view, ({ nodes }) => ({
      nodes: recordWith(nodes, node, nodes[node] ?? predictedNode(node, { isControlPlane: false })),
    })),
};

export const controlPlaneMarkedKind: Kind<ControlPlaneMarkedAction> = {
  words: ({ node }) => `mark ${node} as a control plane`,
  ...editing({
    goal: ({ node }) => `${node} is marked as a control plane`,
    edits: ({ node }) => [
      { edit: 'labels', node, labels: { [CONTROL_PLANE_LABEL]: '', [NO_BALANCER_LABEL]: '' } },
      { edit: 'taints', node, taints: [{ key: CONTROL_PLANE_TAINT, value: '', effect: 'NoSchedule' }] },
    ],
    // Users may remove the taint and the other label.
    isMet: ({ node }, { nodes }) => nodes[node]?.isControlPlane ?? false,
  }),
};
