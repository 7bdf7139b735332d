import type { NodeWorkloadsJson } from '../../contract/workloads.ts';
import { NO_REPLACEMENT, WORKLOAD_CODES, type WorkloadCode } from '../../facts/workloads/concern.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { allowFlags, distinctConsents, parseConsent, wordsOfConsent } from './consent-words.ts';
import type { Consent, Consents, Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

const SHOWN = 30;
/** For more nodes, the flag without a node is easier to type. */
const MOST_NAMED = 3;

export const isOfWorkloads = ({ code }: Consent): boolean => (WORKLOAD_CODES as readonly string[]).includes(code);

/** The consents for these concerns. */
export function workloadConsents(workloads: readonly NodeWorkloadsJson[]): readonly Consent[] {
  return WORKLOAD_CODES.flatMap((code): readonly Consent[] => {
    const own = distinctConsents(
      workloads
        .filter(({ node, concerns }) => concerns.some(({ allow }) => allow === wordsOfConsent({ code, node })))
        .map(({ node }) => ({ code, node })),
    );
    return own.length > MOST_NAMED ? [{ code }] : own;
  });
}

/** Only the concerns that need a flag which is not given. */
export function unallowedOf(
  workloads: readonly NodeWorkloadsJson[],
  allowed: readonly Consent[],
): readonly NodeWorkloadsJson[] {
  const isAllowed = ({ code, node }: Consent): boolean =>
    allowed.some((given) => given.code === code && (given.node ?? node) === node);
  return workloads
    .map((each) => ({
      ...each,
      concerns: each.concerns.filter(({ allow }) => allow !== undefined && !isAllowed(parseConsent(allow))),
    }))
    .filter(({ concerns }) => concerns.length > 0);
}

/**
 * Lines about flags for other nodes than these. They are no error, because a command that continues a removal still
 * names the node that has left.
 */
export function unknownNodeLines({ allowed }: Consents, nodes: readonly string[]): readonly string[] {
  return allowed
    .filter((given) => isOfWorkloads(given) && given.node !== undefined && !nodes.includes(given.node))
    .map(
      (given) =>
        `${allowFlags(given)} has no effect, because neither the cluster nor its file has a node ${given.node ?? ''}`,
    );
}

/** The remedy if a drain would take the last pod of a webhook. */
export const SECOND_POD =
  'run a second replica of that pod on another node. If there is none, add a worker or set spec.controlPlane.schedulable first';

const SAFER_WAYS: Readonly<Record<WorkloadCode, string>> = {
  'data-loss': 'save this data, or move it to a volume that other nodes can mount',
  'pod-loss': 'move these pods elsewhere, or change them so that they can start again',
  'blocked-drain': 'add a replica or room for these pods, or relax their PodDisruptionBudget',
  'webhook-outage': SECOND_POD,
};
const GRAVEST_FIRST: readonly WorkloadCode[] = ['data-loss', 'pod-loss', 'blocked-drain', 'webhook-outage'];

/** Rejects a run with every pod and volume whose fate the user has not allowed. */
export function checkWorkloadConsents(workloads: readonly NodeWorkloadsJson[], purpose: Purpose): void {
  const open = purpose.kind === 'run' ? unallowedOf(workloads, purpose.consents.allowed) : [];
  if (open.length === 0) return;
  const effects = new Set(open.flatMap(({ concerns }) => concerns.map(({ effect }) => effect)));
  const what = effects.has('loses-data')
    ? 'data would be lost on'
    : effects.has('cannot-move')
      ? 'some pods cannot move away from'
      : 'some pods would be ended on';
  const lines = open.flatMap(({ node, concerns }) => concerns.map(({ object, why }) => `${node}: ${object}: ${why}`));
  const consents = workloadConsents(open);
  const tries = consents.some(({ code }) => code === 'blocked-drain')
    ? '. With blocked-drain, kubewright cordons the node, waits for the pods, and uncordons it if they stay'
    : '';
  const fix = GRAVEST_FIRST.flatMap((code) => (consents.some((each) => each.code === code) ? SAFER_WAYS[code] : []))[0];
  const flags = allowFlags(...consents);
  const hint = open.some(({ concerns }) => concerns.some(({ why }) => why.endsWith(NO_REPLACEMENT)))
    ? 'make room for these pods: add a worker, or set spec.controlPlane.schedulable. Otherwise relax their budget, ' +
      `or set spec.rollout.drain.podsThatStay. Or add ${flags}, but blocked-drain helps only if room appears`
    : `${fix}. Or add ${flags}${tries}`;
  requireFlags(purpose, {
    what: `${what} ${nameRanges(open.map(({ node }) => node))}`,
    consents,
    details:
      lines.length > SHOWN
        ? [...lines.slice(0, SHOWN), `and ${lines.length - SHOWN} more, which the plan lists`]
        : lines,
    hint,
    hasSaferWay: true,
  });
}
