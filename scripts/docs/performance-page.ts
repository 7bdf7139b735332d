import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { medianRatio, middle } from '../bench/median.ts';
import { markdownTable } from './markdown-table.ts';
import { measured, originOf } from './measured.ts';
import { sshLocksSection, sshScaleSection } from './ssh-scale-section.ts';

const RESULTS = join(import.meta.dirname, '..', '..', 'bench', 'results');

interface Row {
  readonly what: string;
  readonly median: string;
  /** How many measurements the median is of. */
  readonly runs: number;
}

/** The rows of one file of results, and how they were measured. */
interface Measurement {
  readonly rows: readonly Row[];
  readonly method: string;
}

const floorFigures = z.object({
  rounds: z.array(
    z.object({
      floorSeconds: z.number(),
      applySeconds: z.number(),
      applyMemoryMb: z.number(),
      applyWithoutChangeSeconds: z.number(),
    }),
  ),
});
const raceCost = z.object({ checkSeconds: z.number(), cpuSeconds: z.number() });
const peerFigures = z.object({ version: z.string(), rounds: z.array(z.object({ own: raceCost, peer: raceCost })) });
const nodeFigures = z.object({
  rounds: z.array(
    z.object({
      addWorkerSeconds: z.number(),
      removeWorkerSeconds: z.number(),
      addControlPlaneSeconds: z.number(),
      removeControlPlaneSeconds: z.number(),
    }),
  ),
});
const operationFigures = z.object({
  operations: z.record(z.string(), z.object({ seconds: z.number(), waitingPercent: z.number() })),
});
const upgradeFigures = z.object({
  from: z.string(),
  to: z.string(),
  rounds: z.array(z.object({ scriptSeconds: z.number(), applySeconds: z.number() })),
});
const sizeFigures = z.object({
  clusters: z.array(
    z.object({
      workers: z.number(),
      megabits: z.number().optional(),
      applySeconds: z.number(),
      isVerified: z.boolean(),
    }),
  ),
});
const cpuTime = z.object({ cpuMs: z.number() });
const drainFigures = z.object({
  runs: z.number(),
  pods: z.record(z.string(), z.object({ plan: cpuTime })),
  ratio: z.object({ plan: z.number(), drains: z.number() }),
});
const planCost = z.object({ cpuMs: z.number(), memoryMb: z.number() });
const planFigures = z.object({
  runs: z.number(),
  nodes: z.record(z.string(), planCost),
});
const sharingFigures = z.object({ sent: z.record(z.string(), z.object({ sentMB: z.number() })) });
const addonPlan = z.object({ wallMs: z.number(), roundTrips: z.number() });
const addonFigures = z.object({ addons: z.number(), runs: z.number(), unchanged: addonPlan, changed: addonPlan });
const auditFigures = z.object({
  machines: z.number(),
  seconds: z.array(z.number()),
  preflightSeconds: z.array(z.number()).optional(),
});
const lookCost = z.object({ seconds: z.array(z.number()), processes: z.array(z.number()) });
const lookFigures = z.object({
  commands: z.record(z.string(), z.object({ own: lookCost })),
});
const demoFigures = z.object({ coldSeconds: z.number(), warmSeconds: z.number() });
const startFigures = z.object({ runs: z.number(), medianMs: z.object({ 'kubewright --help': z.number() }) });

