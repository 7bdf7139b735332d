import { fileKey } from '../../facts/keys.ts';
import { quote } from '../../shell/quote.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { Kind, MeansKind } from '../kind.ts';
import { withFile } from '../predict.ts';
import { TEST_POD_MANIFEST, TEST_POD_SECONDS, testPodShell } from './test-pod-shell.ts';
import { UPGRADE_UNPROVEN } from '../../shell/remote-paths.ts';
import { FAILED_CHANGE } from '../../facts/decisions/rollout-stops.ts';

export interface TestPod {
  readonly node: string;
  /** The pause image. */
  readonly image: string;
}

/** Tries a new pod before a change. If none starts, the step goes on with a warning: the change may be the repair. */
export interface PodTriedAction extends TestPod {
  readonly kind: 'pod-tried';
  readonly isUpgrade?: true;
}

/** A node that has started a pod before a change still starts one. As a goal: no earlier pod test is unfinished. */
export interface PodStartsAction extends TestPod {
  readonly kind: 'pod-starts';
  /** What changes, as keys of the cluster file. Empty if only programs or kubewright's own files change. */
  readonly keys: readonly string[];
  /** An earlier attempt of the change has failed. A pod must start now, even if none started before. */
  readonly isRetry?: true;
  readonly isUpgrade?: true;
}

const PASSED = '"$KW_IN/pod-started"';
/** A node that an earlier step has restarted may need a moment. */
const SETTLED_SECONDS = 10;

const LASTS = { usualSeconds: 4, mostSeconds: 2 * TEST_POD_SECONDS };
const takesPods = (seconds: number): string => `kw_pause=1 kw_until ${seconds} 'the node' takes_pods > /dev/null`;
const say = (words: string): string => `printf '%s: %s\\n' ${quote(words)} "$why"`;

const markOf = (isUpgrade: true | undefined): string => (isUpgrade === true ? UPGRADE_UNPROVEN : PASSED);

/** Prints `words` after a rollback. If a pod started before the change, it adds whether one starts again. */
export function triedAgainShell({ node, image }: TestPod, words: string): string {
  return `${testPodShell(node, image)}
if { [ ! -e ${PASSED} ] && [ ! -e ${UPGRADE_UNPROVEN} ]; } || [ -n "\${kw_is_ending:-}" ]; then
  printf '%s\\n' ${quote(words)}
elif ${takesPods(TEST_POD_SECONDS)} && has_room && starts_pod; then
  printf '%s\\n' ${quote(`${words}, which starts pods again`)}
else ${say(`${words}, but no new pod starts there`)}; fi`;
}

export const podTriedKind: MeansKind<PodTriedAction> = {
  words: ({ node }) => `start a pod on ${node} before the change`,
  effects: 'none',
  details: () => ({}),
  lasts: () => LASTS,
  script: ({ node, image, isUpgrade }) => ({
    shell: `${testPodShell(node, image)}
rm -f ${TEST_POD_MANIFEST}
if ${takesPods(SETTLED_SECONDS)} && has_room && starts_pod; then
: > ${markOf(isUpgrade)}
else ${say(`${OWN_WARNING}${node} starts no new pod even before the change`)}; fi`,
  }),
};

const tracesOf = ({ isUpgrade }: PodStartsAction): readonly string[] =>
  isUpgrade === true ? [TEST_POD_MANIFEST, UPGRADE_UNPROVEN] : [TEST_POD_MANIFEST];

export const podStartsKind: Kind<PodStartsAction> = {
  words: ({ node }) => `check that ${node} still starts a pod`,
  effects: 'none',
  details: () => ({}),
  probes: (action) => tracesOf(action).map((path) => ({ probe: 'file', path, text: false })),
  progress: (action, reading) => {
    const traces = tracesOf(action).map((path) => reading.read(fileKey(path)));
    if (traces.some(({ state }) => state !== 'known')) return 'unknown';
    return traces.some((trace) => trace.state === 'known' && trace.value.type !== 'absent') ? 'absent' : 'done';
  },
  lasts: () => LASTS,
  script: ({ node, image, isUpgrade, isRetry }) => {
    const mark = markOf(isUpgrade);
    const way = `${OWN_WARNING}${node} has failed with this change before, so a pod must start now. To skip this test, add --allow ${FAILED_CHANGE}=${node}`;
    const withoutMark = isRetry ? `printf '%s\\n' ${quote(way)}` : 'exit 0';
    // A kubelet of another version may restart the network plugin.
    return {
      shell: `[ -e ${mark} ] || ${withoutMark}
${testPodShell(node, image)}
is_patient=${isUpgrade === true ? 'yes' : ''}
fail() { ${say(`no new pod starts on ${node}`)}; exit 1; }
${takesPods(TEST_POD_SECONDS)} || fail
if has_room; then starts_pod || fail; else ${say(`${OWN_WARNING}${node} cannot test the change`)}; fi
rm -f ${mark}`,
    };
  },
  predict: (action, view) => tracesOf(action).reduce((seen, path) => withFile(seen, path, { type: 'absent' }), view),
};
