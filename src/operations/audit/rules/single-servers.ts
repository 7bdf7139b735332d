import { dependentsOf, PLUGIN_REPAIR } from '../../../facts/dependents/dependents-of.ts';
import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { CLUSTER_INFO, KUBE_PROXY_KUBECONFIG, KUBEADM } from '../../../facts/shared-names.ts';
import { complainOf, judgeSeen, type Complaint } from '../../../rules/rule.ts';
import type { BalancerFact } from '../facts/audit-facts.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { judgeKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { apiServerAddress, seenMachines, type Machine } from './evidence/machine.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { GRADES_OF_SERVERS, judgeSharedServer, serversIn } from './evidence/shared-servers.ts';

/** kubeadm writes the endpoint into every kubeconfig, cluster-info and kube-proxy. */
export const endpointOfOneNode = defineAuditRule({
  code: 'endpoint-of-one-node',
  severity: 'warning',
  title: 'the endpoint of the control plane is one machine',
  why: 'kubeadm writes controlPlaneEndpoint into cluster-info, kube-proxy, every admin.conf and the kubelets of all workers. If that machine is down or removed, they all lose the API, although other control planes serve it',
  fix: 'choose a name that each machine resolves to a load balancer or to its own proxy. Add it to the certificates of all API servers, and let all machines use it. Change controlPlaneEndpoint in kubeadm-config last',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeSharedServer(view, sharedValueAt(view, KUBEADM, 'controlPlaneEndpoint')),
});

/** New nodes cannot join without that control plane. */
export const clusterInfoOfOneNode = defineAuditRule({
  code: 'cluster-info-of-one-node',
  severity: 'warning',
  title: 'new nodes can join through only one control plane',
  why: 'kubeadm join reads the server from kube-public/cluster-info. If that machine is down or removed, no node can join',
  fix: 'change the server in the ConfigMap kube-public/cluster-info to a name that all control planes serve. The controller manager renews the signatures for tokens',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => serversIn(view, CLUSTER_INFO).flatMap((server) => judgeSharedServer(view, server)),
});

/** If that control plane fails, services stop following changes. */
export const kubeProxyOfOneNode = defineAuditRule({
  code: 'kube-proxy-of-one-node',
  severity: 'warning',
  title: 'kube-proxy of every node depends on one control plane',
  why: 'when that machine is gone, kube-proxy no longer learns about changes, so services lead to pods that no longer exist',
  fix: 'change the server in kubeconfig.conf of the ConfigMap kube-system/kube-proxy to a name that all control planes serve, then restart the DaemonSet kube-proxy',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => serversIn(view, KUBE_PROXY_KUBECONFIG).flatMap((server) => judgeSharedServer(view, server)),
});

/** If that control plane fails, these nodes become NotReady. */
export const kubeletOfOneNode = defineAuditRule({
  code: 'kubelet-of-one-node',
  severity: 'warning',
  title: 'a kubelet reaches the API through one other machine',
  why: 'when that machine is down, the healthy node becomes NotReady and Kubernetes evicts its pods',
  fix: 'in the reported file, change the server to a name that all control planes serve. On a control plane, use its own API server. Then restart the kubelet',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'kubelet'),
});

/** kubeadm lets the controller manager and the scheduler use the API server on their own node. */
export const controllerOfOneNode = defineAuditRule({
  code: 'controller-of-one-node',
  severity: 'warning',
  title: "a controller manager or scheduler uses another machine's API server",
  why: 'when that machine fails, this control plane loses its controllers too. One failure then affects two of three',
  fix: "in the reported file, change the server to the machine's own API server, and restart the static pod",
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'controller'),
});

/** If that control plane fails, kubectl fails on the others too. */
export const adminConfOfOneNode = defineAuditRule({
  code: 'admin-conf-of-one-node',
  severity: 'warning',
  title: "an administrator's kubeconfig names another machine",
  why: 'if that other machine fails, kubectl and kubeadm stop working on this control plane too, just when you need them',
  fix: "in the reported file, change the server to a name that all control planes serve, or to the node's own API server",
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'people'),
});

const WHAT = 'objects with the address of a control plane';

