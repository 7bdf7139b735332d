import type { Release } from '../../../catalogue/release.ts';
import type { ClusterWide } from '../../../model/cluster.ts';
import type { Features } from '../../../model/features.ts';
import { wantsPolicies } from '../../../model/network-policies.ts';
import { PROPORTIONAL_ROLLOUT } from '../../../model/rollout.ts';
import { constant, sharedDocument, sharedJson, text, type SharedDocument } from '../../../model/scope.ts';
import { flannelStart } from './flannel-start.ts';
import { HOLD_PLUGIN, holdPlugin } from './held-pods.ts';

const NAMESPACE = 'kube-flannel';
export const FLANNEL_WORKLOAD = 'kube-flannel/DaemonSet/kube-flannel-ds';

const cniConfig = (holdsPods: boolean): SharedDocument =>
  sharedDocument({
    name: 'cbr0',
    cniVersion: '0.3.1',
    plugins: [
      sharedDocument({ type: 'flannel', delegate: { hairpinMode: true, isDefaultGateway: true } }),
      sharedDocument({ type: 'portmap', capabilities: { portMappings: true } }),
      ...(holdsPods ? [sharedDocument({ type: HOLD_PLUGIN })] : []),
    ],
  });

/** The plugin that holds new pods asks with flannel's token which policies select them. */
const RULES_OF_HOLDS = [
  { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
  { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['list'] },
] as const;

/** flannel with vxlan, as in its own documentation for Kubernetes. The last document is the DaemonSet. */
export function flannelObjects(
  { network, endpoint }: ClusterWide,
  { images }: Release,
  defaults: Features,
): readonly SharedDocument[] {
  const metadata = { name: 'flannel', namespace: NAMESPACE } as const;
  const rbac = 'rbac.authorization.k8s.io';
  const isClosed = defaults.has('closed-pod-network');
  const holdsPods = isClosed && wantsPolicies(network, defaults);
  const ipv6 = network.ipv6 && ({ EnableIPv6: true, IPv6Network: network.ipv6.podCIDR } as const);
  return [
    sharedDocument({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: NAMESPACE, labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } },
    }),
    sharedDocument({ apiVersion: 'v1', kind: 'ServiceAccount', metadata }),
    sharedDocument({
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRole',
      metadata: { name: 'flannel' },
      rules: [
        { apiGroups: [''], resources: ['pods'], verbs: ['get'] },
        { apiGroups: [''], resources: ['nodes'], verbs: ['get', 'list', 'watch'] },
        { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
        ...(holdsPods ? RULES_OF_HOLDS : []),
      ],
    }),
    sharedDocument({
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: 'flannel' },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'flannel' },
      subjects: [{ kind: 'ServiceAccount', name: 'flannel', namespace: NAMESPACE }],
    }),
    sharedDocument({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'kube-flannel-cfg', namespace: NAMESPACE },
      data: {
        'cni-conf.json': sharedJson(cniConfig(holdsPods)),
        ...(isClosed && { start: flannelStart(holdsPods) }),
        ...(holdsPods && { hold: holdPlugin(text`https://${endpoint.host}:${endpoint.port}`) }),
        'net-conf.json': sharedJson(
          sharedDocument({
            Network: network.podCIDR,
            ...ipv6,
            EnableNFTables: false,
            Backend: { Type: 'vxlan', ...(network.mtu !== undefined && { MTU: network.mtu }) },
          }),
        ),
      },
    }),
    daemonSet(images, { network, endpoint }, defaults, holdsPods),
  ];
}

/**
 * flannel reaches the API through the node's own proxy. The address of the service `kubernetes` leads nowhere until
 * kube-proxy has written its rules. A connection that is opened earlier hangs until it times out after 30 s, and a new
 * node has no pod network for so long.
 */
