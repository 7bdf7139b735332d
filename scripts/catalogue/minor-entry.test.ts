import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import * as today from '../../src/catalogue/catalogue.ts';
import { entryText, withRelease } from './minor-entry.ts';

it('writes an entry with which a later kubewright has the same programs and images', async () => {
  const copy = mkdtempSync(join(tmpdir(), 'catalogue-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  for (const folder of ['catalogue', 'model', 'util', 'errors'])
    cpSync(join(import.meta.dirname, '../../src', folder), join(copy, folder), { recursive: true });
  const { minor, presumedFrom: before = '' } = today.acceptedMinors.at(-1)!;
  const changes = { flags: { kubelet: { added: ['brand'], removed: ['runonce'] } }, fields: {} };
  const path = join(copy, 'catalogue/catalogue.ts');
  writeFileSync(join(copy, `catalogue/kubernetes-${minor}.ts`), entryText(before, minor, changes));
  writeFileSync(path, withRelease(readFileSync(path, 'utf8'), before, today.presumedRelease(`${minor}.1`)!));

  const later = (await import(path)) as typeof today;
  expect(later.knownVersions().at(-1)).toBe(`${minor}.1`);
  expect(later.minorOf(`${minor}.0-rc.0`)).not.toHaveProperty('presumedFrom');
  const { settings, ...made } = later.presumedRelease(`${minor}.0-rc.0`)!;
  expect(settings.flags.kubelet.filter((name) => ['brand', 'runonce'].includes(name))).toEqual(['brand']);
  expect(today.presumedRelease(`${minor}.0-rc.0`)).toMatchObject(made);
});
