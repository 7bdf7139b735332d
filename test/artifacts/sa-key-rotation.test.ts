import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import { NEW_SA_PUBLIC_KEY, SA_KEY, SA_PUBLIC_KEYS, type SaKeyState } from '../../src/operations/keys/facts/sa-keys.ts';
import { TOKEN_SECRETS_SCRIPT, parseTokenSecrets } from '../../src/operations/keys/facts/token-secrets.ts';
import { keyIdOf, publicKeyBlocks } from '../../src/model/pem.ts';
import { slotId, type Slot } from '../../src/plan/plan.ts';
import { LocalPrograms } from './local-programs.ts';
import { openssl, RSA_KEY, selfSigned } from '../lab-support/openssl.ts';

const local = new LocalPrograms();
const { root } = local;
const at = (name: string): string => local.at(name);
const slot = (name: string): Slot<'text'> => ({ slot: slotId(name), type: 'text', secret: false, shown: name });
const [key, publicKey] = [slot('key'), slot('pub')];
let next: Readonly<Record<string, string>> = {};
let old = '';

async function run(
  action: Action,
  values?: Readonly<Record<string, string>>,
): Promise<Readonly<Record<string, string>>> {
  const { exitCode, output, slots } = await local.run(action, values);
  expect(exitCode, output).toBe(0);
  return slots;
}

const url = (): string => `https://127.0.0.1:${local.ports.api}`;
/** The status of a request that needs no login. An API server still rejects a wrong token. */
const statusWith = (token: string): string =>
  execFileSync(
    'curl',
    [
      '-sk',
      '--noproxy',
      '*',
      '-o',
      '/dev/null',
      '-w',
      '%{http_code}',
      '-H',
      `Authorization: Bearer ${token}`,
      `${url()}/version`,
    ],
    { encoding: 'utf8' },
  );
const newToken = (): string => local.kubectl('-n', 'kube-system', 'create', 'token', 'default').trim();
const secretToken = (): string =>
  Buffer.from(local.kubectl('get', 'secret', 'build', '-o', 'jsonpath={.data.token}'), 'base64').toString('utf8');
const keyOf = (token: string): string =>
  (JSON.parse(Buffer.from(token.split('.')[0] ?? '', 'base64url').toString('utf8')) as { readonly kid: string }).kid;

/** As the plan has it for this state. */
async function turn(state: Exclude<SaKeyState, 'old'>): Promise<void> {
  const accepted = { both: [{ text: 'old' }, publicKey], signing: [publicKey, { text: 'old' }], new: [publicKey] }[
    state
  ];
  await run(
    {
      kind: 'sa-keys',
      node: 'cp-1',
      state,
      accepted,
      next: { key, publicKey },
      health: { server: url(), path: '/readyz' },
    },
    { ...next, old },
  );
  // A control plane that joined after an interruption does not have this file.
  rmSync(root.at(NEW_SA_PUBLIC_KEY));
  await run({ kind: 'sa-keys-proven', state, apiServers: [url()], ...(state === 'both' && { next: publicKey }) }, next);
}

