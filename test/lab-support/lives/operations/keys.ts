import { expect } from 'vitest';
import type { CertificateListJson } from '../../../../src/contract/certificate-list.ts';
import type { StatusJson } from '../../../../src/contract/status.ts';
import { RENEWAL_RESULT } from '../../../../src/facts/renewal-timer.ts';
import { etcdctl } from '../../etcd.ts';
import { expireKubelets } from '../../expire-kubelets.ts';
import { read } from '../../on-machine.ts';
import { processStarts } from '../../process-starts.ts';
import { FIRE_RENEWAL_TIMER, HOLD_RENEWAL_TIMER } from '../../renewal-timer.ts';
import { KUBECTL, type LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';

const PKI = '/etc/kubernetes/pki';
const SLOWLY = { timeout: 240_000, interval: 3000 };

/** kubeadm signs the certificates of a control plane again, for this time. */
const shorten = (period: string): string =>
  [
    HOLD_RENEWAL_TIMER,
    `${KUBECTL} -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' > /run/short.yaml`,
    `sed -i '/^certificateValidityPeriod:/d' /run/short.yaml`,
    `echo 'certificateValidityPeriod: ${period}' >> /run/short.yaml`,
    'kubeadm certs renew all --config /run/short.yaml',
  ].join(' && ');

/** The days that are left of all certificates except the CAs. */
async function daysLeft(cluster: LivingCluster): Promise<readonly number[]> {
  const { certificates } = JSON.parse((await cluster.start(['certs']).ended).stdout) as CertificateListJson;
  return certificates.filter(({ path }) => !path.endsWith('ca.crt')).map((each) => each.daysLeft);
}

/** Files and ports have certificates for months, with the type of key that the CA has. */
async function expectRenewed(cluster: LivingCluster): Promise<void> {
  expect(Math.min(...(await daysLeft(cluster)))).toBeGreaterThan(150);
  const login = `-cert ${PKI}/etcd/healthcheck-client.crt -key ${PKI}/etcd/healthcheck-client.key`;
  const script = `type_of() { openssl x509 -noout -text -checkend 12960000 | grep -e 'Key Algorithm' -e expire; }
for port in 6443 2379; do openssl s_client -connect 127.0.0.1:$port ${login} < /dev/null 2> /dev/null | type_of; done
type_of < ${PKI}/ca.crt`;
  for (const said of await cluster.onEach(cluster.controlPlanes, script))
    expect([...new Set(said.split('\n').map((line) => line.trim()))]).toEqual([
      expect.stringContaining('Key Algorithm'),
      'Certificate will not expire',
    ]);
}

export const renewCertificates: Operation = {
  name: "renew certificates that end soon, and a worker's that have expired",
  command: 'certs renew',
  prepare: async (cluster, draw) => {
    const { machine } = draw.one('worker', cluster.workers);
    await cluster.onEach(cluster.controlPlanes, shorten('48h'));
    await expireKubelets([machine], cluster.controlPlanes[0]!.machine);
    await read(machine, 'systemctl start kubelet');
    return { words: ['--yes'], stops: 'pods', check: () => expectRenewed(cluster) };
  },
};

export const renewExpired: Operation = {
  name: 'bring the cluster back after all its certificates have expired',
  command: 'certs renew',
  prepare: async (cluster) => {
    await cluster.onEach(cluster.controlPlanes, shorten('45s'));
    await expireKubelets(
      cluster.nodes.map(({ machine }) => machine),
      cluster.controlPlanes[0]!.machine,
    );
    // As if all machines had been off for a year.
    const stopAll = 'crictl ps -q | xargs -r crictl stop --timeout 2 > /dev/null 2>&1; systemctl start kubelet';
    await cluster.onEach(cluster.nodes, stopAll);
    await expect.poll(async () => Math.max(...(await daysLeft(cluster))), SLOWLY).toBeLessThan(0);
    return { words: ['--yes'], stops: 'everything', check: () => expectRenewed(cluster) };
  },
};

export const renewByTimer: Operation = {
  name: 'let the timers renew certificates, all at once',
  command: 'status',
  isInterruptible: false,
  prepare: async (cluster) => {
    const { controlPlanes } = cluster;
    const servers = async (): Promise<readonly string[]> =>
      (await Promise.all(controlPlanes.map(({ machine }) => processStarts(machine))))
        .flat()
        .filter((line) => /^(etcd|kube-apiserver) /.test(line));
    const before = await servers();
    await cluster.onEach(controlPlanes, `${shorten('48h')} && rm -f ${RENEWAL_RESULT}`);
    await cluster.onEach(controlPlanes, FIRE_RENEWAL_TIMER);
    await expect.poll(() => cluster.onEach(controlPlanes, `cat ${RENEWAL_RESULT} || :`), SLOWLY).not.toContain('');
    return {
      check: async ({ stdout }) => {
        const { nodes, locks } = JSON.parse(stdout) as StatusJson;
        const results = nodes.flatMap(({ renewalTimer }) => renewalTimer?.last?.result ?? []);
        expect([results, locks]).toEqual([controlPlanes.map(() => 'renewed'), []]);
        await expectRenewed(cluster);
        expect(await servers(), 'etcd and the API servers').toEqual(before);
      },
    };
  },
};

/** How many CAs each node trusts, with the digest of their file. Nodes that agree have one line together. */
const casOf = async (cluster: LivingCluster): Promise<readonly string[]> => [
  ...new Set(await cluster.onEach(cluster.nodes, `grep -c BEGIN ${PKI}/ca.crt; sha256sum < ${PKI}/ca.crt`)),
];

/** Each API server can read the log of a pod on each node. */
async function expectLogs(cluster: LivingCluster): Promise<void> {
  const logs = `logs -n kube-system -l k8s-app=kube-proxy --tail 1 --prefix`;
  for (const { address } of cluster.controlPlanes)
    expect((await cluster.kubectl(`--server https://${address}:6443 ${logs}`)).split('\n')).toHaveLength(
      cluster.nodes.length,
    );
}

/** The exit code of kubectl with the kubeconfig from before the rotation. */
const withOldLogin = (cluster: LivingCluster): Promise<string[]> =>
  cluster.onEach(cluster.controlPlanes, 'kubectl --kubeconfig /root/old.conf get nodes > /dev/null 2>&1; echo $?');

export const trustNewCas: Operation = {
  name: 'let all nodes trust new CAs',
  leaves: 'two CAs',
  command: 'rotate ca',
  prepare: async (cluster) => {
    await cluster.onEach(cluster.controlPlanes, 'cp /etc/kubernetes/admin.conf /root/old.conf');
    return {
      words: ['--prepare', '--allow', `rotate-ca=${cluster.name}`, '--yes'],
      check: async () => {
        expect(await casOf(cluster)).toEqual([expect.stringMatching(/^2\n/)]);
        expect(new Set(await withOldLogin(cluster))).toEqual(new Set(['0']));
        await expectLogs(cluster);
      },
    };
  },
};

export const dropOldCas: Operation = {
  name: 'issue all certificates again, and remove the old CAs',
  needs: 'two CAs',
  command: 'rotate ca',
  prepare: (cluster) => ({
    words: ['--allow', `rotate-ca=${cluster.name}`, '--yes'],
    check: async () => {
      expect(await casOf(cluster)).toEqual([expect.stringMatching(/^1\n/)]);
      expect(await withOldLogin(cluster)).not.toContain('0');
      await cluster.onEach(cluster.controlPlanes, 'rm /root/old.conf');
      await expectLogs(cluster);
    },
  }),
};

export const rotateSaKey: Operation = {
  name: 'replace the key for service accounts',
  command: 'rotate sa-key',
  prepare: async (cluster) => {
    const newToken = (): Promise<string> => cluster.kubectl('create token default --duration 2h');
    const statuses = (token: string): Promise<string[]> =>
      cluster.onEach(
        cluster.controlPlanes,
        `curl -sk --noproxy '*' -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${token}' ` +
          'https://127.0.0.1:6443/version',
      );
    const old = await newToken();
    return {
      words: ['--allow', `rotate-sa-key=${cluster.name}`, '--yes'],
      check: async () => {
        const files = `grep -c BEGIN ${PKI}/sa.pub; cat ${PKI}/sa.pub ${PKI}/sa.key | sha256sum`;
        expect([...new Set(await cluster.onEach(cluster.controlPlanes, files))]).toEqual([
          expect.stringMatching(/^1\n/),
        ]);
        expect([...new Set(await statuses(old)), ...new Set(await statuses(await newToken()))]).toEqual(['401', '200']);
      },
    };
  },
};

/** The names of the keys with which the Secrets in etcd are encrypted. */
const KEYS_IN_ETCD =
  '--write-out=fields get --prefix /registry/secrets/ | ' +
  `sed -n 's/^"Value" : "k8s:enc:secretbox:v1:\\([^:]*\\):.*/\\1/p; t; s/^"Value" : .*/plain/p' | sort -u`;

export const rotateEncryptionKey: Operation = {
  name: 'replace the key that encrypts Secrets',
  command: 'rotate encryption-key',
  prepare: async (cluster) => {
    const keys = (): Promise<string> => etcdctl(cluster.controlPlanes[0]!.machine, KEYS_IN_ETCD);
    await cluster.kubectl('-n life create secret generic rotated --from-literal=word=kept');
    const before = await keys();
    return {
      words: ['--yes'],
      check: async () => {
        expect(await keys()).toMatch(/^key-[0-9a-f]{8}\n$/);
        expect(await keys()).not.toBe(before);
        const word = `-n life get secret rotated -o 'jsonpath={.data.word}'`;
        for (const { address } of cluster.controlPlanes)
          expect(atob(await cluster.kubectl(`--server https://${address}:6443 ${word}`))).toBe('kept');
      },
    };
  },
};
