import { CONTROL_PLANE_COMPONENTS } from '../kubernetes-paths.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { COPY_NAMES } from '../../model/config-map-copy.ts';

/** An object that contains an address. */
export interface Mention {
  readonly address: string;
  /** Empty for the core group. */
  readonly group: string;
  readonly kind: string;
  /** Empty for an object of the whole cluster. */
  readonly namespace: string;
  readonly name: string;
  /** The first few. */
  readonly fields: readonly string[];
}

export interface AddressSearch {
  readonly mentions: readonly Mention[];
  /** By address: how many further objects contain it. */
  readonly more: Readonly<Record<string, number>>;
  /** Static pods besides kubeadm's and kubewright's. `name` is `namespace/name`, without the suffix of the node. */
  readonly staticPods: readonly { readonly name: string; readonly node: string }[];
  /** Custom resources that could not be listed. */
  readonly unread: readonly { readonly list: string; readonly why: string }[];
}

const KUBEADM_PODS = CONTROL_PLANE_COMPONENTS.map((name) => `kube-system/${name}`);

/**
 * What the API servers keep, kubewright's records, and kubeadm's objects.
 * Plans keep those right, and the audit has exact rules for them.
 */
const KEPT = new RegExp(
  `^(${[
    'EndpointSlice default/kubernetes',
    'ConfigMap kube-(system|public)/kubewright(-.*)?',
    'ConfigMap kube-system/(kubeadm-config|kubelet-config|kube-proxy)',
    'ConfigMap kube-public/cluster-info',
    // The copy that a change leaves. Not every one has the annotation `kept-from`.
    `ConfigMap kube-(system|public)/${COPY_NAMES}`,
  ].join('|')})$`,
);

export const objectOf = ({ kind, namespace, name }: Mention): string =>
  `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;

/** Reads the answer of `searchScript` for these addresses. An answer without its last line is no answer. */
export function parseSearch(answer: string, addresses: readonly string[]): Fact<AddressSearch> {
  const rows = answer.split('\n').map((line) => line.split('\t'));
  const rowsOf = (type: string): readonly (readonly string[])[] =>
    rows.filter(([first]) => first === type).map((row) => row.slice(1));
  const failuresOf = (type: string): AddressSearch['unread'] =>
    rowsOf(type).map(([list = '', why]) => ({ list, why: why || 'the answer is incomplete' }));
  const [failed] = failuresOf('failed');
  if (failed !== undefined) return unknown(`${failed.list} could not be read: ${failed.why}`);
  if (rowsOf('end').length === 0) return unknown('the search did not reach its end');

  const pods = rowsOf('static').map(([namespace = '', name = '', node = '']) => ({
    name: `${namespace}/${name.slice(0, -node.length - 1)}`,
    node,
  }));
  const isOwn = ({ name }: (typeof pods)[number]): boolean =>
    KUBEADM_PODS.includes(name) || name.startsWith('kube-system/kubewright-');
  const mirrors = new Set(pods.filter(isOwn).map(({ name, node }) => `Pod ${name}-${node}`));
  const mentions = rowsOf('hit')
    .map(mentionOf)
    .filter((each) => addresses.includes(each.address) && !KEPT.test(objectOf(each)) && !mirrors.has(objectOf(each)));
  return known({
    mentions,
    more: Object.fromEntries(rowsOf('more').map(([address = '', number]) => [address, Number(number) || 0])),
    staticPods: pods.filter((pod) => !isOwn(pod)),
    unread: failuresOf('unread').map(({ list, why }) => ({ list, why: withLikelyCause(why) })),
  });
}

/** The API server cannot fill its cache of a kind whose objects it cannot convert. */
const withLikelyCause = (why: string): string =>
  /error: (429|500)\b/.test(why) ? `${why}. If this kind has a conversion webhook, check that it runs` : why;

function mentionOf([
  address = '',
  list = '',
  kind = '',
  namespace = '',
  name = '',
  ...fields
]: readonly string[]): Mention {
  const group = /^\/apis\/([^/]+)/.exec(list)?.[1] ?? '';
  // The hit was in the slice that mirrors them.
  return { address, group, kind, namespace, name, fields: kind === 'Endpoints' ? ['subsets'] : fields };
}
