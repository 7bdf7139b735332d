import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { KUBESPRAY_KUBELET_CONFIG } from '../../../adoptable/plan/wanted-kubelet.ts';
import { fileFromMachine } from '../../../adoptable/run/file-from-host.ts';
import { applyCluster } from '../../../app/run/apply-cluster.ts';
import type { FakeVerbs } from '../../../app/testing/fake-verbs.ts';
import { NO_PACKING } from '../../../artifacts/packed-artifacts.ts';
import { runOnBench, type CliRun } from '../../../cli/testing/cli-bench.ts';
import type { ReportJson } from '../../../contract/report.ts';
import { KUBELET_CONFIG } from '../../../facts/kubernetes-paths.ts';
import { toHostId } from '../../../plan/plan.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { changeShared, checkOn, draft, foreign, layoutOf, publishedSource } from '../testing/adopting.ts';
import { placeEtcd } from '../testing/etcd-elsewhere.ts';
import { encryptLikeKubespray } from '../testing/foreign-world.ts';
import { verbs } from '../../../app/verbs.ts';
import { planCluster } from '../../../app/deploy/plan-cluster.ts';
import { imported } from '../../import/testing/import-bench.ts';

vi.setConfig({ testTimeout: 300_000 });

const folder = mkdtempSync(join(tmpdir(), 'kw-adopt-'));
afterAll(() => rmSync(folder, { recursive: true }));
const NO_JOURNAL = { path: 'memory', append: () => undefined, close: () => undefined };

/** Runs the command line on simulated machines. */
async function adopt(world: SimWorld, ...words: readonly string[]): Promise<CliRun> {
  const operator = new SimOperator(world);
  const { fleet } = operator;
  const real = await verbs.adopt();
  const own: FakeVerbs = {
    openFleet: async () => ({
      openFleet: () => ({ fleet, reach: () => fleet, [Symbol.asyncDispose]: async () => operator.kill() }),
    }),
    adopt: async () => ({
      ...real,
      fileFromHost: (host, access, signal) => fileFromMachine(fleet.get(toHostId('cp-1')), host, access, signal),
      planClusterAdoption: (loaded, context) =>
        real.planClusterAdoption(loaded, { ...context, artifacts: publishedSource }),
    }),
    handOver: verbs.handOver,
    plan: async () => ({
      planCluster: (loaded, context) => planCluster(loaded, { ...context, artifacts: publishedSource }),
    }),
    apply: async () => ({
      applyCluster: (planned, run) => {
        world.steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
        return world.clock.drive(
          applyCluster(planned, { ...run, clock: world.clock, openJournal: () => NO_JOURNAL, packing: NO_PACKING }),
        );
      },
    }),
  };
  return runOnBench(['adopt', ...words], {
    verbs: { clusterFile: verbs.clusterFile, editedFile: verbs.editedFile, import: verbs.import, ...own },
  });
}

/** The last lines of both streams, and the exit code. */
const ended = ({ exitCode, stdout, stderr }: CliRun): string =>
  `${stdout.slice(-1500)}${stderr.slice(-1500)}exit ${exitCode}`;

async function nameFor(world: SimWorld): Promise<string | undefined> {
  const machine = new SimOperator(world).fleet.get(toHostId('cp-1'));
  const text = fileFromMachine(machine, { user: 'root', address: '10.0.0.11' }, {}, new AbortController().signal);
  return /name: (.*)/.exec(await world.clock.drive(text))?.[1];
}

it.each([
  ['cluster.local', /^cluster-[\da-f]{6}$/, 2],
  ['kubernetes', /^cluster-[\da-f]{6}$/, 2],
  ['shop.example', /^shop-example$/, 1],
])('--host keeps only a name that somebody has chosen: %s', async (name, form, different) => {
  const worlds = [foreign('kubeadm'), foreign('kubeadm')];
  Object.assign(worlds[1]!.cluster!, { uid: 'another' });
  for (const world of worlds) changeShared(world, 'clusterName: cluster.local', `clusterName: ${name}`);
  const names = await Promise.all(worlds.map(nameFor));
  expect(names[0]).toMatch(form);
  expect(new Set(names).size).toBe(different);
});

