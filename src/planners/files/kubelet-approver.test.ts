import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { addressEntry } from '../../facts/kubelet-addresses.ts';
import { ADMIN_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { kubeletApproverFiles } from './kubelet-approver.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

/** A real request of a kubelet of w-1 at 10.0.0.21. Go's crypto/x509 made it, called like in the kubelet. */
const OF_KUBELET = `-----BEGIN CERTIFICATE REQUEST-----
MIIBEzCBugIBADAxMRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGDAWBgNVBAMTD3N5
c3RlbTpub2RlOnctMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPmVXwPQ+jBV
Tx/QIICoWhr+/w1ftV4uFRqjkhpWkSo1kIv2vFQBnLtZ2tRdUqc4jALKrLv1HZIM
m1XWq6GtRh2gJzAlBgkqhkiG9w0BCQ4xGDAWMBQGA1UdEQQNMAuCA3ctMYcECgAA
FTAKBggqhkjOPQQDAgNIADBFAiA+FTVyve8nvOX3sAM+84uS4UQnlK23OoZWsuka
efrbdQIhAIf7PITyQOzIV3QhbtuRqbayXT9ByWVCfDqypdfxI8vc
-----END CERTIFICATE REQUEST-----
`;

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  mkdirSync(root.at('run'));
  writeFileSync(root.at('admin.conf'), '');
  writeFileSync(root.at('addresses'), 'cp-1 10.0.0.11\nw-1 10.0.0.21\nw-2 fd00::22,10.0.0.22\n');
  root.standIn(
    'kubectl',
    `case "$*" in *' configmap '*) cat ${root.at('addresses')};; *' nodes '*) cat ${root.at('nodes')};; ` +
      `*certificatesigningrequests*) cat ${root.at('requests')};; esac`,
  );
});
afterEach(() => root.remove());

interface Sent {
  readonly name?: string;
  readonly user?: string;
  readonly groups?: string;
  readonly usages?: string;
  readonly time?: string;
  readonly text?: string;
}

const line = ({
  name = 'csr-abcde',
  user = 'w-1',
  groups = 'system%3Anodes,system%3Aauthenticated',
  usages = 'digital+signature,server+auth',
  time = '1',
  text = OF_KUBELET,
}: Sent) =>
  `system%3Anode%3A${user} 2026-01-0${time}T00:00:00Z ${name} ${groups}, ` +
  `${usages}, ${Buffer.from(text).toString('base64')}\n`;

/** The names of the requests that the approver approves in one round, and its messages. */
function look(...sent: readonly Sent[]): { readonly approved: readonly string[]; readonly said: string } {
  writeFileSync(root.at('requests'), sent.map(line).join(''));
  const [script] = kubeletApproverFiles;
  const shell = script?.text.replaceAll(ADMIN_CONF, root.at('admin.conf')).replaceAll(PKI_DIR, root.path) ?? '';
  const env = { PATH: `${root.at('bin')}:${process.env['PATH']}`, RUNTIME_DIRECTORY: root.at('run') };
  const said = execFileSync('/bin/sh', ['-s', 'once'], { env, input: shell, encoding: 'utf8' });
  const approved = root.calls().flatMap((call) => / certificate approve (\S+)$/.exec(call)?.[1] ?? []);
  return { approved, said };
}

/** A request with this subject and these names. Anyone with the credentials of a node can make one. */
function request(subject: string, names: string, ...more: readonly string[]): string {
  const config = join(root.path, 'forger.cnf');
  writeFileSync(config, '[req]\ndistinguished_name=dn\nstring_mask=nombstr\n[dn]\n');
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', root.at('forger.key')];
  return execFileSync(
    'openssl',
    ['req', '-new', '-config', config, ...key, '-subj', subject, '-addext', `subjectAltName=${names}`, ...more],
    { encoding: 'utf8', stdio: 'pipe' },
  );
}

const W_1 = '/O=system:nodes/CN=system:node:w-1';

it('approves what a kubelet asks for with its own name and address', () => {
  expect(look({})).toEqual({ approved: ['csr-abcde'], said: '' });
});

it('approves a request with several addresses in the order of kubelets', () => {
  const text = request('/O=system:nodes/CN=system:node:w-2', 'DNS:w-2,IP:10.0.0.22,IP:fd00::22');
  expect(look({ user: 'w-2', text }).approved).toEqual(['csr-abcde']);
});

