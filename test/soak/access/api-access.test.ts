import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDocument, stringify } from 'yaml';
import type { BackupJson } from '../../../src/contract/backup.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { authenticationFor, startOidcServer, type OidcServer } from '../../lab-support/oidc-server.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { cachedKubectl, kubectl, tryKubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { withOutsideClient } from '../../lab-support/outside-client.ts';
import { startAndAwait } from '../../lab-support/power-cut.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwaccess', subnet: '10.88.143.0/24', controlPlanes: 3, workers: 0 };
const [THIS_HOST, ADDRESS, OTHER_ADDRESS] = ['10.88.143.1', '10.88.143.200', '10.88.143.201'];
const [FROM, TO] = ['1.36.3', '1.36.8'];
const [AFTER_POWER_CUT_MS, DURING_CHANGES_MS] = [10_000, 2000];
const NO_VRRP = 'INPUT -p 112 -j DROP';
const API_SERVER =
  'sha256sum /etc/kubernetes/manifests/kube-apiserver.yaml; ' +
  'ls /etc/kubewright/api-server/files; crictl ps -q --name kube-apiserver';

const AUTHORIZATION = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AuthorizationConfiguration',
  authorizers: ['Node', 'RBAC'].map((type) => ({ type, name: type.toLowerCase() })),
};
const SCHEDULER = {
  apiVersion: 'kubescheduler.config.k8s.io/v1',
  kind: 'KubeSchedulerConfiguration',
  percentageOfNodesToScore: 50,
};

const directory = scratchDirectory();
const at = (name: string): string => join(directory, name);
let machines: readonly Machine[] = [];
let oidc: OidcServer;
let operator: OperatorKubectl;

const run = (...words: readonly string[]) => mustKubewright([...words, '-f', at('cluster.yaml')]);
const apply = () => run('apply', '--yes', '--source', 'go');
const isAsPlanned = () => run('plan', '--source', 'go', '--exit-code');

function edit(path: readonly string[], value: unknown): void {
  const file = parseDocument(readFileSync(at('cluster.yaml'), 'utf8'));
  file.setIn(['spec', ...path], value);
  writeFileSync(at('cluster.yaml'), String(file));
}

async function holders(address = ADDRESS, among = machines): Promise<readonly Machine[]> {
  const seen = await askEach(among, (machine) => read(machine, `ip -4 -o address show to ${address}/32`));
  return among.filter(({ name }) => seen.get(name) !== '');
}

const awaitHolders = (count: number, among = machines): Promise<readonly Machine[]> =>
  pollUntil(() => holders(ADDRESS, among).then((found) => (found.length === count ? found : undefined)), {
    what: `${count} holders`,
    deadlineMs: 30_000,
    everyMs: 500,
  });

/** The longest time in which new connections from this host failed during the work. */
async function outageDuring(what: string, work: () => Promise<unknown>): Promise<number> {
  const report = await withOutsideClient(operator.kubeconfig, work);
  console.log(`${what}: ${JSON.stringify(report)}`);
  return report.tries > report.failures ? report.longestOutageMs : Infinity;
}

/** The user that an API server takes a token for. It needs some seconds to get the keys of the provider. */
function userAt({ address }: Machine, token: string): Promise<string> {
  const kubeconfig = parseDocument(readFileSync(operator.kubeconfig, 'utf8'));
  kubeconfig.setIn(['users', 0, 'user'], { token });
  writeFileSync(at('token.conf'), String(kubeconfig));
  const client = { ...operator, kubeconfig: at('token.conf'), server: `https://${address}:6443` };
  const ask = () =>
    tryKubectl(client, 'auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username}').then(
      ({ stdout }) => stdout || undefined,
    );
  return pollUntil(ask, { what: `a login at ${address}`, deadlineMs: 30_000, everyMs: 1000 });
}

/** The users that the API servers take a new login of alice for, each once. */
async function logins(): Promise<readonly string[]> {
  const token = await oidc.login('alice');
  const users = new Set<string>();
  for (const machine of machines) users.add(await userAt(machine, token));
  return [...users];
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  oidc = await startOidcServer(directory, THIS_HOST);
  await askEach(machines, (machine) => installPackage(machine, 'keepalived', at(machine.name)));
  writeFileSync(at('authentication.yaml'), stringify(authenticationFor(oidc)));
  const files = {
    authentication: 'authentication.yaml',
    authorization: { content: stringify(AUTHORIZATION) },
    scheduler: { content: stringify(SCHEDULER) },
  };
  await writeClusterFile(
    LAB.name,
    at('cluster.yaml'),
    {},
    { kubernetes: { version: FROM }, endpoint: { virtualAddress: ADDRESS }, controlPlane: { files } },
  );
  await apply();
  await run('kubeconfig', '--out', at('kubeconfig'));
  operator = { program: await cachedKubectl(), kubeconfig: at('kubeconfig') };
});

