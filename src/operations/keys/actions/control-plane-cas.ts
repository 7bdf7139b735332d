import { restartOf } from '../../../actions/disruption.ts';
import { inputName, type MeansKind } from '../../../actions/kind.ts';
import { restartComponentsShell, type RestartedComponent } from '../../../actions/kinds/restart-components-shell.ts';
import type { CertificateTerms } from '../../../actions/kinds/issue-shell.ts';
import { RESTART_KUBE_VIP } from '../../../actions/kinds/kube-vip.ts';
import { writeCertificates } from '../../../actions/kinds/renewal-shell.ts';
import {
  CA_FILES,
  CA_ROTATION_DIR,
  CA_ROTATION_MARKS,
  CLUSTER_CAS,
  newCaFile,
  SIGNING_CA,
  type TrustState,
} from '../../../facts/ca-rotation.ts';
import { RENEWAL_MARK } from '../../../facts/expiring-certificates.ts';
import {
  ADMIN_CONF,
  CLUSTER_CA,
  KUBERNETES_DIR,
  manifestPath,
  PKI_DIR,
  SUPER_ADMIN_CONF,
  SA_ROTATION_DIR,
} from '../../../facts/kubernetes-paths.ts';
import type { Slot } from '../../../plan/plan.ts';
import { keyLike } from '../../../shell/key-shell.ts';
import { command, quote } from '../../../shell/quote.ts';
import { CA_SHELL, trustEach, writeChain } from './ca-rotation-shell.ts';
import { RESTART_SECONDS, STATIC_POD_SHELL } from '../../../shell/component-shell.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';

/** The components of a control plane run with the CAs of this state. */
export interface ControlPlaneCasAction {
  readonly kind: 'control-plane-cas';
  readonly node: string;
  readonly terms: CertificateTerms;
  readonly state: Exclude<TrustState, 'old'>;
  /** In the order in which they restart, each when the one before it is ready. */
  readonly components: readonly RestartedComponent[];
  /** The new CAs with their keys, by file. The first round brings them. */
  readonly given: readonly { readonly file: string; readonly slot: Slot<'text'> }[];
  /** Set if pods get `CA_CHAIN`: the issuers of the CAs of this state. */
  readonly issuers?: string;
}

const CONTROLLER_MANAGER = 'kube-controller-manager';
const KUBECONFIGS = [
  ADMIN_CONF,
  SUPER_ADMIN_CONF,
  `${KUBERNETES_DIR}/controller-manager.conf`,
  `${KUBERNETES_DIR}/scheduler.conf`,
];

/**
 * The controller manager ends at once if the file with which it signs has two certificates.
 * So it signs with a copy until only one CA is left.
 */
function signingShell(state: ControlPlaneCasAction['state'], issuers: string | undefined): readonly string[] {
  const manifest = manifestPath(CONTROLLER_MANAGER);
  const ofPods = issuers === undefined ? '' : `; s|--root-ca-file=[^\\"', ]*|--root-ca-file=${CA_CHAIN}|`;
  return [
    ...(state === 'new'
      ? []
      : [
          `kw_first ${CA_ROTATION_DIR}/${state === 'both' ? 'old' : 'new'}/ca.crt > ${SIGNING_CA}.part; ` +
            `sync -d ${SIGNING_CA}.part; mv -f ${SIGNING_CA}.part ${SIGNING_CA}`,
        ]),
    `signing=--cluster-signing-cert-file=${state === 'new' ? CLUSTER_CA : SIGNING_CA}`,
    `sed "s|--cluster-signing-cert-file=[^\\"' ]*|$signing|${ofPods}" ${manifest} > "$KW_IN/new"`,
    `cmp -s "$KW_IN/new" ${manifest} || kw_rewrite ${manifest}`,
  ];
}

/** kubeadm signs with the first CA of a file, so its key must be there before. */
const issue = (terms: CertificateTerms): readonly string[] => [
  `for ca in ${command(...CA_FILES)}; do ` +
    `(umask 077; cat "${CA_ROTATION_DIR}/new/$ca.key" > "$KW_IN/new"); kw_rewrite "${PKI_DIR}/$ca.key"; done`,
  writeCertificates(terms),
];

const SIGNS =
  'signs() { for p in $(kw_pids "$1"); do ' +
  'tr "\\0" "\\n" < "/proc/$p/cmdline" | grep -qxF -e "$signing" || return 1; done; }';

const WORDS: Readonly<Record<ControlPlaneCasAction['state'], (node: string) => string>> = {
  both: (node) => `add the new CAs to the components of ${node}`,
  issued: (node) => `issue the certificates of ${node} with the new CAs`,
  new: (node) => `remove the old CAs from the components of ${node}`,
};

