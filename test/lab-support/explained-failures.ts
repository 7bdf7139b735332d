import type { EventJson } from '../../src/contract/event.ts';
import type { ClientFailure } from './cluster-client.ts';

/**
 * The nodes whose steps of this sort ran while the request was open.
 * The id of a step begins with the node that it is about, which may not be the one that runs it.
 */
function nodesInStep({ atMs, tookMs }: ClientFailure, events: readonly EventJson[], steps: RegExp): readonly string[] {
  return events.flatMap((event) => {
    if (event.type !== 'step.finished' || !steps.test(event.step)) return [];
    const endMs = Date.parse(event.time);
    return atMs <= endMs && atMs + tookMs >= endMs - event.durationMs ? event.step.split('/').slice(0, 1) : [];
  });
}

/**
 * Whether this is a read of the API while one of these steps stopped a control plane.
 * If the client saw the certificate of an API server, it must be of that control plane.
 */
export function isOfStop(failure: ClientFailure, events: readonly EventJson[], steps: RegExp): boolean {
  const server = /^\[[^\]]*(cp-\d+)/.exec(failure.error)?.[1];
  return failure.kind === 'api' && nodesInStep(failure, events, steps).some((node) => (server ?? node) === node);
}
