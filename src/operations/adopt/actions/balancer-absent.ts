import { API_SERVER_PORT } from '../../../model/cluster.ts';
import { command } from '../../../shell/quote.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { withFile } from '../../../actions/predict.ts';

/**
 * Removes the static pod that serves the API on a worker's loopback, and waits until its port is free.
 * `--undo` has a copy of the manifest.
 */
export interface BalancerAbsentAction {
  readonly kind: 'balancer-absent';
  /** Without it, kubewright's own proxy gives the port back. Its reload ends after `systemctl` has returned. */
  readonly path?: string;
}

/** The kubelet gives the pod 30 s to end. */
const DEADLINE_SECONDS = 120;
const LISTENERS = `ss -Hltn 'sport = :${API_SERVER_PORT}'`;

export const balancerAbsentKind: MeansKind<BalancerAbsentAction> = {
  words: ({ path }) => `${path === undefined ? '' : `remove ${path}, and `}wait until port ${API_SERVER_PORT} is free`,
  effects: 'none',
  details: ({ path }) => ({ command: path === undefined ? LISTENERS : command('rm', '-f', path) }),
  probes: ({ path }) => (path === undefined ? [] : [{ probe: 'file', path, text: false }]),
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: ({ path }) => ({
    shell: [
      ...(path === undefined ? [] : [command('rm', '-f', '--', path)]),
      `is_free() { listeners=$(${LISTENERS}) && [ -z "$listeners" ]; }`,
      `kw_pause=0.1 kw_until ${DEADLINE_SECONDS} 'port ${API_SERVER_PORT} to be free' is_free`,
    ].join('\n'),
  }),
  predict: ({ path }, view) => (path === undefined ? view : withFile(view, path, { type: 'absent' })),
};
