import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import * as z from 'zod';
import { labRequirements } from '../../src/lab/lab-requirements.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { round1 } from './run-timed.ts';
import { ROUNDS } from './lab-work.ts';
import { awaitIdleHost, watchStolen } from './host-load.ts';

const LAB = 'kwchanges';
const SUBNET = '10.88.238.0/24';
const TOOL = 'bin/kubewright';
const WORKER = 'w-2';
const CONTROL_PLANE = 'cp-1';

interface Applied {
  readonly seconds: number;
  readonly stolenPercent: number;
  /** Duration of a step. */
  readonly stepSeconds: (step: string) => number;
}

const finished = z.looseObject({ type: z.literal('step.finished'), step: z.string(), durationMs: z.number() });

/** Reads the events that `apply -o json` prints. */
function stepSecondsIn(events: string): Applied['stepSeconds'] {
  const steps = events
    .split('\n')
    .flatMap((line) => (line.startsWith('{') ? (finished.safeParse(JSON.parse(line)).data ?? []) : []));
  return (step) => round1((steps.find((each) => each.step === step)?.durationMs ?? Number.NaN) / 1000);
}

const clusterFile = z.looseObject({
  spec: z.looseObject({ nodes: z.array(z.looseObject({ name: z.string(), address: z.string() })) }),
});

/**
 * Measures how long it takes to add a worker, to remove a control plane, and to add it again.
 * If no lab can be created, returns the reason.
 */
export async function measureNodes(): Promise<object> {
  const { problems } = await labRequirements();
  if (problems.length > 0) return { notMeasured: `it needs a lab: ${problems.join('; ')}` };
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-nodes-'));
  const file = join(directory, 'cluster.yaml');
  const timed = async (...words: readonly string[]): Promise<Applied> => {
    await awaitIdleHost();
    const [began, stolen] = [performance.now(), watchStolen()];
    const { stdout } = await runProgram(TOOL, [...words, '-f', file, '--yes', '--no-verify', '-o', 'json']);
    return {
      seconds: round1((performance.now() - began) / 1000),
      stolenPercent: stolen(),
      stepSeconds: stepSecondsIn(stdout),
    };
  };
  const apply = (...words: readonly string[]): Promise<Applied> => timed('apply', ...words);
  try {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    await runProgram(TOOL, ['lab', 'up', '--name', LAB, '--subnet', SUBNET, '--control-planes', '3', '--workers', '2']);
    const whole = clusterFile.parse(parse((await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB])).stdout));
    const without = async (...names: readonly string[]): Promise<void> => {
      const nodes = whole.spec.nodes.filter(({ name }) => !names.includes(name));
      await writeFile(file, stringify({ ...whole, spec: { ...whole.spec, nodes } }));
    };
    await without(WORKER);
    await apply();
    const placed = whole.spec.nodes.flatMap(({ name, address }) => (name === WORKER ? [`${name}=${address}`] : []));
    const rounds: object[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const { seconds: addWorkerSeconds, stolenPercent: addWorker } = await timed('node', 'add', ...placed);
      await without(CONTROL_PLANE);
      const {
        seconds: removeControlPlaneSeconds,
        stolenPercent: removeControlPlane,
        stepSeconds,
      } = await apply('--allow', `remove=${CONTROL_PLANE}`);
      await without();
      const { seconds: addControlPlaneSeconds } = await apply();
      await without(WORKER);
      const { seconds: removeWorkerSeconds } = await apply('--allow', `remove=${WORKER}`);
      const drain = {
        drainSeconds: stepSeconds(`${CONTROL_PLANE}/drain`),
        movedPodsSeconds: stepSeconds('cluster/ready'),
      };
      rounds.push({
        addWorkerSeconds,
        removeControlPlaneSeconds,
        ...drain,
        addControlPlaneSeconds,
        removeWorkerSeconds,
        stolenPercent: { addWorker, removeControlPlane },
      });
      console.log(`round ${round + 1}: ${JSON.stringify(rounds.at(-1))}`);
    }
    return { rounds };
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
    await rm(directory, { recursive: true, force: true });
  }
}
