// Starts bare machines, runs `apply --check` against them or locks them, and prints the figures as JSON.
// `ssh-scale.ts` starts it in new namespaces. Arguments: the task, the root filesystem, and the numbers of machines.
import { writeFileSync } from 'node:fs';
import pLimit from 'p-limit';
import { stringify } from 'yaml';
import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import type { ReportJson } from '../../src/contract/report.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { IDENTITY_FILE, WORK, prepareNamespaces, startMachine, type BareMachine } from './bare-machines.ts';
import { ROUNDS } from './lab-work.ts';
import { watchLocks } from './watch-locks.ts';
import { measureLoad } from './workstation-load.ts';

const CONTROL_PLANES = 3;
const STARTS_AT_ONCE = 4;
const CLUSTER_FILE = `${WORK}/cluster.yaml`;

const [task, rootfs = '', ...words] = process.argv.slice(2);
const sizes = words.map(Number);
await prepareNamespaces();
process.env['XDG_RUNTIME_DIR'] = WORK;
const bastion = await startMachine('bastion', 0, rootfs);
const names = Array.from({ length: Math.max(...sizes) }, (_, index) =>
  index < CONTROL_PLANES ? `cp-${index + 1}` : `w-${index + 1 - CONTROL_PLANES}`,
);
const all = await pLimit(STARTS_AT_ONCE).map(names, (name, index) => startMachine(name, index + 1, rootfs));
const runs: object[] = [];
if (task === 'locks') {
  writeFileSync(CLUSTER_FILE, stringify(clusterOf(all, false)));
  runs.push(await watchLocks(all, CLUSTER_FILE, Number(process.env['KUBEWRIGHT_BENCH_SECONDS'] ?? 600)));
}
for (let round = 0; task === 'check' && round < ROUNDS; round += 1)
  for (const way of ['direct', 'bastion'] as const)
    for (const size of sizes) {
      runs.push({ machines: size, way, ...(await check(all.slice(0, size), way === 'bastion')) });
      console.error(JSON.stringify(runs.at(-1)));
    }
// The machines would keep this process alive.
process.stdout.write(JSON.stringify(runs), () => process.exit(0));

async function check(machines: readonly BareMachine[], hasBastion: boolean): Promise<object> {
  writeFileSync(CLUSTER_FILE, stringify(clusterOf(machines, hasBastion)));
  // The first start after an edit makes the bundle.
  await runProgram('bin/kubewright', ['--help']);
  const logins = (): number => machines.flatMap(({ log }) => log().match(/^Accepted publickey/gm) ?? []).length;
  const before = logins();
  const { load, stdout, stderr } = await measureLoad([
    'bin/kubewright',
    'apply',
    '--check',
    '-f',
    CLUSTER_FILE,
    '-o',
    'json',
  ]);
  const gaps = gapsOf(JSON.parse(stdout) as Partial<ReportJson>, machines.length);
  if (!stderr.includes(`the network between ${machines.length} machines`)) gaps.push('the network was not tested');
  if (bastion.log().includes('MaxStartups')) gaps.push('the bastion dropped logins');
  if (gaps.length > 0) throw new Error(`${stderr}\nthe run does not count: ${gaps.slice(0, 5).join('\n')}`);
  return { ...load, logins: logins() - before };
}

/** A run that skips work would look cheap. Every machine that was judged has a finding, because none runs systemd. */
function gapsOf({ findings = [], unknown = [] }: Partial<ReportJson>, size: number): string[] {
  const judged = findings.filter(({ code }) => code === 'systemd-missing').length;
  const failed = [
    ...findings.filter(({ code }) => ['machine-not-reached', 'port-unreachable', 'sharing-prevented'].includes(code)),
    ...unknown.filter(({ what }) => what.includes('ports')),
  ];
  return [
    ...(judged === size ? [] : [`${judged} machines were judged`]),
    ...failed.map((each) => JSON.stringify(each)),
  ];
}

function clusterOf(machines: readonly BareMachine[], hasBastion: boolean): object {
  return {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'scale' },
    spec: {
      kubernetes: { version: defaultVersion },
      ssh: { user: 'root', identityFile: IDENTITY_FILE, ...(hasBastion && { jump: `root@${bastion.address}` }) },
      nodes: machines.map(({ name, address }, index) => ({
        name,
        address,
        role: index < CONTROL_PLANES ? 'control-plane' : 'worker',
      })),
    },
  };
}
