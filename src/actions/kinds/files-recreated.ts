import { KUBELET_PHASE, originOf } from '../../facts/damage/kubeadm-files.ts';
import {
  CLUSTER_CA,
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  PKI_DIR,
} from '../../facts/kubernetes-paths.ts';
import type { Content, Slot } from '../../plan/plan.ts';
import { command, quote } from '../../shell/quote.ts';
import { KEPT_DIR } from '../../shell/remote-paths.ts';
import { inputName, inputWords, inputsOf, type MeansKind } from '../kind.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';

/** Makes files of kubeadm again. It keeps what is there now in a folder on the node. */
export interface FilesRecreatedAction {
  readonly kind: 'files-recreated';
  /** Paths of `KUBEADM_FILES`, in their order. */
  readonly paths: readonly string[];
  /** For those that come from another control plane. */
  readonly copies: readonly { readonly path: string; readonly slot: Slot<'text'> }[];
  /** For kubeadm's phases: the node, the cluster and the kubelet. */
  readonly config: Content;
  /** For the manifest of etcd, whose member must not start a cluster of its own. */
  readonly etcdConfig: Content;
  /** The server of the kubelet. */
  readonly server: string;
}

export const DAMAGED_DIR = `${KEPT_DIR}/damaged`;

/** `kw_set_aside PATH...`: moves files to a folder with the time. A link goes, and its target stays. */
export const SET_ASIDE_SHELL = `kept=${DAMAGED_DIR}-$(date -u +%Y-%m-%dT%H%M%SZ)
kw_set_aside() {
  for old; do
    [ -e "$old" ] || [ -L "$old" ] || continue
    (umask 077; mkdir -p "$kept\${old%/*}"); mv -T "$old" "$kept$old"
  done
}`;

/** The file with which a key must agree: a certificate, or the public keys for service accounts. */
function partnerOf(path: string): { readonly key: string; readonly partner: string } | undefined {
  const base = path.startsWith(PKI_DIR) ? path.replace(/\.\w+$/, '') : undefined;
  return base === undefined
    ? undefined
    : { key: `${base}.key`, partner: `${base}.${base.endsWith('sa') ? 'pub' : 'crt'}` };
}

/** A worker has no key, and a pair that is lost as a whole is checked only against itself. */
const BELONG = `belong() {
  [ -s "$1" ] || return 0
  public=$(openssl pkey -in "$1" -pubout | tr -d '\\n')
  case $3 in *.pub) held=$(tr -d '\\n' < "$2") ;; *) held=$(openssl x509 -noout -pubkey -in "$2" | tr -d '\\n') ;; esac
  case $held in *"\${public:-none}"*) return 0 ;; esac
  printf 'the copy from another control plane does not fit %s. Nothing was replaced\\n' "$3"; exit 1
}`;

function copyShell({ copies }: FilesRecreatedAction): readonly string[] {
  const after = (path: string): string => {
    const copy = copies.find((each) => each.path === path);
    return copy === undefined ? quote(path) : `"$KW_IN/${inputName(copy.slot)}"`;
  };
  const pairs = copies.flatMap(({ path }) => partnerOf(path) ?? []);
  return [
    ...(pairs.length === 0 ? [] : [BELONG]),
    ...new Set(pairs.map(({ key, partner }) => `belong ${after(key)} ${after(partner)} ${quote(partner)}`)),
    ...copies.flatMap(({ path }) => [
      `(umask 077; cat ${after(path)} > "$KW_IN/new")`,
      command('kw_set_aside', path),
      command('kw_put_secret', path, '600', 'root:root'),
    ]),
  ];
}

