import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { readRepository } from './documents.ts';

const files = globSync(join(import.meta.dirname, '../../src/contract/*.ts')).filter(
  (file) => !file.endsWith('.test.ts'),
);
const schemas = (await Promise.all(files.map((file) => import(file) as Promise<object>)))
  .flatMap((module): unknown[] => Object.values(module))
  .filter((value) => value instanceof z.ZodType)
  .map((schema) => JSON.stringify(z.toJSONSchema(schema, { unrepresentable: 'any' })))
  .join();

const tables = readRepository('docs/automation.md')
  .replace(/^[^]*?^## JSON$/m, '')
  .match(/^\|.*$/gm)!
  .join('\n');
const names = [...new Set([...tables.matchAll(/`([a-z][\w.-]*)`/g)].map(([, name]) => name!))];

it('finds the events and fields of the manual', () => {
  expect(names).toEqual(expect.arrayContaining(['run.finished', 'leftMs', 'steps', 'node-setting']));
});

it.each(names.filter((name) => !['apply', 'null'].includes(name)))('the JSON has %s', (name) => {
  expect(schemas.includes(`"${name}"`)).toBe(true);
});