it.each([
  ['of a node that the list does not have', { user: 'w-9' }, 'w-9 is not in the ConfigMap'],
  ['of another node', { user: 'cp-1' }, 'exactly cp-1'],
  ['from outside the group of nodes', { groups: 'system%3Aauthenticated' }, 'does not come from a node'],
  ['with more usages', { usages: 'digital+signature,server+auth,client+auth' }, 'its usages are'],
  ['with a name that may be an option of kubectl', { name: '--all' }, 'do not name'],
  ['with a name that is not plain', { name: 'csr-a%0Ab' }, 'do not name'],
])('leaves a request %s', (_what, sent, why) => {
  const { approved, said } = look(sent);
  expect(approved).toEqual([]);
  expect(said).toContain(why);
});

it.each([
  ["another node's name as its subject", '/O=system:nodes/CN=system:node:cp-1', 'DNS:w-1,IP:10.0.0.21'],
  ['a further organization', '/O=system:nodes/O=system:masters/CN=system:node:w-1', 'DNS:w-1,IP:10.0.0.21'],
  ["another node's address", W_1, 'DNS:w-1,IP:10.0.0.11'],
  ['a further address', W_1, 'DNS:w-1,IP:10.0.0.21,IP:10.0.0.11'],
  ['a further name', W_1, 'DNS:w-1,DNS:kubernetes,IP:10.0.0.21'],
  ['a URI', W_1, 'DNS:w-1,IP:10.0.0.21,URI:spiffe://a/b'],
  ['an email address', W_1, 'DNS:w-1,IP:10.0.0.21,email:a@b.c'],
  ['no address', W_1, 'DNS:w-1'],
])('leaves a request with %s', (_what, subject, names) => {
  expect(look({ text: request(subject, names) })).toEqual({
    approved: [],
    said: expect.stringContaining('exactly w-1 and 10.0.0.21') as string,
  });
});

it('leaves a request with a further extension', () => {
  expect(look({ text: request(W_1, 'DNS:w-1,IP:10.0.0.21', '-addext', 'basicConstraints=CA:TRUE') }).approved).toEqual(
    [],
  );
});

it('leaves a text with two requests: another reader may take the second', () => {
  const foreign = request(W_1, 'DNS:cp-1,IP:10.0.0.11');
  expect(look({ text: OF_KUBELET + foreign }).approved).toEqual([]);
  expect(look({ text: foreign + OF_KUBELET }).approved).toEqual([]);
  expect(look({ text: OF_KUBELET.replace('\n', '\n\n') }).approved).toEqual([]);
});

it('looks at the newest request of each node only', () => {
  const many = Array.from({ length: 50 }, (_, index) => ({ name: `csr-old${index}`, time: '1' }));
  const w2 = {
    user: 'w-2',
    name: 'csr-other',
    text: request('/O=system:nodes/CN=system:node:w-2', 'DNS:w-2,IP:10.0.0.22,IP:fd00::22'),
  };
  expect([...look(...many, { name: 'csr-new', time: '2' }, w2).approved].sort()).toEqual(['csr-new', 'csr-other']);
});

it('does nothing before there is a cluster', () => {
  execFileSync('rm', [root.at('admin.conf')]);
  writeFileSync(root.at('calls'), '');
  expect(look({}).approved).toEqual([]);
  expect(readFileSync(root.at('calls'), 'utf8')).toBe('');
});

it.each([
  ['at once next to the leader of etcd', 'echo etcd_server_is_leader 1', ''],
  ['at once if etcd does not answer', 'exit 7', ''],
  ['after a pause next to a follower', 'echo etcd_server_is_leader 0', 'pause 5\n'],
])('waits for a request with one watch, approves it %s, and ends the watch', (_, metrics, pauses) => {
  root.standIn('curl', metrics);
  writeFileSync(root.at('requests'), '');
  writeFileSync(root.at('later'), line({}));
  const watch =
    `echo $$ > ${root.at('pid')}; cp ${root.at('later')} ${root.at('requests')}; ` +
    'echo pending; exec tail -f /dev/null';
  root.standIn(
    'kubectl',
    `case "$*" in *--watch*) ${watch};; *' configmap '*) cat ${root.at('addresses')};; ` +
      `*certificatesigningrequests*) cat ${root.at('requests')};; esac`,
  );
  const shell = kubeletApproverFiles[0]!.text.replaceAll(ADMIN_CONF, root.at('admin.conf'));
  const sleep = `sleep() { ! grep -q 'certificate approve' ${root.at('calls')} || exit 0; echo pause "$1"; }`;
  const said = execFileSync('/bin/sh', ['-c', `${sleep}\n${shell}`], {
    encoding: 'utf8',
    env: { PATH: `${root.at('bin')}:${process.env['PATH']}`, RUNTIME_DIRECTORY: root.at('run') },
    timeout: 30_000,
  });
  expect(said).toBe(pauses);
  expect(root.calls()[0]).toContain('--watch');
  expect(root.calls().at(-1)).toMatch(/certificate approve csr-abcde$/);
  expect(() => process.kill(Number(root.read('pid')), 0)).toThrow('ESRCH');
});