/** `docs/performance.md`: one table with the latest measurements. */
export function performancePage(): string {
  const found = [
    ...read('floor', floorFigures, floor),
    ...read('peer', peerFigures, peer),
    ...read('nodes', nodeFigures, nodes),
    ...read('operations', operationFigures, operations),
    ...read('upgrade', upgradeFigures, upgrade),
    ...read('lab-sizes', sizeFigures, labSizes),
    ...read('looks', lookFigures, looks),
    ...read('audit', auditFigures, audit),
    ...read('demo', demoFigures, demo),
    ...read('sharing', sharingFigures, sharing),
    ...read('plan-size', planFigures, planSize),
    ...read('drains', drainFigures, drains),
    ...read('addons', addonFigures, addons),
    ...read('start-up', startFigures, startUp),
  ];
  const table = markdownTable(
    ['what', 'result', 'runs', 'method'],
    found.flatMap(({ name, rows }) => rows.map(({ what, median, runs }) => [what, median, String(runs), name])),
  );
  return `${[
    '# Performance',
    'Generated from `bench/results/` by `make generate`: do not edit.',
    'A ratio against a script or another tool is the median of the ratios of the rounds. ' +
      'A result of several runs is their median. A result of one run says nothing about the spread.',
    table,
    '## Method',
    '`make bench` measures on a host with 2 cores, which also runs all lab machines. ' +
      'Clusters have the default settings. Binaries and images are in the cache. Changes run with `--no-verify`: ' +
      'add the time of `verify` for a plain `apply`. Hosts differ in speed, so compare only rows of the same method. ' +
      'For `looks` and `plan-size`, `KUBEWRIGHT_BENCH_AGAINST` names another checkout to measure in turn.',
    found.map(({ name, origin, method }) => `- **${name}**, ${origin}. ${method}`).join('\n'),
    ...sshScaleSection(join(RESULTS, 'ssh-scale.json')),
    ...sshLocksSection(join(RESULTS, 'ssh-locks.json')),
  ].join('\n\n')}\n`;
}

const HEADLINE_START = 'On a host with 2 cores,';

/** The README, with the latest measurements in its paragraph of figures. */
export function withHeadlineFigures(readme: string): string {
  const old = readme.split('\n').find((line) => line.startsWith(HEADLINE_START));
  if (old === undefined) throw new Error(`README.md has no paragraph that starts with "${HEADLINE_START}"`);
  const stored = (name: string): unknown => JSON.parse(readFileSync(join(RESULTS, `${name}.json`), 'utf8'));
  const raced = peerFigures.parse(stored('peer')).rounds;
  const upgraded = upgradeFigures.parse(stored('upgrade')).rounds;
  const seconds = (values: readonly number[]): string => `${middle(values).toFixed(0)} s`;
  const basis = ({ length }: readonly unknown[]): string => (length === 1 ? 'one run' : `median of ${length} runs`);
  const sentences = [
    `${HEADLINE_START} \`apply --no-verify\` builds a cluster of four lab machines in`,
    `${seconds(raced.map(({ own }) => own.checkSeconds))}, including a check from outside.`,
    `k0sctl needs ${seconds(raced.map((round) => round.peer.checkSeconds))} there (${basis(raced)} each).`,
    `In a separate measurement, a patch upgrade of five machines takes ${seconds(column(upgraded, 'applySeconds'))} (${basis(upgraded)}).`,
    '[Performance](docs/performance.md) has the methods, and the differences between the two clusters.',
  ];
  return readme.replace(old, sentences.join(' '));
}

/** Empty if nobody has measured it yet. */
function read<T>(
  name: string,
  schema: z.ZodType<T>,
  describe: (figures: T) => Measurement,
): readonly (Measurement & { readonly name: string; readonly origin: string })[] {
  const path = join(RESULTS, `${name}.json`);
  if (!existsSync(path)) return [];
  const figures = measured.and(schema).parse(JSON.parse(readFileSync(path, 'utf8')));
  return [{ name, origin: originOf(figures), ...describe(figures) }];
}

function row(what: string, values: readonly number[], unit = 's'): Row {
  const median = middle(values);
  return { what, median: `${median.toFixed(median < 10 ? 1 : 0)} ${unit}`, runs: values.length };
}

function ratioRow<Key extends string>(
  what: string,
  rounds: readonly Readonly<Record<NoInfer<Key> | 'applySeconds', number>>[],
  script: Key,
): Row {
  const ratio = medianRatio<Key | 'applySeconds'>(rounds, 'applySeconds', script);
  const each = rounds.map((round) => (round.applySeconds / round[script]).toFixed(2));
  return { what, median: `${ratio.toFixed(2)} times (rounds: ${each.join(', ')})`, runs: rounds.length };
}

function column<Key extends string>(rounds: readonly Readonly<Record<Key, number>>[], key: Key): readonly number[] {
  return rounds.map((round) => round[key]);
}

