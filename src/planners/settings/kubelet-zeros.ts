import type { CountsAsNothing } from './differing-fields.ts';

/**
 * Numbers and switches of KubeletConfiguration that Go omits if they are zero (k8s.io/kubelet/config/v1beta1: no
 * pointers). In other fields, a zero is a real value.
 */
const PLAIN = new Set([
  'enableContentionProfiling',
  'eventBurst',
  'evictionMaxPodGracePeriod',
  'kernelMemcgNotification',
  'kubeAPIBurst',
  'maxOpenFiles',
  'maxPods',
  'nodeLeaseDurationSeconds',
  'podsPerCore',
  'port',
  'protectKernelDefaults',
  'readOnlyPort',
  'registryBurst',
  'rotateCertificates',
  'runOnce',
  'serverTLSBootstrap',
]);

/** Durations that are pointers, so a zero is a real value. */
const MEANT_DURATIONS = new Set([
  'containerLogMonitorInterval',
  'cpuCFSQuotaPeriod',
  'crashLoopBackOff.maxContainerRestartPeriod',
]);

export const kubeletZeros: CountsAsNothing = (path, zeroOf) =>
  zeroOf === 'duration' ? !MEANT_DURATIONS.has(path) : PLAIN.has(path) || path.startsWith('logging.');
