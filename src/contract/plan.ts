import * as z from 'zod';
import { canonicalJson } from '../util/canonical-json.ts';
import { sha256OfParts } from '../util/sha256.ts';
import { addonChangeSchema } from './addon-change.ts';
import { API_VERSION, headerOf } from './header.ts';
import { nodeWorkloadsSchema } from './workloads.ts';
import { findingSchema } from './report.ts';

const digest = z.string().regex(/^[0-9a-f]{64}$/);
const textPart = z.strictObject({ text: digest.describe('sha256 of the text: a key of `texts`') });

function slotPart<const T extends 'text' | 'bytes'>(type: T) {
  return z.strictObject({
    slot: z.string(),
    type: z.literal(type),
    secret: z.boolean(),
    shown: z.string().describe('the name that people see instead'),
  });
}

/** A list of texts and slots, or a single slot. The value of a slot exists only during a run. */
const content = z.union([z.array(z.union([textPart, slotPart('text')])).readonly(), slotPart('bytes')]);

const file = z.strictObject({
  path: z.string(),
  mode: z.string(),
  owner: z.string(),
  content,
  before: z.string().optional().describe('the current text, if kubewright could read it'),
  isNew: z.boolean().optional().describe('whether the file is new; absent if unknown'),
});

const action = z.strictObject({
  kind: z.string(),
  role: z.enum(['goal', 'means']),
  title: z.string(),
  file: file.optional(),
  command: z.string().optional(),
  restarts: z.string().optional().describe('what it restarts'),
  knownAfter: z.string().optional().describe('what is unknown before the action, and why'),
});

const step = z.strictObject({
  id: z.string(),
  on: z.union([z.strictObject({ lane: z.string() }), z.strictObject({ anyOf: z.string() })]),
  title: z.string(),
  why: z.string(),
  needs: z.array(z.strictObject({ step: z.string(), when: z.enum(['succeeded', 'finished']) })).readonly(),
  takesDown: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('parts of a control plane that may not work meanwhile; steps with one in common run one after another'),
  gates: z.array(z.string()).readonly().optional().describe('conditions right before the step, as text'),
  effect: z.json(),
  actions: z.array(action).readonly(),
});

const relied = z.strictObject({ fact: z.string(), lane: z.string().optional(), digest, shown: z.string() });

const body = {
  cluster: z.string(),
  desired: z.string().describe('digest of the desired state'),
  basis: z.array(relied).readonly(),
  steps: z.array(step).readonly(),
  texts: z.record(digest, z.string()).readonly(),
};

/** Not part of the digest, because they depend on the workstation. */
const sendsBytes = z
  .number()
  .nonnegative()
  .optional()
  .describe('about how many bytes this workstation sends to the nodes; absent if none');
const sharesBytes = z
  .number()
  .nonnegative()
  .optional()
  .describe('about how many bytes nodes then send to each other; absent if none');
/** Not part of the digest, because it describes what follows this plan. */
const stages = z
  .array(z.string())
  .readonly()
  .optional()
  .describe(
    'versions of an upgrade over several minor versions: this plan reaches the first one, and later plans the others. `1.36` stands for one of its patch releases',
  );

const role = z.enum(['control-plane', 'worker']);
const change = z.union([
  z.strictObject({ change: z.enum(['joins', 'leaves']), node: z.string(), role }),
  z.strictObject({
    change: z.literal('rejoins'),
    node: z.string(),
    role,
    to: z.string().describe('its name in the cluster file'),
    why: z.string(),
  }),
  z.strictObject({ change: z.literal('node-setting'), node: z.string(), component: z.string() }),
  z.strictObject({ change: z.literal('strange'), node: z.string(), why: z.string() }),
  z.strictObject({ change: z.literal('version'), from: z.string(), to: z.string() }),
  z.strictObject({ change: z.literal('setting'), field: z.string(), from: z.json(), to: z.json() }),
]);
/**
 * Not part of the digest, because they only explain the steps. Plans of older versions and of other commands lack them.
 */
const changes = z
  .array(change)
  .readonly()
  .optional()
  .describe('differences between the cluster file and the cluster, without nodes that stay');
const setting = z.strictObject({
  key: z.string().describe('without spec., it may stand in the cluster, a pool or a node'),
  from: z.json(),
  to: z.json(),
  nodes: z.array(z.string()).readonly().optional().describe('absent for settings of the whole cluster'),
  effect: z.string().optional(),
  applied: z.strictObject({ at: z.string(), by: z.string() }).optional().describe('who applied the value that goes'),
});
export type SettingJson = z.infer<typeof setting>;
const settings = z.array(setting).readonly().optional().describe('settings that change, by the keys of the file');
const faults = z
  .array(findingSchema)
  .readonly()
  .optional()
  .describe('what is broken in the cluster, each with the advice for the case that this plan does not repair it');
const isRepair = z
  .literal(true)
  .optional()
  .describe('this plan only repairs what is broken. apply plans all other changes after it has run');
