import { TAKE_ADMIN } from '../../shell/api-requests.ts';
import { ADMIN_KUBECONFIG } from '../../shell/kubectl.ts';
import { AUTHORITY_FILE } from '../../shell/ledger-shell.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { OWN_DIRECTORY } from '../section-script.ts';

/** A login for `Host.api`. `take` is shell that provides what `connect.sh` needs, or ends the script. */
export const loginWith = (take: string): string => [OWN_DIRECTORY, take, shellFile('facts/api/connect.sh')].join('\n');

/** The reason why a node that is no control plane refuses a call. */
export const NO_ADMIN = `there is no ${ADMIN_KUBECONFIG}`;

/** As an administrator, to the API server on the same node. */
export const ADMIN_LOGIN_SCRIPT = loginWith(`${TAKE_ADMIN}
[ -s "$d/admin" ] || { echo '${NO_ADMIN}' >&2; exit 1; }
authority=${AUTHORITY_FILE}`);
