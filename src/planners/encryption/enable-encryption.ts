import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import type { EncryptionFacts } from '../../facts/encryption/encryption-facts.ts';
import { hostOf } from '../../facts/snapshot.ts';
import type { Cluster, NodeContext } from '../../model/cluster.ts';
import { ENCRYPTION_FLAG, PLAIN_TEXT } from '../../model/encryption-config.ts';
import type { Planned } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import type { SomeStep } from '../board/step-handle.ts';
import { goal } from '../board/step-types.ts';
import { configuresEncryption } from '../changes/cluster-record.ts';
import { isControlPlane, joinStateOf, hostIdOfNode, type Planning } from '../planning/planning.ts';
import { draftRounds } from './plan-key-rotation.ts';
import { KEYS_UNSEEN, showsKeysInUse, whatCanRotate } from './rotation-obstacle.ts';

// A running cluster turns on encryption by a key rotation whose old key is plain text.
// Its API servers first restart with only that "key", which changes nothing for clients.

/** If the cluster file names its own configuration, the keys are the user's. */
const usesOwnKeys = ({ defaults, wide }: Planning): boolean =>
  defaults.has('encrypted-secrets') && wide.args.apiServer.every(({ name }) => name !== ENCRYPTION_FLAG);

function encryptionOf({ board }: Planning, context: NodeContext): EncryptionFacts | undefined {
  const host = hostOf(board.predicted(), hostIdOfNode(context));
  return host.state === 'known' ? host.value.encryption : undefined;
}

/**
 * Whether the node's API server reads a file with keys already.
 * If that file is lost, a new one would make the API server drop the keys in its memory.
 */
function readsKeys({ board }: Planning, context: NodeContext): boolean {
  const manifest = board.read(hostIdOfNode(context), fileKey(manifestPath('kube-apiserver')));
  return manifest?.type === 'file' && manifest.text !== undefined
    ? manifest.text.includes(`--${ENCRYPTION_FLAG}=`)
    : configuresEncryption(board);
}

/** The first configuration of a running control plane. It must exist before the API server gets the flag. */
export function firstKeysActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  if (!isControlPlane(context) || !usesOwnKeys(planning)) return [];
  const action: Action = { kind: 'encryption-keys', path: ENCRYPTION_CONFIG, keys: [PLAIN_TEXT] };
  planning.board.ask(action);
  return joinStateOf(planning, context) === 'joined' &&
    encryptionOf(planning, context)?.digest === '' &&
    !readsKeys(planning, context)
    ? [goal(action)]
    : [];
}

interface Adoption {
  readonly cluster: Cluster;
  /** All control planes of the file. */
  readonly controlPlanes: readonly NodeContext[];
  /** Those of them that join in this run. */
  readonly joining: readonly NodeContext[];
  /** Steps that change which API servers there are, or their flags. */
  readonly before: readonly SomeStep[];
}

/**
 * Drafts the rounds that are left, if a control plane still accepts plain text.
 * Returns why they must wait for a later run.
 */
export function planEncryption(
  planning: Planning,
  { cluster, controlPlanes, joining, before }: Adoption,
): string | undefined {
  const { board } = planning;
  if (!usesOwnKeys(planning)) return undefined;
  const unfinished = controlPlanes
    .filter((context) => !joining.includes(context))
    .flatMap((context) => withPlainText(encryptionOf(planning, context)));
  const [earliest] = unfinished.toSorted((a, b) => roundOf(a) - roundOf(b));
  if (earliest === undefined) return undefined;
  // The upgrade to 1.34 continues. An adopted cluster that encrypts already loses nothing until then.
  if (!showsKeysInUse(planning.wide)) return earliest.keys[0] === PLAIN_TEXT ? KEYS_UNSEEN : undefined;
  // A control plane that joins copies the file of any other. It takes part in all rounds that any of them needs.
  for (const context of joining) board.predict(hostIdOfNode(context), (host) => ({ ...host, encryption: earliest }));
  const unseen = controlPlanes.find((context) => encryptionOf(planning, context) === undefined);
  if (unseen !== undefined) return `${unseen.node.name} could not be checked`;
  if (!configuresEncryption(board)) return 'control planes that join would not get the key yet';
  const found = whatCanRotate(board, cluster);
  if ('obstacle' in found) return found.obstacle.why;
  draftRounds(board, found, before);
  return undefined;
}

const withPlainText = (facts: EncryptionFacts | undefined): readonly EncryptionFacts[] =>
  facts?.keys.includes(PLAIN_TEXT) === true ? [facts] : [];

/** Plain text is alone at first, then the first of two, then the second. */
const roundOf = ({ keys }: EncryptionFacts): number => keys.length + keys.indexOf(PLAIN_TEXT);
