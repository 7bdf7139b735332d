import { describe, expect, it } from 'vitest';
import { isChangedByOthers, type LedgerItem } from './ledger-facts.ts';

const secret: LedgerItem = {
  path: '/etc/x/key',
  what: 'secret',
  existed: false,
  was: '',
  backup: '',
  written: ['d1'],
  now: 'file 600 root:root',
  digest: 'd1',
};

describe('a removed file', () => {
  const removed: LedgerItem = {
    path: '/etc/x',
    what: 'removed',
    existed: true,
    was: 'file 644 root:root',
    backup: 'd0',
    written: [],
    now: 'file 644 root:root',
    digest: 'd9',
  };

  it.each<readonly [what: string, change: Partial<LedgerItem>, isChanged: boolean]>([
    ['that somebody has written again is of others', {}, true],
    ['that kubewright has written again is its own', { written: ['d9'] }, false],
    ['that is still gone is nobody’s', { now: 'absent', digest: '' }, false],
    ['that the kubelet writes again is of no others', { path: '/var/lib/kubelet/cpu_manager_state' }, false],
  ])('%s', (_what, change, isChanged) => expect(isChangedByOthers({ ...removed, ...change })).toBe(isChanged));
});

describe('a secret', () => {
  it.each<readonly [what: string, change: Partial<LedgerItem>, isChanged: boolean]>([
    ['as it was written is ours', {}, false],
    ['of other bytes is of others', { digest: 'd2' }, true],
    ['whose digest cannot be made, since the salt is gone, may be of others', { digest: '' }, true],
    ['of which an earlier version noted no digest is ours', { written: [], digest: '' }, false],
    ['that is gone is nobody’s', { now: 'absent', digest: '' }, false],
  ])('%s', (_what, change, isChanged) => expect(isChangedByOthers({ ...secret, ...change })).toBe(isChanged));
});
