import { fileKey } from '../../../facts/keys.ts';
import { PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import type { Slot, TextRef } from '../../../plan/plan.ts';
import { command, quote } from '../../../shell/quote.ts';
import { inputWords, type Kind } from '../../../actions/kind.ts';
import { withFile } from '../../../actions/predict.ts';
import { CLEAN_ENVIRONMENT } from '../../../actions/kinds/kubeadm-shell.ts';
import {
  ETCD_CLIENT_PAIR,
  ETCD_PAIRS,
  ETCD_CERTIFICATE_FILES,
} from '../../../adoptable/facts/etcd-certificate-files.ts';

/**
 * kubeadm's certificates for etcd, from the CA that the running members trust.
 * Old and new members then accept each other.
 */
export interface EtcdCertificatesAction {
  readonly kind: 'etcd-certificates';
  readonly authority: string;
  /** A path on this node, or the key from another one. */
  readonly authorityKey: string | Slot<'text'>;
  /** kubeadm's configuration. Its `certificatesDir` is `ETCD_WORK_DIR`. */
  readonly config: TextRef;
}

/** In memory. kubeadm makes the files here, so that the ledger has each before it is in place. */
export const ETCD_WORK_DIR = '/run/kubewright/etcd-certificates';
const PHASES = ['etcd-server', 'etcd-peer', 'etcd-healthcheck-client', 'apiserver-etcd-client'];

function placeShell(pair: string): string {
  const put = (name: string, mode: string): string =>
    `(umask 077; cat $d/${name} > "$KW_IN/new"); kw_put_secret ${PKI_DIR}/${name} ${mode} root:root`;
  const both = `${put(`${pair}.key`, '600')}\n${put(`${pair}.crt`, '644')}`;
  return pair === ETCD_CLIENT_PAIR
    ? `if [ ! -s ${PKI_DIR}/${pair}.key ] || [ ! -s ${PKI_DIR}/${pair}.crt ]; then\n${both}\nfi`
    : both;
}

export const etcdCertificatesKind: Kind<EtcdCertificatesAction> = {
  words: ({ authority }) => `let kubeadm issue certificates for etcd from ${authority}`,
  effects: 'none',
  details: ({ config }) => ({
    command: PHASES.map((phase) => `kubeadm init phase certs ${phase} --config kubeadm.yaml`).join('\n'),
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: [config] },
  }),
  probes: () => ETCD_CERTIFICATE_FILES.map((path) => ({ probe: 'file', path, text: false })),
  progress: (_action, reading) => {
    const facts = ETCD_CERTIFICATE_FILES.map((path) => reading.read(fileKey(path)));
    if (facts.some(({ state }) => state !== 'known')) return 'unknown';
    return facts.some((fact) => fact.state === 'known' && fact.value.type === 'absent') ? 'absent' : 'done';
  },
  script: ({ authority, authorityKey, config }) => ({
    shell: [
      `d=${ETCD_WORK_DIR}; rm -rf $d; (umask 077; mkdir -p $d/etcd); trap 'rm -rf ${ETCD_WORK_DIR}' EXIT`,
      `${command('cp', '--', authority)} $d/etcd/ca.crt; ` +
        `cp -- ${typeof authorityKey === 'string' ? quote(authorityKey) : inputWords([authorityKey])} $d/etcd/ca.key`,
      `cat ${inputWords([config])} > $d/kubeadm.yaml`,
      `for phase in ${PHASES.join(' ')}; do ` +
        `${CLEAN_ENVIRONMENT} kubeadm init phase certs $phase --config $d/kubeadm.yaml; done`,
      'openssl verify -CAfile $d/etcd/ca.crt $d/etcd/server.crt ' +
        '$d/etcd/peer.crt $d/apiserver-etcd-client.crt > /dev/null',
      ...ETCD_PAIRS.map(placeShell),
      `sync ${ETCD_CERTIFICATE_FILES.join(' ')}`,
    ].join('\n'),
    inputs: typeof authorityKey === 'string' ? [config] : [config, authorityKey],
  }),
  predict: (_action, view) =>
    ETCD_CERTIFICATE_FILES.reduce((seen, path) => withFile(seen, path, { type: 'later', after: 'kubeadm' }), view),
};
