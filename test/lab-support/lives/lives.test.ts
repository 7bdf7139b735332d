import { describe, expect, it } from 'vitest';
import { commandNames } from '../../../scripts/docs/command-names.ts';
import { commandGroups } from '../../../src/cli/command-list.ts';
import { courseOf } from './course.ts';
import { Draw } from './draw.ts';
import { LIVES, NODES_AND_VERSIONS } from './lives.ts';
import { longestPause } from './lookups.ts';

const SEEDS = Array.from({ length: 50 }, (_, seed) => String(seed));

it('has an operation for every command that changes a cluster', () => {
  const commands = Object.values(commandGroups).flatMap((group) => Object.entries(group));
  const places = commands.flatMap(([name, route]) => commandNames(name, route));
  // Each of them asks first. `artifacts prune` changes only the workstation.
  const asking = places.flatMap((place) => /^(?!artifacts )(.*) --yes$/.exec(place)?.[1] ?? []);
  const covered = LIVES.flatMap(({ stages }) => stages.flat().map(({ command }) => command));
  expect(asking).toContain('node add');
  expect(asking.filter((command) => !covered.includes(command))).toEqual([]);
});

it.each(['upgrade to', 'replace a control plane'])('the life nodes interrupts "%s" with every seed', (name) => {
  const kinds = SEEDS.map((seed) => {
    const visits = courseOf(NODES_AND_VERSIONS, new Draw(seed)).filter(({ operation }) =>
      operation.name.startsWith(name),
    );
    return visits.flatMap(({ interruption }) => interruption?.kind ?? [])[0];
  });
  expect(new Set(kinds)).toEqual(new Set(['kill', 'power cut', 'partition']));
});

describe.each(LIVES)('the life $name', (life) => {
  const courses = SEEDS.map((seed) => courseOf(life, new Draw(seed)));
  const operations = life.stages.flat();

  it('has each of its operations once, with every seed', () => {
    const names = operations.map(({ name }) => name).toSorted();
    expect(new Set(names).size).toBe(names.length);
    for (const course of courses) expect(course.map(({ operation }) => operation.name).toSorted()).toEqual(names);
  });

  it('makes the same choices with the same seed, and others with another', () => {
    expect(courseOf(life, new Draw('0'))).toEqual(courses[0]);
    const different = (text: (turn: (typeof courses)[number][number]) => string): number =>
      new Set(courses.map((course) => course.map(text).join())).size;
    expect(different(({ operation }) => operation.name)).toBeGreaterThan(2);
    expect(different(({ operation, interruption }) => `${operation.name} ${interruption?.kind}`)).toBeGreaterThan(40);
  });

  it('interrupts a third of its runs, in all three ways', () => {
    const runs = operations.filter(({ isInterruptible }) => isInterruptible !== false).length;
    for (const course of courses) {
      const kinds = course.flatMap(({ interruption }) => interruption?.kind ?? []);
      expect([kinds.length, new Set(kinds).size]).toEqual([Math.ceil(runs / 3), 3]);
    }
  });
});

it('counts the pauses of lookups since the start, and excuses only one for a reboot', () => {
  const times = [0, 90_000, 91_000, 131_000, 137_000, 138_000];
  expect([longestPause(times, 90_500, false), longestPause(times, 90_500, true)]).toEqual([40, 6]);
});
