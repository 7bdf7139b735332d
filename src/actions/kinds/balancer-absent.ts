import { API_SERVER_PORT } from '../../model/cluster.ts';
import { command } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { withFile } from '../predict.ts';

/** Removes the static pod that serves the API on a worker's loopback, and waits until its port is free. `--undo` has a copy of the manifest. */
export interface BalancerAbsentAction {
  readonly kind: 'balancer-absent';
  readonly path: string;
}

/** The kubelet gives the pod 30 s to end. */
const DEADLINE_SECONDS = 120;

export const balancerAbsentKind: MeansKind<BalancerAbsentAction> = {
  words: ({ path }) => `remove ${path}, and wait until port ${API_SERVER_PORT} is free`,
  details: ({ path }) => ({ command: command('rm', '-f', path) }),
  probes: ({ path }) => [{ probe: 'file', path, text: false }],
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: ({ path }) => ({
    shell: [
      command('rm', '-f', '--', path),
      // After a reload, kubewright's own proxy may have the port already.
      `is_free() { own=$(systemctl show -p MainPID --value kubewright-api-proxy.service); ! ss -Hltnp 'sport = :${API_SERVER_PORT}' | grep -v "pid=$own," | grep -q . ; }`,
      `kw_pause=0.1 kw_until ${DEADLINE_SECONDS} 'port ${API_SERVER_PORT} to be free' is_free`,
    ].join('\n'),
    inputs: [],
  }),
  predict: ({ path }, view) => withFile(view, path, { type: 'absent' }),
};
