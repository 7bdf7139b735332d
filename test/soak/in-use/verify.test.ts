import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ReportJson } from '../../../src/contract/report.ts';
import { quote } from '../../../src/shell/quote.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { ALL, NET } from '../../lab-support/damage/outages.ts';
import { shell } from '../../lab-support/damage/procedures.ts';
import { kubewright } from '../../lab-support/kubewright.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const FILE = join(scratchDirectory(), 'cluster.yaml');
let machines: readonly Machine[];

const on = (node: string, ...lines: readonly string[]): Promise<string> =>
  shell(
    machines.find(({ name }) => name === node)!,
    ...lines,
  );

async function verify() {
  const { stdout, exitCode } = await kubewright(['verify', '-f', FILE, '-o', 'json']);
  const report = JSON.parse(stdout) as ReportJson;
  console.log(JSON.stringify(report));
  return { ...report, exitCode, errors: report.findings.filter(({ severity }) => severity === 'error') };
}

const untilHealthy = (): Promise<true> =>
  pollUntil(async () => (await verify()).ok || undefined, {
    what: 'a healthy cluster',
    deadlineMs: 90_000,
    everyMs: 1000,
  });

beforeAll(async () => {
  machines = await startSavedCluster(FILE);
  await untilHealthy();
});

afterAll(stopSavedCluster);

it('reports the address to which the packets of pods really go', async ({ onTestFinished }) => {
  const annotate = (address: string): string =>
    `kubectl annotate node w-1 --overwrite flannel.alpha.coreos.com/public-ip=${address}`;
  const arrives = (address: string): string => `await 'bridge fdb show dev flannel.1 | grep -qF "dst ${address} "'`;
  const [old, own] = [`${NET}.99`, machines.find(({ name }) => name === 'w-1')!.address];
  onTestFinished(async () => {
    await on('cp-1', annotate(own), arrives(own));
    await untilHealthy();
  });
  // For two minutes after the start of a kubelet, verify does not judge the tunnels of its node.
  const young = 'find /run/systemd/units -name invocation:kubelet.service -mmin -2';
  const areOld = async () =>
    !(await Promise.all(ALL.map((node) => on(node, young)))).join().includes('/run') || undefined;
  await pollUntil(areOld, { what: 'kubelets that are two minutes old', deadlineMs: 180_000, everyMs: 5000 });
  await on('cp-1', annotate(old), arrives(old));
  const { errors } = await verify();
  expect(errors).toMatchObject([{ node: 'w-1', fix: expect.stringContaining(annotate(own)) }]);
  expect(errors[0]?.evidence.join('\n')).toContain(`cp-1 sends the packets for pods on w-1 to ${old}`);
});

it('says who has set NetworkUnavailable, and how to clear it', async ({ onTestFinished }) => {
  const set = (status: string, reason: string): string => {
    const patch = JSON.stringify({ status: { conditions: [{ type: 'NetworkUnavailable', status, reason }] } });
    return `kubectl patch node ${ALL.join(' ')} --subresource=status --field-manager=calico-node -p ${quote(patch)}`;
  };
  const taints = 'kubectl get nodes -o yaml | grep -q node.kubernetes.io/network-unavailable';
  onTestFinished(async () => void (await on('cp-1', set('False', 'FlannelIsUp'))));
  await on('cp-1', set('True', 'CalicoIsDown'), `await '${taints}'`);
  const { errors } = await verify();
  const evidence = [expect.stringContaining('set by "calico-node", reason "CalicoIsDown"')];
  expect(errors).toMatchObject(ALL.map((node) => ({ node, code: 'node-pressure', evidence, fix: errors[0]?.fix })));
  await on('cp-1', /kubectl patch .*/.exec(errors[0]!.fix)![0], `await '! ${taints}'`);
});

it('reports the line that has turned forwarding off', async ({ onTestFinished }) => {
  const path = '/etc/sysctl.d/99-hardening.conf';
  onTestFinished(async () => void (await on('w-1', `rm ${path}`, 'sysctl -w net.ipv4.ip_forward=1')));
  await on('w-1', `echo 'net.ipv4.ip_forward = 0' > ${path}`, `sysctl -p ${path}`);
  const { errors, exitCode } = await verify();
  expect(errors).toMatchObject([
    { node: 'w-1', code: 'sysctl-overridden', fix: expect.stringContaining(`remove the line from ${path}`) },
  ]);
  expect(errors[0]?.evidence).toContain(`${path}: net.ipv4.ip_forward = 0`);
  expect(exitCode).toBe(7);
});

it('does not call a policy an error', async ({ onTestFinished }) => {
  const head = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'guard' } };
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const spec = { matchConstraints: { resourceRules }, validations: [{ expression: 'false' }] };
  const items = [
    { ...head, kind: 'ValidatingAdmissionPolicy', spec },
    { ...head, kind: 'ValidatingAdmissionPolicyBinding', spec: { policyName: 'guard', validationActions: ['Deny'] } },
  ];
  const send = `printf %s ${quote(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))} | kubectl`;
  onTestFinished(async () => void (await on('cp-1', `${send} delete -f -`)));
  await on('cp-1', `${send} create -f -`, "await 'kubectl run x --image none --dry-run=server 2>&1 | grep -q guard'");
  expect(await verify()).toMatchObject({
    ...{ exitCode: 4, errors: [] },
    unknown: [{ why: expect.stringMatching(/^not checked.*ValidatingAdmissionPolicy 'guard'/) }],
  });
});
