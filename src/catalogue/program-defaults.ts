import { names } from '../model/known-settings.ts';

type Defaults = Readonly<Record<string, string>>;

const pairs = (lines: readonly string[]): Defaults =>
  Object.fromEntries(
    names(lines)
      .map((pair) => pair.split('='))
      .map(([name = '', value = '']) => [name, value]),
  );

/** The release whose programs have these defaults. Only `explain` shows them. */
export const DEFAULTS_OF = '1.36';

/** `test/artifacts/flag-types.test.ts` compares them with the programs. */
export const flagDefaults = {
  apiServer: pairs([
    'aggregator-reject-forwarding-redirect=true anonymous-auth=true audit-log-batch-buffer-size=10000',
    'audit-log-batch-max-size=1 audit-log-maxage=366 audit-log-maxbackup=100 audit-log-maxsize=100',
    'audit-log-truncate-max-batch-size=10485760 audit-log-truncate-max-event-size=102400',
    'audit-webhook-batch-buffer-size=10000 audit-webhook-batch-max-size=400 audit-webhook-batch-max-wait=30s',
    'audit-webhook-batch-throttle-burst=15 audit-webhook-batch-throttle-enable=true',
    'audit-webhook-batch-throttle-qps=10 audit-webhook-initial-backoff=10s',
    'audit-webhook-truncate-max-batch-size=10485760 audit-webhook-truncate-max-event-size=102400',
    'authentication-token-webhook-cache-ttl=2m0s authorization-webhook-cache-authorized-ttl=5m0s',
    'authorization-webhook-cache-unauthorized-ttl=30s bind-address=0.0.0.0 coordinated-leadership-lease-duration=15s',
    'coordinated-leadership-renew-deadline=10s coordinated-leadership-retry-period=2s',
    'default-not-ready-toleration-seconds=300 default-unreachable-toleration-seconds=300 delete-collection-workers=1',
    'enable-garbage-collector=true enable-priority-and-fairness=true etcd-compaction-interval=5m0s',
    'etcd-count-metric-poll-period=1m0s etcd-db-metric-poll-interval=30s etcd-healthcheck-timeout=2s',
    'etcd-readycheck-timeout=2s event-ttl=1h0m0s kubelet-timeout=5s lease-reuse-duration-seconds=60',
    'log-flush-frequency=5s max-mutating-requests-inflight=200 max-requests-inflight=400 min-request-timeout=1800',
    'profiling=true request-timeout=1m0s secure-port=6443 service-account-extend-token-expiration=true',
    'service-account-lookup=true service-node-port-range=30000-32767 storage-initialization-timeout=1m0s',
    'watch-cache=true',
  ]),
  controllerManager: pairs([
    'attach-detach-reconcile-sync-period=1m0s authentication-token-webhook-cache-ttl=10s',
    'authorization-webhook-cache-authorized-ttl=10s authorization-webhook-cache-unauthorized-ttl=10s',
    'bind-address=0.0.0.0 cluster-signing-duration=8760h0m0s concurrent-cron-job-syncs=5 concurrent-daemonset-syncs=2',
    'concurrent-deployment-syncs=5 concurrent-device-taint-eviction-syncs=8 concurrent-endpoint-syncs=5',
    'concurrent-ephemeralvolume-syncs=5 concurrent-gc-syncs=20 concurrent-horizontal-pod-autoscaler-syncs=5',
    'concurrent-job-syncs=5 concurrent-namespace-syncs=10 concurrent-rc-syncs=5 concurrent-replicaset-syncs=5',
    'concurrent-resource-quota-syncs=5 concurrent-resourceclaim-syncs=50 concurrent-service-endpoint-syncs=5',
    'concurrent-service-syncs=1 concurrent-serviceaccount-token-syncs=5 concurrent-statefulset-syncs=5',
    'concurrent-ttl-after-finished-syncs=5 concurrent-validating-admission-policy-status-syncs=5',
    'configure-cloud-routes=true controller-shutdown-timeout=10s enable-dynamic-provisioning=true',
    'enable-garbage-collector=true horizontal-pod-autoscaler-cpu-initialization-period=5m0s',
    'horizontal-pod-autoscaler-downscale-stabilization=5m0s horizontal-pod-autoscaler-initial-readiness-delay=30s',
    'horizontal-pod-autoscaler-sync-period=15s horizontal-pod-autoscaler-tolerance=0.1 kube-api-burst=30',
    'kube-api-qps=20 large-cluster-size-threshold=50 leader-elect-lease-duration=15s leader-elect-renew-deadline=10s',
    'leader-elect-retry-period=2s leader-elect=true legacy-service-account-token-clean-up-period=8760h0m0s',
    'log-flush-frequency=5s max-endpoints-per-slice=100 min-resync-period=12h0m0s',
    'mirroring-concurrent-service-endpoint-syncs=5 mirroring-max-endpoints-per-subset=1000 namespace-sync-period=5m0s',
    'node-eviction-rate=0.1 node-monitor-grace-period=50s node-monitor-period=5s node-startup-grace-period=1m0s',
    'profiling=true pv-recycler-increment-timeout-nfs=30 pv-recycler-minimum-timeout-hostpath=60',
    'pv-recycler-minimum-timeout-nfs=300 pv-recycler-timeout-increment-hostpath=30 pvclaimbinder-sync-period=15s',
    'resource-quota-sync-period=5m0s route-reconciliation-period=10s secondary-node-eviction-rate=0.01',
    'secure-port=10257 terminated-pod-gc-threshold=12500 unhealthy-zone-threshold=0.55',
  ]),
  scheduler: pairs([
    'authentication-token-webhook-cache-ttl=10s authentication-tolerate-lookup-failure=true',
    'authorization-webhook-cache-authorized-ttl=10s authorization-webhook-cache-unauthorized-ttl=10s',
    'bind-address=0.0.0.0 contention-profiling=true kube-api-burst=100 kube-api-qps=50',
    'leader-elect-lease-duration=15s leader-elect-renew-deadline=10s leader-elect-retry-period=2s leader-elect=true',
    'log-flush-frequency=5s pod-max-in-unschedulable-pods-duration=5m0s profiling=true secure-port=10259',
  ]),
  etcd: {},
};

