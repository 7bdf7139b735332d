import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { quote } from '../../../src/shell/quote.ts';
import { ASIDE, shell } from '../../lab-support/damage/procedures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { askEach } from '../../lab-support/on-machine.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';
import { followAdvice } from '../../lab-support/damage/follow-advice.ts';

const folder = scratchDirectory();
const clusterFile = join(folder, 'cluster.yaml');
const [MEMBER, MANIFEST] = ['/var/lib/etcd/member', '/etc/kubernetes/manifests/etcd.yaml'];
const STOP_ETCD = "systemctl stop kubelet; pkill -KILL -x 'etcd|kube-apiserver' || :; await '! pgrep -x etcd'";
const ETCD_FAILS = `await '[ -d ${MEMBER} ] && ! pgrep -x etcd'`;
const MOVE_BACK = `${STOP_ETCD}; rm -rf ${MEMBER}; mv member ${MEMBER}`;
const SYSTEM = 'kubectl -n kube-system';

let planes: readonly Machine[];
let [cp1, worker] = [] as unknown as [Machine, Machine];
let mustRestore = true;

beforeEach(async ({ onTestFailed }) => {
  onTestFailed(() => void (mustRestore = true));
  if (!mustRestore) return;
  const machines = await startSavedCluster(clusterFile);
  planes = machines.filter(({ role }) => role === 'control-plane');
  [cp1, worker, mustRestore] = [planes[0]!, machines.at(-1)!, false];
});
afterAll(stopSavedCluster);

/** Returns all that the command has printed. */
async function run(words: string, exitCodes: readonly number[] = [0]): Promise<string> {
  const { exitCode, stdout, stderr, seconds } = await kubewright([...words.split(' '), '-f', clusterFile]);
  console.log(`$ kubewright ${words}\n${stderr}${stdout}exit code ${exitCode} after ${Math.round(seconds)} s`);
  expect(exitCodes, words).toContain(exitCode);
  return stderr + stdout;
}

const report = (): Promise<string> => run('verify', [4, 7]);
const onPlanes = (...lines: readonly string[]) => askEach(planes, (machine) => shell(machine, ...lines));
const power = (verb: string, machines: readonly Machine[]) =>
  askEach(machines, ({ lab, name }) => mustKubewright(['lab', verb, `${lab}/${name}`]));

function label(value: string): () => Promise<boolean> {
  const document = parseDocument(readFileSync(clusterFile, 'utf8'));
  document.setIn(['spec', 'nodes', 1, 'labels'], { step: value });
  writeFileSync(clusterFile, String(document));
  return async () => (await shell(cp1, `kubectl get nodes -l step=${value} -o name`)) !== '';
}

it('keeps a Corefile with a typo', async () => {
  const read = () => shell(cp1, `${SYSTEM} get configmap coredns -o 'jsonpath={.data.Corefile}'`);
  const Corefile = `shop.test:53 {\n  hots\n}\n${await read()}`;
  await shell(
    cp1,
    `${SYSTEM} patch configmap coredns -p ${quote(JSON.stringify({ data: { Corefile } }))}`,
    `${SYSTEM} delete --wait=false $(${SYSTEM} get pods -l k8s-app=kube-dns -o name | head -n 1)`,
    `await '${SYSTEM} get pods -l k8s-app=kube-dns | grep -qE "Error|CrashLoop"'`,
  );
  expect(await run('apply --yes', [4])).toContain('line 2 of Corefile is: hots');
  expect(await read()).toBe(Corefile);
  expect(await run('apply --dry-run --allow repair=coredns')).toContain('-shop.test:53');
  await run('apply --yes --allow repair=coredns');
  const kept = await onPlanes('cat /var/lib/kubewright/kept/damaged-*/ConfigMap-coredns.yaml || :');
  expect([...kept.values()].join()).toContain('shop.test');
});

it('fails with a reviewed plan while a change is left', async () => {
  await shell(cp1, 'kubectl delete clusterrolebinding kubeadm:get-nodes');
  const [hasArrived, plan] = [label('reviewed'), join(folder, 'plan.json')];
  writeFileSync(plan, (await mustKubewright(['plan', '-f', clusterFile, '-o', 'json'])).stdout);
  expect(await run(`apply --yes --plan ${plan}`, [5])).toContain('need a new plan');
  expect(await hasArrived()).toBe(false);
});

it('skips a worker whose kubelet cannot start', async () => {
  const dropIn = '/etc/systemd/system/kubelet.service.d/99-never.conf';
  await shell(
    worker,
    `printf '[Unit]\\nConditionPathExists=/never\\n' > ${dropIn}`,
    'systemctl daemon-reload; systemctl stop kubelet',
  );
  const hasArrived = label('despite');
  expect(await run('apply --yes', [4])).toMatch(/^next: .*ConditionPathExists=\/never/m);
  expect(await hasArrived()).toBe(true);
  await shell(
    worker,
    `rm ${dropIn}; systemctl daemon-reload; systemctl start kubelet`,
    "await 'curl -fs 127.0.0.1:10248/healthz'",
  );
  await shell(cp1, 'kubectl wait node/w-1 --for=condition=Ready --timeout=90s');
});

