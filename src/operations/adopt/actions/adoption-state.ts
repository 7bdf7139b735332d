import { factsAfter } from '../../../actions/edits/edit-facts.ts';
import { type Edit, type Changes, removing } from '../../../actions/edits/edit.ts';
import { doneUnless, inputWords, type Kind, doneIf } from '../../../actions/kind.ts';
import { withCluster, withFile } from '../../../actions/predict.ts';
import {
  adoptionStateKey,
  CONVERTED_ENTRIES,
  keptKey,
  OWN_CONFIG_MAP,
  STATE_ENTRY,
  type AdoptionState,
} from '../../../facts/adoption/adoption-state.ts';
import type { ClusterFacts } from '../../../facts/cluster-facts.ts';
import { fileKey } from '../../../facts/keys.ts';
import { KUBELET_ADDRESSES } from '../../../facts/kubelet-addresses.ts';
import type { TextRef } from '../../../plan/plan.ts';
import { ADOPTION_DIR, ADOPTION_RECORD } from '../../../shell/adoption-paths.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import { command, quote } from '../../../shell/quote.ts';
import { LEDGER } from '../../../shell/remote-paths.ts';
import { configMapWords, printEntry } from './config-map-shell.ts';
import { coreRef } from '../../../facts/writes/api-write.ts';
import { entriesFrom } from '../../../actions/writes/write-parts.ts';
import { edited, creation } from '../../../actions/writes/script-writes.ts';

/**
 * The state of an adoption, in kubewright's ConfigMap. `begun` creates it, with copies of the shared settings.
 * `none` deletes it, and the list for the approver.
 */
export interface AdoptionStateAction {
  readonly kind: 'adoption-state';
  readonly state: AdoptionState;
}

const WORDS: Readonly<Record<AdoptionState, string>> = {
  begun: `keep the old shared settings in ConfigMap ${OWN_CONFIG_MAP}`,
  converted: 'record that the cluster is converted',
  undoing: 'record that the adoption is being undone',
  finishing: 'record that the adoption can no longer be undone',
  finished: 'record that the adoption is finished, and delete the old shared settings',
  none: `delete ConfigMap ${OWN_CONFIG_MAP}`,
};
const NAMES = configMapWords(OWN_CONFIG_MAP);

/** One request creates the state together with the copies. */
const CREATION = creation(entriesFrom(OWN_CONFIG_MAP, '"$kept"', { [STATE_ENTRY]: 'begun' }), '--validate=false');
const BEGIN = [
  'kept=$KW_IN/kept; mkdir -p "$kept"',
  ...CONVERTED_ENTRIES.map((entry) => `${printEntry(entry)} > "$kept"/${quote(keptKey(entry))}`),
  'find "$kept" -type f -empty -delete',
  `printf begun > "$kept/${STATE_ENTRY}"`,
  CREATION.command,
].join('\n');

const entriesOf = (state: AdoptionState): Changes => ({
  [STATE_ENTRY]: state,
  ...removing(state === 'finished' ? CONVERTED_ENTRIES.map(keptKey) : []),
});

/** The script of `begun` also copies the shared settings, which only the node reads. */
function editsOf({ state }: AdoptionStateAction): readonly Edit[] {
  if (state === 'none') {
    const { namespace = '', name } = coreRef('ConfigMap', OWN_CONFIG_MAP);
    return [{ edit: 'delete', kind: 'ConfigMap', namespace, names: [name, KUBELET_ADDRESSES.name] }];
  }
  const edit = { edit: 'entries', configMap: OWN_CONFIG_MAP, data: entriesOf(state) } as const;
  return [state === 'begun' ? { ...edit, ifMissing: 'create' } : edit];
}

function copiesIn({ configMaps }: ClusterFacts): Edit {
  const data = CONVERTED_ENTRIES.map(
    (entry) => [keptKey(entry), configMaps[entry.configMap]?.[entry.key] ?? null] as const,
  );
  return { edit: 'entries', configMap: OWN_CONFIG_MAP, data: Object.fromEntries(data) };
}

/** Reviewed plans have the words in this order. */
function commandOf({ state }: AdoptionStateAction): string {
  if (state === 'begun') return kubectl('create', ...NAMES);
  if (state === 'none') return kubectl('delete', ...NAMES, KUBELET_ADDRESSES.name, '--ignore-not-found');
  return kubectl('patch', ...NAMES, '--type=merge', '-p', JSON.stringify({ data: entriesOf(state) }));
}

export const adoptionStateKind: Kind<AdoptionStateAction> = {
  words: ({ state }) => WORDS[state],
  effects: { writes: (action) => [action.state === 'begun' ? CREATION : edited(editsOf(action))] },
  details: (action) => ({ command: commandOf(action) }),
  progress: ({ state }, reading) =>
    doneIf(reading.read(adoptionStateKey), (found) => (state === 'begun' ? found !== 'none' : found === state)),
  script: (action) => ({ shell: action.state === 'begun' ? BEGIN : edited(editsOf(action)).command }),
  predict: (action, view) =>
    withCluster(view, (cluster) => {
      const isNew = action.state === 'begun' && cluster.configMaps[OWN_CONFIG_MAP]?.[STATE_ENTRY] === undefined;
      return factsAfter([...(isNew ? [copiesIn(cluster)] : []), ...editsOf(action)], cluster);
    }),
};

/** A node that has recorded its layout, so that its adoption can be undone. */
export interface AdoptionBegunAction {
  readonly kind: 'adoption-begun';
  readonly record: TextRef;
  /** Manifests of static pods, of which the node keeps copies. */
  readonly manifests: readonly string[];
}

/**
 * It becomes the real directory with one rename.
 * After a power cut, it may have the earlier ledger already, so it is never emptied.
 */
const DRAFT = `${ADOPTION_DIR}.new`;

export const adoptionBegunKind: Kind<AdoptionBegunAction> = {
  words: () => `record the old layout in ${ADOPTION_DIR}`,
  effects: 'none',
  details: ({ record }) => ({ file: { path: ADOPTION_RECORD, mode: '600', owner: 'root:root', content: [record] } }),
  probes: () => [{ probe: 'file', path: ADOPTION_RECORD, text: true }],
  progress: (_action, reading) =>
    doneUnless(reading.read(fileKey(ADOPTION_RECORD)), (value) => value.type === 'absent'),
  script: ({ record, manifests }) => ({
    shell: [
      `[ ! -e ${ADOPTION_RECORD} ] || exit 0`,
      `umask 077; mkdir -p ${DRAFT}`,
      ...manifests.map((path) => command('cp', '-p', '--', path, `${DRAFT}/`)),
      `cat ${inputWords([record])} > ${DRAFT}/record.json`,
      `[ ! -e ${LEDGER} ] || mv -f ${LEDGER} ${DRAFT}/ledger.jsonl`,
      `sync ${DRAFT}/*; mv -T ${DRAFT} ${ADOPTION_DIR}`,
    ].join('\n'),
    inputs: [record],
  }),
  predict: ({ record }, view) =>
    withFile(view, ADOPTION_RECORD, {
      type: 'file',
      sha256: record.text,
      sizeBytes: 0,
      mode: '600',
      owner: 'root:root',
    }),
};
