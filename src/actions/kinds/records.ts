import { OWN_CONFIG_MAP } from '../../facts/adoption/adoption-state.ts';
import { DEPARTED_NODES, departedOf } from '../../facts/departed-nodes.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { RUN_LOCK } from '../../shell/remote-paths.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { editing } from '../edits/editing.ts';
import type { Kind, MeansKind } from '../kind.ts';

/** Records who applies these settings, and when. The host knows both, so the plan is the same for everybody. */
export interface AuthorsRecordedAction {
  readonly kind: 'authors-recorded';
  /** See `authorEntry`. */
  readonly entries: readonly string[];
}

const [NAMESPACE = '', NAME = ''] = OWN_CONFIG_MAP.split('/');
const PATCH = kubectl('-n', NAMESPACE, 'patch', 'configmap', NAME, '--type=merge');
const RECORDED_SECONDS = 30;

export const authorsRecordedKind: MeansKind<AuthorsRecordedAction> = {
  words: () => `write your user name, your workstation's name and the time to ConfigMap ${OWN_CONFIG_MAP}`,
  effects: { untriedWrites: 'the action goes on without them' },
  details: () => ({}),
  script: ({ entries }) => {
    const patch = JSON.stringify({ data: Object.fromEntries(entries.map((entry) => [entry, '@AUTHOR@'])) });
    return {
      shell: `who=$(sed -n 's/.*"owner":"\\([^"]*\\) pid .*/\\1/p' ${RUN_LOCK} | tr -c 'A-Za-z0-9.@\\n-' _)
printf %s ${quote(patch)} | sed "s/@AUTHOR@/$(date -u +%Y-%m-%dT%H:%M:%SZ) $who/g" > "$KW_IN/authors"
record() { ${PATCH} --patch-file "$KW_IN/authors"; }
kw_pause=2 kw_until ${RECORDED_SECONDS} 'the API' record \
|| echo ${quote(`${OWN_WARNING}later plans cannot say who applied these settings`)}`,
    };
  },
};

/** An entry of kubewright's ConfigMap. It outlasts changes of the settings, because a patch has another manager. */
export interface EntryRecordedAction {
  readonly kind: 'entry-recorded';
  readonly entry: string;
  /** Empty: the entry is deleted. */
  readonly text: string;
}

export const entryRecordedKind: Kind<EntryRecordedAction> = {
  words: ({ entry, text }) =>
    `${text === '' ? `delete ${entry} from` : `set ${entry} to ${text} in`} ConfigMap ${OWN_CONFIG_MAP}`,
  ...editing({
    goal: ({ entry, text }) => `entry ${entry} is ${text || 'deleted'}`,
    edits: ({ entry, text }) => [{ edit: 'entries', configMap: OWN_CONFIG_MAP, data: { [entry]: text || null } }],
  }),
  details: () => ({}),
};

/** The cluster records which machines were left unchanged when their nodes were removed. */
export interface DepartedNodesAction {
  readonly kind: 'departed-nodes';
  /** Addresses by node. */
  readonly nodes: Readonly<Record<string, string>>;
}

const { namespace, name } = DEPARTED_NODES;
const FULL_NAME = `${namespace}/${name}`;

export const departedNodesKind: Kind<DepartedNodesAction> = {
  words: ({ nodes }) => `record machines that stay as they are: ${Object.keys(nodes).sort().join(', ') || 'none'}`,
  ...editing({
    goal: () => `${FULL_NAME} lists these nodes`,
    edits: ({ nodes }) => [{ edit: 'all-entries', configMap: FULL_NAME, data: nodes }],
    // Invalid entries do not count.
    isMet: ({ nodes }, cluster) => canonicalJson(departedOf(cluster)) === canonicalJson(nodes),
  }),
};