export const objectOfOneNode = defineAuditRule({
  code: 'object-of-one-node',
  severity: 'warning',
  title: 'objects in the cluster contain the address of a control plane',
  why: 'their users fail when that node is down, leaves or moves. If the network plugin is one, no new pod starts',
  fix: `use an address that outlives the node: kubernetes.default.svc in pods, or the endpoint of the API in the network plugin (${PLUGIN_REPAIR})`,
  judge: ({ search, controlPlanes, cluster }) => {
    if (search === undefined) return [];
    // Lists of several machines have the rule `manual-endpoints-stale`.
    const lists = (cluster?.manualEndpoints ?? [])
      .filter(({ addresses }) => addresses.length > 1)
      .map(({ name }) => `EndpointSlice kube-system/${name}`);
    return judgeSeen(search, { what: WHAT }, (found) => [
      ...controlPlanes.flatMap(({ name, node }) => {
        const evidence = dependentsOf(found, node?.internalIPs ?? [])
          .filter(({ object }) => !lists.includes(object))
          .map(({ object, why }) => `${object} ${why}`);
        return complainOf(evidence, { node: name });
      }),
      ...found.unread.map(({ list, why }) => ({ what: `${WHAT} in ${list}`, why })),
    ]);
  },
});

/** The list was written once and does not follow the control planes. */
export const balancerUpstreamsStale = defineAuditRule({
  code: 'balancer-upstreams-stale',
  severity: 'error',
  title: "a machine's load balancer has an outdated list of control planes",
  why: 'connections to an upstream that no longer exists fail or hang, or reach another machine that got its address. If a control plane is missing, the node loses the API when the listed ones are down',
  fix: 'list the addresses of all control planes as upstreams in the reported file, and reload the load balancer',
  grades: 'a warning if the list only lacks control planes',
  judge: (view) => {
    if (view.cluster === undefined) return [];
    return seenMachines(view).flatMap(({ name, facts }) =>
      facts.balancers.flatMap((balancer) => judge(view, name, balancer)),
    );
  },
});

/** Judges only load balancers for control planes. A machine may run one for something else. */
function judge(view: AuditView, node: string, { program, path, upstreams }: BalancerFact): readonly Complaint[] {
  const owners = upstreams.map((upstream) => ({
    upstream,
    host: hostOfServer(upstream.text),
    owner: ownerOf(view, hostOfServer(upstream.text)),
  }));
  if (!owners.some(({ owner }) => owner?.isControlPlane === true)) return [];
  const ports = new Set(
    owners.flatMap(({ upstream, owner }) => (owner?.isControlPlane === true ? [upstream.text.split(':').at(-1)] : [])),
  );
  const dead = owners.filter(
    ({ upstream, host, owner }) =>
      owner?.isControlPlane !== true && !isNeutralHost(host) && ports.has(upstream.text.split(':').at(-1)),
  );
  const missing = view.controlPlanes.filter(
    (machine) =>
      !owners.some(({ owner, host }) => owner?.name === machine.name || isNeutralHost(host)) &&
      isServing(view, machine),
  );
  if (dead.length === 0 && missing.length === 0) return [];
  return [
    {
      node,
      severity: dead.length > 0 ? 'error' : 'warning',
      evidence: [
        ...dead.map(
          ({ upstream, owner }) =>
            `${path}:${upstream.line} (${program}): upstream ${upstream.text} belongs to ` +
            (owner === undefined ? 'no machine of this cluster' : `${owner.name}, which is not a control plane`),
        ),
        ...missing.map(
          (machine) =>
            `${path} (${program}) has no upstream ${apiServerAddress(machine)}, the control plane ${machine.name}`,
        ),
      ],
      fix: fixOf(
        { program, path },
        dead.map(({ upstream }) => upstream.text),
        missing.map(apiServerAddress),
      ),
    },
  ];
}

/** The load balancer is not kubewright's and has its own file format, so the steps are manual. */
function fixOf(
  { program, path }: Pick<BalancerFact, 'program' | 'path'>,
  dead: readonly string[],
  missing: readonly string[],
): string {
  return [
    ...(dead.length === 0 ? [] : [`remove the upstreams ${dead.join(', ')} from ${path}`]),
    ...(missing.length === 0 ? [] : [`add upstreams for ${missing.join(', ')} there`]),
    `reload ${program}`,
  ].join('; ');
}

function ownerOf({ machines }: AuditView, host: string): Machine | undefined {
  return machines.find(
    ({ name, addresses, node }) =>
      addresses.includes(host) || node?.internalIPs.includes(host) === true || name === host,
  );
}

/** A control plane that is still joining is not an upstream yet. */
function isServing({ cluster }: AuditView, { addresses, node }: Machine): boolean {
  return node !== undefined && (cluster?.apiEndpoints.some((address) => addresses.includes(address)) ?? false);
}
