// Vitest runs this file before each test file on a lab.
import { afterAll, afterEach, expect } from 'vitest';
import { COLLECTED_IN, EvidenceFolder } from './evidence-folder.ts';
import { verdictsOf } from './verdicts.ts';

function expectNoMismatch(): void {
  const verdicts = new EvidenceFolder().takeFresh().flatMap(verdictsOf);
  expect(
    verdicts.flatMap(({ mismatches }) => mismatches),
    'steps left something else than they predict',
  ).toEqual([]);
}

if (COLLECTED_IN === undefined) {
  afterEach(expectNoMismatch);
  afterAll(expectNoMismatch);
}
