import { expect, it } from 'vitest';
import { inOrder } from '../../actions/kinds/given-back.ts';
import type { LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { ACCEPT_REDIRECTS, IP_FORWARD } from '../../shell/ledger-shell.ts';
import { decideWhatGoes } from './what-goes.ts';

const setting = (path: string, was: string, now: string): LedgerItem => ({
  path,
  what: 'sysctl',
  existed: true,
  backup: '',
  was,
  written: [],
  now,
  digest: '',
});

it.each([
  ['1', [IP_FORWARD, ACCEPT_REDIRECTS]],
  ['0', []],
])('with ip_forward at %s, a machine that accepted no redirects gets back %j', (forwarding, paths) => {
  const { items } = decideWhatGoes({
    items: [setting(ACCEPT_REDIRECTS, '0', '0'), setting(IP_FORWARD, '0', forwarding)],
    containers: 0,
    others: [],
  });
  expect(inOrder(items).map(({ path }) => path)).toEqual(paths);
});
