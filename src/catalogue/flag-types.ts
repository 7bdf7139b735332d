import type { ClassifiedComponent } from '../model/flag-table.ts';
import type { FlagType } from '../model/flag-type.ts';
import { names } from '../model/known-settings.ts';

/**
 * The flags that take something else than any text. A flag keeps its type in all releases.
 * `test/artifacts/flag-types.test.ts` compares this list with the programs.
 */
const TYPED: Readonly<Partial<Record<ClassifiedComponent, readonly (readonly [FlagType, readonly string[]])[]>>> = {
  'kube-apiserver': [
    [
      'boolean',
      names([
        'aggregator-reject-forwarding-redirect allow-privileged anonymous-auth audit-log-batch-throttle-enable',
        'audit-log-compress audit-log-truncate-enabled audit-webhook-batch-throttle-enable',
        'audit-webhook-truncate-enabled contention-profiling disable-http2-serving emulation-forward-compatible',
        'enable-aggregator-routing enable-bootstrap-token-auth enable-garbage-collector enable-logs-handler',
        'enable-priority-and-fairness encryption-provider-config-automatic-reload log-json-split-stream',
        'log-text-split-stream permit-address-sharing permit-port-sharing profiling',
        'runtime-config-emulation-forward-compatible service-account-extend-token-expiration service-account-lookup',
        'shutdown-send-retry-after watch-cache',
        'enable-endpoint-load-metrics',
      ]),
    ],
    [
      'duration',
      names([
        'audit-log-batch-max-wait audit-webhook-batch-max-wait audit-webhook-initial-backoff',
        'authentication-token-webhook-cache-ttl authorization-webhook-cache-authorized-ttl',
        'authorization-webhook-cache-unauthorized-ttl coordinated-leadership-lease-duration',
        'coordinated-leadership-renew-deadline coordinated-leadership-retry-period etcd-compaction-interval',
        'etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-readycheck-timeout',
        'event-ttl kubelet-timeout livez-grace-period log-flush-frequency request-timeout',
        'service-account-max-token-expiration shutdown-delay-duration shutdown-watch-termination-grace-period',
        'storage-initialization-timeout',
      ]),
    ],
    ['gates', names(['feature-gates'])],
    ['int32', names(['v'])],
    [
      'integer',
      names([
        'audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-throttle-burst audit-log-maxage',
        'audit-log-maxbackup audit-log-maxsize audit-log-truncate-max-batch-size audit-log-truncate-max-event-size',
        'audit-webhook-batch-buffer-size audit-webhook-batch-max-size audit-webhook-batch-throttle-burst',
        'audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size',
        'default-not-ready-toleration-seconds default-unreachable-toleration-seconds delete-collection-workers',
        'http2-max-streams-per-connection kubernetes-service-node-port lease-reuse-duration-seconds',
        'max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight min-request-timeout',
        'secure-port',
        'watch-cache-max-events',
      ]),
    ],
    ['number', names(['audit-log-batch-throttle-qps audit-webhook-batch-throttle-qps goaway-chance'])],
    ['ports', names(['service-node-port-range'])],
  ],
  'kube-controller-manager': [
    [
      'boolean',
      names([
        'allocate-node-cidrs authentication-skip-lookup authentication-tolerate-lookup-failure configure-cloud-routes',
        'contention-profiling disable-attach-detach-reconcile-sync disable-force-detach-on-timeout',
        'disable-http2-serving enable-dynamic-provisioning enable-garbage-collector enable-hostpath-provisioner',
        'enable-leader-migration leader-elect log-json-split-stream log-text-split-stream permit-address-sharing',
        'permit-port-sharing profiling use-service-account-credentials',
      ]),
    ],
    [
      'duration',
      names([
        'attach-detach-reconcile-sync-period authentication-token-webhook-cache-ttl',
        'authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl',
        'cluster-signing-duration controller-shutdown-timeout controller-start-interval endpoint-updates-batch-period',
        'endpointslice-updates-batch-period horizontal-pod-autoscaler-cpu-initialization-period',
        'horizontal-pod-autoscaler-downscale-stabilization horizontal-pod-autoscaler-initial-readiness-delay',
        'horizontal-pod-autoscaler-sync-period leader-elect-lease-duration leader-elect-renew-deadline',
        'leader-elect-retry-period legacy-service-account-token-clean-up-period log-flush-frequency min-resync-period',
        'mirroring-endpointslice-updates-batch-period namespace-sync-period node-monitor-grace-period',
        'node-monitor-period node-startup-grace-period pvclaimbinder-sync-period resource-quota-sync-period',
        'route-reconciliation-period',
        'leader-elect-recovery-deadline',
      ]),
    ],
    ['gates', names(['feature-gates'])],
    [
      'int32',
      names([
        'concurrent-cron-job-syncs concurrent-daemonset-syncs concurrent-deployment-syncs',
        'concurrent-device-taint-eviction-syncs concurrent-endpoint-syncs concurrent-ephemeralvolume-syncs',
        'concurrent-gc-syncs concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs',
        'concurrent-namespace-syncs concurrent-rc-syncs concurrent-replicaset-syncs concurrent-resource-quota-syncs',
        'concurrent-resourceclaim-syncs concurrent-service-endpoint-syncs concurrent-service-syncs',
        'concurrent-serviceaccount-token-syncs concurrent-statefulset-syncs concurrent-ttl-after-finished-syncs',
        'concurrent-validating-admission-policy-status-syncs kube-api-burst large-cluster-size-threshold',
        'max-endpoints-per-slice mirroring-concurrent-service-endpoint-syncs mirroring-max-endpoints-per-subset',
        'node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6 pv-recycler-increment-timeout-nfs',
        'pv-recycler-minimum-timeout-hostpath pv-recycler-minimum-timeout-nfs pv-recycler-timeout-increment-hostpath',
        'terminated-pod-gc-threshold v',
        'concurrent-eviction-request-syncs concurrent-imperative-eviction-responder-syncs',
      ]),
    ],
    ['integer', names(['http2-max-streams-per-connection secure-port'])],
    [
      'number',
      names([
        'horizontal-pod-autoscaler-tolerance kube-api-qps node-eviction-rate secondary-node-eviction-rate',
        'unhealthy-zone-threshold',
      ]),
    ],
  ],
  'kube-scheduler': [
    [
      'boolean',
      names([
        'authentication-skip-lookup authentication-tolerate-lookup-failure contention-profiling disable-http2-serving',
        'leader-elect log-json-split-stream log-text-split-stream permit-address-sharing permit-port-sharing',
        'profiling',
      ]),
    ],
    [
      'duration',
      names([
        'authentication-token-webhook-cache-ttl authorization-webhook-cache-authorized-ttl',
        'authorization-webhook-cache-unauthorized-ttl leader-elect-lease-duration leader-elect-renew-deadline',
        'leader-elect-retry-period log-flush-frequency pod-max-in-unschedulable-pods-duration',
      ]),
    ],
    ['gates', names(['feature-gates'])],
    ['int32', names(['kube-api-burst v'])],
    ['integer', names(['http2-max-streams-per-connection secure-port'])],
    ['number', names(['kube-api-qps'])],
  ],
  kubelet: [
    [
      'boolean',
      names([
        'anonymous-auth authentication-token-webhook cgroups-per-qos contention-profiling cpu-cfs-quota',
        'enable-controller-attach-detach enable-debugging-handlers enable-load-reader enable-server',
        'exit-on-lock-contention experimental-allocatable-ignore-eviction fail-cgroupv1 fail-swap-on',
        'kernel-memcg-notification local-storage-capacity-isolation log-cadvisor-usage log-json-split-stream',
        'log-text-split-stream make-iptables-util-chains protect-kernel-defaults register-node rotate-certificates',
        'rotate-server-certificates runonce seccomp-default serialize-image-pulls storage-driver-secure',
      ]),
    ],
    [
      'duration',
      names([
        'authentication-token-webhook-cache-ttl authorization-webhook-cache-authorized-ttl',
        'authorization-webhook-cache-unauthorized-ttl cpu-cfs-quota-period cpu-manager-reconcile-period',
        'eviction-pressure-transition-period file-check-frequency global-housekeeping-interval housekeeping-interval',
        'http-check-frequency log-flush-frequency minimum-container-ttl-duration minimum-image-ttl-duration',
        'node-status-update-frequency runtime-request-timeout storage-driver-buffer-duration',
        'streaming-connection-idle-timeout sync-frequency volume-stats-agg-period',
      ]),
    ],
    ['gates', names(['feature-gates'])],
    [
      'int32',
      names([
        'container-log-max-files event-burst event-qps eviction-max-pod-grace-period healthz-port',
        'image-gc-high-threshold image-gc-low-threshold kube-api-burst kube-api-qps max-pods maximum-dead-containers',
        'maximum-dead-containers-per-container node-status-max-images oom-score-adj pods-per-core port read-only-port',
        'registry-burst registry-qps v',
      ]),
    ],
    ['integer', names(['application-metrics-count-limit max-open-files pod-max-pids'])],
  ],
  etcd: [
    [
      'boolean',
      names([
        'auto-tls client-cert-auth discovery-insecure-skip-tls-verify discovery-insecure-transport',
        'enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof',
        'experimental-compact-hash-check-enabled experimental-enable-distributed-tracing',
        'experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist',
        'experimental-initial-corrupt-check experimental-memory-mlock experimental-peer-skip-client-san-verification',
        'experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer force-new-cluster',
        'initial-election-tick-advance memory-mlock peer-auto-tls peer-client-cert-auth',
        'peer-skip-client-san-verification pre-vote socket-reuse-address socket-reuse-port strict-reconfig-check',
        'unsafe-no-fsync',
      ]),
    ],
    [
      'duration',
      names([
        'backend-batch-interval compact-hash-check-time compaction-sleep-interval corrupt-check-time',
        'discovery-dial-timeout discovery-keepalive-time discovery-keepalive-timeout discovery-request-timeout',
        'downgrade-check-time experimental-compact-hash-check-time experimental-compaction-sleep-interval',
        'experimental-corrupt-check-time experimental-downgrade-check-time experimental-warning-apply-duration',
        'experimental-warning-unary-request-duration experimental-watch-progress-notify-interval',
        'grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout raft-read-timeout raft-write-timeout',
        'warning-apply-duration warning-unary-request-duration watch-progress-notify-interval',
      ]),
    ],
    ['gates', names(['feature-gates'])],
    [
      'integer',
      names([
        'backend-batch-limit compaction-batch-limit distributed-tracing-sampling-rate',
        'experimental-compaction-batch-limit experimental-distributed-tracing-sampling-rate max-learners',
        'quota-backend-bytes',
      ]),
    ],
    [
      'unsigned',
      names([
        'auth-token-ttl bcrypt-cost bootstrap-defrag-threshold-megabytes election-timeout',
        'experimental-bootstrap-defrag-threshold-megabytes experimental-snapshot-catchup-entries heartbeat-interval',
        'max-request-bytes max-snapshots max-txn-ops max-wals self-signed-cert-validity snapshot-catchup-entries',
        'snapshot-count',
      ]),
    ],
  ],
};

export function typeOfFlag(program: ClassifiedComponent, name: string): FlagType | undefined {
  return TYPED[program]?.find(([, flags]) => flags.includes(name))?.[0];
}
