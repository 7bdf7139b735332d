import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { termsOf } from '../../src/actions/kinds/issue-shell.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { issueLogin } from '../../src/app/kubeconfigs/issue-login.ts';
import { adminConfScript } from '../../src/app/kubeconfigs/find-api.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { newCaFile } from '../../src/facts/ca-rotation.ts';
import {
  ADMIN_CONF,
  CLUSTER_CA,
  KUBELET_CONF,
  KUBERNETES_DIR,
  manifestPath,
  SUPER_ADMIN_CONF,
} from '../../src/facts/kubernetes-paths.ts';
import { CA_CHAIN, issuersOf } from '../../src/model/ca-chain.ts';
import { contextOf } from '../../src/model/cluster.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { slotId, type Slot } from '../../src/plan/plan.ts';
import { clusterConfiguration, KUBEADM_API } from '../../src/planners/documents/kubeadm-shared.ts';
import { sharedText } from '../../src/planners/documents/shared-text.ts';
import { API_PROXY_CA, apiProxyFiles, apiProxyOf } from '../../src/planners/files/api-proxy.ts';
import { COMPANY_CA_SLOTS } from '../../src/planners/nodes/company-ca.ts';
import { clusterText, controlPlane } from '../../src/spec/testing/cluster-texts.ts';
import {
  caSetting,
  issue,
  makeCompany,
  whySiblingNotRejected,
  whyUnverified,
  type Issued,
} from '../lab-support/company-ca.ts';
import type { Daemon } from '../lab-support/daemons.ts';
import { freePort } from './free-port.ts';
import { readOn } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;
const company = makeCompany(root.at('company'));
const { first } = company;
const next = issue(company.folder, 'foreign', { issuer: issue(company.folder, 'other-root') });
const read = (path: string): string => readFileSync(path, 'utf8');
const onNode = (path: string): string => read(root.at(path));
const slot = (name: string): Slot<'text'> => ({ slot: slotId(name), type: 'text', secret: false, shown: name });
const place = (): string => `127.0.0.1:${local.ports.api}`;
const MANAGER = manifestPath('kube-controller-manager');

const spec = `controlPlane: { ca: ${JSON.stringify(caSetting(first))}, certSANs: [127.0.0.1], keyType: ECDSA-P256 }`;
const text = clusterText({ spec, nodes: [controlPlane(1)] });
const { cluster } = await readClusterFile('cluster.yaml', undefined, { secrets: true, text });
const context = contextOf(cluster, cluster.nodes[0]!);
const terms = termsOf(context);

async function run(action: Action, values: Record<string, string> = {}): Promise<Readonly<Record<string, string>>> {
  const { exitCode, output, slots } = await local.run(action, values);
  expect(exitCode, output).toBe(0);
  return slots;
}

