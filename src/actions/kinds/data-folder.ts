import { command, quote } from '../../shell/quote.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import type { MeansKind } from '../kind.ts';

/**
 * Records in the ledger what a data folder contains before its program first starts.
 * If it was absent or empty, `reset` empties it.
 */
export interface DataFolderAction {
  readonly kind: 'data-folder';
  readonly path: string;
  /** For a folder in use: patterns for the names of the program's entries. With any other, nothing is recorded. */
  readonly only?: readonly string[];
}

const otherEntries = (path: string, names: readonly string[]): string =>
  command('find', `${path}/`, '-mindepth', '1', '-maxdepth', '1', ...names.flatMap((name) => ['!', '-name', name]));

export const dataFolderKind: MeansKind<DataFolderAction> = {
  words: ({ path }) => `record the data folder ${path} in the ledger`,
  effects: 'none',
  details: () => ({}),
  script: ({ path, only }) => ({
    shell: [
      ...(only === undefined ? [] : [`[ -z "$(${otherEntries(path, only)})" ] || exit 0`]),
      'kw_ground; kw_whole_lines',
      command('kw_mkdir', path.slice(0, path.lastIndexOf('/'))),
      command('kw_json', path),
      `kw_has "{\\"path\\":\\"$json\\"," || { kw_tree_line ${quote(path)} >> ${LEDGER}; sync -d ${LEDGER}; }`,
    ].join('\n'),
  }),
};
