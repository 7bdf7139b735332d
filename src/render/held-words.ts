import type { PlanJson } from '../contract/plan.ts';
import { nameRanges } from '../util/name-ranges.ts';

/** One line for nodes that wait with the same work, on hold or not. */
export function heldLines({ held = [], waiting = [] }: Pick<PlanJson, 'held' | 'waiting'>): readonly string[] {
  const groups = new Map<string, readonly string[]>();
  const add = (node: string, words: string): void => void groups.set(words, [...(groups.get(words) ?? []), node]);
  for (const { node, waiting: titles, unknown } of held) {
    const parts = [
      ...(titles.length === 0 ? [] : [`Waiting: ${titleWords(node, titles)}`]),
      ...(unknown === undefined ? [] : [`Not checked: ${unknown}`]),
    ];
    if (parts.length === 0 && !waiting.some((each) => each.node === node)) parts.push('No change waits');
    add(node, [' on hold', ...parts].join('. '));
  }
  for (const { node, why, waiting: titles } of waiting) add(node, `, waiting for ${why}: ${titleWords(node, titles)}`);
  return [...groups].map(([words, nodes]) => `${nameRanges(nodes)}${words}`);
}

const titleWords = (node: string, titles: readonly string[]): string =>
  titles
    .map((title) =>
      title
        .split(' ')
        .map((word) => (word === node ? 'the node' : word))
        .join(' '),
    )
    .join('; ');

/** Limits a statement about the whole cluster. */
export function exceptHeld(words: string, { held, waiting }: Pick<PlanJson, 'held' | 'waiting'>): string {
  const namesOf = (all: readonly { readonly node: string }[]): string =>
    nameRanges([...new Set(all.map(({ node }) => node))]);
  const exceptions = [
    ...(held === undefined ? [] : [`${namesOf(held)} on hold`]),
    ...(waiting === undefined ? [] : [`the work that waits on ${namesOf(waiting)}`]),
  ];
  return exceptions.length === 0 ? words : `${words}, except for ${exceptions.join(', and ')}`;
}
