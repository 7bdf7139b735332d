import type { Action } from '../../../actions/action.ts';
import { textOfFile } from '../../../facts/applied-copy.ts';
import { fileKey } from '../../../facts/keys.ts';
import { parseCaList, printCaList, shownCa } from '../../../facts/machine/trusted-ca-list.ts';
import { systemOf, type NodeContext } from '../../../model/cluster.ts';
import type { NodeSystem, TrustedCa } from '../../../model/node-system.ts';
import { anchorPath, anchorPaths, TRUST_STORES, TRUSTED_CA_LIST } from '../../../shell/trust-store.ts';
import { sha256 } from '../../../util/sha256.ts';
import { goal, means } from '../../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../../planning/planning.ts';
import { fileOfNode, textOn } from '../file-of-node.ts';
import { isOpenOn, type Actions } from '../step-rollback.ts';
import type { Machine, NodeSetting } from './node-setting.ts';

export const trustedCAs: NodeSetting = {
  keys: { 'os.trustedCAs': 'applied' },
  effect: 'updates the trust store and restarts containerd, and containers keep running',
  actions: { trust: trustActions },
  wanted(_planning, { node }) {
    const cas = casOf(systemOf(node));
    return cas.length === 0 ? {} : { 'os.trustedCAs': cas.map(shownCa) };
  },
  found: (planning, context) =>
    systemOf(context.node).trustedCAs === 'unread'
      ? {}
      : { 'os.trustedCAs': parseCaList(textOn(planning, context, TRUSTED_CA_LIST)).map(shownCa) },
  check: {
    probes: (system) =>
      casOf(system).flatMap(({ id }) => anchorPaths(id).map((path) => ({ probe: 'file', path, text: false }))),
    differences(system, { files }) {
      if (system.trustedCAs === 'unread')
        return [{ what: 'its CAs', why: 'a file of os.trustedCAs could not be read' }];
      const has = ({ id, pem }: TrustedCa): boolean =>
        anchorPaths(id).some((path) => files[path]?.type === 'file' && files[path].sha256 === sha256(pem));
      return casOf(system).flatMap((ca) => (has(ca) ? [] : `it does not have the CA ${shownCa(ca)}`));
    },
  },
};

const casOf = ({ trustedCAs: cas = [] }: NodeSystem): readonly TrustedCa[] => (cas === 'unread' ? [] : cas);

const because = 'os.trustedCAs no longer has it';

/**
 * The node's list names each change before it begins, and until the store is built.
 * So a run that dies leaves no CA behind that the next one does not know.
 */
function trustActions(planning: Planning, context: NodeContext, { family }: Machine): Actions {
  const { board } = planning;
  const { trustedCAs: wanted = [] } = systemOf(context.node);
  if (wanted === 'unread') return [];
  const store = TRUST_STORES[family.packageManager];
  const paths = wanted.flatMap(({ id }) => anchorPaths(id));
  board.look(...[TRUSTED_CA_LIST, ...paths].map((path) => ({ probe: 'file', path, text: true }) as const));
  const now = board.read(hostIdOfNode(context), fileKey(TRUSTED_CA_LIST));
  if (wanted.length === 0 && now?.type !== 'file') return [];

  const write = (path: string, text: string): Action => fileOfNode(planning, context, { path, mode: '644', text });
  const anchors = wanted.map(({ id, pem }) => write(anchorPath(store, id), pem));
  const after = printCaList({ cas: wanted, isChanging: false });
  const settled = [write(TRUSTED_CA_LIST, after), ...anchors];
  if (wanted.length > 0 && !settled.some((action) => isOpenOn(planning, context, action))) return settled.map(goal);

  const listed = parseCaList(textOfFile(now));
  const gone = listed.filter(({ id }) => wanted.every((ca) => ca.id !== id));
  const during = printCaList({ cas: [...wanted, ...gone], isChanging: true });
  const path = TRUSTED_CA_LIST;
  const was = { sha256: sha256(during), text: during };
  const last: Action =
    wanted.length === 0
      ? { kind: 'absent', path, because: 'the node has no os.trustedCAs', secret: false }
      : { kind: 'file', path, mode: '644', owner: 'root:root', content: board.texts.contentOf(after), was };
  return [
    goal(write(path, during)),
    ...anchors.map(goal),
    ...gone.map(({ id }) => means({ kind: 'absent', path: anchorPath(store, id), because, secret: false })),
    means({ kind: 'trust-store', anchors: wanted.map(({ id }) => anchorPath(store, id)), bundle: store.bundle }),
    goal(last),
  ];
}