function environment({ host, port }: ClusterWide['endpoint']) {
  return [
    { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'POD_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
    { name: 'HOST_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
    { name: 'KUBERNETES_SERVICE_HOST', value: host },
    { name: 'KUBERNETES_SERVICE_PORT', value: text`${port}` },
    { name: 'EVENT_QUEUE_DEPTH', value: '5000' },
  ] as const;
}

/** They copy the plugin and its configuration to the host before flanneld starts. */
function initContainers(images: Release['images']) {
  return [
    {
      name: 'install-cni-plugin',
      image: images['flannel-cni-plugin'],
      imagePullPolicy: 'IfNotPresent',
      command: ['cp'],
      args: ['-f', '/flannel', '/opt/cni/bin/flannel'],
      volumeMounts: [{ name: 'cni-plugin', mountPath: '/opt/cni/bin' }],
    },
    {
      name: 'install-cni',
      image: images.flannel,
      imagePullPolicy: 'IfNotPresent',
      command: ['cp'],
      args: ['-f', '/etc/kube-flannel/cni-conf.json', '/etc/cni/net.d/10-flannel.conflist'],
      volumeMounts: [
        { name: 'cni', mountPath: '/etc/cni/net.d' },
        { name: 'flannel-cfg', mountPath: '/etc/kube-flannel/' },
      ],
    },
  ] as const;
}

/** The runtime may run the plugin at this moment, so it changes in one step. */
const INSTALL_HOLD = text`plugin=/opt/cni/bin/${HOLD_PLUGIN}; cp -f /etc/kube-flannel/hold $plugin.new; \
chmod 755 $plugin.new; mv -f $plugin.new $plugin; `;

/** The configuration makes the node Ready. A pod that starts before flanneld is done tries again only after 10 s. */
const AWAIT_SUBNET = constant("trap 'exit 0' TERM; until [ -e /run/flannel/subnet.env ]; do sleep 0.2; done; ");

/**
 * Does the work of the init containers, next to flanneld. The kubelet needs over a second to continue after each init
 * container. A container of a DaemonSet may not end, so it then sleeps.
 */
function installer(images: Release['images'], { holdsPods, isClosed }: Record<'holdsPods' | 'isClosed', boolean>) {
  const [hold, wait] = [holdsPods ? INSTALL_HOLD : constant(''), isClosed ? AWAIT_SUBNET : constant('')];
  return {
    name: 'install-cni',
    image: images['flannel-cni-plugin'],
    imagePullPolicy: 'IfNotPresent',
    command: [
      'sh',
      '-ec',
      text`${hold}cp -f /flannel /opt/cni/bin/flannel; ${wait}cp -f /etc/kube-flannel/cni-conf.json /etc/cni/net.d/10-flannel.conflist; \
trap 'exit 0' TERM; sleep 2147483647 & wait`,
    ],
    resources: { requests: { cpu: '50m' } },
    volumeMounts: [
      { name: 'cni-plugin', mountPath: '/opt/cni/bin' },
      { name: 'cni', mountPath: '/etc/cni/net.d' },
      { name: 'flannel-cfg', mountPath: '/etc/kube-flannel/' },
      ...(isClosed ? ([{ name: 'run', mountPath: '/run/flannel', readOnly: true }] as const) : []),
    ],
  } as const;
}

/**
 * By default, flanneld starts iptables for each of its rules every 5 s, to see whether the rule is still there.
 * kube-proxy checks its own every 30 s.
 */
const RARER_CHECKS = '--iptables-resync=30';

const START = ['sh', '/etc/kube-flannel/start'] as const;
const FLANNELD = ['/opt/bin/flanneld'] as const;
/**
 * flanneld would announce any IPv6 address of the interface, such as a temporary one.
 * The kubelet gives both addresses of the node only as one list.
 */
const WITH_OWN_IPV6 = ['sh', '-c', 'exec /opt/bin/flanneld --public-ipv6="${HOST_IPS#*,}" "$@"', 'flanneld'] as const;
const HOST_IPS = { name: 'HOST_IPS', valueFrom: { fieldRef: { fieldPath: 'status.hostIPs' } } } as const;

function daemonSet(
  images: Release['images'],
  { network: { ipv6 }, endpoint }: Pick<ClusterWide, 'network' | 'endpoint'>,
  defaults: Features,
  holdsPods: boolean,
): SharedDocument {
  const isClosed = defaults.has('closed-pod-network');
  const isQuick = isClosed || defaults.has('quick-flannel-start');
  const labels = { app: 'flannel' } as const;
  const hostPath = <const N extends string, const P extends string>(name: N, path: P) =>
    ({ name, hostPath: { path } }) as const;
  return sharedDocument({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'kube-flannel-ds', namespace: NAMESPACE, labels },
    spec: {
      selector: { matchLabels: labels },
      ...(defaults.has('proportional-rollouts') && PROPORTIONAL_ROLLOUT),
      template: {
        metadata: { labels },
        spec: {
          hostNetwork: true,
          priorityClassName: 'system-node-critical',
          serviceAccountName: 'flannel',
          // A node with a NoExecute taint needs its network too.
          tolerations: [{ operator: 'Exists', ...(!isClosed && ({ effect: 'NoSchedule' } as const)) }],
          ...(!isQuick && { initContainers: initContainers(images) }),
          containers: [
            {
              name: 'kube-flannel',
              image: images.flannel,
              imagePullPolicy: 'IfNotPresent',
              command: [...(isClosed ? START : []), ...(ipv6 === undefined ? FLANNELD : WITH_OWN_IPV6)],
              // The node's own address, not that of its default route.
              // Machines with several networks would announce the wrong one.
              args: [
                '--ip-masq',
                '--kube-subnet-mgr',
                '--iface=$(HOST_IP)',
                ...(isQuick ? ([RARER_CHECKS] as const) : []),
              ],
              resources: { requests: { cpu: '100m', memory: '50Mi' } },
              securityContext: { privileged: false, capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
              env: [...environment(endpoint), ...(ipv6 === undefined ? [] : [HOST_IPS])],
              volumeMounts: [
                { name: 'run', mountPath: '/run/flannel' },
                { name: 'flannel-cfg', mountPath: '/etc/kube-flannel/' },
                { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
              ],
            },
            ...(isQuick ? [installer(images, { holdsPods, isClosed })] : []),
          ],
          volumes: [
            hostPath('run', '/run/flannel'),
            hostPath('cni-plugin', '/opt/cni/bin'),
            hostPath('cni', '/etc/cni/net.d'),
            { name: 'flannel-cfg', configMap: { name: 'kube-flannel-cfg' } },
            { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
          ],
        },
      },
    },
  });
}
