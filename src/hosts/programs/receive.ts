import { DIGEST_FUNCTION } from './prelude.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** Stays free on the host. The data of etcd is usually on the same disk. */
const RESERVE_BYTES = 64 * 1024 * 1024;

/** The value of `$sync` for a blob. */
export const syncWord = (isTemporary = false): string => (isTemporary ? '-' : 'sync');

export const RECEIVE_FUNCTIONS = shellFile('hosts/programs/receive.sh', {
  values: { RESERVE_BYTES },
  shell: { DIGEST_FUNCTION, UNPACK_FUNCTIONS: shellFile('hosts/programs/unpack.sh') },
});
