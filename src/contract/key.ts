import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

const source = {
  value: z.unknown(),
  from: z
    .enum(['node', 'pool', 'cluster', 'derived', 'default'])
    .describe('the place in the cluster file, another key, or a default'),
  where: z.string().describe('FILE:LINE, the other key, or the program whose default it is'),
};

const value = z.strictObject({
  key: z.string(),
  ...source,
  overrides: z.array(z.strictObject(source)).readonly().describe('values that it replaces, the strongest first'),
});

/** The answer of `explain`. */
export const keySchema = z.strictObject({
  ...headerOf('Key'),
  key: z.string(),
  type: z.string(),
  description: z.string(),
  keys: z
    .array(z.strictObject({ name: z.string(), description: z.string() }))
    .readonly()
    .describe('keys below it'),
  node: z.string().optional(),
  values: z.array(value).readonly().describe('the effective value of the key, or of each key below it'),
  notes: z.array(z.string()).readonly(),
});

export type KeyJson = z.infer<typeof keySchema>;

export function keyJson(key: Omit<KeyJson, 'apiVersion' | 'kind'>): KeyJson {
  return { apiVersion: API_VERSION, kind: 'Key', ...key };
}
