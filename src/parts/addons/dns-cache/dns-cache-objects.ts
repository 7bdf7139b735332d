import { dnsCacheImage } from '../../../catalogue/components.ts';
import type { ClusterWide } from '../../../model/cluster.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_NAME } from '../../../model/dns-cache.ts';
import { constant, sharedDocument, text, type ClusterScoped, type SharedDocument } from '../../../model/scope.ts';

const METADATA = { name: DNS_CACHE_NAME, namespace: 'kube-system' } as const;
const LABELS = { 'k8s-app': DNS_CACHE_NAME } as const;

/** Upstream's health port is 8080, which other software on a node often has. */
export const CACHE_PORTS = { metrics: 9253, health: 9254, setupMetrics: 9353 } as const;
const HEALTH = constant(CACHE_PORTS.health);

/**
 * All queries go to the DNS service, so `spec.dns` applies to them, and the machine's resolver cannot make a loop.
 * Only the cluster's names go over TCP: CoreDNS forwards with the protocol of its client, and some sites block TCP.
 */
function corefile({ network: { dnsDomain, dnsAddress } }: ClusterWide): ClusterScoped<string> {
  const shared = text`    errors
    bind ${DNS_CACHE_ADDRESS}
    prometheus 127.0.0.1:${constant(CACHE_PORTS.metrics)}
    cache {
        success 9984 30
        denial 9984 5
    }`;
  return text`${dnsDomain}:53 {
${shared}
    forward . ${dnsAddress} {
        force_tcp
    }
}
.:53 {
${shared}
    forward . ${dnsAddress}
    health ${DNS_CACHE_ADDRESS}:${HEALTH}
    reload
}
`;
}

/** The last document is the DaemonSet. */
export function cacheObjects(wide: ClusterWide): readonly SharedDocument[] {
  return [
    // node-cache writes its Corefile from this one.
    sharedDocument({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: METADATA,
      data: { 'Corefile.base': corefile(wide) },
    }),
    // While a pod restarts, the node keeps the address and rejects queries, so clients ask their next server at once.
    // With a pid file, node-cache writes its rules as soon as it listens, and not a minute later.
    daemonSet([constant('-skipteardown'), constant('-pidfile=/etc/node-cache.pid')], constant('10%')),
  ];
}

/** The DaemonSet for the moment before its deletion, when no pod uses the cache any more. */
export const leavingCacheObjects = (): readonly SharedDocument[] => [daemonSet([], constant('100%'))];

function daemonSet(flags: readonly ClusterScoped<string>[], maxUnavailable: ClusterScoped<string>): SharedDocument {
  const probe = { httpGet: { host: DNS_CACHE_ADDRESS, port: HEALTH, path: '/health' }, timeoutSeconds: 5 } as const;
  const container = sharedDocument({
    name: 'node-cache',
    image: dnsCacheImage.name,
    imagePullPolicy: 'IfNotPresent',
    args: [
      text`-localip=${DNS_CACHE_ADDRESS}`,
      '-conf=/etc/Corefile',
      text`-health-port=${HEALTH}`,
      text`-metrics-listen-address=127.0.0.1:${constant(CACHE_PORTS.setupMetrics)}`,
      ...flags,
    ],
    // A memory limit would end the cache in a burst of queries.
    resources: { requests: { cpu: '25m', memory: '30Mi' } },
    // As in upstream's manifest. The image's iptables writes to the root file system.
    securityContext: { capabilities: { add: ['NET_ADMIN'] } },
    readinessProbe: { ...probe, periodSeconds: 2 },
    livenessProbe: { ...probe, initialDelaySeconds: 60 },
    volumeMounts: [
      { name: 'config', mountPath: '/etc/coredns' },
      { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
    ],
  });
  return sharedDocument({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { ...METADATA, labels: LABELS },
    spec: {
      selector: { matchLabels: LABELS },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable } },
      template: {
        metadata: { labels: LABELS },
        spec: {
          hostNetwork: true,
          dnsPolicy: 'Default',
          priorityClassName: 'system-node-critical',
          automountServiceAccountToken: false,
          tolerations: [{ operator: 'Exists' }],
          containers: [container],
          volumes: [
            { name: 'config', configMap: { name: DNS_CACHE_NAME } },
            { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
          ],
        },
      },
    },
  });
}