it('adopts a cluster with encrypted Secrets through one host, and goes back', async () => {
  const [world, file] = [foreign('kubespray'), join(folder, 'new.yaml')];
  encryptLikeKubespray(world);
  const name = await nameFor(world);
  Object.assign(world, { name });
  const before = layoutOf(world);
  const words = ['-f', file, '--host', 'root@10.0.0.11', '--yes', '--no-verify'];
  expect(ended(await adopt(world, ...words))).toMatch(/adopt --undo -f \S+ rolls back[^]*exit 0$/);
  expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`name: ${name}[^]*encrypted-secrets`));
  expect(Object.values(world.cluster?.secrets ?? {}).filter((key) => !key.startsWith('key '))).toEqual([]);
  expect(ended(await adopt(world, '-f', file, '--check'))).toMatch(/next: kubewright adopt --finish/);
  expect(ended(await adopt(world, '-f', file, '--undo', '--yes'))).toMatch(/exit 0$/);
  expect([layoutOf(world), world.violations]).toEqual([before, []]);
});

it.each([[[]], [['--allow', 'adopt-untried']]])("adopts kubeadm's three control planes with %j", async (allow) => {
  const file = join(folder, `kubeadm-${allow.length}.yaml`);
  writeFileSync(file, draft.text);
  expect(ended(await adopt(foreign('kubeadm'), '-f', file, '--yes', '--no-verify', ...allow))).toMatch(/exit 0$/);
});

it("needs a consent for Kubespray's etcd in static pods, and writes no file without it", async () => {
  const [world, file] = [foreign('kubeadm'), join(folder, 'refused.yaml')];
  for (const machine of world.machines.values()) machine.write(KUBESPRAY_KUBELET_CONFIG, machine.text(KUBELET_CONFIG));
  expect(ended(await adopt(world, '-f', file, '--host', 'root@10.0.0.11', '--yes'))).toMatch(
    /despite them, add --allow adopt-untried[^]*exit 5$/,
  );
  expect(existsSync(file)).toBe(false);
  const reason = 'Kubespray runs several etcd members in static pods';
  const { findings } = (await checkOn(world)).report;
  expect(findings.find(({ code }) => code === 'adopt-untried')?.evidence).toEqual([reason]);
});

it('checks a cluster with etcd on other machines, moves it only with consent, finishes and hands over', async () => {
  const [world, file] = [foreign('kubespray'), join(folder, 'imported.yaml')];
  placeEtcd(world, { members: ['10.0.0.31'], keyOn: 'cp-1' });
  writeFileSync(file, draft.text);
  const checked = await adopt(world, '-f', file, '--check', '-o', 'json');
  expect([checked.exitCode, (JSON.parse(checked.stdout) as ReportJson).findings.map(({ code }) => code)]).toEqual([
    0,
    expect.arrayContaining(['move-etcd']),
  ]);
  const shown = await adopt(world, '-f', file, '--dry-run');
  expect([shown.exitCode, shown.stdout.includes('add an etcd member on cp-1 as a learner')]).toEqual([0, true]);
  const words = ['-f', file, '--yes', '--no-verify', '--allow'];
  expect(ended(await adopt(world, ...words, 'adopt-untried'))).toMatch(
    /despite them, add --allow move-etcd[^]*exit 5$/,
  );
  expect(readFileSync(file, 'utf8')).toBe(draft.text);
  const said = ended(await adopt(world, ...words, 'move-etcd'));
  expect(said).toMatch(/when your workloads are healthy\n[^]*stop etcd on the machine of etcd1[^]*exit 0$/);
  expect(ended(await adopt(world, '-f', file, '--hand-over'))).toMatch(/adopt --finish first[^]*exit 5$/);
  expect(ended(await adopt(world, '-f', file, '--finish', '--yes'))).toMatch(/--hand-over[^]*exit 0$/);
  for (const flag of ['--yes', '--write-only'])
    expect(ended(await adopt(world, '-f', file, '--hand-over', '--no-verify', flag))).toMatch(
      /stays yours: the network[^]*exit 0$/,
    );
  world.cluster!.plugin = { startsPodsEarly: true };
  expect(ended(await adopt(world, '-f', file, '--hand-over', '--yes'))).toMatch(
    /"policy_setup_timeout_seconds": 30,.*\n.*lameduck 15s[^]*exit 0$/,
  );
});

