import type { ApiCall, ApiReply } from '../../../shell/api-call.ts';
import type { ApiLists, Listed } from '../api-lists.ts';

export type ObjectsOf<Lists extends ApiLists> = Readonly<Partial<Record<keyof Lists, readonly object[]>>>;

export const replyWith = (body: object | undefined): ApiReply =>
  body === undefined ? { status: 404, text: '404 page not found\n' } : { status: 200, text: JSON.stringify(body) };

/** An API server that has these objects at the paths of the lists. Lists without any are empty. */
export function listReplies<Lists extends ApiLists>(lists: Lists, objects: ObjectsOf<Lists>) {
  return (call: ApiCall): ApiReply => {
    const name = Object.keys(lists).find((each) => call.path.startsWith(`${lists[each]?.path}?`));
    return replyWith(name === undefined ? undefined : { items: objects[name] ?? [] });
  };
}

/** What `readLists` returns for these objects. */
export function listedOf<Lists extends ApiLists>(lists: Lists, objects: ObjectsOf<Lists>): Listed<Lists> {
  const entries = Object.entries(lists).map(([name, { keep }]) => {
    const items = JSON.parse(JSON.stringify(objects[name] ?? [])) as readonly never[];
    return [name, items.flatMap((item) => keep(item))];
  });
  return Object.fromEntries(entries) as Listed<Lists>;
}