/** As the kubelet writes it after its first request for a certificate. */
function kubeletConfShell(server: string): string {
  const lines = [
    'apiVersion: v1',
    'clusters:',
    '- cluster:',
    '    certificate-authority-data: @CA',
    `    server: ${server}`,
    '  name: default-cluster',
    'contexts:',
    '- context:',
    '    cluster: default-cluster',
    '    user: default-auth',
    '  name: default-context',
    'current-context: default-context',
    'kind: Config',
    'users:',
    '- name: default-auth',
    '  user:',
    `    client-certificate: ${KUBELET_CLIENT_CERTIFICATE}`,
    `    client-key: ${KUBELET_CLIENT_CERTIFICATE}`,
  ];
  return `ca=$(base64 -w0 < ${CLUSTER_CA})
${command('printf', '%s\\n', ...lines)} | sed "s|@CA$|$ca|" > "$KW_IN/new"
kw_set_aside ${KUBELET_CONF}; mkdir -p "$(dirname ${KUBELET_CONF})"; kw_replace ${KUBELET_CONF} 600 root:root`;
}

const phasesOf = (paths: readonly string[]): ReadonlyMap<string, readonly string[]> =>
  new Map(paths.map(originOf).flatMap((origin) => (origin?.from === 'phase' ? [[origin.phase, origin.paths]] : [])));

/** kubeadm takes a CA without its key for an external one, and then asks a worker for the files of a control plane. */
const WITHOUT_PKI = `unshare --mount sh -c 'mount -t tmpfs none ${PKI_DIR} && exec "$@"' sh`;

function phaseShell(action: FilesRecreatedAction, phase: string, written: readonly string[]): readonly string[] {
  const isOfKubelet = phase === KUBELET_PHASE;
  // That phase writes both files, and the one that is intact must stay as it is.
  const lost = isOfKubelet ? [KUBELET_CONFIG, KUBELET_FLAGS].filter((path) => action.paths.includes(path)) : written;
  const config = phase.startsWith('etcd') ? action.etcdConfig : action.config;
  const kubeadm = isOfKubelet ? `${WITHOUT_PKI} kubeadm` : 'kubeadm';
  const intact = isOfKubelet ? [KUBELET_CONFIG, KUBELET_FLAGS].filter((path) => !lost.includes(path)) : [];
  return [
    `(umask 077; cat ${inputWords(config)} > "$KW_IN/kubeadm.yaml")`,
    ...intact.map((path) => `cp -p ${path} "$KW_IN/intact"`),
    command('kw_set_aside', ...lost),
    `${CLEAN_ENVIRONMENT} ${kubeadm} init phase ${phase} --config "$KW_IN/kubeadm.yaml"`,
    ...intact.map((path) => `cp -p "$KW_IN/intact" ${path}`),
  ];
}

export const filesRecreatedKind: MeansKind<FilesRecreatedAction> = {
  words: ({ paths }) => `recreate ${paths.join(', ')}, and keep old content in ${DAMAGED_DIR}-TIME`,
  effects: { unguarded: 'only cures and restores have the action' },
  details: ({ paths, config }) => {
    const phases = [...phasesOf(paths).keys()].map((phase) => `kubeadm init phase ${phase} --config kubeadm.yaml`);
    const file = { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config };
    return phases.length === 0 ? {} : { command: phases.join('\n'), file };
  },
  script: (action) => {
    const { paths, copies, config, etcdConfig, server } = action;
    const requested = paths.filter((path) => originOf(path)?.from === 'kubelet');
    return {
      shell: [
        SET_ASIDE_SHELL,
        ...copyShell(action),
        command('kw_set_aside', ...requested),
        `mkdir -p "$(dirname ${KUBELET_CLIENT_CERTIFICATE})"`,
        ...(paths.includes(KUBELET_CONF) ? [kubeletConfShell(server)] : []),
        ...[...phasesOf(paths)].flatMap(([phase, written]) => phaseShell(action, phase, written)),
        `sync -f ${CLUSTER_CA} ${KUBELET_CONFIG}`,
      ].join('\n'),
      inputs: [...copies.map(({ slot }) => slot), ...inputsOf(config), ...inputsOf(etcdConfig)],
    };
  },
};
