import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { runMoved } from '../testing/run-moved.ts';
import type { KubeadmUpgradedAction } from './kubeadm-upgraded.ts';
import { TERMS, kubeadmCerts, loginWith, validFor } from '../testing/kubeadm-certs.ts';

vi.setConfig({ testTimeout: 60_000 });

const MANIFESTS = '/etc/kubernetes/manifests';
const NO_LEASES = 'case "$*" in *lease*) exit 1;; esac';
const nodeSays = (ready: string): string =>
  `case "$*" in *kube-node-lease*) date -u +%FT%TZ; exit;; *'get node'*) ${ready}; exit;; esac`;
const NODE_WORKS = nodeSays('echo True');
const health = { server: 'https://10.0.0.11:6443', path: '/readyz' };
const upgrade: KubeadmUpgradedAction = {
  ...{ kind: 'kubeadm-upgraded', node: 'cp-1', version: 'v1.37.2', isFirst: true, config: [], terms: TERMS },
  pods: (['etcd', 'kube-apiserver'] as const).map((name) => ({ name, image: `${name}:new`, health })),
};

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  for (const directory of [MANIFESTS, '/etc/kubewright/patches', '/run/kubewright'])
    mkdirSync(root.at(directory), { recursive: true });
  writeFileSync(root.at('/etc/kubewright/patches/a'), '');
  for (const { name } of upgrade.pods)
    writeFileSync(root.at(MANIFESTS, `${name}.yaml`), `old ${name}`, { mode: 0o600 });
  root.standIn(
    'kubeadm',
    `for name in etcd kube-apiserver; do echo "new $name" > ${root.at(MANIFESTS)}/$name.yaml; done`,
  );
  root.standIn('sleep');
  root.standIn('ss');
});
afterEach(() => root.remove());

const run = (action = upgrade) => runMoved(root, action, ['/etc/kubernetes', '/etc/kubewright', '/run/kubewright']);
const manifest = (name: string): string => readFileSync(root.at(MANIFESTS, `${name}.yaml`), 'utf8').trim();
const phases = (): readonly string[] =>
  root.calls().flatMap((call) => (call.startsWith('kubeadm') ? [/--skip-phases=(\S+)/.exec(call)?.[1] ?? ''] : []));

it('changes what all nodes share only after the new static pods work, and no add-on', () => {
  root.standIn('kubectl', `echo '"gitVersion": "v1.37.2"'`);
  expect(run()).toMatchObject({ exitCode: 0 });
  expect(phases()).toEqual([
    'kubelet-config,post-upgrade,upload-config,bootstrap-token,addon',
    'preflight,control-plane,addon',
  ]);
  expect([manifest('etcd'), manifest('kube-apiserver')]).toEqual(['new etcd', 'new kube-apiserver']);
});

it('keeps the manifest of a release candidate before the upgrade to its release', () => {
  writeFileSync(root.at(MANIFESTS, 'kube-apiserver.yaml'), 'image: kube-apiserver:new-rc.0');
  root.standIn('kubectl', `echo '"gitVersion": "v1.37.2"'`);
  root.standIn(
    'kubeadm',
    `cp "$(find ${root.at('/')} -path '*/upgrade/kube-apiserver.yaml')" ${root.at('kept')}; exit 1`,
  );
  run();
  expect(readFileSync(root.at('kept'), 'utf8')).toBe('image: kube-apiserver:new-rc.0');
});

it('starts kubeadm only after the scheduler and the controller manager lead again', () => {
  const looks = root.at('looks');
  const leases =
    `echo >> ${looks}; n=$(wc -l < ${looks}); echo "kube-scheduler|$n"; ` + 'echo "kube-controller-manager|$((n / 4))"';
  root.standIn('kubectl', `case "$*" in *lease*) ${leases};; *) echo '"gitVersion": "v1.37.2"';; esac`);
  expect(run()).toMatchObject({ exitCode: 0 });
  expect(root.calls().flatMap((call) => /^kubeadm|lease/.exec(call) ?? [])).toEqual([
    'lease',
    'lease',
    'lease',
    'lease',
    'kubeadm',
    'kubeadm',
  ]);
});

it('restores the old API server if the new one ends again and again, although kubeadm succeeds', () => {
  const works = `grep -q old ${root.at(MANIFESTS)}/kube-apiserver.yaml`;
  root.standIn(
    'kubectl',
    `${NODE_WORKS}; ${NO_LEASES}; [ -e ${root.at('asked')} ] || { touch ${root.at('asked')}; exit 0; }\n${works}`,
  );
  root.standIn(
    'crictl',
    `case "$*" in logs*) echo 'Error: unknown flag: --x' ;; *) [ ! -e ${root.at('asked')} ] || echo c$$ ;; esac`,
  );
  const { exitCode, output } = run();
  expect([exitCode, output.join('\n')]).toEqual([
    1,
    expect.stringMatching(/kube-apiserver does not work on cp-1 with v1\.37\.2.*\n.*unknown flag: --x/),
  ]);
  expect([manifest('etcd'), manifest('kube-apiserver')]).toEqual(['new etcd', 'old kube-apiserver']);
  expect(phases()).toHaveLength(1);
});

