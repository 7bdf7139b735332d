import { lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ADMIN_CONF, KUBERNETES_DIR } from '../../../facts/kubernetes-paths.ts';
import { ROOTS_KUBECONFIG } from '../../../facts/machine/machine-paths.ts';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';
import type { AdoptionClosedAction } from './adoption-closed.ts';

const kubeconfig = (server: string, user = 'admin'): string =>
  `clusters:\n- cluster:\n    server: ${server}\nusers:\n- name: ${user}\n`;
const OWN = kubeconfig('https://api.demo.kubewright.internal:7443');

/** A node with these files after `adopt --finish`. */
function finished(
  files: Readonly<Record<string, string>>,
  otherDns: readonly string[] = [],
  leftEtcd: Pick<AdoptionClosedAction, 'hasLeftEtcd' | 'node'> = {},
): FakeRoot {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves(
    KUBERNETES_DIR,
    '/root/.kube',
    '/etc/systemd/system',
    '/usr/local/bin',
    '/opt/cni',
    '/etc/cni',
    '/etc/ssl/etcd',
    '/run/docker.sock',
    '/var/lib/etcd',
    '/var/backups',
    ...['/var/lib/kubelet', '/etc/resolv.conf', '/etc/resolvconf', '/etc/dhclient.conf', '/etc/dhcp'],
    ...['/etc/systemd/resolved.conf', '/etc/systemd/resolved.conf.d', '/etc/NetworkManager'],
  );
  for (const program of ['systemctl', 'nmcli']) root.standIn(program);
  for (const [path, text] of Object.entries({ 'state/adoption/record.json': '{}', ...files })) {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(root.at(path), text);
  }
  expect(
    root.run([
      {
        role: 'means',
        action: { kind: 'adoption-closed', how: 'finished', hadEtcdUnit: false, otherDns, ...leftEtcd },
      },
    ]),
  ).toMatchObject({ exitCode: 0 });
  return root;
}

it("deletes the files of Kubespray's joins", () => {
  const root = finished(
    Object.fromEntries(
      ['kubeadm-controlplane.yaml', 'kubeadm-client.conf', 'kubelet.conf'].map((name) => [
        `${KUBERNETES_DIR}/${name}`,
        'token',
      ]),
    ),
  );
  expect(readdirSync(root.at(KUBERNETES_DIR))).toEqual(['kubelet.conf']);
});

it('deletes the keys and backups of etcd only on a worker whose member has moved', () => {
  const pki = [
    'admin-w-1-key.pem',
    'ca-key.pem',
    'ca.pem',
    'member-w-1-key.pem',
    'node-cp-1-key.pem',
    'node-w-1-key.pem',
  ];
  const backups = ['etcd-2025-03-01_10:20:30', 'etcd-mine'];
  const paths = [
    ...pki.map((name) => `/etc/ssl/etcd/ssl/${name}`),
    ...backups.map((name) => `/var/backups/${name}/db`),
  ];
  const files = Object.fromEntries(paths.map((path) => [path, 'secret']));
  const leftOn = (root: FakeRoot) => ['/etc/ssl/etcd/ssl', '/var/backups'].map((path) => readdirSync(root.at(path)));
  expect(leftOn(finished(files, [], { hasLeftEtcd: true, node: 'w-1' }))).toEqual([
    ['ca.pem', 'node-w-1-key.pem'],
    ['etcd-mine'],
  ]);
  expect(leftOn(finished(files))).toEqual([pki, backups]);
});

it("updates root's copy of admin.conf, and makes no link through which kubectl could change that file", () => {
  const root = finished({ [ADMIN_CONF]: OWN, [ROOTS_KUBECONFIG]: kubeconfig('https://10.0.0.11:6443') });
  expect([lstatSync(root.at(ROOTS_KUBECONFIG)).isSymbolicLink(), root.read(ROOTS_KUBECONFIG)]).toEqual([false, OWN]);
});

it('keeps another kubeconfig of root', () => {
  const theirs = kubeconfig('https://10.0.0.11:6443', 'ops');
  expect(finished({ [ADMIN_CONF]: OWN, [ROOTS_KUBECONFIG]: theirs }).read(ROOTS_KUBECONFIG)).toBe(theirs);
});

