import { etcdctl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';

/** Lowers etcd's cluster version, so that members of the previous minor version can start. Or cancels that. */
export interface EtcdDowngradeAction {
  readonly kind: 'etcd-downgrade';
  /** Such as `3.6`. Undefined cancels the downgrade. */
  readonly to?: string;
}

const SETTLED_SECONDS = 120;
const IS_ENABLED = `grep -qF '"enabled":true' "$KW_IN/status"`;

const requestOf = ({ to }: EtcdDowngradeAction): readonly string[] =>
  to === undefined ? ['downgrade', 'cancel'] : ['downgrade', 'enable', to];

/**
 * Each member converts its own data some seconds after the request (etcdserver/version/monitor.go).
 * While a member has the older version, the cluster version cannot rise, and etcd rejects the request.
 */
const isLowered = (to: string): string =>
  `{ ${IS_ENABLED} || grep -qF ${quote(`"version":"${to}.`)} "$KW_IN/status"; } && ` +
  `[ "$(grep -o '"storageVersion":"[^"]*' "$KW_IN/status" | sort -u)" = ${quote(`"storageVersion":"${to}.0`)} ]`;

export const etcdDowngradeKind: MeansKind<EtcdDowngradeAction> = {
  words: ({ to }) =>
    to === undefined ? 'cancel the downgrade of etcd' : `convert the data of all etcd members for etcd ${to}`,
  effects: 'none',
  details: (action) => ({ command: command('etcdctl', ...requestOf(action)) }),
  lasts: () => ({ mostSeconds: SETTLED_SECONDS }),
  // Only the status counts: etcd rejects a second `enable`, and reports success for a `cancel` that has failed.
  script: (action) => ({
    shell: `is_settled() {
  ${etcdctl('endpoint', 'status', '--cluster', '-w', 'json')} > "$KW_IN/status" 2> "$KW_IN/said" || return 1
  if ${action.to === undefined ? `! ${IS_ENABLED}` : isLowered(action.to)}; then return 0; fi
  ${etcdctl(...requestOf(action))} > "$KW_IN/said" 2>&1
  return 1
}
kw_pause=2 kw_until ${SETTLED_SECONDS} 'all etcd members to follow' is_settled || { tail -n 2 "$KW_IN/said"; exit 1; }`,
  }),
};
