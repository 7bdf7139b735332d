import { execFile, execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../../src/actions/action.ts';
import { ETCD_WORK_DIR } from '../../../src/operations/adopt/actions/etcd-certificates.ts';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { EtcdMemberFact } from '../../../src/facts/cluster-facts.ts';
import { etcdMemberSections, parseEtcdMembers } from '../../../src/facts/probes/etcd-members.ts';
import { slotId } from '../../../src/plan/plan.ts';
import { etcdGatewayShell } from '../../../src/shell/etcd-gateway-shell.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { EtcdMachine, type Programs } from '../../lab-support/adoption/etcd-machine.ts';

// The scripts with which an adoption changes etcd, against real members. At first, one runs on another machine and one
// as a unit on cp-1. Each test continues with the members of the test before.

const config = { text: 'config' };
const image = 'registry.k8s.io/etcd:later';
const health = { server: 'https://192.0.2.1:6443', path: '/readyz' };
let programs: Programs;
let other: EtcdMachine, first: EtcdMachine, second: EtcdMachine, third: EtcdMachine;
const old = (name: string): string => other.root.at(name);

/** As Kubespray makes them. */
const CERTIFICATES = `openssl genrsa -out ca-key.pem 2048 \
&& openssl req -x509 -new -nodes -key ca-key.pem -days 36500 -out ca.pem -subj /CN=etcd-ca
printf 'subjectAltName=IP:127.0.0.1\\nextendedKeyUsage=clientAuth,serverAuth\\n' > extensions
openssl req -newkey rsa:2048 -nodes -keyout member-key.pem -subj /CN=etcd-member \
| openssl x509 -req -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 36500 -extfile extensions -out member.pem`;

beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl', 'kubeadm'], {
    signal: new AbortController().signal,
  });
  programs = { etcd: made.get('etcd')!.path, etcdctl: made.get('etcdctl')!.path, kubeadm: made.get('kubeadm')!.path };
  const machine = (name: string): Promise<EtcdMachine> => new EtcdMachine(name, programs).prepare();
  [other, first, second, third] = await Promise.all([machine('db'), machine('cp-1'), machine('cp-2'), machine('cp-3')]);
  execFileSync('sh', ['-ec', CERTIFICATES], { cwd: other.root.path, stdio: 'ignore' });
  const tls = Object.entries({
    'trusted-ca-file': old('ca.pem'),
    'cert-file': old('member.pem'),
    'key-file': old('member-key.pem'),
    'client-cert-auth': 'true',
  });
  const shared = {
    ...Object.fromEntries(tls.flatMap(([name, value]) => [name, `peer-${name}`].map((flag) => [flag, value] as const))),
    'initial-cluster': `etcd1=${other.peer},etcd2=${first.peer}`,
  };
  other.startUnit({ ...shared, name: 'etcd1' });
  first.startUnit({ ...shared, name: 'etcd2' });
  await pollUntil(
    () =>
      write(other, 'before').then(
        () => true,
        () => undefined,
      ),
    { what: 'etcd', deadlineMs: 120_000 },
  );
});
afterAll(() => [other, first, second, third].forEach((machine) => machine.remove()));

async function ctl({ client }: Pick<EtcdMachine, 'client'>, ...words: readonly string[]): Promise<string> {
  const login = [
    `--endpoints=${client}`,
    `--cacert=${old('ca.pem')}`,
    `--cert=${old('member.pem')}`,
    `--key=${old('member-key.pem')}`,
    '--command-timeout=20s',
  ];
  return (await promisify(execFile)(programs.etcdctl, [...login, ...words])).stdout;
}
const write = (machine: EtcdMachine, key: string): Promise<string> => ctl(machine, 'put', key, 'kept');
const makeLeader = (id: string): Promise<string> =>
  ctl({ client: [other, first, second, third].map(({ client }) => client).join(',') }, 'move-leader', id);

async function membersBy(ask: (...words: readonly string[]) => Promise<string>): Promise<readonly EtcdMemberFact[]> {
  const answers = etcdMemberSections((...words) => words.join(' ')).map(
    async ({ name, shell }) => [name, await ask(...shell.split(' '))] as const,
  );
  const members = parseEtcdMembers(new Map([...(await Promise.all(answers)), ['members.exit', '0']]));
  return members.state === 'known' ? members.value : [];
}
const members = (): Promise<readonly EtcdMemberFact[]> => membersBy((...words) => ctl(first, '-w', 'json', ...words));

async function names(): Promise<string> {
  const lines = (await ctl(first, 'member', 'list')).trim().split('\n');
  return lines
    .map((line) => `${line.split(', ')[2]}${line.endsWith('true') ? '?' : ''}`)
    .toSorted()
    .join(' ');
}

const newMember = ({ name, peer }: EtcdMachine) => ({
  node: name,
  peerURL: peer,
  servers: [other.client, first.client],
});
const join = (machine: EtcdMachine): Promise<string> =>
  machine.run({ kind: 'etcd-joined', ...newMember(machine), image, config: [config] });
const remainsOn = ({ root, manifest, data }: EtcdMachine): readonly boolean[] =>
  [manifest, `${data}/member`, root.at('state/adoption/etcd-moves')].map(existsSync);