/** Plain fields of KubeletConfiguration v1beta1 after its defaulting. */
export const kubeletDefaults = pairs([
  'address=0.0.0.0 cgroupsPerQOS=true configMapAndSecretChangeDetectionStrategy=Watch containerLogMaxFiles=5',
  'containerLogMaxSize=10Mi containerLogMaxWorkers=1 containerLogMonitorInterval=10s cpuCFSQuota=true',
  'cpuCFSQuotaPeriod=100ms cpuManagerPolicy=none cpuManagerReconcilePeriod=10s enableControllerAttachDetach=true',
  'enableDebugFlagsHandler=true enableDebuggingHandlers=true enableProfilingHandler=true enableServer=true',
  'enableSystemLogHandler=true enableSystemLogQuery=false eventBurst=100 eventRecordQPS=50',
  'evictionPressureTransitionPeriod=5m0s failCgroupV1=true failSwapOn=true fileCheckFrequency=20s',
  'hairpinMode=promiscuous-bridge healthzBindAddress=127.0.0.1 healthzPort=10248 httpCheckFrequency=20s',
  'imageGCHighThresholdPercent=85 imageGCLowThresholdPercent=80 imageMaximumGCAge=0s imageMinimumGCAge=2m0s',
  'imagePullCredentialsVerificationPolicy=NeverVerifyPreloadedImages iptablesDropBit=15 iptablesMasqueradeBit=14',
  'kubeAPIBurst=100 kubeAPIQPS=50 localStorageCapacityIsolation=true makeIPTablesUtilChains=true',
  'maxOpenFiles=1000000 maxPods=110 memoryManagerPolicy=None memoryReservationPolicy=None',
  'memoryThrottlingFactor=0.9 mergeDefaultEvictionSettings=false nodeLeaseDurationSeconds=40 nodeStatusMaxImages=50',
  'nodeStatusReportFrequency=5m0s nodeStatusUpdateFrequency=10s oomScoreAdj=-999 podPidsLimit=-1 port=10250',
  'registerNode=true registryBurst=10 registryPullQPS=5 runtimeRequestTimeout=2m0s seccompDefault=false',
  'serializeImagePulls=true shutdownGracePeriod=0s shutdownGracePeriodCriticalPods=0s',
  'streamingConnectionIdleTimeout=4h0m0s syncFrequency=1m0s topologyManagerPolicy=none',
  'topologyManagerScope=container volumeStatsAggPeriod=1m0s',
]);
