import type { Action } from '../../actions/action.ts';
import type { DistributionFamily } from '../../catalogue/distributions.ts';
import { fileKey } from '../../facts/keys.ts';
import { parseCaList, printCaList } from '../../facts/machine/trusted-ca-list.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import { anchorPath, anchorPaths, TRUST_STORES, TRUSTED_CA_LIST } from '../../shell/trust-store.ts';
import { sha256 } from '../../util/sha256.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import { isOpenOn, type Actions } from './step-rollback.ts';

const because = 'os.trustedCAs no longer has it';

/**
 * `os.trustedCAs`. The node's list names each change before it begins, and until the store is built.
 * So a run that dies leaves no CA behind that the next one does not know.
 */
export function trustActions(planning: Planning, context: NodeContext, family: DistributionFamily): Actions {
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

  const listed = parseCaList(now?.type === 'file' ? (now.text ?? '') : '');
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