it('curl shows the same members as etcdctl', async () => {
  const shell = etcdGatewayShell(
    [old('ca.pem'), old('member.pem'), old('member-key.pem')],
    [second.client, other.client],
  );
  const seen = await membersBy(
    async (_noun, verb) => (await promisify(execFile)('sh', ['-c', `${shell}\ngateway_${verb}`])).stdout,
  );
  const withoutSize = ({ database, ...member }: EtcdMemberFact): object => ({
    ...member,
    quota: database?.quotaBytes,
    hasSize: typeof database?.sizeBytes,
  });
  expect(seen.map(withoutSize)).toEqual((await members()).map(withoutSize));
  expect(seen.map(({ isHealthy }) => isHealthy)).toEqual([true, true]);
});

it('issues certificates from the old CA, but not with another key', async () => {
  const slot = { slot: slotId('key'), type: 'text', secret: true, shown: 'key' } as const;
  const issue = (
    machine: EtcdMachine,
    authorityKey: Extract<Action, { kind: 'etcd-certificates' }>['authorityKey'],
    key = 'ca-key.pem',
  ): Promise<string> =>
    machine.run(
      { kind: 'etcd-certificates', authority: old('ca.pem'), authorityKey, config },
      { certificates: ETCD_WORK_DIR, slots: { key: readFileSync(old(key), 'utf8') } },
    );
  expect(await issue(second, slot, 'member-key.pem')).toMatch(/exit 1$/);
  expect([await issue(first, old('ca-key.pem')), await issue(second, slot), await issue(third, slot)]).toEqual([
    'done',
    'done',
    'done',
  ]);
});

it('saves a snapshot on a control plane without a member', async () => {
  expect(await second.run({ kind: 'etcd-saved', node: 'cp-2', name: 'before-adoption', server: other.client })).toBe(
    'done',
  );
  expect(existsSync(second.root.at('state/snapshots/before-adoption.db'))).toBe(true);
});

it('removes a learner that gets no vote, with its data', async () => {
  second.refuses('promote');
  expect(await join(second)).toMatch(/kubewright removes it again[^]*exit 1$/);
  expect([await names(), remainsOn(second)]).toEqual(['etcd1 etcd2', [false, false, false]]);
});

it('removes what an interrupted run has left', async () => {
  second.refuses('promote', 'remove');
  expect(await join(second)).toMatch(/exit 1$/);
  expect([await names(), remainsOn(second)]).toEqual(['cp-2? etcd1 etcd2', [true, true, true]]);
  second.refuses();
  expect(await join(second)).toMatch(/has an etcd member already[^]*exit 75$/);
  expect(await second.run({ kind: 'etcd-learner-absent', ...newMember(second) })).toBe('done');
  expect([await names(), remainsOn(second)]).toEqual(['etcd1 etcd2', [false, false, false]]);
});

it('adds two members through learners, and never removes a voter', async () => {
  expect([await join(second), await write(second, 'joined'), await join(third)]).toEqual(['done', 'OK\n', 'done']);
  expect(readFileSync(third.manifest, 'utf8')).toContain(`image: ${image}\n`);
  expect(await third.run({ kind: 'etcd-learner-absent', ...newMember(third) })).toMatch(
    /has a vote by now[^]*exit 75$/,
  );
  expect(await names()).toBe('cp-2 cp-3 etcd1 etcd2');
});

it("moves a unit's member into a static pod, back, and into the pod again", async () => {
  const own = (await members()).find(({ name }) => name === 'etcd2')!;
  await makeLeader(own.id);
  expect(await first.run({ kind: 'etcd-handed-over', node: 'cp-1' })).toBe('done');
  expect((await members()).find(({ isLeader }) => isLeader)?.name).toMatch(/^(etcd1|cp-2|cp-3)$/);
  const toPod: Action = { kind: 'etcd-pod', node: 'cp-1', image, config: [config], health };
  expect([
    await first.run(toPod),
    await write(first, 'in-pod'),
    await first.run({ kind: 'etcd-unit', health }),
  ]).toEqual(['done', 'OK\n', 'done']);
  expect([await names(), await first.run(toPod)]).toEqual(['cp-2 cp-3 etcd1 etcd2', 'done']);
  expect((await members()).find(({ name }) => name === 'cp-1')?.id).toBe(own.id);
});

it('takes the lead from the other machine, removes its member, and has all writes', async () => {
  const { id } = (await members()).find(({ name }) => name === 'etcd1')!;
  await makeLeader(id);
  expect(await second.run({ kind: 'etcd-lead-taken', member: id, server: other.client })).toBe('done');
  expect((await members()).find(({ isLeader }) => isLeader)?.name).toBe('cp-2');
  expect(
    await second.run({ kind: 'member-absent', node: other.peer.replace('https://', ''), peerURL: other.peer }),
  ).toBe('done');
  expect([await names(), await write(third, 'after')]).toEqual(['cp-1 cp-2 cp-3', 'OK\n']);
  expect((await ctl(third, 'get', '', '--prefix', '--keys-only')).split(/\s+/).join(' ')).toBe(
    'after before in-pod joined ',
  );
});
