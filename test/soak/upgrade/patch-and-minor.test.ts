import { describe, expect, it } from 'vitest';
import { release } from '../../../src/catalogue/catalogue.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UPGRADE_LAB } from '../../lab-support/test-lab.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';
import { applyWatched, failuresAtRest } from '../../lab-support/watched-upgrade.ts';

const [FROM, PATCH, TO] = ['1.36.3', '1.36.8', '1.37.3'] as const;
/** 1.37 no longer serves this version of the API. Its API servers start with the flag anyway. */
const OLD_API = 'networking.k8s.io/v1beta1';
const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const KEYS = '/etc/kubewright/api-server';
const SERVED_AGAIN_MS = 240_000;

/** Each test continues with the cluster of the test before. */
describe(`a cluster goes from ${FROM} to ${PATCH} and to ${TO} while a client uses it`, () => {
  const cluster = new UpgradedCluster(UPGRADE_LAB, {
    versions: [FROM, PATCH, TO],
    apiServerFlags: { 'runtime-config': `${OLD_API}=true` },
  });
  const onControlPlanes = (script: string) =>
    Promise.all(cluster.controlPlanes.map((machine) => read(machine, script)));
  /** Tries the upgrade. The first step would install another kubeadm. */
  const tried = async (...words: readonly string[]) => {
    await cluster.write(TO);
    const before = await onControlPlanes('kubeadm version -o short');
    const { exitCode, stdout, stderr } = await cluster.run('apply', '--yes', '--source', 'go', ...words);
    return {
      exitCode,
      said: `${stdout}${stderr}`,
      isChanged: String(await onControlPlanes('kubeadm version -o short')) !== String(before),
    };
  };
  const rejected = (words: RegExp) => ({ exitCode: 5, said: expect.stringMatching(words), isChanged: false });

  it('not while an API server has other keys for Secrets', async () => {
    const machine = cluster.machine('cp-2');
    await read(
      machine,
      `cp -p ${MANIFEST} /root/was.yaml; cp -p ${KEYS}/encryption.json ${KEYS}/other.json; ` +
        `sed 's|encryption.json|other.json|' /root/was.yaml > /root/new.yaml; cat /root/new.yaml > ${MANIFEST}`,
    );
    const servesWith = (file: string) => {
      const script =
        `grep -qa ${file} /proc/$(pidof kube-apiserver)/cmdline && ` +
        'kubectl --kubeconfig /etc/kubernetes/controller-manager.conf get --raw /readyz';
      return pollUntil(async () => ((await ask(machine, script)).exitCode === 0 ? true : undefined), {
        what: 'the API server of cp-2',
        deadlineMs: SERVED_AGAIN_MS,
        everyMs: 1000,
      });
    };
    await servesWith('other.json');
    const result = await tried();
    await read(machine, `cat /root/was.yaml > ${MANIFEST}`);
    await servesWith('encryption.json');
    await read(machine, `rm /root/was.yaml /root/new.yaml ${KEYS}/other.json`);
    expect(result).toEqual(rejected(/kube-apiserver --encryption-provider-config=\S+other\.json/));
  });

  it('not while a client calls an API that will be gone', async () => {
    await kubectl(cluster.operator, 'get', '--raw', `/apis/${OLD_API}/servicecidrs`);
    expect(await tried()).toEqual(rejected(/networking\.k8s\.io\/v1beta1 servicecidrs: \S+ with kubectl/));
  });

  it('not while a budget keeps pods from moving', async () => {
    await kubectl(
      cluster.operator,
      '-n',
      'kube-system',
      'create',
      'poddisruptionbudget',
      'dns',
      '--selector',
      'k8s-app=kube-dns',
      '--min-available',
      '100%',
    );
    const result = await tried('--allow', 'removed-apis-used');
    await kubectl(cluster.operator, '-n', 'kube-system', 'delete', 'poddisruptionbudget', 'dns');
    expect(result).toEqual(rejected(/pod kube-system\/coredns-\S+: its disruption budget dns allows no disruption/));
  });

  it('on a host that serves the client while nothing changes', async () => {
    expect(await failuresAtRest(cluster, FROM, 120)).toEqual([]);
  });

  it('to the patch release, while etcd keeps running and gets new certificates', async () => {
    const served =
      'cd /etc/kubernetes/pki/etcd; openssl s_client -connect 127.0.0.1:2379 ' +
      '-cert peer.crt -key peer.key < /dev/null 2> /dev/null | openssl x509 -noout -serial';
    const [pids, serials] = [await onControlPlanes('pidof etcd'), await onControlPlanes(served)];
    await cluster.write(PATCH);
    expect((await applyWatched(cluster, '--no-verify')).failed).toEqual([]);
    expect(await onControlPlanes('pidof etcd')).toEqual(pids);
    expect((await onControlPlanes(served)).filter((serial) => serials.includes(serial))).toEqual([]);
    expect(await cluster.complaints(PATCH)).toEqual([]);
  });

  it('to the next minor version by way of a late patch of etcd, with one worker first', async () => {
    const members = await etcdMembers(cluster.machine('cp-1'));
    await cluster.write(TO);
    const { events, failed } = await applyWatched(
      cluster,
      '--no-verify',
      '--allow',
      'removed-apis-used',
      '--until',
      'w-2',
    );
    expect(failed).toEqual([]);
    const restarts = events.flatMap((event) =>
      event.type === 'step.finished' ? (/\/(bridge-etcd|upgrade)$/.exec(event.step)?.[1] ?? []) : [],
    );
    expect(restarts).toEqual(['bridge-etcd', 'bridge-etcd', 'bridge-etcd', 'upgrade', 'upgrade', 'upgrade']);
    expect(await cluster.etcds()).toEqual(['3.7.0', '3.7.0', '3.7.0']);
    for (const machine of cluster.controlPlanes) expect(await etcdMembers(machine), machine.name).toEqual(members);
    expect(await cluster.kubelets()).toEqual([TO, TO, TO, PATCH, TO]);
    expect((await cluster.run('status')).stdout).toMatch(new RegExp(`w-1 .*v${PATCH}`));
  });

  it('with a snapshot of etcd from before that only root can read', async () => {
    const saved = `/var/lib/kubewright/snapshots/before-${TO}-etcd-${release(FROM).versions.etcd}.db`;
    const machine = cluster.machine('cp-3');
    expect(await read(machine, `stat -c '%a %U' ${saved}`)).toBe('600 root\n');
    expect(
      await read(machine, `/proc/$(pidof etcd)/root/usr/local/bin/etcdutl snapshot status ${saved} -w json`),
    ).toContain('"totalKey"');
  });

  it('and the other worker with the next apply', async () => {
    expect((await applyWatched(cluster, '--no-verify')).failed).toEqual([]);
    expect(await cluster.complaints(TO)).toEqual([]);
  });
});
