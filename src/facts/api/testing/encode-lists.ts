import { gzipSync } from 'node:zlib';
import { LIST_START, type ApiLists } from '../api-lists.ts';

export const encodePage = (page: unknown): string =>
  `${gzipSync(JSON.stringify(page), { level: 1 }).toString('base64')}\n#page\n`;

/** The answer of `listsScript` for these objects. Lists without any are empty. */
export function encodeLists<Lists extends ApiLists>(
  lists: Lists,
  objects: Readonly<Partial<Record<keyof Lists, readonly object[]>>>,
): string {
  return Object.keys(lists)
    .map((name) => `${LIST_START}${name}\n${encodePage({ items: objects[name] ?? [] })}`)
    .join('');
}
