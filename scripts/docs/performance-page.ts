import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { markdownTable } from './markdown-table.ts';

const RESULTS = join(import.meta.dirname, '..', '..', 'bench', 'results');
const seconds = (value: number): string => `${value.toFixed(1)} s`;

const floorFigures = z.object({
  medianSeconds: z.object({ floor: z.number(), apply: z.number() }),
  ratio: z.number(),
  rounds: z.array(z.object({ floorSeconds: z.number(), applySeconds: z.number(), applyMemoryMb: z.number() })),
});
const deploymentFigures = z.object({
  applySeconds: z.number(),
  verifySeconds: z.number(),
  applyWithoutChangeSeconds: z.number(),
  planSeconds: z.number(),
  traffic: z.array(z.object({ host: z.string(), roundTrips: z.number(), sent: z.string(), received: z.string() })),
});
const nodeFigures = z.object({
  rounds: z.array(
    z.object({
      addWorkerSeconds: z.number(),
      removeControlPlaneSeconds: z.number(),
      drainSeconds: z.number(),
      movedPodsSeconds: z.number(),
      addControlPlaneSeconds: z.number(),
      removeWorkerSeconds: z.number(),
      stolenPercent: z.object({ addWorker: z.number(), removeControlPlane: z.number() }),
    }),
  ),
});
const upgradeFigures = z.object({
  from: z.string(),
  to: z.string(),
  rounds: z.array(z.object({ scriptSeconds: z.number(), applySeconds: z.number() })),
  medianSeconds: z.object({ script: z.number(), apply: z.number() }),
  ratio: z.number(),
});
const sizeFigures = z.object({
  script: z.object({ workers: z.number(), seconds: z.number() }),
  clusters: z.array(
    z.object({
      workers: z.number(),
      megabits: z.number().optional(),
      applySeconds: z.number(),
      processorSeconds: z.number(),
      verifySeconds: z.number(),
      isVerified: z.boolean(),
      sentMB: z.number(),
    }),
  ),
});
const planFigures = z.object({ nodes: z.record(z.string(), z.object({ wallMs: z.number(), cpuMs: z.number() })) });
const sharingFigures = z.object({ sent: z.record(z.string(), z.object({ sentMB: z.number(), filesMB: z.number(), uploads: z.number() })) });
const startFigures = z.object({ medianMs: z.record(z.string(), z.number()) });

/** `docs/performance.md`: the latest measurements of `make bench` and `make soak`. */
export function performancePage(): string {
  return (
    [
      '# Performance',
      'Generated from `bench/results/` by `make generate`: do not edit. Measured on hosts with two processors, which also ran the lab machines. Figures of different days may come from hosts of different speed. The ratios mean more than the seconds.',
      section('floor', 'make bench', floorFigures, floorText),
      section('deployment', 'make soak', deploymentFigures, deploymentText),
      section('lab-sizes', 'make bench', sizeFigures, sizesText),
      section('nodes', 'make bench', nodeFigures, nodesText),
      section('upgrade', 'make bench', upgradeFigures, upgradeText),
      section('sharing', 'make bench', sharingFigures, sharingText),
      section('plan-size', 'make bench', planFigures, planText),
      section('start-up', 'make bench', startFigures, startText),
    ].join('\n\n') + '\n'
  );
}

/** The section for one file of results. If the file does not exist, the section says so. */
function section<T>(name: string, command: string, schema: z.ZodType<T>, textOf: (figures: T) => readonly [title: string, ...paragraphs: string[]]): string {
  const path = join(RESULTS, `${name}.json`);
  if (!existsSync(path))
    return `## ${name.charAt(0).toUpperCase()}${name.slice(1).replaceAll('-', ' ')}\n\nNot measured yet: \`${command}\` writes \`bench/results/${name}.json\`.`;
  const found = z
    .object({ measuredAt: z.string() })
    .and(schema)
    .parse(JSON.parse(readFileSync(path, 'utf8')));
  const [title, ...paragraphs] = textOf(found);
  return [`## ${title}`, `\`${command}\`, ${found.measuredAt.slice(0, 10)}, \`bench/results/${name}.json\`.`, ...paragraphs].join('\n\n');
}

function floorText({ medianSeconds, ratio, rounds }: z.infer<typeof floorFigures>): readonly [string, ...string[]] {
  const rows = rounds.map(({ floorSeconds, applySeconds, applyMemoryMb }, index) => [String(index + 1), seconds(floorSeconds), seconds(applySeconds), `${applyMemoryMb} MB`]);
  return [
    'apply against a plain script',
    '`bench/floor.sh` creates the same cluster of three control planes and a worker from the same files. It is a plain script that needs no checks, because it knows everything beforehand. Both run in turn on new machines, and end with `bench/outside-check.sh`. Only `apply` [shortens the joins of control planes](design/joins-and-endpoint.md#the-kubelet-of-a-joining-control-plane).',
    markdownTable(['round', 'floor', 'apply', "memory of apply's processes"], rows),
    `Medians: ${seconds(medianSeconds.floor)} and ${seconds(medianSeconds.apply)}, ratio **${ratio}**.`,
  ];
}

