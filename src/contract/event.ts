import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';
import { findingSchema, unseenSchema } from './report.ts';

const ofStep = { step: z.string(), title: z.string(), node: z.string().optional() };
const stamp = { seq: z.int().positive(), time: z.iso.datetime() };
const durationMs = z.number().nonnegative();
const leftMs = durationMs
  .optional()
  .describe('about how long the run still takes; absent if the plan has no estimate, or after a failure');

/** The cause of a failed step, if a look at the machines found it. `message` and `hint` describe it in words. */
const foundCause = z.strictObject({ code: z.string(), node: z.string() });

/** Results of the checks of `verify` after the run. Absent if they did not run. */
const verification = z.strictObject({
  ok: z.boolean(),
  findings: z.array(findingSchema).readonly(),
  unknown: z.array(unseenSchema).readonly(),
});

function event<const T extends string, S extends z.ZodRawShape>(type: T, shape: S) {
  return z.strictObject({ ...headerOf('Event'), ...stamp, type: z.literal(type), ...shape });
}

/** One line of `apply -o json`. */
export const eventSchema = z.discriminatedUnion('type', [
  event('run.started', {
    runId: z.string().optional(),
    command: z.string().optional(),
    changes: z.string().optional().describe('what the run changes, in a few words for people'),
    owner: z.string().optional().describe('the process, as in its locks'),
    steps: z.int().nonnegative(),
    sendsBytes: z.number().optional(),
    sharesBytes: z.number().optional(),
    leftMs,
  }),
  event('step.waiting', { ...ofStep, why: z.string(), mostMs: durationMs.optional() }),
  event('gate.judged', {
    ...ofStep,
    gate: z.int().nonnegative(),
    open: z.boolean(),
    why: z.string().optional(),
    details: z.array(z.string()).readonly().optional(),
  }),
  event('step.started', { ...ofStep, after: z.string().optional().describe('the step whose end let this one begin') }),
  event('action.started', {
    ...ofStep,
    action: z.int().nonnegative(),
    what: z.string().optional(),
    usualMs: durationMs.optional(),
    mostMs: durationMs.optional(),
  }),
  event('action.finished', { ...ofStep, action: z.int().nonnegative() }),
  event('action.output', { ...ofStep, action: z.int().nonnegative(), line: z.string() }),
  event('transfer.progressed', { ...ofStep, sentBytes: z.number(), totalBytes: z.number() }),
  event('step.finished', { ...ofStep, durationMs, leftMs }),
  event('step.failed', {
    ...ofStep,
    code: z.string(),
    message: z.string(),
    hint: z.string(),
    details: z.array(z.string()).readonly(),
    cause: foundCause.optional(),
  }),
  event('step.skipped', { ...ofStep, because: z.string(), failed: z.string().optional() }),
  event('run.finished', {
    result: z.enum(['succeeded', 'failed', 'refused', 'cancelled']),
    stepsRun: z.int().nonnegative(),
    durationMs,
    verification: verification.optional(),
    faults: z
      .array(findingSchema)
      .readonly()
      .optional()
      .describe('damage for which the run has skipped steps, each with its next step'),
  }),
]);

export type EventJson = z.infer<typeof eventSchema>;
type WithoutHeader<T> = T extends unknown ? Omit<T, 'apiVersion' | 'kind'> : never;
/** An event as the engine emits it. */
export type EventFields = WithoutHeader<EventJson>;

/** Adds the header to an event of the engine. */
export function eventJson(fields: EventFields): EventJson {
  return { apiVersion: API_VERSION, kind: 'Event', ...fields };
}
