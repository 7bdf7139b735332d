import { expect, it } from 'vitest';
import type { PlannedRenewal } from '../run/plan-certs-renewal.ts';
import { certificateListJson } from '../../../contract/certificate-list.ts';
import { planJson, planSchema } from '../../../contract/plan.ts';
import { reportJson } from '../../../contract/report.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerbs } from '../../../app/testing/fake-verbs.ts';

const seen = certificateListJson({
  cluster: 'demo',
  time: '2026-06-01T00:00:00.000Z',
  certificates: [
    {
      node: 'cp-1',
      path: '/etc/kubernetes/admin.conf',
      subject: 'CN=admin',
      notAfter: '2026-06-11T12:00:00.000Z',
      daysLeft: 10,
    },
  ],
  missing: [],
  unknown: [],
});

const planned = {
  json: planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} }),
  refused: [],
  copies: [{ node: 'cp-1', path: '/root/.kube/config', notAfter: '2026-06-11T12:00:00.000Z' }],
  snapshot: { cluster: { state: 'unknown' } },
} as unknown as PlannedRenewal;

function worldWith(list = seen, renewal = planned): FakeVerbs & { readonly calls: readonly string[] } {
  const { verbs, calls } = plannedWorld();
  return {
    ...verbs,
    calls,
    certs: async () => ({ listCertificates: async () => list }),
    renewCerts: async () => ({ planCertsRenewal: async () => renewal }),
  };
}

it.each([
  [0, seen],
  [4, { ...seen, unknown: [{ node: 'cp-2', what: 'certificates', why: 'no route' }] }],
])('certs exits with %d', async (exitCode, list) => {
  const run = await runOnBench(['certs', '-o', 'json'], { verbs: worldWith(list) });
  expect({ exitCode: run.exitCode, list: JSON.parse(run.stdout) as unknown }).toEqual({ exitCode, list });
  expect((await runOnBench(['certs'], { verbs: worldWith(list) })).stdout).toContain(
    'cp-1  /etc/kubernetes/admin.conf  10    2026-06-11',
  );
});

it('certs names a damaged certificate, advises apply, and exits with 7', async () => {
  const damaged = [{ node: 'w-1', path: '/var/lib/kubelet/pki/kubelet-client-current.pem' }];
  const verbs = worldWith({ ...seen, missing: damaged, damaged });
  const { exitCode, stdout } = await runOnBench(['certs', '-f', 'prod.yaml'], { verbs });
  expect({ exitCode, last: stdout.split('\n\n').slice(1) }).toEqual({
    exitCode: 7,
    last: [`w-1: ${damaged[0]!.path} is missing, empty or unreadable\nnext: run kubewright apply -f prod.yaml\n`],
  });
});

it('certs renew shows the plan, runs it, checks the cluster, and names copies of the old certificate', async () => {
  const verbs = worldWith();
  const { exitCode, stdout } = await runOnBench(['certs', 'renew', '--yes', '-f', 'prod.yaml'], { verbs });
  expect({ exitCode, calls: verbs.calls }).toEqual({
    exitCode: 0,
    calls: ['read prod.yaml', 'open', 'apply', 'verify', 'close'],
  });
  expect(stdout).toContain(
    '  cp-1 /root/.kube/config, expires 2026-06-11\n' +
      'next: if your own kubeconfig expires soon, get a new one with kubewright kubeconfig -f prod.yaml --merge',
  );
});

it.each([true, false])('certs renew shows the notices of checks that have left out a worker: %s', async (isPartial) => {
  const notice = { code: 'node-left-out', severity: 'notice', node: 'w-1', title: '', why: '', fix: '' } as const;
  const verification = {
    report: reportJson([{ ...notice, evidence: [] }], []),
    exitCode: 0,
    ...(isPartial && { isPartial }),
  };
  const verbs = { ...worldWith(), verifyApplied: async () => ({ verifyApplied: async () => verification }) };
  const { exitCode, stdout } = await runOnBench(['certs', 'renew', '--yes'], { verbs });
  expect([exitCode, stdout.includes('node-left-out  w-1')]).toEqual([0, isPartial]);
});

it('certs renew --dry-run only shows the plan, and reports skipped nodes in its exit code', async () => {
  const verbs = worldWith(seen, {
    ...planned,
    refused: [{ id: 'cp-2/certificates', hostId: undefined, why: 'cp-2 was not reached' }],
  });
  const { exitCode, stdout, stderr } = await runOnBench(['certs', 'renew', '--dry-run', '-o', 'json'], { verbs });
  expect(planSchema.parse(JSON.parse(stdout)).steps).toHaveLength(2);
  expect({ exitCode, stderr, calls: verbs.calls }).toEqual({
    exitCode: 4,
    stderr: 'skipped cp-2/certificates: cp-2 was not reached\n',
    calls: ['read default', 'open', 'close'],
  });
});

it('certs renew changes nothing without a confirmation', async () => {
  const verbs = worldWith();
  const { exitCode, stderr } = await runOnBench(['certs', 'renew'], { verbs });
  expect({ exitCode, calls: verbs.calls }).toEqual({ exitCode: 2, calls: ['read default', 'open', 'close'] });
  expect(stderr).toContain('certs renew needs your confirmation');
});
