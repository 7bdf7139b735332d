import { X509Certificate } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { toHostId } from '../../plan/plan.ts';
import { demoCluster } from '../testing/demo-cluster.ts';
import { readingHost } from '../testing/reading-host.ts';
import { certificateIn, SigningNode } from '../testing/signing-node.ts';
import { issueLogin } from './issue-login.ts';
import { withLogin, type IssuedKubeconfig } from './kubeconfig.ts';

const { signal } = new AbortController();
const DAY_MS = 86_400_000;

function nodeWithCa(days?: number): SigningNode {
  const node = new SigningNode(days);
  onTestFinished(() => node.remove());
  return node;
}

/** The nodes are cp-1 and those after it. */
function ofAdministrator(cas: string, ...nodes: readonly SigningNode[]): Promise<IssuedKubeconfig> {
  const hosts = nodes.map((node, index) => readingHost(`cp-${index + 1}`, (script) => node.answer(script)));
  const fleet = new Map(hosts.map((host) => [toHostId(host.target.name), host]));
  const cluster = { server: 'https://10.0.0.11:6443', 'certificate-authority-data': btoa(cas) };
  const way = { node: 'cp-1', through: 'cp-1', entries: { name: 'demo', cluster } };
  return withLogin(way, undefined, { cluster: demoCluster, fleet, signal });
}

const isSignedBy = (ca: string, { text }: IssuedKubeconfig): boolean =>
  certificateIn(text).verify(new X509Certificate(ca).publicKey);

it('gives each kubeconfig of the administrator its own key, under the same names', async () => {
  const node = nodeWithCa();
  const [one, other] = [await ofAdministrator(node.certificate, node), await ofAdministrator(node.certificate, node)];
  expect(one.entries.user['client-key-data']).not.toBe(other.entries.user['client-key-data']);
  expect(parse(one.text)).toEqual({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'demo', cluster: one.entries.cluster }],
    users: [{ name: 'demo-admin', user: one.entries.user }],
    contexts: [{ name: 'demo', context: { cluster: 'demo', user: 'demo-admin' } }],
    'current-context': 'demo',
  });
  const { subject, ca, validFrom } = certificateIn(one.text);
  expect([subject, ca]).toEqual(['O=kubeadm:cluster-admins\nCN=kubernetes-admin', false]);
  // An API server whose clock is a little behind must accept it at once.
  expect(Date.now() - Date.parse(validFrom)).toBeGreaterThan(60_000);
});

it.each([
  [3650, 365],
  [9, 9],
])('with a CA of %i days, says that the login expires in %i days', async (ofCa, days) => {
  const node = nodeWithCa(ofCa);
  const { expires } = await ofAdministrator(node.certificate, node);
  expect((expires.getTime() - Date.now()) / DAY_MS).toBeCloseTo(days);
});

it('signs with the new CA of a rotation as soon as admin.conf has it, and not before', async () => {
  const node = nodeWithCa();
  const cas = node.certificate + node.makeCa('pki/ca-rotation/new');
  const next = cas.slice(node.certificate.length);
  const giveAdminConf = (pem: string): void =>
    writeFileSync(join(node.folder, 'admin.conf'), `    client-certificate-data: ${btoa(pem)}\n`);
  giveAdminConf(certificateIn((await ofAdministrator(cas, node)).text).toString());
  expect(isSignedBy(node.certificate, await ofAdministrator(cas, node))).toBe(true);

  const ofNewCa = {
    read: async (script: string) => node.answer(script.replace(/(?<=^PKI_DIR=).*/m, '$&/ca-rotation/new')),
  };
  giveAdminConf((await issueLogin(ofNewCa, cas, { user: 'admin', groups: [], seconds: 600 }, signal)).certificate);
  expect(isSignedBy(next, await ofAdministrator(cas, node))).toBe(true);
});

it('passes over control planes that lack the key or have another CA, and says why if all do', async () => {
  const [keyless, stranger, good] = [nodeWithCa(), nodeWithCa(), nodeWithCa()];
  rmSync(join(keyless.folder, 'pki/ca.key'));
  expect(isSignedBy(good.certificate, await ofAdministrator(good.certificate, keyless, stranger, good))).toBe(true);
  await expect(ofAdministrator(good.certificate, keyless, stranger)).rejects.toMatchObject({
    code: 'remote-failed',
    details: [expect.stringMatching(/^cp-1: .*ca\.key/), 'cp-2: its CA is not that of the cluster'],
  });
});
