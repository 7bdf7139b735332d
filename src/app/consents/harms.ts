/** What the guards look for in the effects of a plan. */
const HARMS = [
  'pod-loss',
  'downgrade',
  'dropped-edits',
  'invalid-tokens',
  'retired-ca',
  'cut-off',
  'full-etcd',
  'rejected-writes',
  'failing-starts',
] as const;

export type Harm = (typeof HARMS)[number];

/**
 * The harm that a cure intends. It takes a broken cluster back to a state that worked, whatever has been written
 * or started since, and the webhooks may be down because of the fault.
 */
export const OF_CURE: readonly Harm[] = HARMS;

/** The backup decides about versions, settings, tokens and CAs, and a restore has its own check for workers of others. Pods that already run again still count. */
export const OF_RESTORE: readonly Harm[] = HARMS.filter((harm) => harm !== 'pod-loss');
