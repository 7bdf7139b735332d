import { fileKey } from '../../../facts/keys.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import {
  SA_KEY,
  SA_PUBLIC_KEYS,
  heldSaKeys,
  saKeyStateOf,
  type HeldSaKeys,
  type SaKeyState,
} from '../facts/sa-keys.ts';
import type { View } from '../../../facts/snapshot.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { keyIdOf } from '../../../model/pem.ts';
import { known, type FactKey } from '../../../plan/fact.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { hostIdOfNode } from '../../../planners/planning/planning.ts';
import { commandIn } from '../../../planners/settings/static-pod-manifest.ts';
import { obstacle, type RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';

/** How far one control plane is with the replacement of the service account key. */
export interface SaKeyStanding extends Pick<HeldSaKeys, 'isRestarting' | 'hasOldControllers'> {
  readonly context: NodeContext;
  readonly state: SaKeyState;
  /** Public keys that the new one replaces, as PEM. */
  readonly old: readonly string[];
  /** It has the new key from an earlier run. */
  readonly hasNew: boolean;
  /** Its API server makes tokens of pods valid for a year, so that programs may never read a new one. */
  readonly extendsTokens: boolean;
}

const heldKey: FactKey<View, HeldSaKeys> = {
  key: 'service account keys',
  pick: ({ host }) => (host.state === 'known' ? known(heldSaKeys(host.value)) : host),
  show: ({ accepted }) => accepted.map((key) => keyIdOf(key).slice(0, 12)).join(' '),
};
const NOTHING_HELD: HeldSaKeys = { accepted: [], next: undefined, isRestarting: false, hasOldControllers: false };

/** The flags with which kubeadm names the keys. */
/** Each list is sorted. */
const FLAGS = {
  'kube-apiserver': [`--service-account-key-file=${SA_PUBLIC_KEYS}`, `--service-account-signing-key-file=${SA_KEY}`],
  'kube-controller-manager': [`--service-account-private-key-file=${SA_KEY}`],
} as const;
const OTHER_FILES = /^--service-account-(key-file|signing-key-file|signing-endpoint|private-key-file)=/;

/** How far every control plane is, or why the key cannot be replaced. */
export function saKeyStandings(
  board: DraftBoard,
  controlPlanes: readonly NodeContext[],
): { readonly standings: readonly SaKeyStanding[] } | { readonly obstacle: RotationObstacle } {
  const members = controlPlanes.map((context) => ({
    context,
    held: board.read(hostIdOfNode(context), heldKey) ?? NOTHING_HELD,
  }));
  const odd = members.find(({ context, held }) => held.accepted.length === 0 || !usesFiles(board, context));
  if (odd !== undefined)
    return obstacle(
      `the control plane ${odd.context.node.name} does not use ${SA_KEY} and ${SA_PUBLIC_KEYS}, as kubeadm sets it up`,
      OTHER_HINT,
    );
  const [next, ...others] = new Set(members.flatMap(({ held }) => held.next ?? []));
  if (others.length > 0)
    return obstacle(
      'the control planes have different new keys, and not because of a rotation by kubewright',
      'remove /etc/kubernetes/pki/sa-key-rotation from all but one of them',
    );
  return {
    standings: members.map(({ context, held: { accepted, isRestarting, hasOldControllers, ...held } }) => ({
      context,
      state: saKeyStateOf({ accepted }, next),
      old: accepted.filter((key) => key !== next),
      hasNew: held.next !== undefined,
      isRestarting,
      hasOldControllers,
      extendsTokens: !commandOf(board, context, 'kube-apiserver').includes(
        '--service-account-extend-token-expiration=false',
      ),
    })),
  };
}

const OTHER_HINT =
  'kubewright replaces only the key of clusters that kubeadm made. Replace it by hand: let all API servers accept both keys before one of them signs with the new one';

function usesFiles(board: DraftBoard, context: NodeContext): boolean {
  return (['kube-apiserver', 'kube-controller-manager'] as const).every((program) => {
    const found = commandOf(board, context, program).filter((word) => OTHER_FILES.test(word));
    return found.toSorted().join(' ') === FLAGS[program].join(' ');
  });
}

function commandOf(board: DraftBoard, context: NodeContext, program: keyof typeof FLAGS): readonly string[] {
  const file = board.read(hostIdOfNode(context), fileKey(manifestPath(program)));
  return (file?.type === 'file' && file.text !== undefined ? commandIn(file.text, program) : undefined) ?? [];
}
