import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { supportPage } from '../docs/support-page.ts';
import { notePublisherResult, readPublisherPasses } from './publisher-record.ts';

it('raises only the rows that a pass covers, until a failure', () => {
  const root = mkdtempSync(join(tmpdir(), 'records-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const row = (start: string): string | undefined =>
    supportPage(readPublisherPasses(root))
      .split('\n')
      .find((line) => line.startsWith(`| ${start} |`));
  expect(row('SELinux')).toContain('untested');

  notePublisherResult(root, 'rocky-9-cilium', { commit: 'a'.repeat(40), day: '2026-01-31', seconds: 1 });
  for (const covered of ['SELinux', 'Cilium', 'The cloud images of Rocky Linux'])
    expect(row(covered)).toMatch(/long test.*rocky-9-cilium \(2026-01-31, a{8}\)/);
  expect(row('The cloud images of Ubuntu')).toContain('untested');
  expect(row("Upstream's whole conformance suite")).not.toContain('rocky-9-cilium');

  notePublisherResult(root, 'rocky-9-cilium', 'failed');
  expect(row('SELinux')).toContain('untested');
});
