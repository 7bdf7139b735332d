// flannel's start script and the CNI plugin that holds new pods, with a real API server and the real packet filter.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { readCluster } from '../../src/app/look/observe-fleet.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { flannelObjects } from '../../src/parts/network/flannel/flannel-objects.ts';
import { flannelStart } from '../../src/parts/network/flannel/flannel-start.ts';
import { RELEASE_SHELL } from '../../src/parts/network/flannel/held-pods.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { hostOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;
const { wide } = clusterOf(plainEntry);
const objects = flannelObjects(wide, release(defaultVersion), ALL_FEATURES) as readonly { data?: { hold: string } }[];
const [IPV4, IPV6] = ['10.244.1.5/32', 'fd00::5/128'];
const RESULT = { cniVersion: '0.3.1', ips: [{ address: '10.244.1.5/24' }, { address: 'fd00::5/64' }], dns: {} };
/** Keeps a network namespace alive. Only the programs of the packet filter enter it. */
let node: ChildProcess;

function shell(script: string, env: Record<string, string> = {}, input = ''): string {
  const moved = script
    .replaceAll('/run/flannel', root.at('flannel'))
    .replaceAll('/var/run/secrets/kubernetes.io/serviceaccount', root.at('account'))
    .replaceAll(`${wide.endpoint.host}:${wide.endpoint.port}`, `127.0.0.1:${local.ports.api}`)
    .replace(/^while sleep.*$/m, '');
  const PATH = `${root.at('bin')}:/usr/bin:/bin`;
  return execFileSync('sh', ['-c', moved, 'sh', 'true'], { encoding: 'utf8', input, env: { PATH, ...env } });
}

const start = (hasPolicies: boolean, address = '10.0.0.21'): string =>
  shell(flannelStart(hasPolicies), { HOST_IP: address, HOST_IPS: `${address},2001:db8::21` });

function callPlugin(command: string, namespace: string, name: string): string {
  const CNI_ARGS = `IgnoreUnknown=1;K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${name}`;
  const config = JSON.stringify({ cniVersion: '0.3.1', name: 'cbr0', prevResult: RESULT, type: 'kubewright-hold' });
  const { hold } = objects.find(({ data }) => data !== undefined)!.data!;
  return shell(hold, { CNI_COMMAND: command, CNI_CONTAINERID: 'ab12', CNI_ARGS }, config);
}

const rulesOf = (chain: string): readonly string[] =>
  shell('iptables -t mangle -S; ip6tables -t mangle -S')
    .split('\n')
    .flatMap((line) => new RegExp(`^-A ${chain} (!? ?-[sd] \\S+)`).exec(line)?.[1] ?? []);
const held = (): readonly string[] => rulesOf('FLANNEL-HELD');
const both = (...sides: readonly string[]) =>
  [IPV4, IPV6].flatMap((address) => sides.map((side) => `${side} ${address}`));

beforeAll(async () => {
  await serveAsControlPlane(local);
  node = spawn('unshare', ['--map-root-user', '--net', 'sh', '-c', 'echo; read -r _']);
  await once(node.stdout!, 'data');
  const made = await ensureArtifacts(release(defaultVersion), ['image-base'], { signal: new AbortController().signal });
  mkdirSync(root.at('image'));
  execFileSync('tar', ['-xf', made.get('image-base')!.path, '--no-same-owner', '-C', root.at('image')]);
  const enter = `exec nsenter --target ${node.pid} --user --net --preserve-credentials \
/usr/sbin/chroot ${root.at('image')} /usr/sbin/xtables-nft-multi`;
  root.standIn('xtables-nft-multi', `${enter} "$@"`);
  for (const name of ['iptables', 'ip6tables', 'iptables-restore', 'ip6tables-restore'])
    root.standIn(name, `${enter} ${name} "$@"`);
  const policy = (namespace: string, name: string, podSelector: object, policyTypes: readonly string[]) => ({
    ...{ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { namespace, name } },
    spec: { podSelector, policyTypes },
  });
  const pod = (namespace: string, name: string, labels: object = {}) => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels } },
    spec: { containers: [{ name: 'p', image: 'p' }] },
  });
  const tier = { key: 'example.com/tier', operator: 'In', values: ['a', 'b'] };
  const items = [
    ...objects,
    ...['shop', 'bank'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    policy('bank', 'all', {}, ['Ingress', 'Egress']),
    policy('shop', 'web', { matchLabels: { app: 'web' } }, ['Ingress']),
    policy('shop', 'db', { matchLabels: { app: 'db' } }, ['Egress']),
    policy('shop', 'tiers', { matchExpressions: [tier, { key: 'free', operator: 'DoesNotExist' }] }, ['Egress']),
    ...[pod('default', 'web', { app: 'web' }), pod('bank', 'safe.1'), pod('shop', 'plain')],
    ...[pod('shop', 'web', { app: 'web' }), pod('shop', 'db', { app: 'db' })],
    ...[pod('shop', 'tier', { [tier.key]: 'b' }), pod('shop', 'free', { [tier.key]: 'b', free: 'yes' })],
  ];
  writeFileSync(root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('apply', '--validate=false', '-f', root.at('objects.json'));
  for (const folder of ['flannel', 'account']) mkdirSync(root.at(folder));
  writeFileSync(root.at('account/ca.crt'), readFileSync(root.at(CLUSTER_CA)));
  writeFileSync(root.at('account/token'), local.kubectl('-n', 'kube-flannel', 'create', 'token', 'flannel'));
});
beforeEach(() => {
  start(false);
  start(true);
});
afterAll(async () => {
  node.kill();
  await local.remove();
});

