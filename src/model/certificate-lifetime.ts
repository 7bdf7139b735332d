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