it('says how to get a file, and asks after the findings and a summary', async () => {
  const [world, file] = [foreign('kubespray'), join(folder, 'guided.yaml')];
  expect(ended(await adopt(world, '-f', file))).toMatch(/kubewright import[^]*--host[^]*exit 3$/);
  writeFileSync(file, draft.text);
  const { stdout } = await adopt(world, '-f', file);
  expect(stdout).toMatch(/adopt-converts[^]*\n {2}restarts [^]*--dry-run/);
  expect(stdout.split('\n').length).toBeLessThan(120);
});

const WITHOUT_VALUES = {
  'hosts.ini': '[kube_control_plane]\ncp-[1:3]\n[etcd]\ncp-[1:3]\n[kube_node]\nw-1',
  'group_vars/all.yml': [
    'kube_pods_subnet kube_proxy_remove metrics_server_enabled remove_anonymous_access ipv6_stack metallb_enabled',
    'kube_apiserver_admission_event_rate_limits kubelet_systemd_hardening',
  ]
    .flatMap((names) => names.split(' ').map((name) => `${name}: "{{ a | b }}"\n`))
    .join('')
    .concat('kube_apiserver_enable_admission_plugins: [EventRateLimit]'),
};

it('fills in the TODOs of an imported file from the cluster', async () => {
  const [world, file] = [foreign('kubespray'), join(folder, 'open.yaml')];
  const text = (await imported(WITHOUT_VALUES)).text.replace(/name: import-.*/, 'name: demo');
  writeFileSync(file, text);
  const checked = await adopt(world, '-f', file, '--check');
  expect(ended(checked)).toMatch(/exit 0$/);
  expect(checked.stdout).toMatch(/address of w-1: "10.0.0.21"[^]*version: "1.36.3"/);
  expect(readFileSync(file, 'utf8')).toBe(text);
  expect(ended(await adopt(world, '-f', file, '--yes', '--no-verify'))).toMatch(/exit 0$/);
  const written = readFileSync(file, 'utf8');
  expect(written).not.toContain('TODO');
  expect(written).toMatch(/version: 1.36.3[^]*name: w-1\n +address: 10.0.0.21\n[^]*host: w-1/);
  expect(ended(await adopt(world, '-f', file, '--finish', '--yes'))).toMatch(/exit 0$/);
});

it.each([
  ['host: w-1', 'host:', /^(?![^]*version has no)[^]*host has no value[^]*exit 3$/],
  [/\n +ssh:\n +host: w-1/, '', /address has no value[^]*exit 3$/],
  ['name: w-1', 'name: w-2', /no IPv4 address for a node w-2[^]*exit 5$/],
])('does not guess what the cluster cannot know: %s', async (from, to, words) => {
  const file = join(folder, 'unknown.yaml');
  writeFileSync(file, (await imported(WITHOUT_VALUES)).text.replace(from, to));
  expect(ended(await adopt(foreign('kubespray'), '-f', file, '--check'))).toMatch(words);
});

it('rejects standard input as the file that it must write', async () => {
  expect(ended(await adopt(foreign('kubeadm'), '-f', '-', '--host', 'root@10.0.0.11', '--yes'))).toMatch(
    /standard input[^]*exit 2$/,
  );
});