it.each([
  ['bank', 'safe.1', ['-s', '-d']],
  ['shop', 'db', ['-s']],
  ['shop', 'tier', ['-s']],
  ['shop', 'web', ['-d']],
  ['shop', 'plain', []],
  ['shop', 'free', []],
  ['default', 'web', []],
])('holds %s/%s on the sides %j, until its sandbox ends', (namespace, name, sides) => {
  expect(JSON.parse(callPlugin('ADD', namespace, name))).toEqual(RESULT);
  expect(held()).toEqual(both(...sides));
  expect([callPlugin('DEL', namespace, name), held()]).toEqual(['', []]);
});

it('holds any pod if the API does not answer', () => {
  writeFileSync(root.at('flannel/api-access'), '');
  callPlugin('ADD', 'shop', 'plain');
  expect(held()).toEqual(both('-s', '-d'));
});

it('lets a held pod find its IPv6 neighbors, also after a restart and the end of another sandbox', () => {
  callPlugin('ADD', 'shop', 'db');
  start(true);
  callPlugin('DEL', 'shop', 'db');
  callPlugin('ADD', 'shop', 'db');
  const verdicts = shell('ip6tables -t mangle -S FLANNEL-HELD').match(/(--icmpv6-type \d+ )?-j \w+$/gm);
  expect(verdicts).toEqual(['--icmpv6-type 136 -j RETURN', '--icmpv6-type 135 -j RETURN', '-j DROP']);
});

it('starts no pod that it cannot hold', () => {
  shell('iptables -t mangle -F; iptables -t mangle -X');
  expect(() => callPlugin('ADD', 'shop', 'db')).toThrow('Command failed');
  expect(JSON.parse(callPlugin('ADD', 'shop', 'plain'))).toEqual(RESULT);
});

it('releases a pod that has its own rules, and not one with the address of an earlier pod', () => {
  const afterRulesFor = (pod: string): readonly string[] => {
    const jump = `-A KUBE-ROUTER-INPUT -s ${IPV4} -m comment --comment "${pod} out" -j KUBE-POD-FW-A`;
    const rules = `*filter\n:KUBE-ROUTER-INPUT - [0:0]\n:KUBE-POD-FW-A - [0:0]\n${jump}\nCOMMIT\n`;
    shell(`iptables-restore\n${RELEASE_SHELL}\nrelease iptables`, {}, rules);
    return held();
  };
  callPlugin('ADD', 'bank', 'safe.1');
  expect(afterRulesFor('shop/plain')).toEqual(both('-s', '-d'));
  expect(afterRulesFor('bank/safe.1')).toEqual([`-s ${IPV6}`, `-d ${IPV6}`]);
});

it('keeps holds when flannel restarts, and ends them when policies are turned off', () => {
  callPlugin('ADD', 'shop', 'db');
  start(true);
  expect([held(), statSync(root.at('flannel/api-access')).mode & 0o777]).toEqual([both('-s'), 0o600]);
  start(false);
  callPlugin('ADD', 'shop', 'db');
  expect(held()).toEqual([]);
});

it('shows verify that the cluster has policies', async () => {
  const seen = await readCluster(toHostId('cp-1'), hostOn(local), new AbortController().signal);
  expect(seen).toMatchObject({ value: { somePolicy: 'bank/all' } });
});

it('moves the overlay to the new address of a node', () => {
  start(true, '10.0.0.22');
  expect(rulesOf('FLANNEL-OVERLAY')).toEqual(['! -d 10.0.0.22/32', '! -d 2001:db8::21/128']);
});
