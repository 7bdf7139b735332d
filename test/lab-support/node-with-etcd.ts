import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import type { Host } from '../../src/hosts/host.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { program, type HostBench } from '../protocol/host-bench.ts';
import { EC_KEY, selfSigned } from './openssl.ts';

/** Where the files of Kubernetes are on the machine of a bench. */
export const kubernetesOf = ({ root }: HostBench): string => join(root, 'etc/kubernetes');

const CAS = ['ca', 'front-proxy-ca', 'etcd/ca'];
/** Keys that encrypt Secrets, in a file that only this API server names. */
export const ENCRYPTION_TEXT = '{"secret": "key-of-secrets"}\n';

/** Version of Kubernetes in this manifest. Older than in the cluster files of tests, as before an upgrade. */
export const RUNNING = '1.35.9';

/** Gives the bench's machine the keys of a control plane, and an API server's manifest. */
export function writeKeys(bench: HostBench): void {
  const pki = join(kubernetesOf(bench), 'pki');
  mkdirSync(join(pki, 'etcd'), { recursive: true });
  for (const ca of CAS)
    selfSigned(`/CN=${ca.replace('/', '-')}`, {
      key: join(pki, `${ca}.key`),
      certificate: join(pki, `${ca}.crt`),
      days: 10,
    });
  for (const name of ['sa.key', 'sa.pub']) writeFileSync(join(pki, name), `${name} of the cluster\n`);
  const encryption = join(bench.root, 'etc/kubewright/encryption.json');
  for (const [path, text] of [
    [encryption, ENCRYPTION_TEXT],
    [
      join(kubernetesOf(bench), 'manifests/kube-apiserver.yaml'),
      `  - command:\n    - kube-apiserver\n    - --encryption-provider-config=${encryption}\n` +
        `    image: registry.k8s.io/kube-apiserver:v${RUNNING}\n`,
    ],
  ] as const) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

/** Writes a certificate that the CA of etcd has signed. */
export function certify(bench: HostBench, name: string): void {
  const folder = join(kubernetesOf(bench), 'pki/etcd');
  const [key, request, extensions] = ['key', 'csr', 'ext'].map((extension) => join(folder, `${name}.${extension}`)) as [
    string,
    string,
    string,
  ];
  writeFileSync(extensions, 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n');
  execFileSync('openssl', ['req', '-new', ...EC_KEY, '-subj', `/CN=${name}`, '-keyout', key, '-out', request], {
    stdio: 'ignore',
  });
  const by = ['-CA', join(folder, 'ca.crt'), '-CAkey', join(folder, 'ca.key'), '-CAcreateserial', '-days', '10'];
  execFileSync(
    'openssl',
    ['x509', '-req', '-in', request, ...by, '-extfile', extensions, '-out', join(folder, `${name}.crt`)],
    { stdio: 'ignore' },
  );
}

/** The bench's machine as `cp-1` of a cluster. Scripts find its files below its own root, and its etcd on `port`. */
export function fleetOf(bench: HostBench, host: Host, port = 2379): Fleet {
  const here = (script: string): string =>
    script.replaceAll('/etc/kubernetes', kubernetesOf(bench)).replaceAll('127.0.0.1:2379', `127.0.0.1:${port}`);
  const read: Host['read'] = async (script, options) =>
    (await host.read(here(script), options)).replaceAll(kubernetesOf(bench), '/etc/kubernetes');
  const moved: Host = { ...host, read, download: (script, options) => host.download(here(script), options) };
  return new Map([[toHostId('cp-1'), moved]]);
}

const STATUS =
  '[{"Endpoint":"x","Status":{"header":{"cluster_id":11710190807044126690,' +
  '"member_id":17741569153292400255,"revision":6,"raft_term":2},"version":"3.6.8","dbSize":24576,' +
  '"leader":17741569153292400255,"raftIndex":9,"raftTerm":2,"raftAppliedIndex":9}}]';
const HASH =
  '[{"Endpoint":"x","HashKV":{"header":{"revision":6},"hash":2459500784,"compact_revision":-1,"hash_revision":6}}]';

/**
 * Puts an etcdctl on the machine that answers like a healthy member.
 * Its snapshot has any bytes, and the digest that etcd appends.
 */
export function fakeEtcdctl({ root }: HostBench, more = ''): void {
  program(
    root,
    'etcdctl',
    `#!/bin/sh
${more}
for last; do :; done
case " $* " in
  *' status '*) echo '${STATUS}' ;;
  *' hashkv '*) echo '${HASH}' ;;
  *' --prefix '*) echo '{"header":{"revision":6}}' ;;
  *' get '*) echo '"Count" : 5' ;;
  *' snapshot save '*)
    head -c 3000000 /dev/urandom > "$last.part"
    openssl dgst -sha256 -binary "$last.part" > "$last.digest"; cat "$last.digest" >> "$last.part"; rm "$last.digest"
    mv "$last.part" "$last"; echo "Snapshot saved at $last" ;;
esac
`,
  );
}