const allow = z
  .array(z.string())
  .readonly()
  .optional()
  .describe('values of `--allow` that `apply` needs for this plan');
const workloads = z
  .array(nodeWorkloadsSchema)
  .readonly()
  .optional()
  .describe('what happens to the pods and volumes of nodes that are drained, removed or restarted');

const dependent = z.strictObject({
  node: z.string(),
  object: z.string(),
  why: z.string().describe('follows the object in a sentence; names fields, and never their values'),
  allow: z.string().optional().describe('the value of `--allow` that the run needs for it'),
});
const dependents = z
  .array(dependent)
  .readonly()
  .optional()
  .describe('what contains the address of a node that leaves or moves, or runs only there; absent if nothing does');

/**
 * Not part of the digest, because live objects change during a run. The steps have the digests of the add-ons' files.
 */
const addons = z
  .array(addonChangeSchema)
  .readonly()
  .optional()
  .describe('changes of add-ons, compared with their live objects; absent if there are none');

/** Not part of the digest, because it comes from the journals on this workstation. */
const estimate = z.strictObject({
  durationMs: z.number().nonnegative().describe('without the checks after the run'),
  runs: z.int().positive().describe('earlier runs that it comes from'),
  unknownSteps: z.int().nonnegative().describe('steps that never ran; they count as no time'),
  stepsMs: z.record(z.string(), z.number().nonnegative()).readonly().describe('by the id of the step'),
});

const largerBatches = z
  .strictObject({
    workers: z.int().positive().describe('workers that the plan drains one at a time'),
    maxUnavailable: z.string().describe('a value for spec.rollout.workers.maxUnavailable'),
    durationMs: z.number().nonnegative().describe('of this plan'),
    batchedMs: z.number().nonnegative().describe('with that value'),
    assumedTurnMs: z.number().positive().optional().describe('for each worker; absent if earlier runs show the time'),
  })
  .describe('what maxUnavailable would save; absent if the file sets it, or if few workers are drained');

const held = z
  .array(
    z.strictObject({
      node: z.string(),
      waiting: z.array(z.string()).readonly().describe('titles of the steps that wait for the end of the hold'),
      unknown: z.string().optional().describe('why more may wait, such as an unreachable machine'),
    }),
  )
  .readonly()
  .optional()
  .describe('workers on hold; absent if there are none');

const waiting = z
  .array(
    z.strictObject({
      node: z.string(),
      why: z.string().describe('what the work waits for'),
      waiting: z.array(z.string()).readonly().describe('titles of the steps or commands'),
    }),
  )
  .readonly()
  .optional()
  .describe('other work that this plan leaves for later, such as with --until; absent if there is none');

export const planSchema = z.strictObject({
  ...headerOf('Plan'),
  digest,
  ...body,
  sendsBytes,
  sharesBytes,
  stages,
  faults,
  isRepair,
  changes,
  settings,
  addons,
  allow,
  workloads,
  dependents,
  held,
  waiting,
  estimate: estimate.optional(),
  largerBatches: largerBatches.optional(),
});

export type PlanJson = z.infer<typeof planSchema>;
export type DependentJson = z.infer<typeof dependent>;
export type EstimateJson = z.infer<typeof estimate>;
export type LargerBatchesJson = z.infer<typeof largerBatches>;
export type ChangeJson = z.infer<typeof change>;
export type PlanStepJson = PlanJson['steps'][number];
export type PlanActionJson = PlanStepJson['actions'][number];
export type PlanFileJson = NonNullable<PlanActionJson['file']>;
export type ContentJson = PlanFileJson['content'];

/** Adds the header and the digest to a plan. Equal plans have equal digests, whenever they were made. */
export function planJson(plan: Omit<PlanJson, 'apiVersion' | 'kind' | 'digest'>): PlanJson {
  const { cluster, desired, basis, steps, texts } = plan;
  return { apiVersion: API_VERSION, kind: 'Plan', cluster, digest: planDigest(plan), desired, basis, steps, texts };
}

/** The sha256 of the plan's canonical JSON. A plan contains no time, so its digest does not depend on any. */
export function planDigest(plan: Omit<PlanJson, 'apiVersion' | 'kind' | 'digest'>): string {
  return sha256OfParts(canonicalParts(plan));
}

const FACTS_PER_PART = 200;

/** The canonical JSON in parts, because the basis of a large cluster has many megabytes. Its key is the first one. */
function* canonicalParts({
  cluster,
  desired,
  basis,
  steps,
  texts,
}: Parameters<typeof planDigest>[0]): Generator<string> {
  yield '{"basis":[';
  for (let start = 0; start < basis.length; start += FACTS_PER_PART) {
    const withSortedKeys = basis
      .slice(start, start + FACTS_PER_PART)
      .map((each) => ({ digest: each.digest, fact: each.fact, lane: each.lane, shown: each.shown }));
    if (start > 0) yield ',';
    yield JSON.stringify(withSortedKeys).slice(1, -1);
  }
  yield `],${canonicalJson({ cluster, desired, steps, texts }).slice(1)}`;
}
