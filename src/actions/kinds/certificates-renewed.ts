import {
  expiryProbes,
  firstExpiryKey,
  RENEWAL_MARK,
  renewalMarkKey,
  withRenewedCertificates,
} from '../../facts/expiring-certificates.ts';
import { restartOf } from '../disruption.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import type { CertificateTerms } from './issue-shell.ts';
import { IS_CURRENT, writeCertificates } from './renewal-shell.ts';
import { restartComponentsShell, type RestartedComponent } from './restart-components-shell.ts';
import { RESTART_SECONDS, STATIC_POD_SHELL } from '../../shell/component-shell.ts';

/** The certificates of a control plane are new, and its components use them. */
export interface CertificatesRenewedAction {
  readonly kind: 'certificates-renewed';
  readonly node: string;
  readonly terms: CertificateTerms;
  /** In the order in which they restart, each when the one before it is ready. */
  readonly components: readonly RestartedComponent[];
  /** Certificates that expire within this number of days are not renewed yet. */
  readonly days?: number;
  /** An earlier step has written the certificates. Only components that started before them restart. */
  readonly areWritten?: true;
}

export const certificatesRenewedKind: Kind<CertificatesRenewedAction> = {
  words: ({ node, areWritten }) =>
    areWritten === true
      ? `restart the components of ${node} that still use old certificates`
      : `renew the certificates of ${node}`,
  effects: { disrupts: ({ components }) => restartOf(...components.map(({ name }) => name)) },
  details: ({ components, areWritten }) => ({
    ...(areWritten !== true && { command: 'kubeadm certs renew all' }),
    restarts: components.map(({ name }) => name).join(', '),
  }),
  probes: () => expiryProbes,
  progress: ({ days }, reading) => {
    const [expiry, mark] = [reading.read(firstExpiryKey(days)), reading.read(renewalMarkKey)];
    if (expiry.state !== 'known' || mark.state !== 'known') return 'unknown';
    return expiry.value === '' && mark.value.type === 'absent' ? 'done' : 'absent';
  },
  lasts: ({ components }) => ({ mostSeconds: components.length * RESTART_SECONDS }),
  script: ({ components, terms, areWritten }) => ({
    shell: [
      STATIC_POD_SHELL,
      ...(areWritten === true ? [] : [writeCertificates(terms)]),
      IS_CURRENT,
      ...restartComponentsShell(components, { what: 'to be ready with the new certificates', unless: 'is_current' }),
      `rm -f ${RENEWAL_MARK}`,
    ].join('\n'),
  }),
  predict: (_action, view) => withHost(view, withRenewedCertificates),
};
