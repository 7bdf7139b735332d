import { changedSettings, names } from '../model/known-settings.ts';
import { kubernetes137 } from './kubernetes-1.37.ts';
import type { Minor } from './release.ts';

/** From the programs of 1.38.0-rc.0. The sources of 1.38.0 have the same flags, fields and API. */
export const kubernetes138 = {
  ...kubernetes137,
  minor: '1.38',
  oldestGo: '1.27.3',
  settings: changedSettings(kubernetes137.settings, {
    flags: {
      'kube-apiserver': {
        added: names([
          'disable-pod-subresources enable-endpoint-load-metrics storage-compression-config watch-cache-max-events',
        ]),
        removed: [],
      },
      'kube-controller-manager': {
        added: names([
          'cluster-domain concurrent-eviction-request-syncs concurrent-imperative-eviction-responder-syncs',
          'leader-elect-recovery-deadline service-serving-signer-cert service-serving-signer-key',
          'service-serving-trust-bundle',
        ]),
        removed: [],
      },
    },
    fields: {
      KubeletConfiguration: {
        added: { clientCertificateKeyAlgorithm: 'text', serverCertificateKeyAlgorithm: 'text' },
        removed: [],
      },
    },
  }),
} as const satisfies Minor;