function floor({ rounds }: z.infer<typeof floorFigures>): Measurement {
  return {
    rows: [
      row('create a cluster of 4 nodes, and check it from outside', column(rounds, 'applySeconds')),
      row('create and check it with a plain script', column(rounds, 'floorSeconds')),
      ratioRow('time of that creation against the script', rounds, 'floorSeconds'),
      row('memory of `apply` on the workstation', column(rounds, 'applyMemoryMb'), 'MB'),
      row('`apply` without a change', column(rounds, 'applyWithoutChangeSeconds')),
    ],
    method:
      'Three control planes and a worker, from bare machines. ' +
      '`bench/floor.sh` runs kubeadm with the same files, and checks nothing. ' +
      'Both run in turn, and their times include `bench/outside-check.sh`. The second `apply` runs on the new cluster.',
  };
}

function peer({ version, rounds }: z.infer<typeof peerFigures>): Measurement {
  const compared = (what: string, key: keyof z.infer<typeof raceCost>): readonly Row[] => {
    const pairs = rounds.map((round) => ({ applySeconds: round.own[key], peerSeconds: round.peer[key] }));
    return [
      row(`${what} of a new cluster with kubewright`, column(pairs, 'applySeconds')),
      row(`${what} of a new cluster with k0sctl ${version}`, column(pairs, 'peerSeconds')),
      ratioRow(`kubewright's ${what} against that`, pairs, 'peerSeconds'),
    ];
  };
  return {
    rows: [...compared('time', 'checkSeconds'), ...compared('processor time', 'cpuSeconds')],
    method:
      'Three control planes and a worker, from bare machines until the same check from outside passes. Both tools run ' +
      'in turn, with the same programs, images and flannel. The processor time is that of the whole host. ' +
      '`KUBEWRIGHT_BENCH_PEER` names a folder with `k0sctl` and with `k0s-VERSION`, built without embedded programs. ' +
      "In kubewright's favour: k0sctl uploads those programs uncompressed, which is more than a published k0s. " +
      "In k0sctl's favour: its cluster has no API proxy, so the worker depends on one control plane. It has no " +
      'encryption at rest, no audit log, no NetworkPolicies, for which flannel would hold new pods, and one metrics-server. Its control plane runs without pods.',
  };
}

function nodes({ rounds }: z.infer<typeof nodeFigures>): Measurement {
  return {
    rows: [
      row('add a worker', column(rounds, 'addWorkerSeconds')),
      row('remove a worker', column(rounds, 'removeWorkerSeconds')),
      row('add a control plane', column(rounds, 'addControlPlaneSeconds')),
      row('remove a control plane', column(rounds, 'removeControlPlaneSeconds')),
    ],
    method:
      'A cluster with three control planes. A removal includes the drain, and the wait until the moved pods are ready.',
  };
}

function operations(figures: z.infer<typeof operationFigures>): Measurement {
  return {
    rows: Object.entries(figures.operations).map(([what, { seconds, waitingPercent }]) => {
      const time = row(what, [seconds]);
      return { ...time, median: `${time.median}, ${waitingPercent}% of it waiting` };
    }),
    method:
      'Three control planes and a worker, with the executable. Waiting is the time in which the host is no busier ' +
      'than with an idle cluster. API servers read a new encryption key once a minute, and a rotation has three ' +
      'rounds. Programs get five minutes to read their new tokens.',
  };
}

function upgrade({ from, to, rounds }: z.infer<typeof upgradeFigures>): Measurement {
  return {
    rows: [
      row(`upgrade 5 nodes from ${from} to ${to}`, column(rounds, 'applySeconds')),
      row('upgrade them with a plain script', column(rounds, 'scriptSeconds')),
      ratioRow('time of that upgrade against the script', rounds, 'scriptSeconds'),
    ],
    method:
      'Three control planes and two workers. `bench/upgrade.sh` runs the same commands of kubeadm, and checks nothing.',
  };
}