/** The flags in kubeadm's manifest whose names match. */
function flagsOf(manifest: string, names: RegExp): Record<string, string> {
  const flags = [...onNode(manifest).matchAll(/- --([\w-]+)=(.*)/g)].filter(([, name]) => names.test(name!));
  return Object.fromEntries(flags.map(([, name, value]) => [name!, value!.replace(/^\/etc\//, root.at('etc/'))]));
}

let etcd = '';
let running: Daemon[] = [];
async function restart(): Promise<void> {
  await Promise.all(running.map((daemon) => daemon.stop()));
  const own = { 'bind-address': '127.0.0.1' };
  const ofServer = flagsOf(manifestPath('kube-apiserver'), /^(client-ca|tls-|service-|advertise|authorization)/);
  running = [
    local.start('kube-apiserver', { ...ofServer, ...own, 'etcd-servers': etcd, 'secure-port': local.ports.api }),
  ];
  await local.waitFor('the API server', () => local.kubectl('get', '--raw', '/readyz') === 'ok');
  const controllers = 'root-ca-certificate-publisher-controller,certificatesigningrequest-signing-controller';
  const ofManager = { kubeconfig: root.at(ADMIN_CONF), 'leader-elect': 'false', 'secure-port': 0, controllers };
  running.push(
    local.start('kube-controller-manager', { ...flagsOf(MANAGER, /^(root-ca|cluster-signing)/), ...ofManager }),
  );
}

const ofPods = (): string => local.kubectl('get', 'configmap', 'kube-root-ca.crt', '-o', 'jsonpath={.data.ca\\.crt}');
const embedded = (path: string): string => atob(/certificate-authority-data: (.*)/.exec(onNode(path))![1]!);

beforeAll(async () => {
  await local.prepare();
  root.moves('/etc/kubernetes', '/etc/kubewright', '/var/lib/kubelet', '/run/kubewright');
  const made = await ensureArtifacts(release(defaultVersion), ['kubeadm'], { signal: new AbortController().signal });
  const kubeadm = made.get('kubeadm')!.path;
  // The copies on which scripts let kubeadm work have the paths of this test.
  const link = `for last; do :; done; [ ! -d "$last" ] || ln -sfn '.${root.at('etc')}' "$last/etc"`;
  root.standIn('kubeadm', `${link}\nexec '${kubeadm}' "$@"`);
  for (const program of ['systemctl', 'crictl', 'journalctl']) root.standIn(program);
  root.standIn('curl', 'case "$*" in *:10248/*) echo ok ;; *) exec /usr/bin/curl "$@" ;; esac');
  for (const folder of ['/etc/kubewright', '/var/lib/kubelet/pki']) mkdirSync(root.at(folder), { recursive: true });
  copyFileSync(first.key, local.at('ca.key'));
  copyFileSync(first.certificate, root.at(CLUSTER_CA));
  for (const path of [CA_CHAIN, API_PROXY_CA]) writeFileSync(root.at(path), cluster.wide.companyCa!.chain!);
  const nodeRegistration = { name: 'cp-1', criSocket: 'unix:///run/containerd/containerd.sock' };
  const init = { apiVersion: KUBEADM_API, kind: 'InitConfiguration', nodeRegistration };
  const own = JSON.stringify({ ...init, localAPIEndpoint: { advertiseAddress: terms.address } });
  writeFileSync(
    root.at('kubeadm.yaml'),
    `${own}\n---\n${sharedText(clusterConfiguration(cluster.wide, ALL_FEATURES))}`,
  );
  rmSync(root.at(ADMIN_CONF));
  for (const phase of ['certs', 'kubeconfig', 'control-plane'])
    execFileSync(kubeadm, ['init', 'phase', phase, 'all', '--config', '/kubeadm.yaml', '--rootfs', root.path], {
      stdio: 'pipe',
    });
  // Scripts take the address of the API server from these files. No request may leave this machine.
  for (const name of readdirSync(root.at(KUBERNETES_DIR)).filter((each) => each.endsWith('.conf'))) {
    const path = root.at(KUBERNETES_DIR, name);
    writeFileSync(path, read(path).replace(/server: .*/, `server: https://${place()}`));
  }
  const admin = onNode(ADMIN_CONF);
  copyFileSync(root.at(SUPER_ADMIN_CONF), root.at(ADMIN_CONF));
  etcd = local.startEtcd();
  await restart();
  local.kubectl(
    'create',
    'clusterrolebinding',
    'admins',
    '--clusterrole=cluster-admin',
    '--group=kubeadm:cluster-admins',
  );
  writeFileSync(root.at(ADMIN_CONF), admin);
});

afterAll(() => local.remove());

/** The result of the first check of the real API proxy. */
async function checkedWith(ca: string): Promise<string> {
  const socket = root.at('proxy.sock');
  const config = apiProxyFiles(apiProxyOf(context))[0]!
    .text.replaceAll(API_PROXY_CA, ca)
    .replaceAll(`${terms.address}:6443`, place())
    .replaceAll(/^ {2}(user|group) .*\n/gm, '')
    .replace(/stats socket \S+/, `stats socket ${socket}`)
    .replace(/bind \S+/, `bind 127.0.0.1:${await freePort()}`);
  writeFileSync(root.at('proxy.cfg'), config);
  const proxy = local.daemons.start('/usr/sbin/haproxy', ['-db', '-f', root.at('proxy.cfg')]);
  const look = async (): Promise<string | undefined> => {
    const stream = connect(socket).setEncoding('utf8');
    await once(stream, 'connect');
    stream.write('show stat\n');
    return /^checked,cp-1,.*,(L7OK|L6RSP),/m.exec((await stream.toArray()).join(''))?.[1];
  };
  const what = { what: 'a check of the proxy', deadlineMs: 120_000, everyMs: 200 };
  const result = await local.daemons.pollUntil(() => look().catch(() => undefined), what);
  await proxy.stop();
  return result;
}

async function expectOnly(ca: Issued): Promise<void> {
  await local.waitFor('the CA of pods', () => ofPods() === read(ca.chain));
  expect(whyUnverified(company, place(), ofPods())).toBeUndefined();
  expect(whySiblingNotRejected(company, place(), ca)).toBeUndefined();
  expect(await checkedWith(root.at(API_PROXY_CA))).toBe('L7OK');
  // Joining workers get the CA of admin.conf as that for logins.
  for (const held of [onNode(CLUSTER_CA), embedded(ADMIN_CONF), embedded(KUBELET_CONF)])
    expect(held).toBe(read(ca.certificate));
  const answer = readOn(local, adminConfScript(`https://${place()}`, 'kubernetes', undefined));
  expect(answer).not.toContain('client-key-data');
  expect(answer).toContain(`\n# chain ${btoa(read(ca.chain))}\n`);
}

it('kubeadm keeps the intermediate, pods get its chain, and a sibling gets no login', async () => {
  await expectOnly(first);
  for (const name of ['etcd/ca.crt', 'front-proxy-ca.crt']) expect(read(local.at(name))).not.toBe(onNode(CLUSTER_CA));
});

it('without the root, OpenSSL and the proxy reject the API server, but the scripts do not', async () => {
  expect(whyUnverified(company, place(), onNode(CLUSTER_CA))).toContain('unable to get issuer certificate');
  expect(await checkedWith(root.at(CLUSTER_CA))).toBe('L6RSP');
  const authority = { text: 'ca' } as never;
  await run(
    { kind: 'endpoint-answers', host: '127.0.0.1', port: local.ports.api, authority },
    { ca: onNode(CLUSTER_CA) },
  );
});

async function signLogin(name: string): Promise<void> {
  const host = { read: async (script: string) => readOn(local, script) };
  const wish = { user: name, groups: ['kubeadm:cluster-admins'], seconds: 3600 };
  const { certificate, key } = await issueLogin(host, embedded(ADMIN_CONF), wish, new AbortController().signal);
  writeFileSync(root.at(`${name}.pem`), certificate + key);
}

function isAdministrator(name: string): boolean {
  const trust = ['--noproxy', '*', '--cacert', root.at(CA_CHAIN)];
  const words = ['-fs', ...trust, '--cert', root.at(`${name}.pem`), `https://${place()}/api/v1/secrets`];
  return spawnSync('curl', words).status === 0;
}

it('rotates to an intermediate of another root, and a login from after the preparation lasts', async () => {
  const { key, certificate } = COMPANY_CA_SLOTS;
  await run(
    { kind: 'new-cas', given: COMPANY_CA_SLOTS },
    { [key.slot]: read(next.key), [certificate.slot]: read(next.chain) },
  );
  expect(onNode(newCaFile('ca.key'))).toBe(read(next.key));
  const [old, wanted] = [read(first.certificate), read(next.certificate)];
  const cas = { both: old + wanted, issued: wanted + old, new: wanted };
  const proxy = { unit: 'proxy.service', ca: API_PROXY_CA };
  for (const state of ['both', 'issued', 'new'] as const) {
    const round = { node: 'cp-1', state, issuers: issuersOf(cas[state], read(first.chain) + read(next.chain)) };
    await run({ kind: 'control-plane-cas', ...round, terms, components: [], given: [] });
    const [publicKey, client] = [slot('key'), slot('client')];
    const made = await run({ kind: 'kubelet-key', node: 'cp-1', slot: publicKey });
    const signed = await run({ kind: 'kubelet-signature', node: 'cp-1', publicKey, slot: client }, made);
    await run(
      { kind: 'kubelet-cas', ...round, proxy, ...(state === 'issued' && { certificates: { client } }) },
      signed,
    );
    await restart();
    await run({ kind: 'published-cas', isLast: state === 'new', chain: CA_CHAIN });
    await run({ kind: 'cas-proven', state, apiServers: [{ url: `https://${place()}` }], kubelets: [] });
    if (state === 'both') {
      await signLogin('before');
      await run({ kind: 'admin-login', node: 'cp-1', terms });
      await signLogin('prepared');
    }
    await signLogin(state);
    const logins = ['before', 'prepared', state].map(isAdministrator);
    expect(logins).toEqual([state !== 'new', true, true]);
    expect([onNode(CLUSTER_CA), onNode(API_PROXY_CA)]).toEqual([cas[state], ofPods()]);
    expect(whyUnverified(company, place(), ofPods())).toBeUndefined();
    expect(whySiblingNotRejected(company, place(), state === 'both' ? first : next)).toBeUndefined();
  }
  await expectOnly(next);
  const extensions = ['-n', 'kube-system', 'get', 'configmap', 'extension-apiserver-authentication'];
  expect(local.kubectl(...extensions, '-o', 'jsonpath={.data.client-ca-file}')).toBe(wanted);
}, 1_800_000);
