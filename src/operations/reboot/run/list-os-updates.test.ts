import { expect, it } from 'vitest';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { known } from '../../../plan/fact.ts';
import { asLines } from '../../../util/progress.ts';
import { listOsUpdates } from './list-os-updates.ts';

/** The warnings for Debian nodes with these answers. */
async function warningsFor(answers: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const names = Object.keys(answers);
  const hosts = Object.fromEntries(names.map((name) => [name, known({ platform: { osId: 'debian', osLike: [] } })]));
  const lines: string[] = [];
  const context = {
    fleet: new Map(names.map((name) => [name, { read: () => Promise.resolve(`${answers[name]}#complete\n`) }])),
    purpose: { kind: 'plan' },
    onProgress: asLines((line) => lines.push(line)),
  };
  await listOsUpdates(names, { hosts } as unknown as Snapshot, context as unknown as SettleContext);
  return lines.slice(1);
}

const keptBack = (names: string): string => `The following packages have been kept back:\n  ${names}\n`;

it('warns once about nodes on which apt keeps the same packages back', async () =>
  expect(await warningsFor({ a: keptBack('x y'), b: '', c: keptBack('x'), d: keptBack('x y') })).toEqual([
    'warning: on a, d, apt keeps these back because of a hold or their dependencies: x, y',
    'warning: on c, apt keeps these back because of a hold or their dependencies: x',
  ]));

it('warns about a program that reboots nodes', async () =>
  expect(await warningsFor({ a: '', b: '#rebooter kured\n' })).toEqual([
    'warning: kured may reboot b by itself, while another node is down',
  ]));
