import type { FailureEvidence } from './cause.ts';

const SERVICES = ['containerd.service', 'kubelet.service'];

/**
 * Describes a node when no cause is known: the state of its services, their last log lines,
 * and the containers that ended.
 */
export function troubleLines({
  node,
  facts: { services, kubeletLog, runtimeLog, ended },
}: FailureEvidence): readonly string[] {
  const states = SERVICES.flatMap((name) => {
    const state = services[name];
    return state === undefined || state.load === 'not-found' ? [] : [`${name} is ${state.active}`];
  });
  return [
    ...(states.length === 0 ? [] : [`${node}: ${states.join(', ')}`]),
    ...runtimeLog.slice(-1).map((line) => `${node}: containerd: ${line}`),
    ...kubeletLog.slice(-1).map((line) => `${node}: kubelet: ${line}`),
    ...ended
      .filter(({ exitCode }) => exitCode !== 0)
      .map(
        ({ name, exitCode, log }) =>
          `${node}: ${name} ended with exit code ${exitCode}: ${log.at(-1) ?? 'it logged nothing'}`,
      ),
  ];
}
