import { expect, it } from 'vitest';
import { consentsForNext } from './check-consents.ts';

it('consents to what one version removes do not count for the next one, and others do', () => {
  const allowed = ['removed-apis-used', 'flags-dropped', 'os-untried', 'remove', 'rejoin'].map((code) => ({
    code,
    node: 'cp-1',
  }));
  expect(consentsForNext({ allowed })).toEqual({ allowed: [{ code: 'os-untried', node: 'cp-1' }] });
});
