import { changedSettings, names } from '../model/known-settings.ts';
import { constant } from '../model/scope.ts';
import { kubernetes136 } from './kubernetes-1.36.ts';
import type { Minor } from './release.ts';

export const kubernetes137 = {
  minor: '1.37',
  oldestGo: '1.26.8',
  agnhost: constant('2.66.1'),
  settings: changedSettings(kubernetes136.settings, {
    flags: {
      'kube-controller-manager': { added: ['concurrent-disruption-syncs'], removed: ['concurrent-service-syncs'] },
      etcd: {
        added: [],
        removed: names([
          'experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-enabled',
          'experimental-compact-hash-check-time experimental-compaction-batch-limit',
          'experimental-compaction-sleep-interval experimental-corrupt-check-time',
          'experimental-distributed-tracing-address experimental-distributed-tracing-instance-id',
          'experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name',
          'experimental-downgrade-check-time experimental-enable-distributed-tracing',
          'experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist',
          'experimental-initial-corrupt-check experimental-memory-mlock experimental-peer-skip-client-san-verification',
          'experimental-snapshot-catchup-entries experimental-stop-grpc-service-on-defrag',
          'experimental-txn-mode-write-with-shared-buffer experimental-warning-apply-duration',
          'experimental-warning-unary-request-duration experimental-watch-progress-notify-interval',
        ]),
      },
      // Flags of cAdvisor, which its library no longer has.
      kubelet: {
        added: [],
        removed: names([
          'application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace',
          'enable-load-reader event-storage-age-limit event-storage-event-limit global-housekeeping-interval',
          'log-cadvisor-usage machine-id-file storage-driver-buffer-duration storage-driver-db storage-driver-host',
          'storage-driver-password storage-driver-secure storage-driver-table storage-driver-user',
        ]),
      },
    },
    fields: { KubeletConfiguration: { added: { defaultPodSysctls: 'map of text' }, removed: [] } },
  }),
} as const satisfies Minor;
