import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import { machinePaths } from '../../../src/lab/lab-paths.ts';
import { unmountUnder } from '../../../src/lab/mounts.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { ETCD_QUOTA_MIB, threeControlPlanes } from '../../lab-support/damage/case-cluster.ts';
import { followAdvice } from '../../lab-support/damage/follow-advice.ts';
import { etcdctl, etcdMembers, GARBLE_ETCD, tryEtcdctl } from '../../lab-support/etcd.ts';
import { raiseLab } from '../../lab-support/test-lab.ts';
import { applyOn, namespaceOf, workloadOf } from '../../lab-support/test-webhook.ts';

const APPLY = 'apply --source go';
const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const ROLE = 'node-role.kubernetes.io/control-plane';

const cluster = threeControlPlanes();
const members = () => etcdMembers(cluster.machine('cp-1'));
const memberNames = async (): Promise<readonly string[]> => (await members()).map(({ name }) => name);
const follow = () => followAdvice(cluster.file, { run: cluster.kubewright });

/** Returns a function that brings the present cluster file back. */
function keepFile(): () => void {
  const text = readFileSync(cluster.file);
  return () => writeFileSync(cluster.file, text);
}

it('refuses a request of the API servers that preempts a database', async () => {
  const oldFile = keepFile();
  const offered = await cluster.kubectl("get node cp-1 -o 'jsonpath={.status.allocatable.memory}'");
  const mebibytes = Number.parseInt(offered, 10) / ({ Ki: 1024, Mi: 1 }[offered.slice(-2)] ?? 1024 ** 2);
  const requesting = (share: number): object => ({ requests: { memory: `${Math.floor(share * mebibytes)}Mi` } });
  const containers = [{ name: 'db', image: release(defaultVersion).images.pause, resources: requesting(0.6) }];
  const pod = { containers, nodeSelector: { [ROLE]: '' }, tolerations: [{ key: ROLE, operator: 'Exists' }] };
  await applyOn(cluster.machine('cp-1'), namespaceOf('db'), workloadOf('StatefulSet', 'db', 'db', pod));
  await cluster.kubectl('-n db create pdb db --selector app=db --max-unavailable 1', '-n db scale sts/db --replicas 3');
  await cluster.kubectl("-n db wait sts/db '--for=jsonpath={.status.readyReplicas}=3' --timeout=100s");
  const before = await cluster.podsIn('db');
  cluster.set('controlPlane.apiServer.resources', requesting(0.5));
  const said = await cluster.ends([5], APPLY);
  for (const words of ['db/db-0', 'db/db-1', 'db/db-2', 'pod-loss']) expect(said).toContain(words);
  expect(await cluster.podsIn('db')).toBe(before);
  cluster.set('controlPlane.apiServer.resources', requesting(0.1));
  const { allow, steps } = await cluster.plan();
  expect([allow, steps.length > 0]).toEqual([[], true]);
  oldFile();
  await cluster.kubectl('-n db delete sts/db pdb/db --cascade=foreground');
});

it('finds and repairs a typo in the Corefile and a deleted CNI file', async () => {
  const [coredns, file] = [
    'kubectl -n kube-system get configmap coredns -o yaml',
    '/etc/cni/net.d/10-flannel.conflist',
  ];
  await cluster.on(
    'cp-1',
    `${coredns} | sed 's/errors/erors/' | kubectl replace -f -`,
    'kubectl -n kube-system delete pods -l k8s-app=kube-dns --grace-period=1',
    `await 'kubectl -n kube-system get pods -l k8s-app=kube-dns | grep -qE "Error|CrashLoop"'`,
  );
  await cluster.on('w-1', `rm ${file}`);
  await cluster.untilNotReady('w-1');
  const { report, isHealthy, lastAdvice, output } = await follow();
  const causes = report.findings.map(({ code, node = '' }) => `${code} ${node}`.trim());
  expect.soft(causes).toEqual(expect.arrayContaining(['object-damaged', 'pod-network w-1']));
  expect.soft(output).not.toContain('more memory');
  expect(isHealthy, lastAdvice).toBe(true);
  expect(await cluster.on('cp-1', coredns)).not.toContain('erors');
  await cluster.on('w-1', `test -s ${file}`);
});

