/** A failure of Cilium on one node. */
interface CiliumCause {
  readonly title: string;
  readonly fix: string;
}

type Message = readonly [pattern: RegExp, explain: (node: string) => CiliumCause];

const causeIn = (messages: readonly Message[], text: string, node: string): CiliumCause | undefined =>
  messages.find(([pattern]) => pattern.test(text))?.[1](node);

/** The paths are those of Cilium 1.20.6. */
const OF_AGENT: readonly Message[] = [
  [
    // pkg/datapath/linux/requirements.go, and loader, iptables, connector, bandwidth and bigtcp below pkg/datapath
    /Require support for |kernel: ipv6 is enabled|maybe kernel module for |ip6tables tables are unavailable|(requires|needs) kernel \d/,
    (node) => ({
      title: `the kernel of ${node} lacks a feature that Cilium needs`,
      fix: `boot ${node} with a kernel that has what the agent asks for, such as the distribution's full kernel. If a value of Cilium's chart needs the feature, you can turn that off instead`,
    }),
  ],
  [
    // pkg/node/sync/local_node_sync_wait.go
    /required IPv[46] PodCIDR not available/,
    (node) => ({
      title: `the Cilium agent on ${node} waits for a pod subnet`,
      fix: `the pod CIDR may have no subnet left, so delete the Nodes that you no longer use. kubectl describe node ${node} shows whether the controller manager has found one. If Cilium has its own pool, read the log of cilium-operator`,
    }),
  ],
  [
    // pkg/k8s/client/cell.go, which tests its connection with this namespace
    /Unable to contact k8s api-server|Establishing connection to apiserver|\/api\/v1\/namespaces\/kube-system\\*": /,
    (node) => ({
      title: `the Cilium agent on ${node} does not reach the API`,
      fix: `check that ${node} reaches the address that Cilium uses. Without k8sServiceHost and k8sServicePort in your values, the preset uses the API proxy of each node`,
    }),
  ],
];

/** From the last error in the log of an agent that is not ready. */
export const ciliumAgentCause = (error: string, node: string): CiliumCause | undefined =>
  causeIn(OF_AGENT, error, node);

const OF_CNI_PLUGIN: readonly Message[] = [
  [
    // plugins/cilium-cni/cmd/cmd.go, with the errors of the allocators in pkg/ipam
    /via local cilium agent.*(range is full|all CIDR ranges are exhausted|no IPs currently available)/,
    (node) => ({
      title: `Cilium has no free pod address on ${node}`,
      fix: `move pods off ${node}, and keep its maxPods below the number of its addresses. In the agent's pod, cilium-dbg status --all-addresses shows who has them`,
    }),
  ],
  [
    // plugins/cilium-cni/cmd/cmd.go
    /unable to connect to Cilium agent/,
    (node) => ({
      title: `the Cilium agent on ${node} does not answer, so no new pod starts there`,
      fix: `read the log of its pod. kubectl get pods -A -l k8s-app=cilium --field-selector spec.nodeName=${node} shows it`,
    }),
  ],
];

/** From the event of a pod that gets no sandbox. */
export const ciliumObstacle = (event: string, node: string): CiliumCause | undefined =>
  causeIn(OF_CNI_PLUGIN, event, node);