function deploymentText({ applySeconds, verifySeconds, applyWithoutChangeSeconds, planSeconds, traffic }: z.infer<typeof deploymentFigures>): readonly [string, ...string[]] {
  const rows = [
    ['apply from bare machines', seconds(applySeconds)],
    ['apply without a change', seconds(applyWithoutChangeSeconds)],
    ['plan', seconds(planSeconds)],
    ['verify', seconds(verifySeconds)],
  ];
  return [
    'A cluster of four machines',
    markdownTable(['what', 'takes'], rows),
    markdownTable(
      ['machine', 'round trips', 'sent', 'received'],
      traffic.map(({ host, roundTrips, sent, received }) => [host, String(roundTrips), sent, received]),
    ),
  ];
}

function sizesText({ clusters, script }: z.infer<typeof sizeFigures>): readonly [string, ...string[]] {
  const rows = clusters.map(({ workers, megabits, applySeconds, processorSeconds, verifySeconds, isVerified, sentMB }) => [
    `3+${workers}`,
    megabits === undefined ? 'no limit' : `${megabits} Mbit/s`,
    ...[applySeconds, processorSeconds].map(seconds),
    `${seconds(verifySeconds)}${isVerified ? '' : ', failed'}`,
    `${sentMB} MB`,
  ]);
  return [
    'More nodes, and a slow line',
    'One `apply --no-verify` on bare lab machines, then `verify`. The bytes are counted on the network interface of the workstation. The processor time is that of the whole host during `apply`.',
    markdownTable(['control planes + workers', 'uplink', 'apply', 'processor time', 'verify', 'sent'], rows),
    `All lab machines share the processors of the host. The plain script takes ${seconds(script.seconds)} for 3+${script.workers} nodes.`,
  ];
}

function nodesText({ rounds }: z.infer<typeof nodeFigures>): readonly [string, ...string[]] {
  const rows = rounds.map((each, index) => [
    String(index + 1),
    ...[each.addWorkerSeconds, each.removeWorkerSeconds, each.addControlPlaneSeconds, each.removeControlPlaneSeconds, each.drainSeconds, each.movedPodsSeconds].map(seconds),
    seconds(each.removeControlPlaneSeconds - each.drainSeconds - each.movedPodsSeconds),
    `${each.stolenPercent.addWorker} %, ${each.stolenPercent.removeControlPlane} %`,
  ]);
  return [
    'Nodes that join and leave',
    'The cluster has three control planes. `node add` adds the worker, and `apply` makes the other changes, all with `--no-verify`. Each waits up to 30 seconds for an idle host first. The API servers have `shutdown-send-retry-after=true` and `shutdown-delay-duration=5s`. A removal includes the drain and, at its end, the wait until the moved pods are ready on other nodes.',
    markdownTable(['round', 'add a worker', 'remove it', 'add a control plane', 'remove it', 'of it drain', 'of it wait for moved pods', 'the rest', 'stolen'], rows),
    'All lab machines share the processors of the host, and both changes keep them busy. "Stolen" is the share of processor time that the hypervisor gave to other machines while the worker joined, and while the control plane left. With more than 2 %, the host was not idle.',
  ];
}

function upgradeText({ from, to, rounds, medianSeconds, ratio }: z.infer<typeof upgradeFigures>): readonly [string, ...string[]] {
  const rows = rounds.map(({ scriptSeconds, applySeconds }, index) => [String(index + 1), seconds(scriptSeconds), seconds(applySeconds)]);
  return [
    'Upgrade to another patch release',
    `From ${from} to ${to}, with three control planes and two workers. \`bench/upgrade.sh\` runs the same commands of kubeadm, and checks nothing. In both, etcd keeps running, and the API servers have the two flags for a quick end.`,
    markdownTable(['round', 'script', 'apply'], rows),
    `Medians: ${seconds(medianSeconds.script)} and ${seconds(medianSeconds.apply)}, ratio **${ratio}**.`,
  ];
}

function planText({ nodes }: z.infer<typeof planFigures>): readonly [string, ...string[]] {
  const rows = Object.entries(nodes).map(([count, { wallMs, cpuMs }]) => [count, `${wallMs} ms`, `${cpuMs} ms`]);
  return ['plan of a cluster without a change', 'Simulated machines, observed and planned.', markdownTable(['nodes', 'elapsed time', 'processor time'], rows)];
}

function sharingText({ sent }: z.infer<typeof sharingFigures>): readonly [string, ...string[]] {
  const rows = Object.entries(sent).map(([nodes, { sentMB, filesMB }]) => [nodes, `${sentMB} MB`, `${filesMB} MB`]);
  return [
    'Bytes that leave the workstation',
    'A deployment from bare machines. The nodes are simulated, and the files have their real sizes.',
    markdownTable(['control planes + workers', 'sent', 'of it files'], rows),
  ];
}

function startText({ medianMs }: z.infer<typeof startFigures>): readonly [string, ...string[]] {
  return [
    'Start',
    markdownTable(
      ['program', 'median'],
      Object.entries(medianMs).map(([program, ms]) => [`\`${program}\``, `${ms} ms`]),
    ),
  ];
}