/** Keeps the token of kube-proxy's pod, and one from each API server. Prints how all ready servers answer to them. */
const tryTokens = (addresses: readonly string[]): string => `set +e; mkdir -p tokens
pod=$(ls -d /var/lib/kubelet/pods/*/volumes/kubernetes.io~configmap/kube-proxy | head -n 1)
[ -s tokens/pod ] || echo "Authorization: Bearer $(cat "$pod"/../../kubernetes.io~projected/*/token)" > tokens/pod
code() { curl -so /dev/null -m 3 -w '%{http_code}' --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt "$@"; }
for ip in ${addresses.join(' ')}; do
  token=$(kubectl --server https://$ip:6443 --request-timeout 3s create token default) &&
    echo "Authorization: Bearer $token" > tokens/$ip
done
for ip in ${addresses.join(' ')}; do
  [ "$(code https://$ip:6443/readyz)" = 200 ] || continue
  answers=$(for file in tokens/*; do echo "$(code -H @$file https://$ip:6443/api) from $ip for $file"; done)
  [ "$(code https://$ip:6443/readyz)" != 200 ] || echo "$answers"
done; true`;

it('keeps all tokens valid while their issuer changes', async () => {
  const issuer = 'https://id.example.com';
  const ask = async (): Promise<readonly string[]> =>
    (await cluster.on('cp-1', tryTokens(cluster.controlPlanes.map(({ address }) => address)))).split('\n');
  const answers = [...(await ask())];
  cluster.set('controlPlane.apiServer.extraArgs.service-account-issuer', issuer);
  let hasEnded = false;
  const look = async (): Promise<true | undefined> => {
    answers.push(...(await ask()));
    return hasEnded || undefined;
  };
  await Promise.all([
    cluster.ends([0], APPLY).finally(() => (hasEnded = true)),
    pollUntil(look, { what: 'the end of the run', deadlineMs: 1_800_000, everyMs: 8000 }),
  ]);
  expect(answers.filter((line) => line.startsWith('401'))).toEqual([]);
  expect((await ask()).map((line) => line.slice(0, 3))).toEqual(Array.from({ length: 12 }, () => '200'));
  expect(await cluster.kubectl('get --raw /.well-known/openid-configuration')).toContain(`"issuer":"${issuer}"`);
});

it('joins a reinstalled control plane whose Node was deleted', async () => {
  const before = await members();
  await cluster.power('cut', 'cp-3');
  const { directory } = machinePaths(cluster.lab.name, 'cp-3');
  await unmountUnder(directory);
  rmSync(directory, { recursive: true });
  await raiseLab(cluster.lab);
  await cluster.kubectl('delete node cp-3');
  expect(await cluster.ends([4], APPLY)).toMatch(/next: .*--allow reinstalled=cp-3/);
  await cluster.ends([0], `${APPLY} --allow reinstalled=cp-3`);
  const after = await members();
  expect([await memberNames(), after[2]?.id === before[2]?.id]).toEqual([PLANES, false]);
  await cluster.kubectl('wait node/cp-3 --for=condition=Ready --timeout=60s');
});

it('reverts a memory limit that kills two members of etcd after its rollout', async () => {
  const [oldFile, before] = [keepFile(), await members()];
  const hasLimit = 'grep -q 700Mi /etc/kubernetes/manifests/etcd.yaml';
  cluster.set('controlPlane.etcd.resources', { limits: { memory: '700Mi' } });
  await cluster.ends([0], APPLY);
  // It stands for the kernel, which would need a far larger database.
  const kill = `while ${hasLimit}; do pkill -KILL -x etcd && echo >> /run/kills; sleep 2; done`;
  for (const node of ['cp-2', 'cp-3']) await cluster.on(node, ': > /run/kills', `systemd-run -q sh -c '${kill}'`);
  for (const node of ['cp-2', 'cp-3']) await cluster.on(node, `await '[ "$(wc -l < /run/kills)" -ge 2 ]'`);
  await expect(cluster.kubectl('--request-timeout 5s create configmap lost')).rejects.toThrow('exit code');
  oldFile();
  expect(await cluster.ends([0], APPLY)).not.toMatch(/lost their rights|API server at \S+:2380/);
  for (const node of PLANES) expect(await cluster.on(node, `${hasLimit} || echo reverted`)).toBe('reverted');
  expect(await members()).toEqual(before);
  await cluster.kubectl('create configmap reverted', 'delete configmap reverted');
});

