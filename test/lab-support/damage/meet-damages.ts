import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustKubewright } from '../kubewright.ts';
import { linesOf } from '../on-machine.ts';
import { untilServing } from '../saved-cluster.ts';
import type { Damage } from './list-damages.ts';
import { leaveKeepsakes, tryDamage, type Tried, type Ward } from './try-damage.ts';

export interface Sample {
  /** In the order in which they are tried. */
  readonly damages: readonly Damage[];
  /** Damages that break nothing do not count. */
  readonly count: number;
  /** Gets the results, and the output of each case. A run continues after the results that are there. */
  readonly folder: string;
}

/** Tries damages on a lab that has been saved with a healthy cluster. Returns those that count. */
export async function meetDamages(ward: Ward, { damages, count, folder }: Sample): Promise<readonly Tried[]> {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, 'results.jsonl');
  const tried = linesOf(existsSync(file) ? readFileSync(file, 'utf8') : '').map((line) => JSON.parse(line) as Tried);
  const counted = (): readonly Tried[] => tried.filter(({ result }) => result !== 'harmless');
  for (const damage of damages.filter(({ name }) => tried.every((each) => each.damage !== name))) {
    if (counted().length >= count) break;
    // A restore has removed them.
    await leaveKeepsakes(ward);
    const log = join(folder, `${tried.length}.log`);
    const last = await tryDamage(damage, ward, (output) => writeFileSync(log, `${damage.name}\n${output}`));
    tried.push(last);
    appendFileSync(file, `${JSON.stringify(last)}\n`);
    console.log(`${last.result}: ${damage.name}: ${[last.cause, ...last.commands, ...last.faults].join('; ')}`);
    if (counted().length < count && (last.result === 'failed' || last.result === 'person')) await restore(ward);
  }
  return counted();
}

export async function restore(ward: Pick<Ward, 'machines'>): Promise<void> {
  const [first] = ward.machines;
  const beganMs = Date.now();
  await mustKubewright(['lab', 'restore', '--name', first!.lab]);
  await untilServing(first!, beganMs);
}
