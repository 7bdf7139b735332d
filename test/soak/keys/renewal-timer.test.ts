import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import type { StatusJson } from '../../../src/contract/status.ts';
import { newCaFile } from '../../../src/facts/ca-rotation.ts';
import { RENEWED_FILES } from '../../../src/facts/expiring-certificates.ts';
import { ADMIN_CONF, CLUSTER_CA, PKI_DIR } from '../../../src/facts/kubernetes-paths.ts';
import { RENEWAL_RESULT, RENEWAL_SERVICE, RENEWAL_TIMER } from '../../../src/facts/renewal-timer.ts';
import { RUN_LOCK, STATE_DIR } from '../../../src/shell/remote-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read, readLines } from '../../lab-support/on-machine.ts';
import { processStarts } from '../../lab-support/process-starts.ts';
import { FIRE_RENEWAL_TIMER, HOLD_RENEWAL_TIMER } from '../../lab-support/renewal-timer.ts';
import { untilServing } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwtimer', subnet: '10.88.218.0/24', controlPlanes: 3, workers: 0 };
const SETTINGS = {
  controlPlane: { schedulable: true, keyType: 'ECDSA-P256', certificateLifetimeDays: 200 },
  addons: { metricsServer: { enabled: false } },
};
const RENEWED = '200 days, ec';
const clusterFile = join(scratchDirectory(), 'cluster.yaml');
let machines: readonly Machine[] = [];

/** kubeadm signs certificates for two days, with the CAs of this folder. */
const shortShell = (name: string, folder: string): string => `cat > /run/short.yaml << END
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
certificatesDir: ${folder}
certificateValidityPeriod: 48h
encryptionAlgorithm: ECDSA-P256
END
kubeadm certs renew ${name} --config /run/short.yaml`;

async function command(...words: readonly string[]): Promise<string> {
  const { stdout, seconds } = await mustKubewright([...words, '-f', clusterFile], {
    env: { KUBEWRIGHT_TIMEOUT_FACTOR: '3' },
  });
  console.log(`${words.join(' ')}: ${Math.round(seconds)} s`);
  return stdout;
}

const embedded = (machine: Machine, field: string, path: string): Promise<string> =>
  read(machine, `sed -n 's/^ *${field}-data: //p' ${path} | base64 -d`);
const certificateAt = async (machine: Machine, path: string): Promise<X509Certificate> =>
  new X509Certificate(
    await (path.endsWith('.conf') ? embedded(machine, 'client-certificate', path) : read(machine, `cat ${path}`)),
  );
const describeOne = ({ validTo, publicKey }: X509Certificate): string =>
  `${Math.round((Date.parse(validTo) - Date.now()) / 86_400_000)} days, ${publicKey.asymmetricKeyType}`;

/** The different kinds of certificates in all files. */
async function inFiles(machine: Machine): Promise<string> {
  const kinds = new Set<string>();
  for (const path of RENEWED_FILES) kinds.add(describeOne(await certificateAt(machine, path)));
  return [...kinds].join('; ');
}

async function onPorts(machine: Machine): Promise<string> {
  const client = `${PKI_DIR}/etcd/healthcheck-client`;
  const kinds = new Set<string>();
  for (const port of [6443, 2379, 2380]) {
    const connect = `openssl s_client -connect ${machine.address}:${port} -cert ${client}.crt -key ${client}.key`;
    kinds.add(describeOne(new X509Certificate(await read(machine, `${connect} < /dev/null | openssl x509`))));
  }
  return [...kinds].join('; ');
}

const until = (what: string, holds: () => Promise<boolean>): Promise<true> =>
  pollUntil(async () => ((await holds()) ? true : undefined), { what, deadlineMs: 240_000, everyMs: 2000 });

async function shorten(machine: Machine): Promise<void> {
  await read(machine, `${HOLD_RENEWAL_TIMER} && ${shortShell('all', PKI_DIR)}`);
  await until('the ports to show short certificates', async () => (await onPorts(machine)) === '2 days, ec');
}

/** Lets the timer elapse, and expects this result of its service. */
async function elapse(machine: Machine, result: string): Promise<void> {
  await read(machine, `rm -f ${RENEWAL_RESULT} && ${FIRE_RENEWAL_TIMER}`);
  const line = (): Promise<string> => read(machine, `cat ${RENEWAL_RESULT} || :`);
  await until(`a result of the timer on ${machine.name}`, async () => (await line()) !== '');
  expect(await line(), await read(machine, `journalctl -n 40 -u ${RENEWAL_SERVICE}`)).toContain(`|${result}|`);
  await read(machine, HOLD_RENEWAL_TIMER);
}

async function expectRenewal(machine: Machine): Promise<void> {
  const [before, fromMs] = [await processStarts(machine), Date.now()];
  await elapse(machine, 'renewed');
  console.log(`${machine.name} renewed in ${Math.round((Date.now() - fromMs) / 1000)} s`);
  // Pods may still be starting after a boot.
  const started = (await processStarts(machine)).filter(
    (line) => !before.includes(line) && !/^(coredns|flanneld|kube-proxy)/.test(line),
  );
  expect(started.map((line) => line.split(' ')[0])).toEqual(['kube-controller', 'kube-scheduler']);
  expect([await inFiles(machine), await onPorts(machine)]).toEqual([RENEWED, RENEWED]);
}

