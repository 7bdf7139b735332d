import { MANIFESTS_DIR, manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { Content } from '../../../plan/plan.ts';
import { etcdctl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { inputWords } from '../../../actions/kind.ts';
import { CLEAN_ENVIRONMENT } from '../../../actions/kinds/kubeadm-shell.ts';

export const ETCD_MANIFEST = manifestPath('etcd');
/** The kubelet ignores names that start with a dot. */
export const ETCD_DRAFT = `${MANIFESTS_DIR}/.etcd.yaml.kubewright-new`;

/**
 * Functions about the member on this node:
 * - `answers`: it has a quorum and is up to date, because it serves a linearizable read.
 * - `own_id`: prints its ID in decimal.
 * - `has_ended`: no etcd runs, and the kubelet starts none again.
 * - `keep_draft`: moves `$KW_IN/new` next to the manifests, and onto the disk.
 * - `last_words`: prints the last messages of its pod.
 */
export const ETCD_POD_SHELL = `answers() { ${etcdctl('get', 'kubewright')} > /dev/null 2>&1; }
own_id() { ${etcdctl('endpoint', 'status', '-w', 'json')} 2> /dev/null \
| sed -n 's/.*"member_id":\\([0-9]*\\).*/\\1/p'; }
has_ended() { ! kw_pids etcd | grep -q . \
&& [ -z "$(crictl pods -q --state Ready --namespace '^kube-system$' --label component=etcd 2> /dev/null)" ]; }
keep_draft() { (umask 077; cat "$KW_IN/new" > ${ETCD_DRAFT})
  kw_label ${ETCD_DRAFT}; sync ${ETCD_DRAFT}; rm -f "$KW_IN/new"; }
last_words() { for c in $(crictl ps -a -q -l --name '^etcd$'); do \
crictl logs --tail 3 "$c" 2>&1 | cut -c 1-400; done; }`;

/** Shell that writes kubeadm's manifest with this image to `$KW_IN/new`. It fails if the node lacks the image. */
export function etcdManifestShell(config: Content, image: string): string {
  return `(umask 077; cat ${inputWords(config)} > "$KW_IN/kubeadm.yaml"; mkdir -p "$KW_IN/dry")
${CLEAN_ENVIRONMENT} KUBEADM_INIT_DRYRUN_DIR="$KW_IN/dry" kubeadm init phase etcd local \
--dry-run --config "$KW_IN/kubeadm.yaml" > /dev/null
KW_IMAGE=${quote(image)} awk '$1 == "image:" { print substr($0, 1, index($0, "image:") + 6) ENVIRON["KW_IMAGE"]; \
next } { print }' "$(find "$KW_IN/dry" -name etcd.yaml)" > "$KW_IN/new"
crictl inspecti -q ${quote(image)} > /dev/null`;
}
