import type { Content, Slot } from '../../plan/plan.ts';
import { inputsOf, inputWords, type MeansKind } from '../kind.ts';
import { NEW_ENCRYPTION_CONFIG } from './encryption-keys.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';
import { readFilesKind, type ReadFilesAction } from './tokens.ts';

/** In memory. The configuration must name it as `certificatesDir`. */
export const NEW_KEYS_DIR = '/run/kubewright/new-keys';
export const NEW_ENCRYPTION_FILE = `${NEW_KEYS_DIR}/encryption.json`;

/**
 * Makes the keys that all control planes of a new cluster share, and reads them from `NEW_KEYS_DIR`.
 * The host keeps nothing, so it gets them later like every other founder.
 */
export interface ClusterKeysAction extends Pick<ReadFilesAction, 'files' | 'pin'> {
  readonly kind: 'cluster-keys';
  readonly config: Content;
  /** The user's CA. kubeadm keeps it, and makes the others. */
  readonly ca?: { readonly certificate: Slot<'text'>; readonly key: Slot<'text'> };
}

const PHASES = ['ca', 'front-proxy-ca', 'etcd-ca', 'sa'];

const readingOf = ({ files, pin }: ClusterKeysAction): ReadFilesAction => ({
  kind: 'read-files',
  title: 'the new keys',
  files,
  ...(pin && { pin }),
});

const placeShell = (slot: Slot<'text'>, name: string): string => `cat ${inputWords([slot])} > ${NEW_KEYS_DIR}/${name}`;

export const clusterKeysKind: MeansKind<ClusterKeysAction> = {
  words: () => 'make the CAs and the shared keys of the cluster',
  effects: 'none',
  details: () => ({ command: `kubeadm init phase certs ${PHASES.join('|')} --config kubeadm.yaml` }),
  script: (action) => {
    const { config, ca, files } = action;
    return {
      shell: [
        kubeadmConfigShell(config),
        `umask 077; rm -rf ${NEW_KEYS_DIR}; mkdir -p ${NEW_KEYS_DIR}; trap 'rm -rf ${NEW_KEYS_DIR}' EXIT`,
        ...(ca === undefined ? [] : [placeShell(ca.certificate, 'ca.crt'), placeShell(ca.key, 'ca.key')]),
        `for phase in ${PHASES.join(' ')}; do`,
        `  ${CLEAN_ENVIRONMENT} kubeadm init phase certs "$phase" --config "$KW_IN/kubeadm.yaml"`,
        'done',
        ...(files.some(({ path }) => path === NEW_ENCRYPTION_FILE)
          ? [`${NEW_ENCRYPTION_CONFIG} > ${NEW_ENCRYPTION_FILE}`]
          : []),
        readFilesKind.script(readingOf(action)).shell,
      ].join('\n'),
      inputs: [...inputsOf(config), ...(ca === undefined ? [] : [ca.certificate, ca.key])],
    };
  },
  provides: (action) => readFilesKind.provides?.(readingOf(action)) ?? [],
};
