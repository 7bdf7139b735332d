import { sha256 } from '../../../../util/sha256.ts';
import { sshHostOf } from './draft-ssh.ts';
import { withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const PATH = ['metadata', 'name'];
const [LONGEST_STEM, DIGEST_DIGITS] = [30, 6];

/** `folder`: the absolute path of the inventory's folder. */
export function draftName(draft: Draft, first: Machine, folder: string, given: string | undefined): void {
  if (given !== undefined) return draft.set(PATH, { value: given }, 'needed');
  const named = first.isChanged('cluster_name') ? first.take('cluster_name') : undefined;
  const name = named && withText(named, (text) => text.toLowerCase().replaceAll(/[._]/g, '-'));
  draft.set(PATH, name ?? nameAfterFolder(first, folder), 'needed');
  draft.comments.push({ path: PATH, text: 'You may choose another name, but it cannot change later.' });
}

/**
 * Clusters with one name share their journal and their secrets on the workstation.
 * Most inventories keep the default cluster_name, and many have the same folder name, such as `mycluster`.
 */
function nameAfterFolder(first: Machine, folder: string): Found {
  const stem = (folder.split('/').at(-1) ?? '').toLowerCase().slice(0, LONGEST_STEM);
  const digest = sha256(JSON.stringify([folder, sshHostOf(first).value, first.peek('ip')]));
  return { value: [...(stem.match(/[a-z\d]+/g) ?? []), digest.slice(0, DIGEST_DIGITS)].join('-') };
}
