import { newCaFile, type TrustState } from '../../../facts/ca-rotation.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { command, quote } from '../../../shell/quote.ts';
import { limit } from '../../../shell/time-limit.ts';
import type { MeansKind } from '../../../actions/kind.ts';

/** A server on a node. */
export interface ProvenServer {
  /** `https://ADDRESS:PORT`. */
  readonly url: string;
  /** Kubelets may serve with a certificate that they signed themselves. No client checks it. */
  readonly isSelfSigned?: true;
}

/**
 * Every server works with clients that know only the next state. It is a means, and runs before the next round starts.
 */
export interface CasProvenAction {
  readonly kind: 'cas-proven';
  /** The state that all nodes have. */
  readonly state: Exclude<TrustState, 'old'>;
  readonly apiServers: readonly ProvenServer[];
  readonly kubelets: readonly (ProvenServer & { readonly node: string })[];
}

const PROVEN_SECONDS = 120;
const ASK_SECONDS = 10;

/** A client certificate of the new CA. It has no permissions, so servers that accept it answer 403, and others 401. */
const testCertificate = (ca: string): string =>
  `
(umask 077; openssl ecparam -name prime256v1 -genkey -noout -out "$KW_IN/test.key")
printf '%s\\n' basicConstraints=critical,CA:false extendedKeyUsage=clientAuth \
authorityKeyIdentifier=keyid > "$KW_IN/extensions"
openssl pkey -in "$KW_IN/test.key" -pubout -out "$KW_IN/test.pub"
openssl x509 -new -force_pubkey "$KW_IN/test.pub" -subj /CN=kubewright-ca-test -CA ${ca}.crt -CAkey ${ca}.key \
-set_serial "0x$(openssl rand -hex 16)" -days 1 -sha256 -extfile "$KW_IN/extensions" -out "$KW_IN/test.crt"`.trim();

const CLIENT = `${PKI_DIR}/apiserver-kubelet-client`;

/** `code CERTIFICATE URL WORDS...`: the status of the answer, or 000 if there is none. */
const CODE =
  "code() { client=$1; url=$2; shift 2; curl -s -o /dev/null -w '%{http_code}' --noproxy '*' " +
  `--max-time ${limit(ASK_SECONDS)} --cert "$client.crt" --key "$client.key" "$@" "$url" || :; }`;

function proofOf(name: string, test: string): string {
  return `proven() { ${test}; }\nkw_until ${PROVEN_SECONDS} ${quote(name)} proven`;
}

const trustWords = ({ isSelfSigned }: ProvenServer, authority: string): string =>
  isSelfSigned === true ? '--insecure' : command('--cacert', authority);

function scriptOf({ state, apiServers, kubelets }: CasProvenAction): readonly string[] {
  // In the last state, the files of the rotation may be gone.
  const ca = state === 'new' ? `${PKI_DIR}/ca` : newCaFile('ca');
  // After the first round, the servers cannot show certificates of the new CA yet.
  const authority = state === 'both' ? CLUSTER_CA : `${ca}.crt`;
  const servers = [...apiServers, ...kubelets];
  return [
    CODE,
    testCertificate(ca),
    ...servers.map((server) =>
      proofOf(
        `${server.url} to accept a certificate of the new CA`,
        `case $(code "$KW_IN/test" ${quote(`${server.url}/metrics`)} ${trustWords(server, authority)}) in 403) ;; ` +
          '*) return 1 ;; esac',
      ),
    ),
    // As kubectl logs and exec do.
    ...apiServers.flatMap((server) =>
      kubelets.map(({ node }) =>
        proofOf(
          `${server.url} to reach the kubelet of ${node}`,
          `[ "$(code ${CLIENT} ${quote(`${server.url}/api/v1/nodes/${node}/proxy/healthz`)} ` +
            `${trustWords(server, authority)})" = 200 ]`,
        ),
      ),
    ),
  ];
}

export const casProvenKind: MeansKind<CasProvenAction> = {
  words: ({ state }) =>
    state === 'both'
      ? 'check that every node accepts certificates of the new CA'
      : 'check that every node shows a certificate of the new CA',
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: ({ apiServers, kubelets }) => ({
    mostSeconds: (apiServers.length + 1) * (kubelets.length + 1) * PROVEN_SECONDS,
  }),
  script: (action) => ({ shell: scriptOf(action).join('\n') }),
};
