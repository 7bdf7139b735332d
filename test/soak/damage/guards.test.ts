import { copyFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { CaseCluster } from '../../lab-support/damage/case-cluster.ts';
import { takeBackup } from '../../lab-support/take-backup.ts';
import { applyOn, expectSidecar, installTestWebhook, namespaceOf, workloadOf } from '../../lab-support/test-webhook.ts';

const LAB = { name: 'kwguards', subnet: '10.88.201.0/24', controlPlanes: 1, workers: 3 };
const [NEXT, APPLY] = ['1.36.8', 'apply --source go'];
const containers = [{ name: 'main', image: release(defaultVersion).images.pause }];
const ENFORCE = 'pod-security.kubernetes.io/enforce';

// w-3 stays bare.
const cluster = new CaseCluster(LAB, { versions: [defaultVersion, NEXT] });
const oldFile = (): void => copyFileSync(`${cluster.file}.saved`, cluster.file);

/** The pods could also run on w-2. */
async function startOnFirstWorker(namespace: string, pods: Readonly<Record<string, object>>): Promise<string> {
  const cp1 = cluster.machine('cp-1');
  await applyOn(cp1, namespaceOf(namespace));
  await cluster.kubectl('cordon w-2', `label namespace ${namespace} ${ENFORCE}=privileged`);
  await applyOn(cp1, ...Object.entries(pods).map(([name, pod]) => workloadOf('Deployment', namespace, name, pod)));
  await cluster.kubectl(`-n ${namespace} rollout status deployment --timeout=100s`, 'uncordon w-2');
  return cluster.podsIn(namespace);
}

it('refuses a reboot after which Pod Security would reject an old workload', async () => {
  const securityContext = {
    ...{ runAsNonRoot: true, runAsUser: 65_535, allowPrivilegeEscalation: false },
    ...{ capabilities: { drop: ['ALL'] }, seccompProfile: { type: 'RuntimeDefault' } },
  };
  const compliant = { containers: [{ ...containers[0], securityContext }] };
  const before = await startOnFirstWorker('legacy', { 'a-compliant': compliant, 'z-old': { containers } });
  await cluster.kubectl(`label --overwrite namespace legacy ${ENFORCE}=restricted`);
  expect(await cluster.ends([5], 'node reboot w-1')).toMatch(/z-old.*PodSecurity/);
  expect(await cluster.podsIn('legacy')).toBe(before);
  await cluster.kubectl('-n legacy delete deployment z-old --cascade=foreground');
  expect(await cluster.ends([0], 'node reboot w-1 --dry-run')).not.toMatch(/PodSecurity|could not check/);
  await cluster.kubectl('delete namespace legacy --wait=false');
});

it('refuses an upgrade that drops a manual setting of a kubelet', async () => {
  const [config, name] = ['/var/lib/kubelet/config.yaml', 'net.core.somaxconn'];
  const restart = "systemctl restart kubelet; await 'curl -fs --noproxy 127.0.0.1 127.0.0.1:10248/healthz'";
  await cluster.on('w-1', `echo 'allowedUnsafeSysctls: [${name}]' >> ${config}`, restart);
  const securityContext = { sysctls: [{ name, value: '2000' }] };
  const before = await startOnFirstWorker('tuned', { tuned: { containers, securityContext } });
  cluster.set('kubernetes.version', NEXT);
  const said = await cluster.ends([5], APPLY);
  expect(said).toContain('flags-dropped');
  expect(said).toContain(`kubelet.config.allowedUnsafeSysctls: ["${name}"]`);
  expect(await cluster.podsIn('tuned')).toBe(before);
  cluster.spend();
  oldFile();
  cluster.set('kubelet.config.allowedUnsafeSysctls', [name]);
  await cluster.ends([0], APPLY);
  expect(await cluster.podsIn('tuned')).toBe(before);
  cluster.set('kubernetes.version', NEXT);
  expect((await cluster.plan()).allow).toEqual([]);
});

it('reboots a broken worker that has the only pod of a webhook', async () => {
  // The drain tries the next pod of metrics-server, which the webhook must admit.
  const metrics = 'kubectl -n kube-system get pods -o wide | grep ^metrics-server';
  await cluster.kubectl('cordon cp-1 w-2', `-n kube-system delete pod --grace-period=1 $(${metrics} | cut -d' ' -f1)`);
  await cluster.on('cp-1', `await '${metrics} | grep -q "1/1.* w-1 "'`);
  await installTestWebhook(cluster.machine('cp-1'), cluster.directory);
  await cluster.kubectl('uncordon cp-1 w-2');
  const boot = (): Promise<string> => cluster.on('w-1', 'systemctl show -p InvocationID containerd');
  const before = await boot();
  await cluster.on('w-1', 'systemctl stop kubelet', "crictl stop -t 0 $(crictl ps -q --name '^webhook$')");
  await cluster.untilNotReady('w-1');
  const tryPod = 'run a --image=a --dry-run=server';
  await expect(cluster.kubectl(tryPod)).rejects.toThrow('failed calling webhook');
  expect.soft(await cluster.ends([0], 'node reboot w-1')).toContain('an earlier step may fix that');
  expect(await boot()).not.toBe(before);
  expect(await cluster.kubectl('get node w-1')).toMatch(/ Ready /);
  await cluster.on('cp-1', `await 'kubectl ${tryPod}'`);
  await cluster.kubectl(
    'delete validatingwebhookconfiguration/check.example.com mutatingwebhookconfiguration/sidecar.example.com',
    'delete namespace webhook meshed --wait=false',
  );
});

it('checks everything in a healthy upgrade', async () => {
  cluster.spend();
  cluster.set('kubernetes.version', NEXT);
  const { exitCode, stdout, stderr } = await cluster.kubewright([...APPLY.split(' '), '--yes']);
  expect(stderr + stdout).not.toMatch(/could\s+not\s+check/);
  expect([exitCode, await cluster.kubelets()], stderr).toEqual([0, [NEXT, NEXT, NEXT]]);
});

it('lets no worker join with a setting while the one that has tried it is down', async () => {
  cluster.spend();
  cluster.set('kubelet.config.maxPods', 50);
  await cluster.ends([0], `${APPLY} --until w-1`);
  await cluster.write(defaultVersion, ['cp-1', 'w-1', 'w-2', 'w-3']);
  cluster.set('kubelet.config.maxPods', 50);
  expect((await cluster.plan()).steps.map(({ id }) => id)).toContain('w-3/join');
  await cluster.power('cut', 'w-1');
  await cluster.untilNotReady('w-1');
  expect(await cluster.ends([4], APPLY)).toContain('--allow failed-change=w-1');
  const pods = `get nodes -l 'kubernetes.io/hostname in (w-1,w-2,w-3)' -o 'jsonpath={..status.capacity.pods}'`;
  expect(await cluster.kubectl(pods)).toBe('50 110');
});

it('starts the pods of a restore although a worker dies', async () => {
  cluster.spend();
  const cp1 = cluster.machine('cp-1');
  await installTestWebhook(cp1, cluster.directory);
  await cluster.kubectl('-n meshed rollout status deployment/web --timeout=100s');
  const before = await cluster.podsIn('meshed');
  const backup = await takeBackup(cluster.file, cluster.directory);
  const flags = `--allow restore=${LAB.name} --allow replace=${LAB.name} --yes --no-verify --source go -o json`;
  let cut: Promise<void> | undefined;
  const { exitCode, stdout } = await cluster.kubewright(['restore', ...backup, ...flags.split(' ')], {
    onLine: (line) => {
      if (/"step.started".*"w-2\/join"/.test(line)) cut ??= cluster.power('cut', 'w-2');
    },
  });
  await cut;
  expect([cut !== undefined, exitCode === 0, /"step.failed".*"w-2\//.test(stdout)]).toEqual([true, false, true]);
  await expect.poll(() => cluster.podsIn('meshed'), { timeout: 90_000, interval: 3000 }).toContain('w-1 Running');
  expect(await cluster.podsIn('meshed')).not.toBe(before);
  await expectSidecar(cp1);
});
