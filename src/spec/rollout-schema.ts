import { z } from 'zod';
import { isDnsLabel, isSubdomain } from '../model/object-names.ts';
import { DEFAULT_DRAIN } from '../model/rollout.ts';
import type { ProblemCode } from './problem-codes.ts';

/** One day. */
const MOST_SECONDS = 86_400;
/** Storage rebuilds its replicas in this time. */
const CONDITION_SECONDS = 1800;

const WRONG_SECONDS = { error: 'seconds-invalid' satisfies ProblemCode };
const seconds = (least: number): z.ZodNumber => z.int().min(least, WRONG_SECONDS).max(MOST_SECONDS, WRONG_SECONDS);

const part = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

const STATE = /^(?:condition=[\w./-]+(?:=\w+)?|jsonpath=\{\.[ -z|~]+\}(?:=(?:\{\.[ -z|~]+\}|[ -z|~]+))?)$/;
/** kubewright would compare with a value that has these characters, so the condition would never hold. */
const STRAY_MARK = /\}=[="' ]/;
const SELECTOR = /^[\w!][\w./=!(), -]*$/;

const condition = z.strictObject({
  resource: part('condition-object-invalid', (text) => isSubdomain(text.toLowerCase())).describe(
    'type of the objects, as for kubectl get: volumes.longhorn.io',
  ),
  namespace: part('condition-object-invalid', isDnsLabel)
    .optional()
    .describe('their namespace. By default, all namespaces'),
  name: part('condition-object-invalid', isSubdomain).optional().describe('one object. By default, all of the type'),
  selector: part('condition-object-invalid', (text) => SELECTOR.test(text))
    .optional()
    .describe('only objects with these labels: app=db'),
  for: part('condition-invalid', (text) => STATE.test(text) && !STRAY_MARK.test(text)).describe(
    'the state of each object, as for kubectl wait: condition=Ready, or jsonpath={.status.robustness}=healthy. The ' +
      'value may be a list like healthy|unknown, or another field: jsonpath={.status.readyReplicas}={.spec.replicas}',
  ),
});

const COMMAND_SECONDS = 300;

const command = z.strictObject({
  run: part('command-invalid', (text) => text.trim() !== '' && !/[^\P{Cc}\n\t]/u.test(text)).describe(
    'text for sh, which runs as root. KUBEWRIGHT_NODE has the name of the node. It must be safe to repeat',
  ),
  where: z
    .enum(['control-plane', 'node'])
    .default('control-plane')
    .describe('control-plane: any that works, with kubectl as an administrator. node: the one whose turn it is'),
  timeoutSeconds: seconds(1).default(COMMAND_SECONDS).describe('after this time, the command ends and fails'),
});

/** The keys of `spec.rollout` that protect workloads. */
export const workloadKeys = {
  drain: z
    .strictObject({
      timeoutSeconds: seconds(1)
        .default(DEFAULT_DRAIN.timeoutSeconds)
        .describe('how long a drain waits for all pods of a node together'),
      gracePeriodSeconds: seconds(1)
        .optional()
        .describe('how long each pod gets to end, instead of its own terminationGracePeriodSeconds'),
      podsThatStay: z
        .enum(['stop', 'delete', 'leave'])
        .default(DEFAULT_DRAIN.podsThatStay)
        .describe(
          'what happens after that time. stop: the run fails. ' +
            'delete: kubewright deletes the pods despite their budgets. leave: the run goes on with them on the node',
        ),
      volumeTimeoutSeconds: seconds(0)
        .default(DEFAULT_DRAIN.volumeTimeoutSeconds)
        .describe('how long a drain then waits for volumes to detach. Afterwards, the run goes on with a warning'),
    })
    .prefault({}),
  beforeDrain: z
    .array(command)
    .default([])
    .describe('commands before each drain of a node that stays in the cluster. A failure stops the run'),
  afterReturn: z
    .array(command)
    .default([])
    .describe('commands for each such node, when it and the others of its batch are back. A failure stops the run'),
  conditions: z
    .array(condition)
    .default([])
    .describe(
      'states that must hold before an upgrade, ' +
        'a reboot or a removal starts with the next node, such as healthy storage replicas',
    ),
  conditionTimeoutSeconds: seconds(1)
    .default(CONDITION_SECONDS)
    .describe('how long the run waits for the conditions each time, before it stops'),
};
