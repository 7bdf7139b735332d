import { mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readArtifact, writeRecord } from '../../../src/artifacts/artifact-record.ts';
import { cacheRoot } from '../../../src/artifacts/cache-root.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { quote } from '../../../src/shell/quote.ts';
import { ADDRESS_USERS, PASSWORD, TARGET_DEFINITION, addressUsers } from '../../lab-support/address-users.ts';
import { auditedFrom, findingsOf } from '../../lab-support/audit.ts';
import { clientSettled, reportOfClient, startClient } from '../../lab-support/cluster-client.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { cachedKubectl, type OperatorKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwtrial', subnet: '10.88.144.0/24', controlPlanes: 3, workers: 2 };
const [OLD, NEW] = ['10.88.144.100', '10.88.144.101'];
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const QUOTA_BYTES = 24 * 1024 ** 2;
const withQuota = (bytes: number): object => ({
  controlPlane: { etcd: { extraArgs: { 'quota-backend-bytes': bytes } } },
});

const directory = scratchDirectory();
const file = join(directory, 'cluster.yaml');
let machines: readonly Machine[];
let watched: { readonly operator: OperatorKubectl; readonly fromMs: number };
const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
const onAll = (shell: string): Promise<string[]> => Promise.all(machines.map((machine) => read(machine, shell)));

async function apply(spec: object, env: Readonly<Record<string, string>> = {}) {
  // The lock would reject another containerd.
  rmSync(join(directory, 'cluster.lock'), { force: true });
  await writeClusterFile(LAB.name, file, {}, { endpoint: { virtualAddress: OLD }, ...withQuota(QUOTA_BYTES), ...spec });
  const { exitCode, stdout, stderr } = await kubewright(
    ['apply', '--yes', '--no-verify', '--source', 'go', '-f', file],
    { env },
  );
  process.stdout.write(`${stdout}${stderr}`);
  return { exitCode, said: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') };
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  await Promise.all(controlPlanes.map((each) => installPackage(each, 'keepalived', join(directory, each.name))));
  const { exitCode, said } = await apply({});
  if (exitCode !== 0) throw new Error(said);
  const operator = { program: await cachedKubectl(), kubeconfig: join(directory, 'kubeconfig') };
  await mustKubewright(['kubeconfig', '-f', file, '--out', operator.kubeconfig]);
  await startClient(operator, named('w-1'));
  watched = { operator, fromMs: await clientSettled(operator) };
});
afterAll(() => clearLab(LAB));

/** A view of the cache in which containerd is a program that fails. */
async function cacheWithBrokenContainerd(): Promise<string> {
  const root = join(directory, 'cache');
  mkdirSync(join(root, 'entries'), { recursive: true });
  for (const id of readdirSync(join(cacheRoot(), 'entries'))) {
    const [real, own] = [join(cacheRoot(), 'entries', id), join(root, 'entries', id)];
    const artifact = /^containerd-\d/.test(id) ? await readArtifact(real) : undefined;
    if (artifact === undefined) symlinkSync(real, own);
    else {
      mkdirSync(own);
      writeFileSync(join(own, 'containerd'), '#!/bin/sh\necho "GLIBC_9.9 not found" >&2\nexit 1\n');
      await writeRecord(own, { ...artifact, file: 'containerd' }, new AbortController().signal);
    }
  }
  return root;
}

const STARTS = 'systemctl show -p InvocationID containerd kubelet';
const STATE =
  'readlink /usr/local/bin/containerd; cat /proc/sys/net/core/somaxconn; find /etc/containerd /etc/sysctl.d ' +
  '/etc/systemd/system/containerd.service /etc/kubernetes/manifests /var/lib/kubelet/config.yaml ' +
  '-type f -exec sha256sum {} + | sort';

/** Checks that the change reaches only w-1, and goes back there. Returns the output. */
async function stopped(change: () => ReturnType<typeof apply>): Promise<string> {
  const [starts, state] = [await onAll(STARTS), await onAll(STATE)];
  const { exitCode, said } = await change();
  expect(exitCode).not.toBe(0);
  expect(said).toContain('kubewright has undone the change on w-1, which starts pods again');
  const now = await onAll(STARTS);
  expect(machines.filter((_machine, index) => now[index] !== starts[index])).toEqual([named('w-1')]);
  expect(await onAll(STATE)).toEqual(state);
  await read(
    named('cp-1'),
    `set -e
image=$(crictl images | awk '$1 ~ /pause$/ { print $1 ":" $2; exit }'); pod=after-$(date +%s)
${KUBECTL} run $pod --image "$image" --overrides '{"spec":{"nodeName":"w-1"}}'
${KUBECTL} wait --for=condition=Ready pod/$pod --timeout=60s`,
    { deadlineMs: 90_000 },
  );
  return said;
}

const RUNTIME = "plugins.'io.containerd.cri.v1.runtime'";
const nvidia = { options: { BinaryName: '/usr/bin/nvidia-container-runtime' } };

it.each([
  [
    'containerd.defaultRuntime, containerd.runtimes',
    { containerd: { defaultRuntime: 'nvidia', runtimes: { nvidia } } },
  ],
  [
    'containerd.config, os.sysctls',
    {
      containerd: { config: `[${RUNTIME}.cni]\nbin_dirs = ['/opt/none']\n` },
      os: { sysctls: { 'net.core.somaxconn': 999 } },
    },
  ],
  ['kubelet.config.podPidsLimit', { kubelet: { config: { podPidsLimit: 1 } } }],
  ['containerd.runtimes', { containerd: { runtimes: { runc: { options: { Root: '/dev/null/runc' } } } } }],
])('stops a bad %s at one node', async (keys, spec) => {
  expect(await stopped(() => apply(spec))).toContain(`${keys}: no new pod starts on w-1`);
});