it('does not wait for kubeadm while the new API server cannot start, and leaves no copy of etcd', () => {
  const copy = root.at('/etc/kubernetes/tmp/kubeadm-backup-etcd');
  root.standIn('kubeadm', `echo new > ${root.at(MANIFESTS)}/kube-apiserver.yaml; mkdir -p ${copy}; exec /bin/sleep 50`);
  root.standIn('kubectl', NODE_WORKS);
  root.standIn(
    'crictl',
    `case "$*" in inspect*) echo 'StartError exec format error' ;; ` +
      `logs*) ;; *) [ ! -e ${copy} ] && [ "$4" != -l ] || echo c$$ ;; esac`,
  );
  const began = performance.now();
  const { exitCode, output } = run();
  expect([exitCode, output.join('\n')]).toEqual([
    1,
    expect.stringMatching(/kube-apiserver does not work on cp-1.*\n.*exec format error/),
  ]);
  expect([manifest('kube-apiserver'), existsSync(copy)]).toEqual(['old kube-apiserver', false]);
  expect(performance.now() - began).toBeLessThan(40_000);
});

it('ends a restore only when the node is Ready again, because the next run would refuse it', () => {
  const looks = root.at('looks');
  const late = nodeSays(`echo >> ${looks}; [ "$(wc -l < ${looks})" -lt 3 ] && echo Unknown || echo True`);
  root.standIn('kubectl', `${late}; ${NO_LEASES}; grep -q old ${root.at(MANIFESTS)}/kube-apiserver.yaml`);
  root.standIn('crictl', 'echo c$$');
  expect(run().exitCode).toBe(1);
  expect(root.calls().filter((call) => call.includes('get node cp-1'))).toHaveLength(3);
});

it('waits for a component whose containers ended before this run', () => {
  root.standIn(
    'kubectl',
    `${NO_LEASES}; [ -e ${root.at('asked')} ] || { touch ${root.at('asked')}; exit 1; }\n` +
      `echo '"gitVersion": "v1.37.2"'`,
  );
  root.standIn('crictl', `case "$*" in *json*) echo '  "attempt": 3' ;; *) printf 'c1\\nc2\\nc3\\n' ;; esac`);
  expect(run()).toMatchObject({ exitCode: 0 });
});

it("removes the copies of etcd's data before the proof, which may fail", () => {
  const copy = root.at('/etc/kubernetes/tmp/kubeadm-backup-etcd');
  root.standIn('kubeadm', `mkdir -p ${copy}`);
  root.standIn('kubectl', `[ ! -e ${copy} ] || touch ${root.at('seen')}; echo '"gitVersion": "v1.37.2"'`);
  expect([run().exitCode, existsSync(root.at('seen')), existsSync(copy)]).toEqual([0, false, false]);
});

it.each([
  ['works', `${NO_LEASES}; echo '"gitVersion": "v1.37.2"'`, 0],
  ['is undone', `${NODE_WORKS}; ${NO_LEASES}; grep -q old $HOME${MANIFESTS}/kube-apiserver.yaml`, 1],
])('renews all certificates, also an empty one, and restarts their readers if it %s', (_how, kubectl, exitCode) => {
  const [pki, admin, next] = [root.at('/etc/kubernetes/pki'), root.at('/etc/kubernetes/admin.conf'), validFor(9)];
  mkdirSync(`${pki}/etcd`, { recursive: true });
  for (const name of ['ca', 'etcd/ca', 'front-proxy-ca'])
    for (const ending of ['crt', 'key']) writeFileSync(`${pki}/${name}.${ending}`, next);
  writeFileSync(`${pki}/etcd/peer.crt`, '');
  writeFileSync(admin, loginWith(validFor(1)));
  root.hidesProcesses();
  mkdirSync(root.at('proc/self/ns'), { recursive: true });
  symlinkSync('net', root.at('proc/self/ns/net'));
  root.standIn('kubeadm', `${kubeadmCerts(root.path, next)}\necho new > ${root.at(MANIFESTS)}/kube-apiserver.yaml`);
  root.standIn('kubectl', kubectl);
  root.standIn('crictl', 'case $* in *kube-scheduler*) echo scheduler ;; *) echo c$$ ;; esac');
  root.moves('/etc/kubernetes', '/etc/kubewright', '/run/kubewright');
  expect(root.run([{ role: 'means', action: upgrade }])).toMatchObject({ exitCode });
  expect([readFileSync(`${pki}/etcd/peer.crt`, 'utf8'), readFileSync(admin, 'utf8')]).toEqual([next, loginWith(next)]);
  expect(root.calls()).toContain('crictl stop --timeout 30 scheduler');
  expect(existsSync(root.at('state/renewal-begun'))).toBe(false);
});

