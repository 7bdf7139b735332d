import { CA_FILES, CA_ROTATION_DIR, type TrustState } from '../../../facts/ca-rotation.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { command } from '../../../shell/quote.ts';
import { shellFile } from '../../../shell/shell-file.ts';

export const CA_SHELL = shellFile('operations/keys/actions/ca-rotation.sh', {
  values: { CA_ROTATION_DIR, PKI_DIR, CLUSTER_CA },
});

export const trustEach = (state: TrustState): string =>
  `for ca in ${command(...CA_FILES)}; do kw_trust "$ca" ${state}; done`;
