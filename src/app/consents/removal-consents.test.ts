import { expect, it } from 'vitest';
import type { Removal } from '../../planners/changes/departures.ts';
import type { Consent } from './consents.ts';
import { checkRemovalConsents } from './removal-consents.ts';

const removal = (node: string, consent: Removal['consent']) =>
  ({ node, consent, role: 'worker', what: 'leaves the cluster' }) as Removal;
const REMOVALS = [removal('w-1', 'rejoin'), removal('w-2', 'remove'), removal('w-3', 'dead')];

it.each<readonly [given: Consent, more: readonly string[]]>([
  [{ code: 'remove', node: 'w-1' }, ['--allow remove=w-1 has no effect, because w-1 needs --allow rejoin=w-1']],
  [{ code: 'rejoin', node: 'db-1' }, ['--allow rejoin=db-1 has no effect, because db-1 does not leave']],
  [{ code: 'rejoin' }, ['--allow rejoin has no effect without the name of a node']],
  [{ code: 'remove', node: 'w-3' }, []],
  [{ code: 'swap-on', node: 'w-1' }, []],
])('says why a flag does not replace the missing one: %j', (given, more) => {
  const consents = { allowed: [{ code: 'remove', node: 'w-2' }, given] };
  expect(() =>
    checkRemovalConsents(REMOVALS, { purpose: { kind: 'run', consents }, onProgress: () => undefined }),
  ).toThrow(expect.objectContaining({ code: 'refused', details: [expect.stringMatching(/^w-1: worker/), ...more] }));
});