/** A time counts only if the cluster passed `verify` afterwards. The method names the others. */
function labSizes({ clusters }: z.infer<typeof sizeFigures>): Measurement {
  const failed = clusters.filter(({ isVerified }) => !isVerified).map(({ workers }) => workers + 3);
  const overload =
    failed.length === 0
      ? ''
      : ` Clusters of ${failed.join(' and ')} nodes failed \`verify\` on this host, and have no row.`;
  return {
    // The method `floor` has the figure for one worker.
    rows: clusters
      .filter(({ isVerified, workers }) => isVerified && workers > 1)
      .map(({ workers, megabits, applySeconds }) =>
        row(`create a cluster of ${workers + 3} nodes${megabits === undefined ? '' : ` over ${megabits} Mbit/s`}`, [
          applySeconds,
        ]),
      ),
    method: `Only \`apply\`, with three control planes, from bare machines.${overload}`,
  };
}

function audit({ machines, seconds, preflightSeconds }: z.infer<typeof auditFigures>): Measurement {
  const rows = [row(`\`audit\` of ${machines} control planes`, seconds)];
  if (preflightSeconds !== undefined) rows.push(row(`preflight of ${machines} bare machines`, preflightSeconds));
  return { rows, method: 'The audit reads a healthy cluster through one of its nodes, without a cluster file.' };
}

function looks({ commands }: z.infer<typeof lookFigures>): Measurement {
  return {
    rows: Object.entries(commands).flatMap(([name, { own }]) => [
      row(`\`${name}\` of 4 nodes`, own.seconds),
      { ...row(`processes that \`${name}\` starts on them`, own.processes), median: middle(own.processes).toFixed(0) },
    ]),
    method:
      'Three control planes and a worker, with an unchanged file. strace counts the processes of all logins in ' +
      'separate runs, including subshells and sshd.',
  };
}

function demo({ coldSeconds, warmSeconds }: z.infer<typeof demoFigures>): Measurement {
  return {
    rows: [row('`make demo` with empty caches', [coldSeconds]), row('`make demo` with full caches', [warmSeconds])],
    method: 'Both include the lab and `verify`. With empty caches, it builds Kubernetes from Go modules.',
  };
}

function sharing({ sent }: z.infer<typeof sharingFigures>): Measurement {
  return {
    rows: Object.entries(sent).map(([size, { sentMB }]) =>
      row(`sent by the workstation for ${size} nodes`, [sentMB], 'MB'),
    ),
    method: 'A new cluster of control planes + workers. The nodes are simulated, and the files have their real sizes.',
  };
}

function addons({ addons: count, runs, unchanged, changed }: z.infer<typeof addonFigures>): Measurement {
  return {
    rows: Object.entries({ unchanged, changed }).map(([state, { wallMs }]) => ({
      ...row(`what ${count} ${state} charts add to \`plan\``, [wallMs / 1000]),
      runs,
    })),
    method:
      'Small charts, and a real API server on loopback, so the time has no SSH in it. ' +
      `Round trips: ${unchanged.roundTrips} without a change, and ${changed.roundTrips} with changes.`,
  };
}

function planSize({ runs, nodes: sizes }: z.infer<typeof planFigures>): Measurement {
  return {
    rows: Object.entries(sizes).flatMap(([count, { cpuMs, memoryMb }]) => [
      { ...row(`processor time of \`plan\` for ${count} nodes`, [cpuMs / 1000]), runs },
      { what: `memory of \`plan\` for ${count} nodes`, median: `${memoryMb} MB`, runs },
    ]),
    method:
      'A cluster without a change. A new process plans from the recorded answers of simulated nodes, without SSH. ' +
      'The time starts after it has read the cluster file. The memory is its peak.',
  };
}

function drains({ runs, pods, ratio }: z.infer<typeof drainFigures>): Measurement {
  return {
    rows: Object.entries(pods).map(([count, { plan }]) => ({
      ...row(`processor time to plan a minor upgrade with ${count} pods`, [plan.cpuMs], 'ms'),
      runs,
    })),
    method:
      'Simulated workers with 50 pods each, with budgets, anti-affinity and local volumes. Ten times the pods take ' +
      `${ratio.plan} times as long, and ${ratio.drains} times for only the judgement of the drains. The limit is 20.`,
  };
}

function startUp({ runs, medianMs }: z.infer<typeof startFigures>): Measurement {
  return {
    rows: [{ ...row('`kubewright --help`', [medianMs['kubewright --help']], 'ms'), runs }],
    method: 'The built program, from its start to its end.',
  };
}
