/** Days for which the certificates of control planes are valid. The usual number is kubeadm's. */
export const LIFETIME_DAYS = { least: 60, usual: 365, most: 3650 } as const;

/** kubeadm's `certificateValidityPeriod`, in the form in which it stores it. */
export const validityPeriod = (days: number): string => `${days * 24}h0m0s`;
export const USUAL_PERIOD = '8760h0m0s';

/** The whole days of such a period. */
export function daysOfPeriod(period: string = USUAL_PERIOD): number {
  const part = (unit: string): number => Number(new RegExp(`([\\d.]{1,12})${unit}`).exec(period)?.[1]) || 0;
  return Math.floor((part('h') * 3600 + part('m') * 60 + part('s')) / 86_400);
}

/**
 * The timer and `apply` renew certificates of control planes that expire within this number of days,
 * unless the cluster file has another number.
 */
export const RENEWAL_DAYS = 60;

/** The values of kubeadm's `encryptionAlgorithm`. */
export const KEY_TYPES = ['RSA-2048', 'RSA-3072', 'RSA-4096', 'ECDSA-P256', 'ECDSA-P384'] as const;
export type KeyType = (typeof KEY_TYPES)[number];

export const USUAL_KEY_TYPE = 'RSA-2048';

/** People need this time to get a new intermediate, and to hand out new kubeconfigs. */
const CA_NOTICE_MS = 90 * 86_400_000;

/** How long before its end a CA is due for rotation: 90 days, or a quarter of its life if that is less. */
export const caNoticeMs = (lifeMs = Infinity): number => Math.min(CA_NOTICE_MS, lifeMs / 4);

export const isCaDue = (notAfter: string, lifeMs: number | undefined, nowMs: number): boolean =>
  Date.parse(notAfter) - nowMs < caNoticeMs(lifeMs);

/** A rotation needs the API and etcd, and their clients reject every certificate of an expired CA. */
export const EXPIRED_CA_ADVICE =
  'replace the CA by hand, because kubewright cannot rotate a CA that has expired. See https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/';