it("gives the cluster its tables of nftables, and leaves the user's", () => {
  const line = { path: 'packet filter tables', what: 'tables', was: 'ip/kube-proxy inet/mine ip6/calico ip/filter ' };
  const root = finished({ 'state/ledger.jsonl': `${JSON.stringify(line)}\n` });
  expect(root.ledger()[0]?.was).toBe('inet/mine ip/filter ');
});

/** Each file as Kubespray leaves it, and without the cluster. */
const RESOLVERS = {
  '/etc/resolv.conf': [
    'domain cluster.local\nsearch default.svc.cluster.local svc.cluster.local a.example\n' +
      'nameserver 169.254.25.10\nnameserver 169.254.25.100\n',
    'search a.example\nnameserver 169.254.25.100\n',
  ],
  '/etc/dhcp/dhclient.conf': [
    'supersede domain-name-servers 169.254.25.10,192.0.2.1;\n' +
      'supersede domain-name "cluster.local";\nrequest routers;\n',
    'supersede domain-name-servers 192.0.2.1;\nrequest routers;\n',
  ],
  '/etc/dhclient.conf': ['supersede domain-name-servers 169.254.25.10, 127.0.0.53;\ntimeout 300;\n', 'timeout 300;\n'],
  '/etc/systemd/resolved.conf.d/kubespray.conf': [
    '[Resolve]\nDNS=169.254.25.10\nFallbackDNS=192.0.2.1\nDomains=default.svc.cluster.local svc.cluster.local\n',
    '[Resolve]\nFallbackDNS=192.0.2.1\n',
  ],
  '/etc/NetworkManager/conf.d/dns.conf': [
    'servers = 169.254.25.10,192.0.2.1,192.0.2.2\n',
    'servers = 192.0.2.1,192.0.2.2\n',
  ],
} as const;

it("lets a later removal take the cluster's DNS out of the machine's resolvers", () => {
  const kubelet = { '/var/lib/kubelet/config.yaml': 'clusterDNS:\n  - 169.254.25.10\nclusterDomain: cluster.local\n' };
  const files = Object.entries(RESOLVERS);
  const root = finished({ ...kubelet, ...Object.fromEntries(files.map(([path, [before]]) => [path, before])) });
  const items = root.ledgerFacts().items.filter(({ what }) => what === 'resolver');
  expect(root.run([{ role: 'goal', action: { kind: 'given-back', items } }])).toMatchObject({ exitCode: 0 });
  expect(files.map(([path]) => root.read(path))).toEqual(files.map(([, [, after]]) => after));
  expect(
    finished(kubelet)
      .ledger()
      .map(({ what }) => what),
  ).not.toContain('resolver');
});

it.each([
  ['/etc/systemd/resolved.conf.d/kubespray.conf', true],
  ['/etc/dhcp/other.conf', false],
])('the removal of %s from a node that joined later restarts systemd-resolved: %s', (path, isRestarted) => {
  const root = finished({});
  const item = {
    path,
    what: 'file',
    existed: false,
    backup: '',
    was: '',
    written: [],
    now: 'absent',
    digest: '',
  } as const;
  expect(root.run([{ role: 'goal', action: { kind: 'given-back', items: [item] } }])).toMatchObject({ exitCode: 0 });
  expect(root.read('calls').includes('restart systemd-resolved')).toBe(isRestarted);
});

it("leaves the site's own server and domain, although pods use them too", () => {
  const own = 'search a.example\nnameserver 192.0.2.1\n';
  const files = {
    '/var/lib/kubelet/config.yaml': 'clusterDNS:\n  - 10.96.0.10\n  - 192.0.2.1\nclusterDomain: a.example\n',
    '/etc/resolv.conf': own,
    '/etc/systemd/resolved.conf': 'DNS=10.96.0.10 192.0.2.1\n',
  };
  const root = finished(files, ['192.0.2.1']);
  const items = root.ledgerFacts().items.filter(({ what }) => what === 'resolver');
  expect(root.run([{ role: 'goal', action: { kind: 'given-back', items } }])).toMatchObject({ exitCode: 0 });
  expect([root.read('/etc/resolv.conf'), root.read('/etc/systemd/resolved.conf')]).toEqual([own, 'DNS=192.0.2.1\n']);
});
