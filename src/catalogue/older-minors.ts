import { changedSettings, names } from '../model/known-settings.ts';
import { constant } from '../model/scope.ts';
import { kubernetes135 } from './kubernetes-1.35.ts';
import type { Minor } from './release.ts';

// Each is described by its differences from the next one.
// `test/soak/releases/older-releases.test.ts` compares them with the real programs.

/**
 * For the upgrade to 1.34, whose kubeadm is the first with etcd 3.6.
 * Also for adopted members that are newer than kubeadm's etcd: Kubespray 2.31 installs 3.5.29.
 */
const etcdBridge = { version: '3.5.33', image: constant('registry.k8s.io/etcd:3.5.33-0') };

/** Their image of agnhost has the name of the one of 1.35. */
const shared = { oldestGo: '1.26.8', agnhost: kubernetes135.agnhost, etcdBridge, isOnlyForAdoption: true } as const;

const without = (...removed: readonly string[]) => ({ added: [], removed });

const kubernetes134 = {
  ...shared,
  minor: '1.34',
  settings: changedSettings(kubernetes135.settings, {
    flags: {
      'kube-apiserver': without('min-compatibility-version'),
      'kube-controller-manager': without(
        'concurrent-device-taint-eviction-syncs',
        'controller-shutdown-timeout',
        'min-compatibility-version',
      ),
      'kube-scheduler': without('min-compatibility-version'),
      kubelet: { added: ['pod-infra-container-image'], removed: [] },
    },
    fields: {},
  }),
} as const satisfies Minor;

const kubernetes133 = {
  ...shared,
  minor: '1.33',
  settings: changedSettings(kubernetes134.settings, {
    flags: {
      'kube-apiserver': without(
        'coordinated-leadership-lease-duration',
        'coordinated-leadership-renew-deadline',
        'coordinated-leadership-retry-period',
      ),
      kubelet: { added: ['cloud-config', 'register-schedulable'], removed: [] },
      etcd: {
        added: names([
          'enable-v2 experimental-enable-v2v3 proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout',
          'proxy-refresh-interval proxy-write-timeout',
        ]),
        removed: names([
          'bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit',
          'compaction-sleep-interval corrupt-check-time discovery-cacert discovery-cert discovery-dial-timeout',
          'discovery-endpoints discovery-insecure-skip-tls-verify discovery-insecure-transport',
          'discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password',
          'discovery-request-timeout discovery-token discovery-user distributed-tracing-address',
          'distributed-tracing-instance-id distributed-tracing-sampling-rate distributed-tracing-service-name',
          'downgrade-check-time enable-distributed-tracing experimental-snapshot-catchup-entries',
          'experimental-warning-unary-request-duration feature-gates log-format max-learners memory-mlock',
          'peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration',
          'warning-unary-request-duration watch-progress-notify-interval',
        ]),
      },
    },
    fields: {},
  }),
} as const satisfies Minor;

const kubernetes132 = {
  ...kubernetes133,
  minor: '1.32',
  settings: changedSettings(kubernetes133.settings, {
    flags: {
      'kube-apiserver': without(
        'emulation-forward-compatible',
        'enable-logs-handler',
        'runtime-config-emulation-forward-compatible',
      ),
    },
    fields: {
      KubeletConfiguration: {
        added: {},
        removed: [
          'imagePullCredentialsVerificationPolicy',
          'mergeDefaultEvictionSettings',
          'preloadedImagesVerificationAllowlist',
          'userNamespaces',
          'userNamespaces.idsPerPod',
        ],
      },
    },
  }),
} as const satisfies Minor;

const kubernetes131 = {
  ...kubernetes132,
  minor: '1.31',
  settings: changedSettings(kubernetes132.settings, {
    flags: {
      'kube-apiserver': without('requestheader-uid-headers', 'service-account-signing-endpoint'),
      'kube-controller-manager': without('concurrent-daemonset-syncs', 'requestheader-uid-headers'),
      'kube-scheduler': without('requestheader-uid-headers'),
    },
    fields: {
      KubeletConfiguration: {
        added: {},
        removed: ['crashLoopBackOff', 'crashLoopBackOff.maxContainerRestartPeriod', 'singleProcessOOMKill'],
      },
    },
  }),
} as const satisfies Minor;

/** Newest last. kubeadm before 1.31 does not read the version v1beta4 of its configuration. */
export const olderMinors: readonly Minor[] = [kubernetes131, kubernetes132, kubernetes133, kubernetes134];
