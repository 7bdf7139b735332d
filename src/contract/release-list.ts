import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

const release = z.strictObject({
  version: z.string(),
  newest: z.boolean().describe('whether it is the newest patch release of its minor version'),
  supported: z.boolean(),
  why: z.string().optional().describe('why it is not supported'),
  cached: z.boolean().describe('whether the cache has all its programs and images'),
  nodes: z.array(z.string()).readonly().describe('nodes of the cluster that run it'),
});

/** The answer of `versions`. */
export const releaseListSchema = z.strictObject({
  ...headerOf('ReleaseList'),
  complete: z
    .boolean()
    .describe('false if no source could be asked. The list then has only what this workstation knows'),
  cluster: z.string().nullable().describe('the cluster whose nodes were asked; null without a cluster file'),
  releases: z.array(release).readonly().describe('newest first'),
  unknown: z.array(z.strictObject({ node: z.string().optional(), what: z.string(), why: z.string() })).readonly(),
});

export type ReleaseListJson = z.infer<typeof releaseListSchema>;
export type ReleaseJson = ReleaseListJson['releases'][number];

export function releaseListJson(list: Omit<ReleaseListJson, 'apiVersion' | 'kind'>): ReleaseListJson {
  return { apiVersion: API_VERSION, kind: 'ReleaseList', ...list };
}
