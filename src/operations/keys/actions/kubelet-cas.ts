import { NODE_SERVICES } from '../../../facts/node-services.ts';
import { CA_ROTATION_MARKS, type TrustState } from '../../../facts/ca-rotation.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF } from '../../../facts/kubernetes-paths.ts';
import type { Slot } from '../../../plan/plan.ts';
import { command, quote } from '../../../shell/quote.ts';
import { inputName, type MeansKind } from '../../../actions/kind.ts';
import { CA_SHELL, writeChain } from './ca-rotation-shell.ts';
import {
  FORGET_KUBELET_KEY,
  LEAVE_OLD_KUBELET_CERTIFICATES,
  placeKubeletCertificate,
  restartKubelet,
} from '../../../actions/kinds/kubelet-client-certificate.ts';

/** The kubelet and the API proxy of a node run with the CAs of this state. */
export interface KubeletCasAction {
  readonly kind: 'kubelet-cas';
  readonly node: string;
  readonly state: Exclude<TrustState, 'old'>;
  /** The new CA of the cluster. The first round brings it. */
  readonly given?: Slot<'text'>;
  /** New certificates for its new key. */
  readonly certificates?: { readonly client: Slot<'text'>; readonly serving?: Slot<'text'> };
  /** The API proxy, and its copy of the CA. */
  readonly proxy: { readonly unit: string; readonly ca: string };
  /** Of the intermediates among the CAs of this state. Only the proxy gets them. */
  readonly issuers?: string;
}

function certificateShell({ certificates }: KubeletCasAction): readonly string[] {
  if (certificates === undefined) return [];
  const { client, serving } = certificates;
  return [
    placeKubeletCertificate(`"$KW_IN/${inputName(client)}"`, KUBELET_CLIENT_CERTIFICATE),
    ...(serving === undefined
      ? []
      : [placeKubeletCertificate(`"$KW_IN/${inputName(serving)}"`, KUBELET_SERVING_CERTIFICATE)]),
    FORGET_KUBELET_KEY,
    LEAVE_OLD_KUBELET_CERTIFICATES,
  ];
}

const WORDS: Readonly<Record<KubeletCasAction['state'], (node: string) => string>> = {
  both: (node) => `add the new CA to the kubelet and the API proxy of ${node}`,
  issued: (node) => `give the kubelet of ${node} certificates of the new CA`,
  new: (node) => `remove the old CA from the kubelet and the API proxy of ${node}`,
};

export const kubeletCasKind: MeansKind<KubeletCasAction> = {
  words: ({ node, state }) => WORDS[state](node),
  effects: { restarts: ({ proxy }) => [NODE_SERVICES.kubelet, proxy.unit] },
  details: ({ proxy }) => ({ restarts: `kubelet, ${proxy.unit}` }),
  script: (action) => {
    const { node, state, given, certificates, proxy, issuers } = action;
    return {
      shell: [
        CA_SHELL,
        ...(given === undefined ? [] : [`kw_new_ca ca.crt "$KW_IN/${inputName(given)}"`]),
        `touch ${CA_ROTATION_MARKS.kubelet}`,
        `kw_trust ca ${state}`,
        ...certificateShell(action),
        `kw_embed ${KUBELET_CONF}`,
        restartKubelet(node),
        `if [ -e ${quote(proxy.ca)} ]; then\n${writeChain(proxy.ca, issuers)}\nfi`,
        `${command('systemctl', 'reload-or-restart', proxy.unit)} || ` +
          `{ systemctl status --no-pager -n 20 ${quote(proxy.unit)}; exit 1; }`,
        `rm -f ${CA_ROTATION_MARKS.kubelet}`,
      ].join('\n'),
      inputs: [given, certificates?.client, certificates?.serving].filter((slot) => slot !== undefined),
    };
  },
};
