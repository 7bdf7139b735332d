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
}

export const dataFolderKind: MeansKind<DataFolderAction> = {
  words: ({ path }) => `record the data folder ${path} in the ledger`,
  details: () => ({}),
  probes: () => [],
  script: ({ path }) => ({
    shell: [
      'kw_ground; kw_whole_lines',
      command('kw_mkdir', path.slice(0, path.lastIndexOf('/'))),
      command('kw_json', path),
      `kw_has "{\\"path\\":\\"$json\\"," || { kw_tree_line ${quote(path)} >> ${LEDGER}; sync -d ${LEDGER}; }`,
    ].join('\n'),
    inputs: [],
  }),
};