afterAll(async () => {
  await clearLab(LAB);
  await oidc[Symbol.asyncDispose]();
});

describe('a cluster with a virtual address and single sign-on', () => {
  it('has one holder, and a kubeconfig with that address', async () => {
    expect(await holders()).toHaveLength(1);
    expect(readFileSync(operator.kubeconfig, 'utf8')).toContain(`server: https://${ADDRESS}:6443`);
    expect(await kubectl(operator, 'get', 'nodes', '-o', 'wide')).not.toContain(ADDRESS);
    await isAsPlanned();
  });

  it('takes the login of an identity provider with a private CA on all API servers', async () =>
    expect(await logins()).toEqual(['oidc:alice']));

  it('issues a login that has only the rights of its user', async () => {
    await run('kubeconfig', '--user', 'bob', '--group', 'ops', '--ttl', '1h', '--out', at('bob.conf'));
    const bob = { ...operator, kubeconfig: at('bob.conf') };
    expect(
      await kubectl(bob, 'auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username} {.status.userInfo.groups[0]}'),
    ).toBe('bob ops');
    expect((await tryKubectl(bob, 'get', 'nodes')).stderr).toContain('Forbidden');
  });

  it('names both holders if VRRP is blocked', async () => {
    const [holder] = await holders();
    // The holder must be deaf too. It would otherwise give way to a node with a higher priority.
    const deaf = [holder!, machines.find((machine) => machine !== holder)!];
    for (const machine of deaf) await read(machine, `iptables -I ${NO_VRRP}`);
    const both = await awaitHolders(2);
    const verified = await kubewright(['verify', '-f', at('cluster.yaml'), '-o', 'json']);
    for (const machine of deaf) await read(machine, `iptables -D ${NO_VRRP}`);
    const found = (JSON.parse(verified.stdout) as ReportJson).findings.find(({ code }) => code === 'virtual-address');
    expect(found?.evidence).toEqual(both.map(({ name }) => `${name} holds ${ADDRESS}`));
    await awaitHolders(1);
  });

  it('serves again within 10 s after the holder has lost its power, and the address then stays', async () => {
    const [holder] = await awaitHolders(1);
    const others = machines.filter((machine) => machine !== holder);
    const outageMs = await outageDuring('power cut', async () => {
      await mustKubewright(['lab', 'cut', `${LAB.name}/${holder!.name}`]);
      await awaitHolders(1, others);
      await kubectl(operator, 'get', 'nodes');
    });
    await startAndAwait(holder!, operator);
    expect(outageMs).toBeLessThanOrEqual(AFTER_POWER_CUT_MS);
    expect(await holders()).not.toContain(holder);
  });

  it('fails new connections for at most 2 s while the holder is removed', async () => {
    const [holder] = await awaitHolders(1);
    writeFileSync(at('whole.yaml'), readFileSync(at('cluster.yaml')));
    expect(
      await outageDuring('removal', () =>
        run('node', 'remove', holder!.name, '--yes', '--source', 'go', '--allow', `remove=${holder!.name}`),
      ),
    ).toBeLessThanOrEqual(DURING_CHANGES_MS);
    expect(await awaitHolders(1)).not.toContain(holder);
  });

  it('takes the login on a control plane that joins later', async () => {
    writeFileSync(at('cluster.yaml'), readFileSync(at('whole.yaml')));
    expect(await outageDuring('join', apply)).toBeLessThanOrEqual(DURING_CHANGES_MS);
    expect(await logins()).toEqual(['oidc:alice']);
  });

  it('takes a broken file back on the first control plane, and leaves the others untouched', async () => {
    const look = () => askEach(machines.slice(1), (machine) => read(machine, API_SERVER));
    const before = await look();
    writeFileSync(at('authentication.yaml'), stringify({ ...authenticationFor(oidc), jwts: [] }));
    const outageMs = await outageDuring('broken file', async () => {
      const failed = await kubewright(['apply', '--yes', '--source', 'go', '-f', at('cluster.yaml')]);
      expect(failed.exitCode).not.toBe(0);
      expect(failed.stdout + failed.stderr).toContain('has undone the change');
    });
    expect(await look()).toEqual(before);
    expect(outageMs).toBeLessThanOrEqual(DURING_CHANGES_MS);
    expect(await logins()).toEqual(['oidc:alice']);
  });

  it('changes a file on one control plane after another, and removes its old versions', async () => {
    writeFileSync(at('authentication.yaml'), stringify(authenticationFor(oidc, 'sso:')));
    expect(await outageDuring('changed file', apply)).toBeLessThanOrEqual(DURING_CHANGES_MS);
    expect(await logins()).toEqual(['sso:alice']);
    for (const machine of machines)
      expect((await read(machine, API_SERVER)).match(/^authentication-/gm)).toHaveLength(1);
  });

  it('fails new connections for at most 2 s during an upgrade', async () => {
    await mustKubewright(['artifacts', 'ensure', '--kubernetes', TO, '--source', 'go']);
    edit(['kubernetes', 'version'], TO);
    expect(await outageDuring('upgrade', apply)).toBeLessThanOrEqual(DURING_CHANGES_MS);
  });

  it('takes the login after a restore', async () => {
    const key = await generateX25519Identity();
    writeFileSync(at('backup.key'), `${key}\n`, { mode: 0o600 });
    const made = await run(
      'backup',
      '--out',
      at('backups'),
      '--recipient',
      await identityToRecipient(key),
      '--output',
      'json',
    );
    await run('reset', '--yes', '--allow', `reset=${LAB.name}`);
    expect(await holders()).toEqual([]);
    await run(
      'restore',
      (JSON.parse(made.stdout) as BackupJson).path,
      '--identity',
      at('backup.key'),
      '--source',
      'go',
      '--yes',
      '--allow',
      `restore=${LAB.name}`,
    );
    expect(await logins()).toEqual(['sso:alice']);
    expect(await holders()).toHaveLength(1);
  });

  it('changes the address', async () => {
    edit(['endpoint', 'virtualAddress'], OTHER_ADDRESS);
    await apply();
    expect([(await holders()).length, (await holders(OTHER_ADDRESS)).length]).toEqual([0, 1]);
  });

  it('adds, changes and removes an external name without a restart', async () => {
    const names = ['one.example.com', 'two.example.com'];
    const look = () => askEach(machines, (machine) => read(machine, API_SERVER));
    const before = await look();
    for (const external of [...names, undefined]) {
      edit(['endpoint'], { virtualAddress: OTHER_ADDRESS, ...(external !== undefined && { external }) });
      await apply();
      expect((await run('kubeconfig')).stdout).toContain(`server: https://${external ?? OTHER_ADDRESS}:6443`);
      for (const machine of machines) {
        const shown = await read(
          machine,
          `openssl s_client -connect ${machine.address}:6443 < /dev/null 2> /dev/null | ` +
            'openssl x509 -noout -ext subjectAltName',
        );
        expect(names.filter((name) => shown.includes(name))).toEqual(external === undefined ? [] : [external]);
      }
    }
    expect(await look()).toEqual(before);
  });

  it('gives up the address and the files', async () => {
    for (const key of ['endpoint', 'controlPlane']) edit([key], {});
    await apply();
    expect(await holders(OTHER_ADDRESS)).toEqual([]);
    for (const machine of machines)
      expect(await read(machine, 'find /etc/kubewright/api-server/files /etc/kubewright/scheduler -type f')).toBe('');
    await isAsPlanned();
  });

  it('adds an address to the running cluster without a restart', async () => {
    const look = () => askEach(machines, (machine) => read(machine, 'crictl ps -q --name kube-apiserver'));
    const before = await look();
    edit(['endpoint'], { virtualAddress: ADDRESS });
    await apply();
    expect(await holders()).toHaveLength(1);
    expect(await kubectl(operator, 'get', '--raw', '/readyz')).toBe('ok');
    expect(await look()).toEqual(before);
    await isAsPlanned();
  });

  it('fails new connections for at most 2 s while the holder of the address leaves', async () => {
    const { name } = (await holders())[0]!;
    const remove = () => run('node', 'remove', name, '--yes', '--source', 'go');
    expect(await outageDuring('removal', remove)).toBeLessThanOrEqual(DURING_CHANGES_MS);
  });
});
