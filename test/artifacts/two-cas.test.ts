import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import { LocalPrograms } from './local-programs.ts';
import { RSA_KEY, selfSigned } from '../lab-support/openssl.ts';
import type { Daemon } from '../lab-support/daemons.ts';

const EXTENSIONS = [
  '-n',
  'kube-system',
  'get',
  'configmap',
  'extension-apiserver-authentication',
  '-o',
  'jsonpath={.data.client-ca-file}',
];

const local = new LocalPrograms();
const { root } = local;
const at = (name: string): string => local.at(name);
const kubectl = (...words: readonly string[]): string => local.kubectl(...words);

/** Runs a script of kubewright against the real API server. */
async function run(action: Action): Promise<void> {
  const { exitCode, output } = await local.run(action);
  expect(exitCode, output).toBe(0);
}

const manager = (signing: string, mayEnd = false): Daemon =>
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
        'cluster-signing-cert-file': signing,
        'cluster-signing-key-file': at('old.key'),
      },
      ...{ 'service-account-private-key-file': at('sa.key') },
    },
    { mayEnd },
  );

beforeAll(async () => {
  await local.prepare();
  for (const name of ['old', 'new'])
    selfSigned(`/CN=${name}`, { key: at(`${name}.key`), certificate: at(`${name}.crt`), type: RSA_KEY, days: 9 });
  execFileSync('openssl', ['genrsa', '-out', at('sa.key'), '2048'], { stdio: 'ignore' });
  writeFileSync(root.at(CLUSTER_CA), readFileSync(at('old.crt'), 'utf8') + readFileSync(at('new.crt'), 'utf8'));
  writeFileSync(at('front-proxy-ca.crt'), readFileSync(at('new.crt')));
  await local.serve({
    ...{ 'service-account-issuer': 'https://demo', 'client-ca-file': root.at(CLUSTER_CA) },
    ...{ 'service-account-key-file': at('sa.key'), 'service-account-signing-key-file': at('sa.key') },
  });
});

afterAll(() => local.remove());

/** `rotate ca` relies on all of this. */
it('a controller manager signs with one CA, and publishes both; an API server forgets none by itself', async () => {
  const { exitCode, messages } = await manager(root.at(CLUSTER_CA), true).ended;
  expect([exitCode, messages]).toEqual([1, expect.stringContaining('expected 1 certificate')]);
  const working = manager(at('old.crt'));
  await local.waitFor('the published CAs', () => kubectl('get', 'configmap', 'kube-root-ca.crt', '-o', 'name') !== '');
  await run({ kind: 'published-cas', isLast: false });
  expect(kubectl(...EXTENSIONS).match(/BEGIN/g)).toHaveLength(2);
  await working.stop();
  writeFileSync(root.at(CLUSTER_CA), readFileSync(at('new.crt')));
  manager(at('old.crt'));
  await run({ kind: 'published-cas', isLast: true });
  expect(kubectl(...EXTENSIONS)).toBe(readFileSync(at('new.crt'), 'utf8'));
});

it('restarts the pods of a workload that may use the API', async () => {
  kubectl('create', 'deployment', 'operator', '--image=none', '--replicas=0');
  await run({ kind: 'api-clients-restarted', workloads: ['default/Deployment/operator'], digest: 'CA after x' });
  expect(kubectl('get', 'deployment', 'operator', '-o', 'jsonpath={.spec.template.metadata.annotations}')).toContain(
    'CA after x',
  );
});
