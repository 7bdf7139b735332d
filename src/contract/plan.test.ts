import { expect, it } from 'vitest';
import { canonicalJson } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import { planDigest, type PlanJson } from './plan.ts';

it.each([0, 1, 200, 401])('the digest of a plan with %d facts is that of its canonical JSON', (length) => {
  const full: Required<PlanJson['basis'][number]> = { shown: '"ü"\n', lane: 'a', fact: 'swap', digest: sha256('') };
  const basis = Array.from({ length }, (_, index) => ({ ...full, lane: index % 2 === 0 ? `w-${index}` : undefined }));
  const plan = { cluster: 'demo', desired: sha256('file'), basis, steps: [], texts: { [sha256('a')]: 'a' } };
  expect(planDigest(plan)).toBe(sha256(canonicalJson(plan)));
});
