import type { MeansKind } from '../../../actions/kind.ts';
import { CLUSTER_CA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { entriesPatch, MANY } from '../../../facts/writes/api-write.ts';
import { quote } from '../../../shell/quote.ts';
import { awaitPodFiles, POD_FILES_SECONDS } from './pod-files-shell.ts';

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

/** Shell that changes entries of a ConfigMap to the contents of files. Other entries stay. */
function patch(namespace: string, name: string, files: string): string {
  const where = ['-n', namespace, 'configmap', name];
  return (
    `${kubectl('create', ...where, '--dry-run=client', '-o', 'json')} ${files} > "$KW_IN/patch"\n` +
    `${kubectl('patch', ...where, '--type=merge', '--patch-file')} "$KW_IN/patch" > /dev/null`
  );
}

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

const PUBLISH = `
${READ_CLUSTER_INFO} > "$KW_IN/published"
if [ -s "$KW_IN/published" ]; then
  sed "s|certificate-authority-data: .*|certificate-authority-data: \
$(base64 -w0 < ${CLUSTER_CA})|" "$KW_IN/published" > "$KW_IN/kubeconfig"
  ${patch(...CLUSTER_INFO, '--from-file=kubeconfig="$KW_IN/kubeconfig"')}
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
  effects: {
    writes: () => [
      entriesPatch(CLUSTER_INFO.join('/')),
      entriesPatch('kube-system/extension-apiserver-authentication'),
      // The controller manager writes these.
      { ...entriesPatch(MANY), among: { fields: 'metadata.name=kube-root-ca.crt' }, isRough: true },
    ],
  },
  details: () => ({ command: 'kubectl patch -n kube-public configmap cluster-info' }),
  lasts: () => ({ followsProgress: true }),
  script: ({ isLast, chain = CLUSTER_CA }) => ({
    shell: [
      PUBLISH,
      everywhere(chain),
      ...(isLast
        ? [
            patch(
              'kube-system',
              'extension-apiserver-authentication',
              `--from-file=client-ca-file=${CLUSTER_CA} ` +
                `--from-file=requestheader-client-ca-file=${PKI_DIR}/front-proxy-ca.crt`,
            ),
          ]
        : []),
    ].join('\n'),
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
