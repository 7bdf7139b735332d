import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { commandSurface } from './command-surface.ts';
import { librarySurface } from './library-surface.ts';
import { schemaSurface } from './schema-surface.ts';
import { findLosses, type Direction, type Surface } from './surface.ts';

it.each<[Direction, string, z.ZodRawShape, string[]]>([
  ['output', 'a new field', { c: z.string() }, []],
  ['output', 'a field that may be absent', { a: z.number().optional() }, ['x: lost has a']],
  ['output', 'a field that may be null', { a: z.number().nullable() }, ['x.a: new !null']],
  ['input', 'a new optional key', { c: z.object({ d: z.string() }).optional() }, []],
  ['input', 'a further type and a wider bound', { a: z.number().max(9).or(z.string().min(1)) }, []],
  ['input', 'a new required key', { c: z.string() }, ['x object: new !needs c']],
  ['input', 'a narrower bound', { a: z.number().max(4) }, ['x.a number: new !maximum 4']],
  ['input', 'a renamed value', { b: z.enum(['on', 'no']).default('on') }, ['x.b string: lost =off']],
  ['input', 'another default', { b: z.enum(['on', 'off']).default('off') }, ['x.b string: lost default "on"']],
])('judges an %s with %s', (io, _, change, losses) => {
  const before = z.object({ a: z.number().max(5), b: z.enum(['on', 'off']).default('on') });
  const surfaceOf = (schema: z.ZodType): Surface => schemaSurface('x', [z.toJSONSchema(schema, { io })], io);
  expect(findLosses(surfaceOf(before), surfaceOf(before.extend(change)))).toEqual(losses);
});

it('notices a lost letter and a flag that is now required, and accepts a new flag', () => {
  const before = { parameters: { flags: { file: { kind: 'parsed', optional: true } }, aliases: { f: 'file' } } };
  const after = { parameters: { flags: { file: { kind: 'parsed' }, yes: { kind: 'boolean' } } } };
  const losses = findLosses(commandSurface('x', before), commandSurface('x', after));
  expect(losses).toEqual(['x: lost -f for --file', 'x: new !needs --file']);
});

it('notices a narrower parameter and a wider result, and accepts new fields', () => {
  const entry = join(import.meta.dirname, 'entry.ts');
  const surfaceOf = (signature: string): Surface => librarySurface(entry, `export declare function f${signature};`);
  const before = surfaceOf('(o: { a: string | number }): { b: string }');
  const after = surfaceOf('(o: { a: string; c?: string }): { b?: string; d: string }');
  expect(findLosses(before, after)).toEqual(['library f(0).a: lost number', 'library f().b: new !undefined']);
});
