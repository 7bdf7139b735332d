import { changedSettings } from '../model/known-settings.ts';
import { constant } from '../model/scope.ts';
import { kubernetes136 } from './kubernetes-1.36.ts';
import type { Minor } from './release.ts';

export const kubernetes135 = {
  minor: '1.35',
  oldestGo: '1.26.8',
  agnhost: constant('2.59'),
  settings: changedSettings(kubernetes136.settings, {
    flags: {
      'kube-apiserver': { added: [], removed: ['tls-curve-preferences'] },
      'kube-controller-manager': { added: [], removed: ['concurrent-resourceclaim-syncs', 'tls-curve-preferences'] },
      'kube-scheduler': { added: [], removed: ['tls-curve-preferences'] },
    },
    fields: { KubeletConfiguration: { added: {}, removed: ['memoryReservationPolicy', 'tlsCurvePreferences'] } },
  }),
} as const satisfies Minor;
