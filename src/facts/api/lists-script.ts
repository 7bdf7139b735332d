import { API_ACCESS } from '../../shell/api-requests.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { LIST_FUNCTION, listShell, type ApiLists } from './api-lists.ts';

/** Prints these lists on a control plane, for `ListReader`. It ends at the first one that fails. */
export function listsScript(lists: ApiLists): string {
  const requests = Object.entries(lists).map(([name, list]) => `${listShell(name, list)} || exit 1`);
  return [OWN_DIRECTORY, API_ACCESS, LIST_FUNCTION, ...requests].join('\n');
}