it.each([
  ['DNS:w-1,IP:10.0.0.21', true],
  ['DNS:a.example.com,DNS:w-1,IP:10.0.0.21,IP:2001:db8::1,IP:203.0.113.7', true],
  ['DNS:a.example.com,IP:10.0.0.21', true],
  ['DNS:w-1,IP:203.0.113.7', false],
  ['DNS:w-1,IP:10.0.0.21,IP:203.0.113.7,IP:203.0.113.70', false],
  ['DNS:a.example.com,DNS:kubernetes,DNS:w-1,IP:10.0.0.21', false],
])('with further addresses in the list, approves %s: %s', (names, isApproved) => {
  const entry = addressEntry(['10.0.0.21'], ['2001:db8::1', '203.0.113.7', 'a.example.com']);
  writeFileSync(root.at('addresses'), `w-1 ${entry}\nw-2 10.0.0.22 IP:203.0.113.70\n`);
  expect(look({ text: request(W_1, names) }).approved).toEqual(isApproved ? ['csr-abcde'] : []);
});

describe('a worker that others have joined', () => {
  const LIST = [
    'cp-1 10.0.8.11 DNS:spot-cp,IP:10.0.8.12',
    'other_workers spot- 10.0.8.0/24',
    'own_cp-1 true',
    'own_spot-old true',
  ];

  /** The approver's words about a request of this Node, which has the first address of the request. */
  function answerTo(user: string, names: string, list = LIST): string {
    const row = (name: string, address: string): string =>
      `${name}   Ready    <none>   5m    v1.36.3   ${address}   <none>   Debian GNU/Linux 13 (trixie)   6.12.48   containerd://2.3.3\n`;
    writeFileSync(root.at('addresses'), `${list.join('\n')}\n`);
    writeFileSync(root.at('nodes'), row(user, /IP:([^,]+)/.exec(names)![1]!) + row('spot-2', '10.0.8.2'));
    const ofApi = request('/CN=kube-apiserver', 'DNS:spot-api.example.com,IP:10.0.8.100', '-x509');
    writeFileSync(root.at('apiserver.crt'), ofApi);
    const { approved, said } = look({ user, text: request(`/O=system:nodes/CN=system:node:${user}`, names) });
    return approved.length > 0 ? 'approved' : said;
  }

  it.each([
    ['its own name and address', 'spot-1', 'DNS:spot-1,IP:10.0.8.1', 'approved'],
    ['the last address of the network', 'spot-1', 'DNS:spot-1,IP:10.0.8.255', 'approved'],
    ['another prefix', 'gpu-1', 'DNS:gpu-1,IP:10.0.8.1', 'is not in the ConfigMap'],
    ['another network', 'spot-1', 'DNS:spot-1,IP:10.0.9.0', 'no address in the declared network'],
    ['the name of a control plane', 'spot-1', 'DNS:cp-1,IP:10.0.8.1', 'exactly spot-1'],
    ['the address of a control plane', 'spot-1', 'DNS:spot-1,IP:10.0.8.11', '10.0.8.11 belongs to another node'],
    ['that address in another spelling', 'spot-1', 'DNS:spot-1,IP:10.0.8.011', 'no address in the declared network'],
    ['that address next to its own', 'spot-1', 'DNS:spot-1,IP:10.0.8.1,IP:10.0.8.11', 'exactly spot-1'],
    ['a further address of a control plane', 'spot-1', 'DNS:spot-1,IP:10.0.8.12', 'belongs to another node'],
    ['a further name of a control plane', 'spot-cp', 'DNS:spot-cp,IP:10.0.8.1', 'its name belongs to another node'],
    ['the name of a former node', 'spot-old', 'DNS:spot-old,IP:10.0.8.1', 'its name belongs to another node'],
    ['the name of another worker', 'spot-1', 'DNS:spot-2,IP:10.0.8.1', 'exactly spot-1'],
    ['the address of another worker', 'spot-1', 'DNS:spot-1,IP:10.0.8.2', '10.0.8.2 belongs to another node'],
    ['the virtual IP', 'spot-1', 'DNS:spot-1,IP:10.0.8.100', 'or to the API'],
    ['a name of the API', 'spot-api.example.com', 'DNS:spot-api.example.com,IP:10.0.8.1', 'or to the API'],
    ['the name of an entry that is no node', 'other_workers', 'DNS:other_workers,IP:10.0.8.1', 'stays pending'],
  ])('asks for %s', (_what, user, names, answer) => expect(answerTo(user, names)).toContain(answer));

  it('gets nothing without the declaration', () =>
    expect(answerTo('spot-1', 'DNS:spot-1,IP:10.0.8.1', ['own_cp-1 true'])).toContain('is not in the ConfigMap'));
});