/** `x509` of Debian 12 accepts no dates. */
const expirePeer = (address: string): string => `pki=/etc/kubernetes/pki/etcd; : > db
printf '[ca]\\ndefault_ca=d\\n[d]\\ndatabase=db\\nnew_certs_dir=.\\nrand_serial=yes\\ndefault_md=sha256\\n' > ca.cnf
printf 'policy=p\\n[p]\\ncommonName=supplied\\n' >> ca.cnf
printf 'extendedKeyUsage=serverAuth,clientAuth\\n' > peer.ext
printf 'subjectAltName=DNS:cp-2,DNS:localhost,IP:${address},IP:127.0.0.1,IP:::1\\n' >> peer.ext
openssl req -new -key $pki/peer.key -subj /CN=cp-2 -out peer.csr
openssl ca -batch -notext -config ca.cnf -cert $pki/ca.crt -keyfile $pki/ca.key -extfile peer.ext -in peer.csr \\
  -startdate 20250101000000Z -enddate "$(date -u -d yesterday +%Y%m%d%H%M%SZ)" -out peer.crt
cat peer.crt > $pki/peer.crt; pkill -KILL -x etcd`;

it('renews an expired certificate, and then rebuilds a damaged member', async () => {
  const before = await members();
  await cluster.on('cp-2', expirePeer(cluster.machine('cp-2').address));
  await cluster.on('cp-3', GARBLE_ETCD);
  const { commands, isHealthy, lastAdvice } = await follow();
  expect.soft(commands[0]).toBe('kubewright certs renew');
  expect(isHealthy, `${commands.join('; ')}; ${lastAdvice}`).toBe(true);
  expect((await members()).map(({ id }, at) => id === before[at]?.id)).toEqual([true, true, false]);
  await cluster.on('cp-2', 'openssl x509 -checkend 86400 -in /etc/kubernetes/pki/etcd/peer.crt');
});

it('ends the alarm of a full etcd, and then removes a lost control plane', async () => {
  cluster.spend();
  const cp1 = cluster.machine('cp-1');
  await cluster.on('cp-1', 'head -c 750000 /dev/urandom | base64 -w0 > /run/filler');
  for (let count = 0; count < 3 * ETCD_QUOTA_MIB; count += 1)
    if ((await tryEtcdctl(cp1, 'put /filler < /run/filler')).stderr.includes('database space exceeded')) break;
  expect(await etcdctl(cp1, 'alarm list')).toContain('NOSPACE');
  await cluster.power('cut', 'cp-3');
  expect(await cluster.ends([4, 5], 'node remove --dead cp-3')).toContain('First run kubewright etcd defrag');
  await cluster.ends([0, 4], 'etcd defrag');
  expect(await etcdctl(cp1, 'alarm list')).not.toContain('NOSPACE');
  await cluster.kubectl('create configmap writable');
  await cluster.untilNotReady('cp-3');
  await cluster.ends([0], 'node remove --dead cp-3');
  expect(await memberNames()).toEqual(['cp-1', 'cp-2']);
  expect(await cluster.kubectl('get nodes -o name')).not.toContain('cp-3');
});

it('names the finalizer that keeps the Node of a removed control plane', async () => {
  cluster.spend();
  await cluster.kubectl(`patch node cp-3 --type=merge -p '{"metadata":{"finalizers":["example.com/gone"]}}'`);
  const said = await cluster.ends([6], 'node remove cp-3');
  expect(said).toContain('no controller has removed the finalizer example.com/gone');
  expect(said).not.toContain('cp-3 is not Ready');
  const [, command] = /next:.*(kubectl patch node cp-3 [^']*'[^']*')/.exec(said) ?? [];
  expect(command, said).toBeDefined();
  await cluster.on('cp-1', command!);
  await cluster.ends([0], 'node remove cp-3');
  expect(await memberNames()).toEqual(['cp-1', 'cp-2']);
  expect(await cluster.kubectl('get nodes -o name')).not.toContain('cp-3');
});
