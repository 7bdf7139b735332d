import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { RunEvent } from '../../engine/events.ts';
import type { AttemptEnd, Command } from '../deployment.ts';
import { cutWithin, mishaps, withMishap, type Mishap } from '../mishaps.ts';
import type { SimWorld } from '../sim-world.ts';
import { pointsOf } from './sweep-points.ts';

const SAMPLE = 3;

interface Sweep {
  readonly loaded: LoadedCluster;
  readonly command: Command;
  /** The world before the command. */
  readonly copyOf: () => SimWorld;
  /**
   * Runs the command once more, and returns everything that is wrong afterwards.
   * With `isApplied`, `apply` runs before it.
   */
  readonly goOn: (world: SimWorld, how: { readonly isApplied: boolean }) => Promise<readonly string[]>;
  /** The number of points of each kind, unless the sweep is whole. */
  readonly sample?: number;
  /** Matches the IDs of the steps from which they are chosen. */
  readonly steps?: RegExp;
}

/** A command that ran to its end, and what happens if it is interrupted anywhere. */
export interface SweptCommand {
  readonly world: SimWorld;
  readonly end: AttemptEnd;
  /** One for each kind of mishap. */
  readonly turns: readonly (Mishap & { readonly turn: number })[];
  /** Problems after the mishap right after some records of the journal. */
  readonly afterMishaps: (mishap: Mishap & { readonly turn: number }) => Promise<readonly string[]>;
  /** Problems after power cuts within scripts. */
  readonly afterCuts: () => Promise<readonly string[]>;
}

/** Runs the command, and finds the points at which it can be interrupted. */
export async function sweepCommand({
  loaded,
  command,
  copyOf,
  goOn,
  sample = SAMPLE,
  steps,
}: Sweep): Promise<SweptCommand> {
  const world = copyOf();
  const moments: number[] = [];
  const chosen: number[] = [];
  const isChosen = (step: unknown): boolean => steps?.test(String(step)) !== false;
  world.onMoment = ({ jobs }, number) => {
    moments.push(number);
    if (isChosen(jobs.at(-1)?.request.stepId)) chosen.push(number);
  };
  const end = await command(world, loaded);
  world.onMoment = () => undefined;
  const all = end.records.map((_record: RunEvent, index) => index + 1);
  const records = end.records.flatMap((record, index) =>
    isChosen('step' in record ? record.step : '') ? [index + 1] : [],
  );
  return {
    world,
    end,
    turns: Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })),
    afterMishaps: async ({ turn, ...mishap }) => {
      const problems: string[] = [];
      for (const at of pointsOf(all, records, { sample, turn })) {
        const copy = copyOf();
        await withMishap(copy, loaded, { mishap, at, command });
        problems.push(
          ...(await goOn(copy, { isApplied: turn % 2 === 1 })).map(
            (problem) => `at ${at}, record ${JSON.stringify(end.records[at - 1])}: ${problem}`,
          ),
        );
      }
      return problems;
    },
    afterCuts: async () => {
      const problems: string[] = [];
      for (const at of pointsOf(moments, chosen, { sample, turn: 1 })) {
        const copy = copyOf();
        await cutWithin(copy, loaded, at, command);
        problems.push(...(await goOn(copy, { isApplied: false })).map((problem) => `at ${at}: ${problem}`));
      }
      return problems;
    },
  };
}
