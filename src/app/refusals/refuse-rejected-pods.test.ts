import { expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import { toHostId } from '../../plan/plan.ts';
import { goal, type DeployStep } from '../../planners/board/step-types.ts';
import { readingHost } from '../testing/reading-host.ts';
import { refuseRejectedPods } from './refuse-rejected-pods.ts';

const stepOf = (action: Action): DeployStep => ({
  ...{ id: 'cluster/dns', title: '', why: '', on: { hostId: toHostId('cp-1') }, needs: [], provides: [], gates: [] },
  actions: [goal(action)],
});
const restart = stepOf({ kind: 'workload-restarted', workload: 'kube-system/Deployment/coredns', digest: 'd' });
const label = stepOf({ kind: 'node-absent', node: 'w-1' });
const refusal =
  'Error from server (InternalError): error when creating "STDIN": Internal error occurred: ' +
  'failed calling webhook "pods.example.com": service "gone" not found';
const ask = (steps: readonly DeployStep[], answer: string, onAsked = (): void => undefined): Promise<void> =>
  refuseRejectedPods(
    { steps },
    readingHost('cp-1', () => (onAsked(), answer)),
    new AbortController().signal,
  );

it('a plan that ends pods does not start while a webhook would reject their successors', () =>
  expect(ask([restart], refusal)).rejects.toMatchObject({ code: 'refused', details: [refusal] }));

it.each([
  ['pod/kubewright-asks created (server dry run)'],
  ['admission webhook "x" does not support dry run'],
  [
    'Error from server (Forbidden): pods "kubewright-asks" is forbidden: ' +
      'error looking up service account kube-system/default: serviceaccount "default" not found',
  ],
  ['Unable to connect to the server: net/http: TLS handshake timeout'],
])('%s rejects nothing', (answer) => expect(ask([restart], answer)).resolves.toBeUndefined());

it('a plan without pods asks nobody', async () => {
  let asked = 0;
  await ask([label], refusal, () => (asked += 1));
  expect(asked).toBe(0);
});