beforeAll(async () => {
  await local.prepare();
  writeFileSync(root.at('extensions'), 'subjectAltName=IP:127.0.0.1\n');
  selfSigned('/CN=ca', { key: at('ca.key'), certificate: root.at(CLUSTER_CA), type: RSA_KEY, days: 9 });
  for (const name of ['apiserver', 'apiserver-kubelet-client']) {
    openssl(
      'req',
      '-new',
      '-newkey',
      'rsa:2048',
      '-nodes',
      '-subj',
      `/CN=${name}`,
      '-keyout',
      at(`${name}.key`),
      '-out',
      at(`${name}.csr`),
    );
    openssl(
      'x509',
      '-req',
      '-in',
      at(`${name}.csr`),
      '-CA',
      root.at(CLUSTER_CA),
      '-CAkey',
      at('ca.key'),
      '-CAcreateserial',
      '-extfile',
      root.at('extensions'),
      '-out',
      at(`${name}.crt`),
    );
  }
  openssl('genrsa', '-out', root.at(SA_KEY), '2048');
  openssl('pkey', '-in', root.at(SA_KEY), '-pubout', '-out', root.at(SA_PUBLIC_KEYS));
  old = readFileSync(root.at(SA_PUBLIC_KEYS), 'utf8');
  // A shell starts the programs again after their end, as the kubelet does it.
  const ofManager = `*manager*) [ "$1" = ps ] && echo manager || kill -9 $(cat ${root.at('manager.pid')}) ;;`;
  root.standIn(
    'crictl',
    `case "$*" in ${ofManager} *) [ "$1" = ps ] && echo api || kill -9 $(cat ${root.at('api.pid')}) ;; esac`,
  );
  await local.serve(
    {
      ...{
        'tls-cert-file': at('apiserver.crt'),
        'tls-private-key-file': at('apiserver.key'),
        'client-ca-file': root.at(CLUSTER_CA),
      },
      ...{
        'service-account-issuer': 'https://kubernetes.default.svc.cluster.local',
        'service-account-extend-token-expiration': 'false',
      },
      ...{ 'service-account-key-file': root.at(SA_PUBLIC_KEYS), 'service-account-signing-key-file': root.at(SA_KEY) },
    },
    { pids: root.at('api.pid') },
  );
  local.start(
    'kube-controller-manager',
    {
      ...{
        kubeconfig: root.at(ADMIN_CONF),
        'authentication-skip-lookup': 'true',
        'bind-address': '127.0.0.1',
        'secure-port': local.ports.manager,
        'leader-elect': 'false',
      },
      ...{
        'cert-dir': root.at('manager'),
        'root-ca-file': root.at(CLUSTER_CA),
        'service-account-private-key-file': root.at(SA_KEY),
        'use-service-account-credentials': 'true',
      },
    },
    { pids: root.at('manager.pid') },
  );
  await local.waitFor(
    'the service account',
    () => local.kubectl('-n', 'kube-system', 'get', 'serviceaccount', 'default', '-o', 'name') !== '',
  );
  const build = {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/service-account-token',
    metadata: { name: 'build', annotations: { 'kubernetes.io/service-account.name': 'default' } },
  };
  writeFileSync(root.at('secret.json'), JSON.stringify(build));
  local.kubectl('create', '-f', root.at('secret.json'));
  await local.waitFor('the token in the Secret', () => secretToken() !== '');
});

afterAll(() => local.remove());

it(
  'a real API server and a real controller manager take the new key in rounds, ' +
    'and reject only in the last one what the old key has signed',
  async () => {
    const before = { token: newToken(), inSecret: secretToken() };
    const oldKeys = publicKeyBlocks(old).map(keyIdOf);
    expect([keyOf(before.token), keyOf(before.inSecret)]).toEqual([...oldKeys, ...oldKeys]);
    await run({ kind: 'new-sa-key' });
    next = await run({
      kind: 'read-files',
      title: 'the new key',
      files: [
        { path: '/etc/kubernetes/pki/sa-key-rotation/new.key', slot: key },
        { path: '/etc/kubernetes/pki/sa-key-rotation/new.pub', slot: publicKey },
      ],
    });
    const newKey = keyIdOf(next['pub'] ?? '');

    await turn('both');
    expect([keyOf(newToken()), statusWith(before.token), statusWith(before.inSecret)]).toEqual([
      ...oldKeys,
      '200',
      '200',
    ]);

    await turn('signing');
    const after = newToken();
    expect([keyOf(after), statusWith(after), statusWith(before.token), statusWith(before.inSecret)]).toEqual([
      newKey,
      '200',
      '200',
      '200',
    ]);

    await run({
      kind: 'controllers-restarted',
      node: 'cp-1',
      health: { server: `https://127.0.0.1:${local.ports.manager}`, path: '/healthz' },
    });
    for (const _again of [1, 2]) await run({ kind: 'secret-tokens', oldKeys });
    expect([keyOf(secretToken()), statusWith(secretToken())]).toEqual([newKey, '200']);
    // API servers remember for ten seconds that they have accepted a token.
    await local.waitFor('the end of the old token', () => statusWith(before.inSecret) === '401');

    await turn('new');
    expect([statusWith(after), statusWith(secretToken()), statusWith(before.token)]).toEqual(['200', '200', '401']);
  },
);

it('lists Secrets with tokens, and when they were last used', () => {
  const script = TOKEN_SECRETS_SCRIPT.replaceAll(/(?<![\w/.-])\/(etc\/kubernetes|run\/kubewright)/g, `${root.path}/$1`);
  const answer = execFileSync('sh', ['-c', script], {
    encoding: 'utf8',
    env: { PATH: `${root.at('bin')}:/usr/bin:/bin`, HOME: root.path },
  });
  expect(parseTokenSecrets(answer)).toEqual([
    { name: 'default/build', lastUsed: new Date().toISOString().slice(0, 10) },
  ]);
});
