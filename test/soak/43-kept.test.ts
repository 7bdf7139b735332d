import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kubewright, mustKubewright } from '../lab-support/kubewright.ts';
import { read } from '../lab-support/on-machine.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile } from '../lab-support/test-lab.ts';
import type { Machine, TestLab } from '../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwkept', subnet: '10.88.187.0/24', controlPlanes: 1, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const DNS = `${KUBECTL} -n kube-system`;
const SCHEDULER = '/etc/kubernetes/manifests/kube-scheduler.yaml';

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
const words = ['--source', 'go', '-f', clusterFile];
let machines: readonly Machine[] = [];

const on = async (name: string, shell: string): Promise<string> =>
  (
    await read(
      machines.find((each) => each.name === name)!,
      shell,
    )
  ).trim();
const corefile = (): Promise<string> => on('cp-1', `${DNS} get configmap coredns -o 'jsonpath={.data.Corefile}'`);
const size = (): Promise<string> => on('cp-1', `${DNS} get deployment coredns -o 'jsonpath={.spec.replicas} {..containers[0].resources.limits.memory}'`);

async function apply(ofAll: object, ofNode: Readonly<Record<string, object>> = {}, ...more: readonly string[]) {
  await writeClusterFile(LAB.name, clusterFile, ofNode, ofAll);
  const { exitCode, stdout, stderr } = await kubewright(['apply', '--yes', ...words, ...more]);
  return { exitCode, said: `${stdout}${stderr}` };
}

/** A failure shows the whole output. */
function expectDone({ exitCode, said }: Awaited<ReturnType<typeof apply>>): void {
  expect(exitCode, said).toBe(0);
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  expectDone(await apply({}, {}, '--no-verify'));
});

afterAll(() => clearLab(LAB));

it('settings of DNS come and go, and a broken Corefile goes back', async () => {
  const before = await corefile();
  const dns = { replicas: 3, resources: { limits: { memory: '1024Mi' } }, stubDomains: { 'corp.example': ['10.88.187.11'] }, extraPlugins: 'log' };
  expectDone(await apply({ dns }));
  const changed = await corefile();
  expect([await size(), changed]).toEqual(['3 1Gi', expect.stringContaining('corp.example:53')]);
  expect(await apply({ dns: { ...dns, extraPlugins: 'nonsense' } })).toMatchObject({ said: expect.stringMatching(/restored the old ones[^]*Unknown directive 'nonsense'/) });
  expect(await corefile()).toBe(changed);
  expectDone(await apply({}));
  expect([await size(), await corefile()]).toEqual(['2 170Mi', before]);
});

it('a kubelet changes to the static CPU policy and back', async () => {
  const policy = (): Promise<string> => on('w-1', 'cat /var/lib/kubelet/cpu_manager_state');
  expectDone(await apply({}, { 'w-1': { kubelet: { config: { cpuManagerPolicy: 'static', reservedSystemCPUs: '0' } } } }));
  expect(await policy()).toContain('"policyName":"static"');
  expectDone(await apply({}));
  expect(await policy()).toContain('"policyName":"none"');
});

it('a copy of a manifest stops a change of its component', async () => {
  await on('cp-1', `cp -p ${SCHEDULER} ${SCHEDULER}.bak`);
  expect(await apply({ controlPlane: { scheduler: { extraArgs: { v: '2' } } } })).toMatchObject({ exitCode: 5, said: expect.stringContaining('kube-scheduler.yaml.bak') });
  expect((await kubewright(['audit', '-f', clusterFile])).stdout).toContain('manifest-twice');
  // The kubelet ends the pod of a removed file. It would find the other manifest only at its next look at the folder.
  await on('cp-1', `rm ${SCHEDULER}.bak && touch ${SCHEDULER}`);
});

it('labels and taints come back when a node joins again', async () => {
  await on('cp-1', `${KUBECTL} label node w-1 disk=ssd && ${KUBECTL} taint node w-1 dedicated=db:PreferNoSchedule`);
  expectDone(await apply({}, { 'w-1': { name: 'db-1' } }, '--allow', 'rejoin=w-1'));
  expect(await on('cp-1', `${KUBECTL} get node db-1 -o 'jsonpath={.metadata.labels.disk} {.spec.taints[*].key}'`)).toBe('ssd dedicated');
});

it('an upgrade keeps a CoreDNS that was changed by hand, and passes an exception on to kubeadm', async () => {
  await on('cp-1', `${DNS} scale deployment coredns --replicas 4 && ${DNS} set resources deployment coredns --limits memory=512Mi`);
  await on('cp-1', `${DNS} rollout status deployment/coredns --timeout=100s`);
  await on('cp-1', `${DNS} create quota none --hard=count/jobs.batch=0 && ${DNS} wait quota/none '--for=jsonpath={.status.hard}'`);
  const [upgraded, renamed] = [{ kubernetes: { version: '1.36.8' } }, { 'w-1': { name: 'db-1' } }];
  expect(await apply(upgraded, renamed)).toMatchObject({ exitCode: 5, said: expect.stringContaining('CreateJob') });
  await mustKubewright(['apply', '--yes', ...words, '--allow', 'kubeadm-check']);
  expect(await size()).toBe('4 512Mi');
});
