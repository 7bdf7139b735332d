import { afterAll, expect, it } from 'vitest';
import { acceptedTokens, AUDIENCES_FLAG, ISSUER_FLAG, usualIssuer } from '../../src/model/token-issuers.ts';
import { openssl } from '../lab-support/openssl.ts';
import { freePort } from './free-port.ts';
import { LocalPrograms } from './local-programs.ts';

const [USUAL, NEW] = [usualIssuer('cluster.local'), 'https://id.example.com'];

/** `only`: the flags of the file. `kept`: with those that kubewright adds. */
const SERVERS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  old: { [ISSUER_FLAG]: [USUAL] },
  onlyIssuer: { [ISSUER_FLAG]: [NEW] },
  onlyAudience: { [ISSUER_FLAG]: [USUAL], [AUDIENCES_FLAG]: ['sts.example.com'] },
  accepting: { [ISSUER_FLAG]: [USUAL, NEW] },
  kept: { [ISSUER_FLAG]: [NEW, USUAL], [AUDIENCES_FLAG]: ['sts.example.com,other', USUAL] },
};

const local = new LocalPrograms();
afterAll(() => local.remove());

it('API servers accept the tokens of each other as kubewright predicts', async () => {
  await local.prepare();
  const key = local.at('sa.key');
  openssl('genrsa', '-out', key, '2048');
  const shared = {
    ...{ 'etcd-servers': local.startEtcd(), 'bind-address': '127.0.0.1', 'advertise-address': '10.9.9.9' },
    ...{ 'service-cluster-ip-range': '10.96.0.0/16', 'token-auth-file': local.at('tokens.csv') },
    ...{ 'service-account-key-file': key, 'service-account-signing-key-file': key, 'authorization-mode': 'RBAC' },
  };
  const ports = new Map<string, number>();
  const ask = (server: string, ...words: readonly string[]): string =>
    local.kubectl(`--server=https://127.0.0.1:${ports.get(server)}`, ...words);
  for (const [name, flags] of Object.entries(SERVERS)) {
    const port = await freePort();
    ports.set(name, port);
    local.start('kube-apiserver', { ...shared, ...flags, 'secure-port': port, 'cert-dir': local.root.at(name) });
    await local.waitFor(`the API server ${name}`, () => ask(name, 'get', '--raw', '/readyz') === 'ok');
  }
  ask('old', 'create', 'serviceaccount', 'app');
  const names = Object.keys(SERVERS);
  const accepts = (server: string, token: string): boolean => {
    try {
      return ask(server, `--token=${token}`, 'get', '--raw', '/api').includes('APIVersions');
    } catch (error) {
      if (!String(error).includes('You must be logged in')) throw error;
      return false;
    }
  };
  const seen = names.map((signer) => {
    const token = ask(signer, 'create', 'token', 'app').trim();
    return names.filter((server) => accepts(server, token));
  });

  const tokensOf = (server: string) =>
    acceptedTokens(
      Object.entries(SERVERS[server]!).flatMap(([name, values]) => values.map((value) => ({ name, value }))),
      'cluster.local',
    );
  const predicted = names.map(tokensOf).map(({ issuers: [issuer], audiences }) =>
    names.filter((server) => {
      const own = tokensOf(server);
      return own.issuers.includes(issuer!) && own.audiences.some((each) => audiences.includes(each));
    }),
  );
  expect(seen).toEqual(predicted);
  expect([seen[0], seen[4]]).toEqual([
    ['old', 'accepting', 'kept'],
    ['accepting', 'kept'],
  ]);
});
