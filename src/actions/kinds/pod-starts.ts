import { fileKey } from '../../facts/keys.ts';
import { quote } from '../../shell/quote.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { Kind, MeansKind } from '../kind.ts';
import { withFile } from '../predict.ts';
import { TRIAL_MANIFEST, TRIAL_SECONDS, trialPodShell } from './trial-pod-shell.ts';
import { UPGRADE_UNPROVEN } from '../../shell/remote-paths.ts';

export interface Trial {
  readonly node: string;
  /** The pause image. */
  readonly image: string;
}

/** Tries a new pod before a change. If none starts, the step goes on with a warning: the change may be the repair. */
export interface PodTriedAction extends Trial {
  readonly kind: 'pod-tried';
  readonly isUpgrade?: true;
}

/** A node that has started a pod before a change still starts one. As a goal: no earlier trial is unfinished. */
export interface PodStartsAction extends Trial {
  readonly kind: 'pod-starts';
  /** What changes, as keys of the cluster file. Empty if only programs or kubewright's own files change. */
  readonly keys: readonly string[];
  readonly isUpgrade?: true;
}

const PASSED = '"$KW_IN/pod-started"';
/** A node that an earlier step has restarted may need a moment. */
const SETTLED_SECONDS = 10;

const LASTS = { usualSeconds: 4, mostSeconds: 2 * TRIAL_SECONDS };
const takesPods = (seconds: number): string => `kw_pause=1 kw_until ${seconds} 'the node' takes_pods > /dev/null`;
const say = (words: string): string => `printf '%s: %s\\n' ${quote(words)} "$why"`;

const markOf = (isUpgrade: true | undefined): string => (isUpgrade === true ? UPGRADE_UNPROVEN : PASSED);

/** Prints `words` after a way back. If a pod started before the change, it adds whether one starts again. */
export function triedAgainShell({ node, image }: Trial, words: string): string {
  return `${trialPodShell(node, image)}
if { [ ! -e ${PASSED} ] && [ ! -e ${UPGRADE_UNPROVEN} ]; } || [ -n "\${kw_is_ending:-}" ]; then
  printf '%s\\n' ${quote(words)}
elif ${takesPods(TRIAL_SECONDS)} && has_room && starts_pod; then
  printf '%s\\n' ${quote(`${words}, which starts pods again`)}
else ${say(`${words}, but no new pod starts there`)}; fi`;
}

export const podTriedKind: MeansKind<PodTriedAction> = {
  words: ({ node }) => `start a pod on ${node} before the change`,
  details: () => ({}),
  lasts: () => LASTS,
  script: ({ node, image, isUpgrade }) => ({
    shell: `${trialPodShell(node, image)}
rm -f ${TRIAL_MANIFEST}
if ${takesPods(SETTLED_SECONDS)} && has_room && starts_pod; then
: > ${markOf(isUpgrade)}
else ${say(`${OWN_WARNING}${node} starts no new pod even before the change`)}; fi`,
  }),
};

const tracesOf = ({ isUpgrade }: PodStartsAction): readonly string[] =>
  isUpgrade === true ? [TRIAL_MANIFEST, UPGRADE_UNPROVEN] : [TRIAL_MANIFEST];

export const podStartsKind: Kind<PodStartsAction> = {
  words: ({ node }) => `check that ${node} still starts a pod`,
  details: () => ({}),
  probes: (action) => tracesOf(action).map((path) => ({ probe: 'file', path, text: false })),
  progress: (action, reading) => {
    const traces = tracesOf(action).map((path) => reading.read(fileKey(path)));
    if (traces.some(({ state }) => state !== 'known')) return 'unknown';
    return traces.some((trace) => trace.state === 'known' && trace.value.type !== 'absent') ? 'absent' : 'done';
  },
  lasts: () => LASTS,
  script: ({ node, image, isUpgrade }) => {
    const mark = markOf(isUpgrade);
    // A kubelet of another version may restart the network plugin.
    return {
      shell: `[ -e ${mark} ] || exit 0
${trialPodShell(node, image)}
is_patient=${isUpgrade === true ? 'yes' : ''}
fail() { ${say(`no new pod starts on ${node}`)}; exit 1; }
${takesPods(TRIAL_SECONDS)} || fail
if has_room; then starts_pod || fail; else ${say(`${OWN_WARNING}${node} cannot test the change`)}; fi
rm -f ${mark}`,
    };
  },
  predict: (action, view) => tracesOf(action).reduce((seen, path) => withFile(seen, path, { type: 'absent' }), view),
};