it('restarts a containerd that hangs, and its containers stay', async () => {
  const before = await shell(worker, 'pidof kube-proxy; pkill -STOP -x containerd');
  expect(await report()).toMatch(/^next: kubewright apply -f/m);
  await run('apply --yes');
  expect(await shell(worker, 'pidof kube-proxy')).toBe(before);
});

it('leaves a worker in quarantine, and on hold', async () => {
  const [binding, pem] = ['kubeadm:node-autoapprove-bootstrap', '/var/lib/kubelet/pki/kubelet-client-current.pem'];
  await shell(cp1, `kubectl cordon w-1; kubectl delete clusterrolebinding ${binding}`);
  await shell(worker, 'systemctl disable --now kubelet; rm /var/lib/kubelet/pki/kubelet-client*');
  await run('apply --yes', [4]);
  expect(await shell(cp1, 'kubectl get clusterrolebindings')).not.toContain(binding);
  const text = readFileSync(clusterFile, 'utf8');
  const held = parseDocument(text);
  held.setIn(['spec', 'nodes', 3, 'hold'], true);
  writeFileSync(clusterFile, String(held));
  await run(`apply --yes --allow repair=w-1 --allow repair=${binding.replace(':', '-')}`);
  expect(await shell(worker, `ls ${pem} || pidof kubelet || :`)).toBe('');
  writeFileSync(clusterFile, text);
  await shell(cp1, 'kubectl uncordon w-1');
  await run('apply --yes --allow repair=w-1');
  expect(await shell(worker, `openssl x509 -checkend 90000 -in ${pem} || :`)).toContain('will expire');
});

it('starts nothing while the data of etcd is moved away, and no member founds a cluster', async () => {
  const uid = () => shell(cp1, "kubectl get namespace kube-system -o 'jsonpath={.metadata.uid}'");
  const before = await uid();
  await onPlanes(STOP_ETCD, `mv ${MEMBER} .`);
  expect(await report()).toMatch(/^next: was the data moved/m);
  await run('apply --yes', [4]);
  await onPlanes(`[ ! -e ${MEMBER} ]; [ -z "$(pidof kubelet)" ]`);
  await onPlanes('systemctl start kubelet', ETCD_FAILS, `[ ! -e ${MEMBER}/wal ]`);
  await onPlanes(MOVE_BACK);
  await run(`apply --yes --allow repair=${cp1.lab}`);
  expect(await uid()).toBe(before);
});

it('restarts etcd whose disk was full, and advises no restore', async () => {
  // Without free blocks, etcd runs until its files grow. Without free inodes, it fails at each start.
  const [snap, logs] = [`${MEMBER}/snap`, '/var/log/pods/kube-system_etcd-*/etcd/*.log'];
  await onPlanes(
    STOP_ETCD,
    `cp -a ${snap} .; mount -t tmpfs -o nr_inodes=20 none ${snap}; cp -a snap/. ${snap}`,
    `for n in $(seq 20); do touch ${snap}/filler-$n || break; done`,
    'systemctl start kubelet',
    `await 'grep -q "member/snap.*no space left" ${logs}'`,
  );
  // A kubelet forgets its back-off when it starts, so this must grow until it outlasts the commands below.
  for (const wait of ['40s', '1m20s'])
    await onPlanes(`await 'journalctl -u kubelet --since -1min | grep -q "back-off ${wait} .*container=etcd"'`);
  await onPlanes(`rm ${snap}/filler-*`);
  const plan = await run('plan');
  expect(plan).toContain('restart etcd');
  expect(plan).not.toMatch(/kubewright restore|--allow/);
  await run('apply --yes');
  // The data is now in memory.
  mustRestore = true;
});

it('the last joiner founds no cluster without its data', async () => {
  // Only a member that has joined lists the others.
  const members = planes.map(({ name, address }) => `${name}=https://${address}:2380`).join(',');
  await shell(
    planes.at(-1)!,
    STOP_ETCD,
    `sed -i 's|--initial-cluster=.*|--initial-cluster=${members}|' ${MANIFEST}; mv ${MEMBER} ${ASIDE}`,
    'systemctl start kubelet',
    `await '[ -d ${MEMBER} ]'`,
  );
  // It gets the data of the others by itself, unless their leader remembers its longer log.
  const { isHealthy, output } = await followAdvice(clusterFile);
  expect(output).not.toContain('different clusters');
  expect(isHealthy, output).toBe(true);
});

it('rebuilds the founder of an older cluster that has booted first, without its data', async () => {
  const [founder, ...others] = planes;
  await shell(founder!, STOP_ETCD, `sed -i /initial-cluster-state/d ${MANIFEST}; mv ${MEMBER} .`);
  await power('cut', planes);
  const serve = (machines: readonly Machine[]) =>
    askEach(machines, (each) => shell(each, `await 'curl -fsk -m 2 https://${each.address}:6443/readyz'`));
  for (const machines of [[founder!], others]) {
    await power('start', machines);
    await serve(machines);
  }
  const rebuild = `apply --allow rebuild=${founder!.name}`;
  expect(await report()).toMatch(new RegExp(`serve different clusters[^]*^next: kubewright ${rebuild}`, 'm'));
  await run(`${rebuild} --yes`);
});