it('stops a containerd that does not start at one node', async () => {
  const env = { KUBEWRIGHT_CACHE: await cacheWithBrokenContainerd() };
  expect(await stopped(() => apply({}, env))).toContain('containerd does not work on w-1');
});

it('has failed no request of the client', async () => {
  const { counts, failures } = await reportOfClient(watched.operator);
  process.stdout.write(`${JSON.stringify(counts)}\n`);
  expect(failures.filter(({ atMs }) => atMs >= watched.fromMs)).toEqual([]);
});

it('lets a good change pass, with pods that meet the restricted standard', async () => {
  const label = `${KUBECTL} label namespace kube-system pod-security.kubernetes.io/enforce`;
  await read(named('cp-1'), `${label}=restricted`);
  const { exitCode, said } = await apply({ os: { sysctls: { 'net.core.somaxconn': 2000 } } });
  await read(named('cp-1'), `${label}-`);
  expect(exitCode).toBe(0);
  expect(said).not.toContain('starts no new pod');
  const logs = await onAll('journalctl -u kubelet -o cat | grep kubewright-trial | grep "mirror pod"');
  // A kubelet that has just started can create the same mirror pod twice.
  expect(logs.join('').match(/Failed creating(?!.*already exists).*/g)).toBeNull();
});

const MOVED = { endpoint: { virtualAddress: NEW }, os: { sysctls: { 'net.core.somaxconn': 2000 } } };

it('serves at a new virtual address before the old one goes', async () => {
  const watch = `at() { curl -so /dev/null -m 3 --cacert /etc/kubernetes/pki/ca.crt "https://$1:6443/livez"; }
until [ -e /run/moved ]; do if at ${OLD}; then echo old; elif at ${NEW}; then echo new; else echo none; fi
sleep 0.2; done | uniq`;
  const answers = read(named('w-2'), watch, { deadlineMs: 600_000 });
  const { exitCode, said } = await apply(MOVED);
  await read(named('w-2'), 'touch /run/moved');
  expect([exitCode, await answers]).toEqual([0, 'old\nnew\n']);
  expect(said).toContain(`kubeconfigs with the address ${OLD} stop working`);
  expect(said).toContain(`undoes what ${userInfo().username}@`);
  expect((await onAll('ip -4 -o address')).join('').match(/\S+\.10[01]\/32/g)).toEqual([`${NEW}/32`]);
});

it('disarms the alarm NOSPACE when the quota grows', async () => {
  const fill = `head -c 700000 /dev/urandom | base64 -w0 > /run/big
for i in $(seq 100); do ${KUBECTL} create configmap big-$i --from-file=/run/big || break; done`;
  expect((await ask(named('cp-1'), fill, { deadlineMs: 300_000 })).stderr).toContain('database space exceeded');
  const { exitCode, said } = await apply({ ...MOVED, ...withQuota(10 * QUOTA_BYTES) });
  expect(said).toContain('etcd has the alarm NOSPACE');
  expect(said).not.toContain('has not passed its checks');
  expect(exitCode).toBe(0);
  await read(named('cp-2'), `${KUBECTL} create configmap accepted`);
});

async function applyObjects(controlPlane: Machine, items: readonly object[]): Promise<void> {
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await read(controlPlane, `printf %s ${quote(list)} | ${KUBECTL} apply --validate=false -f -`);
}

it('names six kinds of objects with the address of a control plane', async () => {
  const controlPlane = named('cp-1');
  await applyObjects(controlPlane, [TARGET_DEFINITION]);
  await read(controlPlane, `${KUBECTL} wait --for=condition=Established crd --all`);
  const before = await auditedFrom(controlPlane);
  expect([...findingsOf(before, 'object-of-one-node'), ...before.report.unknown]).toEqual([]);
  await applyObjects(controlPlane, addressUsers(controlPlane.address));
  const whole = parse(readFileSync(file, 'utf8')) as { spec: { nodes: readonly { name: string }[] } };
  const less = join(directory, 'less.yaml');
  writeFileSync(
    less,
    JSON.stringify({
      ...whole,
      spec: { ...whole.spec, nodes: whole.spec.nodes.filter(({ name }) => name !== controlPlane.name) },
    }),
  );
  const [audit, { stdout, stderr }] = await Promise.all([
    auditedFrom(controlPlane),
    mustKubewright(['plan', '--source', 'go', '-f', less, '-o', 'json']),
  ]);
  const { dependents = [], allow } = JSON.parse(stdout) as PlanJson;
  expect(dependents.map(({ object }) => object).sort()).toEqual(ADDRESS_USERS);
  expect(dependents[0]?.why).toMatch(/network plugin.*env\[KUBERNETES_SERVICE_HOST\]/);
  expect(allow).toContain(`dependents=${controlPlane.name}`);
  const evidence = dependents.map(({ object, why }) => `${object} ${why}`);
  expect(findingsOf(audit, 'object-of-one-node')).toMatchObject([{ node: controlPlane.name, evidence }]);
  expect(stdout + stderr + JSON.stringify(audit)).not.toContain(PASSWORD);
});
