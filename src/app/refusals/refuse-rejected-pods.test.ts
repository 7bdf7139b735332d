import { describe, expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import type { AppError } from '../../errors/app-error.ts';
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

describe('the pods that must return', () => {
  const COREDNS = 'kube-system/Deployment/coredns';
  const drain: Action = { kind: 'node-drained', node: 'w-1' };
  const dns: Action = { kind: 'dns-settings', changes: [], patch: { text: 'p' }, fields: '', isProven: true };
  const template = (name: string) => ({
    metadata: { creationTimestamp: null, labels: { app: name } },
    spec: { containers: [{ name, args: ['a|b'], resources: { requests: { cpu: '100m' } } }] },
  });
  const listed = (kind: string, name: string, wanted = 2): string =>
    `kube-system|${kind}|${name}|${wanted}|${JSON.stringify(template(name))}\n`;
  const LIMIT =
    'The Pod "coredns-x" is invalid: spec.containers[0].resources.requests: ' +
    'Invalid value: "100m": must be less than or equal to cpu limit of 50m';

  /** The API server gives `answer` for every pod with requests. */
  async function attempt(actions: readonly Action[], answer = LIMIT, list = listed('Deployment', 'coredns')) {
    const scripts: string[] = [];
    const host = readingHost('cp-1', (script) => {
      scripts.push(script);
      if (!script.includes('--dry-run=server')) return list;
      return script.includes('"requests"') ? answer : 'pod/kubewright-asks';
    });
    const error = await refuseRejectedPods({ steps: actions.map(stepOf) }, host, new AbortController().signal).then(
      () => undefined,
      (thrown: unknown) => thrown as AppError,
    );
    return { error, scripts };
  }

  it('stop a drain if a LimitRange rejects them', async () => {
    const { error, scripts } = await attempt([drain]);
    expect(error).toMatchObject({ code: 'refused', details: [`${COREDNS}: ${LIMIT}`] });
    expect(error?.hint).toContain('kubectl -n kube-system edit limitranges');
    expect(scripts.at(-1)).toContain(`"labels":{"app":"coredns"}},"spec":${JSON.stringify(template('coredns').spec)}`);
  });

  it.each([
    ['pods "c" is forbidden: maximum cpu usage per Container is 50m, but limit is 1', 'edit limitranges'],
    [`The Pod "c" is invalid: \n* ${LIMIT}\n* spec.x: Required value`, 'edit limitranges'],
    ['pods "c" is forbidden: exceeded quota: small, requested: cpu=100m', 'kube-system edit resourcequota small'],
    ['pods "c" is forbidden: failed quota: small: must specify limits.cpu', 'kube-system edit resourcequota small'],
    [refusal, 'repair the service of the webhook pods.example.com'],
    ['admission webhook "p.example.com" denied the request: quota', 'exempt the namespace kube-system'],
    ['pods "c" is forbidden: violates PodSecurity "baseline:latest"', 'label namespace kube-system'],
    ["ValidatingAdmissionPolicy 'p' with binding 'b' denied request", 'edit validatingadmissionpolicybinding b'],
    ['pods "c" is forbidden: no PriorityClass with name high was found', 'fix what the API server reports'],
  ])('get a hint that fits %j', async (answer, hint) =>
    expect((await attempt([drain], answer)).error?.hint).toContain(hint),
  );

  it('are quoted in one short line, without secrets', async () => {
    const { error } = await attempt([drain], `denied:\nAuthorization: Bearer abcdefghijklmnop1234 ${'x '.repeat(900)}`);
    expect(error?.details).toEqual([expect.stringMatching(/^[^\n]{1,700}$/)]);
    expect(error?.details[0]).not.toContain('abcdefghijklmnop1234');
  });

  it.each<readonly [string, readonly Action[], boolean]>([
    ['restarts them', [{ kind: 'workload-restarted', workload: COREDNS, digest: 'd' }], true],
    ['changes only the replicas of CoreDNS', [{ ...dns, replicas: 3 }], true],
    ['gives CoreDNS new resources', [{ ...dns, resources: { limits: { cpu: '1' } } }, drain], false],
    [
      'applies them again',
      [{ kind: 'objects', title: '', objects: { text: 't' }, digestHolder: COREDNS, digest: '' }, drain],
      false,
    ],
    ['deletes them', [{ kind: 'objects-absent', title: '', workload: COREDNS, others: [] }, drain], false],
    ['restarts only others', [{ kind: 'kube-proxy-replaced', node: 'w-1' }], false],
    ['only waits, as after a repair', [{ kind: 'rolled-out', workload: COREDNS, deadlineSeconds: 1 }], false],
    ['joins a node', [{ kind: 'kubeadm-join', node: 'w-2', role: 'worker', config: [] }], false],
  ])('and a plan that %s', async (_what, actions, isRefused) =>
    expect((await attempt(actions)).error !== undefined).toBe(isRefused),
  );

  it('include those of DaemonSets on a node that joins', async () => {
    const join: Action = { kind: 'kubeadm-join', node: 'w-2', role: 'worker', config: [] };
    const { error } = await attempt([join], LIMIT, listed('DaemonSet', 'kube-proxy'));
    expect(error?.details).toEqual([`kube-system/DaemonSet/kube-proxy: ${LIMIT}`]);
  });

  it.each([
    ['a workload of the user', LIMIT, listed('Deployment', 'own')],
    ['a workload without replicas', LIMIT, listed('Deployment', 'coredns', 0)],
    ['a list that is cut off', LIMIT, listed('Deployment', 'coredns').slice(0, -9)],
    ['a warning', 'Warning: would violate PodSecurity "x": forbidden sysctls\npod/c', undefined],
    ['missing rights of admin.conf', 'pods is forbidden: User "admin" cannot create resource "pods"', undefined],
  ])('do not stop a drain for %s', async (_what, answer, list) =>
    expect((await attempt([drain], answer, list)).error).toBeUndefined(),
  );
});
