import type { MeansKind } from '../../../actions/kind.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { awaitPodFiles, POD_FILES_SECONDS } from './pod-files-shell.ts';
import { named, entriesFrom } from '../../../actions/writes/write-parts.ts';
import { patch } from '../../../actions/writes/script-writes.ts';
import { API_SERVER_CAS, CA_PUBLICATION } from '../../../actions/writes/other-senders.ts';
import type { ScriptWrite } from '../../../actions/effects.ts';
import { coreRef } from '../../../facts/writes/api-write.ts';

/**
 * The objects of the cluster from which nodes, pods and other API servers read the CAs contain those
 * of this control plane.
 */
export interface PublishedCasAction {
  readonly kind: 'published-cas';
  /**
   * Only the new CAs are left. API servers add CAs to `extension-apiserver-authentication`, but never remove one
   * (kubernetes 82429).
   */
  readonly isLast: boolean;
  /** The file that pods get, if it is not `ca.crt`. */
  readonly chain?: string;
}

/** The controller manager may stand still for this long. */
const PUBLISHED_SECONDS = 180;

/** Changes entries of a ConfigMap to the contents of files. Other entries stay. */
const entriesWrite = (configMap: string, files: Readonly<Record<string, string>>): ScriptWrite =>
  patch(named(coreRef('ConfigMap', configMap)), 'merge', entriesFrom(configMap, files));

/** Joining nodes read it. The controller manager signs it again for each bootstrap token. */
const CLUSTER_INFO = ['kube-public', 'cluster-info'] as const;

const READ_CLUSTER_INFO = kubectl(
  'get',
  '-n',
  CLUSTER_INFO[0],
  'configmap',
  CLUSTER_INFO[1],
  '--ignore-not-found',
  '-o',
  'go-template={{.data.kubeconfig}}',
);

const NEW_CLUSTER_INFO = entriesWrite(CLUSTER_INFO.join('/'), { kubeconfig: '"$KW_IN/kubeconfig"' });
const ONLY_NEW_CAS = entriesWrite(API_SERVER_CAS, {
  'client-ca-file': CLUSTER_CA,
  'requestheader-client-ca-file': `${PKI_DIR}/front-proxy-ca.crt`,
});

const PUBLISH = `
${READ_CLUSTER_INFO} > "$KW_IN/published"
if [ -s "$KW_IN/published" ]; then
  sed "s|certificate-authority-data: .*|certificate-authority-data: \
$(base64 -w0 < ${CLUSTER_CA})|" "$KW_IN/published" > "$KW_IN/kubeconfig"
  ${NEW_CLUSTER_INFO.command} > /dev/null
fi`.trim();

/**
 * The controller manager that leads writes the CA into every namespace.
 * It does that when it starts, so the last one to restart decides.
 */
const everywhere = (file: string): string =>
  `
{ printf '{{$wanted := \`'; cat ${quote(file)}; printf '\`}}{{range .items}}{{if ne \
(index .data "ca.crt") $wanted}}{{.metadata.namespace}} {{end}}{{end}}'; } > "$KW_IN/template"
is_everywhere() { left=\
$(${kubectl('get', 'configmaps', '-A', '--field-selector', 'metadata.name=kube-root-ca.crt', '-o', 'go-template-file')}\
="$KW_IN/template") || return 1
  set -- $left; [ "$#" = 0 ] || { kw_progress "-$#" "$# to go"; return 1; }
}
kw_until ${PUBLISHED_SECONDS} 'the ConfigMaps kube-root-ca.crt to have the CAs' is_everywhere \
|| { printf 'namespaces: %s\\n' "\${left:-unknown}"; exit 1; }`.trim();

export const publishedCasKind: MeansKind<PublishedCasAction> = {
  words: ({ isLast }) => `publish ${isLast ? 'only the new CAs' : 'the old and the new CA'} in the cluster`,
  effects: { writes: ({ isLast }) => [NEW_CLUSTER_INFO, CA_PUBLICATION, ...(isLast ? [ONLY_NEW_CAS] : [])] },
  details: () => ({ command: 'kubectl patch -n kube-public configmap cluster-info' }),
  lasts: () => ({ followsProgress: true }),
  script: ({ isLast, chain = CLUSTER_CA }) => ({
    shell: [PUBLISH, everywhere(chain), ...(isLast ? [`${ONLY_NEW_CAS.command} > /dev/null`] : [])].join('\n'),
  }),
};

/**
 * The pods of this node have the new CA in their files.
 * Programs that read the file for each connection then need no restart.
 */
export interface PodCasAction {
  readonly kind: 'pod-cas';
  readonly node: string;
  /** A file of the node with what pods get, if that is not `ca.crt`. */
  readonly chain?: string;
}

export const podCasKind: MeansKind<PodCasAction> = {
  words: ({ node }) => `wait until the pods on ${node} have the new CA`,
  effects: { onlyWaits: true },
  details: () => ({}),
  lasts: () => ({ mostSeconds: POD_FILES_SECONDS }),
  script: ({ node, chain = CLUSTER_CA }) => ({
    shell: awaitPodFiles(node, {
      what: 'the new CA',
      oldFiles: `for file in "$kw_kubelet_data"/pods/*/volumes/kubernetes.io~projected/kube-api-access-*/ca.crt; do
    [ ! -e "$file" ] || cmp -s "$file" ${quote(chain)} || printf '%s\\n' "$file"
  done`,
    }),
  }),
};
