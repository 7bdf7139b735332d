import { CA_FILES, CA_ROTATION_DIR, type TrustState } from '../../../facts/ca-rotation.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { command } from '../../../shell/quote.ts';
import { shellFile } from '../../../shell/shell-file.ts';

export const CA_SHELL = shellFile('operations/keys/actions/ca-rotation.sh', {
  values: { CA_ROTATION_DIR, PKI_DIR, CLUSTER_CA },
});

/** Shell that writes the CAs of `ca.crt`, followed by their issuers, unless the file has just these. */
export const writeChain = (path: string, issuers = ''): string =>
  `{ cat ${CLUSTER_CA}; ${command('printf', '%s', issuers)}; } > "$KW_IN/new"\n` +
  `cmp -s "$KW_IN/new" ${command(path)} || ${command('kw_put', path, '644', 'root:root')}`;

export const trustEach = (state: TrustState): string =>
  `for ca in ${command(...CA_FILES)}; do kw_trust "$ca" ${state}; done`;