/** All at once, which is the worst case. Renewed leases show that the API accepts the new logins. */
async function expectRenewals(some: readonly Machine[]): Promise<void> {
  await askEach(some, expectRenewal);
  const sinceMs = Date.now();
  const leases =
    `kubectl --kubeconfig ${ADMIN_CONF} --request-timeout 5s -n kube-system get lease ` +
    "kube-controller-manager kube-scheduler -o jsonpath='{.items[*].spec.renewTime}' || :";
  await until('both leases to be renewed', async () =>
    (await read(some[0]!, leases)).split(' ').every((time) => Date.parse(time) > sinceMs),
  );
}

async function expectEmptyPlan(): Promise<void> {
  const { steps } = JSON.parse(await command('plan', '--source', 'go', '-o', 'json')) as PlanJson;
  expect(steps.map(({ id }) => id)).toEqual([]);
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  await writeClusterFile(LAB.name, clusterFile, {}, SETTINGS);
});
afterAll(() => clearLab(LAB));

it('a new cluster has the timer, which takes no lock while nothing is due', async () => {
  await command('apply', '--yes', '--source', 'go');
  await askEach(machines, async (machine) => {
    const next = `date +%s -d "$(systemctl show -p NextElapseUSecRealtime --value ${RENEWAL_TIMER})"`;
    expect(Math.abs(Number(await read(machine, next)) - Date.now() / 1000)).toBeLessThan(2 * 3600);
    expect(await inFiles(machine)).toBe(RENEWED);
    const lock = await read(machine, `cat ${RUN_LOCK}`);
    await elapse(machine, 'not-due');
    expect(await read(machine, `cat ${RUN_LOCK}`)).toBe(lock);
  });
});

it('renews certificates that are about to end, and status shows it', async () => {
  await askEach(machines, shorten);
  await expectRenewals(machines);
  await expectEmptyPlan();
  const { nodes, locks } = JSON.parse(await command('status', '-o', 'json')) as StatusJson;
  expect(nodes.map(({ renewalTimer }) => renewalTimer?.last?.result)).toEqual(['renewed', 'renewed', 'renewed']);
  expect(locks).toEqual([]);
});

it('renews with one control plane off, which follows when it is back', async () => {
  const off = machines[2]!;
  await askEach(machines, shorten);
  await mustKubewright(['lab', 'cut', `${LAB.name}/${off.name}`]);
  try {
    await expectRenewals(machines.slice(0, 2));
  } finally {
    await mustKubewright(['lab', 'start', `${LAB.name}/${off.name}`]);
  }
  await read(off, `systemctl is-active ${RENEWAL_TIMER} && ${HOLD_RENEWAL_TIMER}`);
  expect(await inFiles(off)).toBe('2 days, ec');
  await until('its network to run', async () => (await processStarts(off)).some((line) => line.startsWith('flanneld')));
  await untilServing(off, 0);
  await expectRenewals([off]);
  await expectEmptyPlan();
});

it('certs renew still works, with the same type of keys and lifetime', async () => {
  await askEach(machines, shorten);
  await command('certs', 'renew', '--yes');
  for (const machine of machines) expect([await inFiles(machine), await onPorts(machine)]).toEqual([RENEWED, RENEWED]);
});

it('keeps both CAs during a prepared rotation, and admin.conf stays with the new one', async () => {
  await command('certs', 'rotate-ca', '--prepare', '--yes', '--allow', `rotate-ca=${LAB.name}`);
  await askEach(machines, shorten);
  await askEach(machines, (machine) => read(machine, shortShell('admin.conf', newCaFile(''))));
  await expectRenewals(machines);
  for (const machine of machines) {
    const both = await read(machine, `cat ${CLUSTER_CA}`);
    expect(both.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    const { publicKey } = await certificateAt(machine, newCaFile('ca.crt'));
    for (const path of RENEWED_FILES.filter((each) => each.endsWith('.conf'))) {
      expect(await embedded(machine, 'certificate-authority', path), path).toBe(both);
      expect((await certificateAt(machine, path)).verify(publicKey), path).toBe(path === ADMIN_CONF);
    }
  }
  await expectEmptyPlan();
});

it('writes the same kind of certificates without an API', async () => {
  const first = machines[0]!;
  await shorten(first);
  await askEach(machines, (machine) =>
    read(machine, 'systemctl stop kubelet && crictl ps -q --name kube-apiserver | xargs -r crictl stop --timeout 0'),
  );
  await read(first, FIRE_RENEWAL_TIMER);
  await until('new files', async () => (await inFiles(first)) === RENEWED);
  expect(await read(first, `systemctl stop ${RENEWAL_SERVICE}; cat ${RENEWAL_RESULT}`)).toContain('|failed|');
});

it('reset leaves nothing of the timer, also after a failure', async () => {
  await askEach(machines, (machine) => read(machine, `rm -rf /run/systemd/system/${RENEWAL_TIMER}.d`));
  await command('reset', '--yes', '--allow', `reset=${LAB.name}`);
  const traces =
    `find /etc/systemd /var/lib/systemd /usr/local ${STATE_DIR} -name '*renew*'; ` +
    "systemctl list-units --all --no-legend 'kubewright-certificate-*'";
  for (const machine of machines) expect(await readLines(machine, traces)).toEqual([]);
});
