import { SLOWEST_SYNCED_MS } from '../../facts/preflight/preflight-script.ts';
import { defineMachineRule } from './preflight-rule.ts';

/**
 * etcd's limit for the 99th percentile (etcd, "What does the etcd warning 'failed to send out heartbeat on time'
 * mean?"). If the mean is above it, the disk is far too slow. A mean below it proves nothing about the slowest writes.
 */
const MOST_MS = 10;

export const diskSlow = defineMachineRule({
  code: 'disk-slow',
  severity: 'warning',
  title: 'the disk is too slow for etcd',
  why:
    'etcd confirms a write when a majority has it on disk. ' +
    'A slow disk delays every change and the heartbeats, so the leader changes often and the API stalls',
  fix: 'put /var/lib/etcd on a local SSD that nothing else keeps busy',
  judgeMachine: ({ node, preflight: { syncedWriteMs } }) => {
    if (node.role !== 'control-plane') return [];
    if (syncedWriteMs.state !== 'known') return [{ what: 'how fast the disk writes', why: syncedWriteMs.why }];
    const { value } = syncedWriteMs;
    return value <= MOST_MS
      ? []
      : [
          'a small synced write takes ' +
            `${Number.isFinite(value) ? `${value.toFixed(1)} ms` : `over ${SLOWEST_SYNCED_MS} ms`} on average. ` +
            `It should nearly always take less than ${MOST_MS} ms`,
        ];
  },
});
