import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { clientSettled, reportOfClient, startClient } from '../../lab-support/cluster-client.ts';
import { kubewright, mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { cachedKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { DAMAGE_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

/** Names an existing lab that stays after the test. This helps while you work on the test. */
const KEPT = process.env['KUBEWRIGHT_DAMAGE_KEEP'] !== undefined;
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** The cluster notices within this time that a node is gone. */
const NOTICED_MS = 60_000;
/** Far shorter than the minute for which verify waits for pods. */
const SOON_SECONDS = 45;

interface Finding {
  readonly code: string;
  readonly node?: string;
  readonly title: string;
  readonly evidence: readonly string[];
}
interface Report {
  readonly findings: readonly Finding[];
  readonly unknown: readonly object[];
}

const webhook = JSON.stringify({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'left-behind' },
  webhooks: [
    {
      ...{ name: 'pods.example.com', failurePolicy: 'Fail', sideEffects: 'None', admissionReviewVersions: ['v1'] },
      clientConfig: { service: { namespace: 'default', name: 'gone' } },
      rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
    },
  ],
});

/** The kubelet reports a full disk if it requires more free space than exists. It ignores a threshold of 100%. */
const FULL_DISK = `cp -p /var/lib/kubelet/config.yaml /root/config.yaml
sed -i '/^evictionPressureTransitionPeriod/d' /var/lib/kubelet/config.yaml
printf 'evictionHard: {nodefs.available: "99%%"}\\nevictionPressureTransitionPeriod: \
5s\\n' >> /var/lib/kubelet/config.yaml
systemctl restart kubelet`;
const FREE_DISK =
  `sed -i 's/^evictionHard.*/evictionHard: {nodefs.available: "1%"}/' /var/lib/kubelet/config.yaml; ` +
  'systemctl restart kubelet';

/** A kubelet's kubeconfig with a copy of the certificate, like in kubernetes 71825. */
const EMBED_CERTIFICATE = `data=$(base64 -w0 < /var/lib/kubelet/pki/kubelet-client-current.pem)
sed -i "s|client-certificate: .*|client-certificate-data: $data|; \
s|client-key: .*|client-key-data: $data|" /etc/kubernetes/kubelet.conf`;

/** Things that people delete, stop and fill in running clusters. */
describe('ordinary damage', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const on = (name: string, script: string): Promise<string> =>
    read(
      machines.find((machine) => machine.name === name)!,
      script,
    );
  const run = (...words: readonly string[]): Promise<Ended> => kubewright([...words, '-f', clusterFile]);
  const reported = async (command: 'audit' | 'verify'): Promise<Report & { readonly seconds: number }> => {
    const { stdout, seconds } = await run(command, '-o', 'json');
    return { ...(JSON.parse(stdout) as Report), seconds };
  };
  const until = (name: string, what: string): Promise<string> =>
    on(name, `n=0; until ${what}; do n=$((n + 1)); [ $n -lt 90 ] || exit 1; sleep 1; done`);
  const expectRepaired = async (): Promise<void> => {
    const { exitCode, stdout, stderr } = await run('apply', '--yes', '--source', 'go');
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr.slice(-3000)}`).toBe(0);
    const { findings, unknown } = await reported('verify');
    expect({ findings, unknown }).toEqual({ findings: [], unknown: [] });
  };

  beforeAll(async () => {
    if (!KEPT) await clearLab(DAMAGE_LAB);
    machines = await raiseLab(DAMAGE_LAB);
    await writeClusterFile(DAMAGE_LAB.name, clusterFile);
    await mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
  });

  afterAll(async () => {
    if (!KEPT) await clearLab(DAMAGE_LAB);
  });

  it('CoreDNS deleted: told first and once, and created again', async () => {
    await on('cp-1', `${KUBECTL} -n kube-system delete deployment coredns`);
    const { findings } = await reported('verify');
    expect(findings.map(({ code, title }) => [code, title])).toEqual([['addon-missing', 'CoreDNS is missing']]);
    await expectRepaired();
  });

  it('a Node object and a manifest deleted: the node registers again, and its pods reach the others', async () => {
    await on('cp-1', `${KUBECTL} delete node w-1; mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/`);
    await expectRepaired();
    expect(await on('cp-1', `ls /etc/kubernetes/manifests`)).toContain('kube-scheduler.yaml');
  });

  it('a full disk: status and verify name it at once', async () => {
    await on('w-2', FULL_DISK);
    await until(
      'cp-1',
      `${KUBECTL} get node w-2 -o jsonpath='{.status.conditions[?(@.type=="DiskPressure")].status}' | grep -q True`,
    );
    expect((await run('status')).stdout).toMatch(/w-2 .*DiskPressure/);
    const { findings, unknown, seconds } = await reported('verify');
    await on('w-2', FREE_DISK);
    expect(findings[0]).toMatchObject({ code: 'node-pressure', node: 'w-2' });
    expect(unknown).toEqual([]);
    expect(seconds).toBeLessThan(SOON_SECONDS);
    await until(
      'cp-1',
      `${KUBECTL} get node w-2 -o jsonpath='{.status.conditions[?(@.type=="DiskPressure")].status}' | grep -q False`,
    );
    await on('w-2', 'cp -p /root/config.yaml /var/lib/kubelet/config.yaml; systemctl restart kubelet');
    // A kubelet that has not finished its start ends without containerd, which the next case stops.
    await until('w-2', 'curl -fsS http://127.0.0.1:10248/healthz');
  });

  it('containerd stopped: verify names it, and apply starts it', async () => {
    await on('w-2', 'systemctl disable --now containerd');
    const { findings, unknown, seconds } = await reported('verify');
    expect(findings.map(({ title }) => title)).toEqual(['containerd does not run on w-2']);
    expect(unknown).toEqual([]);
    expect(seconds).toBeLessThan(SOON_SECONDS);
    await expectRepaired();
  });

  it('a webhook without a service: named by audit and verify, and no run begins that needs pods', async () => {
    await on('cp-1', `printf '%s' '${webhook}' | ${KUBECTL} create -f -`);
    expect((await reported('audit')).findings).toContainEqual(expect.objectContaining({ code: 'webhook-unserved' }));
    const { findings, seconds } = await reported('verify');
    expect(findings[0]).toMatchObject({
      code: 'pods-rejected',
      evidence: [expect.stringContaining('pods.example.com')],
    });
    expect(seconds).toBeLessThan(SOON_SECONDS);
    await on('cp-1', `${KUBECTL} -n kube-system delete daemonset kube-proxy`);
    const refused = await run('apply', '--yes', '--source', 'go');
    expect(refused.exitCode, refused.stderr).toBe(5);
    expect(refused.stderr).toContain('pods.example.com');
    await on('cp-1', `${KUBECTL} delete validatingwebhookconfiguration left-behind`);
    await expectRepaired();
  });

  it('a worker that shuts down: services stop sending requests to its pods before these end', async () => {
    const kubeconfig = join(scratchDirectory(), 'kubeconfig');
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    const operator = { program: await cachedKubectl(), kubeconfig };
    await startClient(
      operator,
      machines.find(({ name }) => name === 'cp-1')!,
      machines,
    );
    const from = await clientSettled(operator);
    await mustKubewright(['lab', 'stop', `${DAMAGE_LAB.name}/w-2`]);
    await pollUntil(async () => (Date.now() - from > NOTICED_MS ? true : undefined), {
      what: 'the end of the time',
      deadlineMs: 2 * NOTICED_MS,
      everyMs: 1000,
    });
    const failures = (await reportOfClient(operator)).failures.filter(({ atMs }) => atMs >= from);
    await mustKubewright(['lab', 'start', `${DAMAGE_LAB.name}/w-2`]);
    expect(failures.map(({ kind, atMs, error }) => `${kind} after ${atMs - from} ms: ${error}`)).toEqual([]);
  });

  it('a kubelet whose kubeconfig holds a copy of its certificate: found long before it ends', async () => {
    await on('w-1', EMBED_CERTIFICATE);
    expect((await reported('audit')).findings).toContainEqual(
      expect.objectContaining({ code: 'kubelet-certificate-not-renewed', node: 'w-1' }),
    );
  });
});
