import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CertificateListJson } from '../../../src/contract/certificate-list.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { expireKubelets } from '../../lab-support/expire-kubelets.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, askEach, read } from '../../lab-support/on-machine.ts';
import { processStarts } from '../../lab-support/process-starts.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';
import { HOLD_RENEWAL_TIMER } from '../../lab-support/renewal-timer.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s';
const EXPIRES_WITHIN_MS = 240_000;

/** kubeadm signs the certificates of a control plane again, for two minutes. */
const SHORTEN = [
  HOLD_RENEWAL_TIMER,
  `${KUBECTL} -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' > /run/short.yaml`,
  `sed -i '/^certificateValidityPeriod:/d' /run/short.yaml; echo 'certificateValidityPeriod: 2m0s' >> /run/short.yaml`,
  'kubeadm certs renew all --config /run/short.yaml',
].join(' && ');

/** A cluster whose certificates have expired on all machines, and the same cluster while it works. */
describe('certs renew', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const machine = (name: string): Machine => machines.find((each) => each.name === name)!;
  const controlPlanes = (): readonly Machine[] => machines.filter(({ role }) => role === 'control-plane');
  const certificates = async (): Promise<CertificateListJson['certificates']> =>
    (
      JSON.parse((await mustKubewright(['certs', '-f', clusterFile, '-o', 'json'])).stdout) as CertificateListJson
    ).certificates.filter(({ path }) => !path.endsWith('ca.crt'));
  const expectWell = async (): Promise<void> => {
    const verified = await kubewright(['verify', '-f', clusterFile]);
    expect(verified.exitCode, `${verified.stdout}\n${verified.stderr}`).toBe(0);
    const { steps } = JSON.parse(
      (await mustKubewright(['plan', '--source', 'go', '-f', clusterFile, '-o', 'json'])).stdout,
    ) as PlanJson;
    expect(steps.map(({ id }) => id)).toEqual([]);
  };

  beforeAll(async () => {
    machines = await startSavedCluster(clusterFile);
  });

  afterAll(stopSavedCluster);

  it('brings a cluster back whose certificates have all expired, kubelets too', async () => {
    await askEach(controlPlanes(), (each) => read(each, SHORTEN));
    await expireKubelets(machines, machine('cp-1'));
    // As if all machines had been off for a year.
    await askEach(machines, (each) =>
      read(each, 'crictl ps -q | xargs -r crictl stop --timeout 2 > /dev/null 2>&1; systemctl start kubelet'),
    );
    await pollUntil(async () => ((await certificates()).every(({ daysLeft }) => daysLeft < 0) ? true : undefined), {
      what: 'all certificates to expire',
      deadlineMs: EXPIRES_WITHIN_MS,
      everyMs: 5000,
    });
    // Without a valid certificate, the kubelet starts no static pod.
    for (const each of machines)
      expect((await processStarts(each)).filter((line) => /^(etcd|kube-)/.test(line))).toEqual([]);
    expect((await ask(machine('cp-1'), `${KUBECTL} get nodes`)).exitCode).not.toBe(0);
    const { exitCode, stdout, stderr, seconds } = await kubewright(['certs', 'renew', '--yes', '-f', clusterFile]);
    expect(exitCode, `${stdout.slice(-6000)}\n${stderr.slice(-3000)}`).toBe(0);
    process.stdout.write(`brought back in ${Math.round(seconds)} s\n`);
    for (const { node, path, daysLeft } of await certificates())
      expect(daysLeft, `${node} ${path}`).toBeGreaterThan(300);
    await expectWell();
  });

  it('renews valid certificates on one control plane after another, and every component starts again', async () => {
    const before = new Map(
      await Promise.all(controlPlanes().map(async (each) => [each, await processStarts(each)] as const)),
    );
    const { stdout, seconds } = await mustKubewright(['certs', 'renew', '--yes', '-f', clusterFile]);
    process.stdout.write(`renewed in ${Math.round(seconds)} s\n${stdout.slice(-1500)}`);
    for (const [each, lines] of before) {
      const started = (await processStarts(each))
        .filter((line) => !lines.includes(line))
        .map((line) => line.split(' ')[0]);
      expect(new Set(started), each.name).toEqual(
        new Set(['etcd', 'kube-apiserver', 'kube-controller', 'kube-scheduler']),
      );
    }
    await expectWell();
  });
});