export const controlPlaneCasKind: MeansKind<ControlPlaneCasAction> = {
  words: ({ node, state }) => WORDS[state](node),
  effects: { disrupts: ({ components }) => restartOf(...components.map(({ name }) => name)) },
  details: ({ components, state }) => ({
    ...(state === 'issued' && { command: 'kubeadm certs renew all' }),
    restarts: components.map(({ name }) => name).join(', '),
  }),
  lasts: ({ components }) => ({ mostSeconds: components.length * RESTART_SECONDS }),
  script: ({ state, terms, components, given, issuers }) => ({
    shell: [
      CA_SHELL,
      STATIC_POD_SHELL,
      SIGNS,
      ...given.map(({ file, slot }) => `kw_new_ca ${quote(file)} "$KW_IN/${inputName(slot)}"`),
      `touch ${CA_ROTATION_MARKS.controlPlane}`,
      trustEach(state),
      ...(issuers === undefined ? [] : [writeChain(CA_CHAIN, issuers)]),
      ...signingShell(state, issuers),
      ...(state === 'issued' ? issue(terms) : []),
      `kw_embed ${command(...KUBECONFIGS)}`,
      RESTART_KUBE_VIP,
      ...restartComponentsShell(components, {
        what: 'to be ready with the CAs',
        checks: { [CONTROLLER_MANAGER]: `signs ${CONTROLLER_MANAGER}` },
      }),
      `rm -f ${RENEWAL_MARK} ${CA_ROTATION_MARKS.controlPlane}`,
    ].join('\n'),
    inputs: given.map(({ slot }) => slot),
  }),
};

/** This control plane has new CAs, which nobody trusts yet. If an earlier run made them, they stay. */
export interface NewCasAction {
  readonly kind: 'new-cas';
  /** The user's intermediate with its issuers, in the place of a self-signed CA for the cluster. */
  readonly given?: { readonly certificate: Slot<'text'>; readonly key: Slot<'text'> };
}

/** As kubeadm makes its own. */
const VALID_DAYS = 3650;
const EXTENSIONS = [
  'basicConstraints=critical,CA:TRUE',
  'keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign',
  'subjectKeyIdentifier=hash',
];

/**
 * Each new CA has a name of its own. With the same name, some programs find only one of two CAs.
 * Its key is of the same type as the old one, which the cluster file or a person chose.
 */
const MAKE = `
new=${CA_ROTATION_DIR}/new; now=$(date -u +%Y%m%d%H%M%S)
printf '%s\\n' '[req]' distinguished_name=dn x509_extensions=ca \
'[dn]' '[ca]' ${EXTENSIONS.join(' ')} > "$KW_IN/openssl.cnf"
make() {
  [ ! -e "$new/$1.crt" ] || return 0
  umask 077; mkdir -p "$(dirname "$new/$1")"
  ${keyLike(`"${PKI_DIR}/$1.key"`, '"$new/$1.key"')}
  openssl req -new -x509 -sha256 -days ${VALID_DAYS} -config "$KW_IN/openssl.cnf" \
-subj "/CN=$2-$now" -key "$new/$1.key" -out "$new/$1.part"
  sync -d "$new/$1.key" "$new/$1.part"; mv -f "$new/$1.part" "$new/$1.crt"
}`.trim();

export const newCasKind: MeansKind<NewCasAction> = {
  words: ({ given }) =>
    given === undefined
      ? 'make new CAs for the cluster, for etcd and for the front proxy'
      : 'store the intermediate for the cluster, and make new CAs for etcd and for the front proxy',
  effects: { overwrites: ({ given }) => (given ? [{ path: newCaFile('ca.crt'), content: [given.certificate] }] : []) },
  details: () => ({}),
  script: ({ given }) => ({
    shell: [
      ...(given === undefined ? [] : storeShell(given)),
      MAKE,
      ...Object.entries(CLUSTER_CAS).map(([file, name]) => `make ${file} ${name}`),
    ].join('\n'),
    inputs: Object.values(given ?? {}),
  }),
};

/** The certificate comes last, because it tells later runs that they do not need the key. */
const storeShell = ({ certificate, key }: NonNullable<NewCasAction['given']>): readonly string[] => [
  CA_SHELL,
  `kw_new_ca ca.key "$KW_IN/${inputName(key)}"; sync -f ${CA_ROTATION_DIR}`,
  `kw_new_ca ca.crt "$KW_IN/${inputName(certificate)}"`,
];

/** The node has no files of the rotation of the CAs any more. */
export interface CaRotationEndedAction {
  readonly kind: 'ca-rotation-ended';
  readonly node: string;
}

/** The control plane has no files of the rotation of the service account key any more. */
export interface SaKeyRotationEndedAction {
  readonly kind: 'sa-key-rotation-ended';
  readonly node: string;
}

function endedKind(directory: string, what: string): MeansKind<{ readonly node: string }> {
  return {
    words: ({ node }) => `remove ${what} from ${node}`,
    effects: 'none',
    details: () => ({}),
    probes: () => [],
    script: () => ({ shell: `rm -rf ${directory}` }),
  };
}

export const caRotationEndedKind: MeansKind<CaRotationEndedAction> = endedKind(CA_ROTATION_DIR, 'the old CAs');
export const saKeyRotationEndedKind: MeansKind<SaKeyRotationEndedAction> = endedKind(
  SA_ROTATION_DIR,
  'the files of the rotation',
);