it('restores the manifest from before a run that died', () => {
  root.standIn('kubeadm', `echo kube-apiserver:new > ${root.at(MANIFESTS)}/kube-apiserver.yaml; exit 1`);
  expect(run().exitCode).toBe(1);
  root.standIn('kubeadm');
  root.standIn('kubectl', `${NODE_WORKS}; grep -q old ${root.at(MANIFESTS)}/kube-apiserver.yaml`);
  root.standIn('crictl', 'echo c$$');
  expect([run().exitCode, manifest('kube-apiserver')]).toEqual([1, 'old kube-apiserver']);
});

const NEW_SERVER =
  `*'json --name ^kube-apiserver$ --image kube-apiserver:new') ` + `echo '"io.kubernetes.pod.uid": "0a1b",' ;;`;

/**
 * Upgrades with a kubeadm that ends after three rounds of the watching loop, and returns the changes of pods.
 * The arguments are branches of a `case`. Those of kubectl apply only until then.
 */
function changesOfPods(crictl: string, kubectl: string, pods = upgrade.pods): readonly string[] {
  const ended = root.at('ended');
  root.standIn('sleep', `[ "$(grep -c '^sleep 1' ${root.at('calls')})" -lt 3 ] || touch ${ended}`);
  root.standIn('kubeadm', `timeout 40 sh -c 'until [ -e ${ended} ]; do /bin/sleep 0.02; done'`);
  root.standIn('crictl', `[ -e ${ended} ] || case "$*" in ${crictl} esac`);
  root.standIn('kubectl', `[ -e ${ended} ] || case "$*" in ${kubectl} esac; echo '"gitVersion": "v1.37.2"'`);
  expect(run({ ...upgrade, isFirst: false, pods })).toMatchObject({ exitCode: 0 });
  return root.calls().flatMap((call) => /(?<=kube-system )(?:annotate|patch) .*/.exec(call) ?? []);
}

it.each([0, 1])('gives the mirror pod the hash of the new API server once, and ignores exit code %i', (status) => {
  expect(changesOfPods(NEW_SERVER, `*annotate*) exit ${status} ;;`)).toEqual([
    'annotate --overwrite pod kube-apiserver-cp-1 kubernetes.io/config.hash=0a1b',
  ]);
});

it.each([
  ['has no container', '', ''],
  ['is not ready', NEW_SERVER, '*/readyz) exit 1 ;;'],
  ['is not the one that answers', NEW_SERVER, `*/version) echo '"gitVersion": "v1.37.1"'; exit ;;`],
])('lets kubeadm wait while the new API server %s', (_why, crictl, kubectl) => {
  expect(changesOfPods(crictl, kubectl)).toEqual([]);
});

it.each([0, 1])('wakes the kubelet while no scheduler runs, and ignores exit code %i', (status) => {
  writeFileSync(root.at(MANIFESTS, 'kube-scheduler.yaml'), 'old');
  const pods = [...upgrade.pods, { name: 'kube-scheduler', image: 'kube-scheduler:new', health } as const];
  const changes = changesOfPods('', `*annotate*) exit ${status} ;;`, pods).map((call) => call.replace(/=\d+$/, ''));
  expect([...new Set(changes)]).toEqual(['annotate --overwrite pod kube-scheduler-cp-1 kubewright.dev/woken']);
});

it('deletes the mirror pod that got the hash of an API server which then crashed', () => {
  const reported = root.at('reported');
  const isOld = `grep -q old ${root.at(MANIFESTS)}/kube-apiserver.yaml`;
  root.standIn('kubeadm', `echo new > ${root.at(MANIFESTS)}/kube-apiserver.yaml; exec /bin/sleep 50`);
  root.standIn('crictl', `case "$*" in ${NEW_SERVER} *) [ ! -e ${reported} ] || echo c$$ ;; esac`);
  root.standIn(
    'kubectl',
    `${NODE_WORKS}; ${NO_LEASES}; [ ! -e ${reported} ] || ${isOld} || exit 1\n` +
      `case "$*" in *annotate*) touch ${reported} ;; esac; echo '"gitVersion": "v1.37.2"'`,
  );
  expect([run().exitCode, manifest('kube-apiserver')]).toEqual([1, 'old kube-apiserver']);
  expect(root.calls().flatMap((call) => /(?<=kube-system )(?:annotate|delete) .*/.exec(call) ?? [])).toEqual([
    'annotate --overwrite pod kube-apiserver-cp-1 kubernetes.io/config.hash=0a1b',
    'delete pod kube-apiserver-cp-1 --wait=false',
  ]);
});
