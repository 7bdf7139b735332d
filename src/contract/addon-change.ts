import * as z from 'zod';

const field = z.strictObject({
  path: z.string(),
  from: z.string().optional().describe('the live value as JSON, or `(hidden)`; absent if the field is new'),
  to: z.string().optional().describe('absent if the field is removed'),
});

const object = z.strictObject({
  object: z.string().describe('`Kind namespace/name`'),
  change: z.enum(['create', 'update', 'replace', 'delete', 'keep']),
  fields: z.array(field).readonly().optional(),
  moreFields: z.int().optional().describe('number of changed fields that are not listed'),
  owners: z.array(z.string()).readonly().optional().describe('fields that kubewright takes from other managers'),
  restarts: z.literal(true).optional().describe('its pods are replaced'),
  unchecked: z.string().optional().describe('why the API server could not check it'),
});

/** What a plan does to one add-on. */
export const addonChangeSchema = z.strictObject({
  name: z.string(),
  operation: z
    .enum(['install', 'upgrade', 'repair', 'remove', 'note', 'forget'])
    .describe('`repair`: its files are the same, but the cluster differs'),
  why: z.string(),
  objects: z.array(object).readonly(),
  regenerated: z.array(z.string()).readonly().describe('fields that differ in every rendering of the chart'),
  hooks: z.array(z.string()).readonly().describe('hooks that Helm runs'),
  notes: z.array(z.string()).readonly(),
});

export type AddonChangeJson = z.infer<typeof addonChangeSchema>;
export type ObjectChangeJson = z.infer<typeof object>;
export type FieldChangeJson = z.infer<typeof field>;
