import { ADDON_LABEL, recordIn, addonRecordName, type AddonAbout } from '../facts/addon-records.ts';
import { refLines } from '../facts/object-listing.ts';
import { clusterKey } from '../../facts/keys.ts';
import { refOf, type ApiObject } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { listAppliedShell, WITHOUT_FIELD_NAMES } from '../../shell/addon-shell.ts';
import { command } from '../../shell/quote.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { Kind, MeansKind } from '../../actions/kind.ts';
import { withCluster } from '../../actions/predict.ts';
import { deleting } from '../../actions/deleting.ts';
import { named, literal } from '../../actions/writes/write-parts.ts';
import { deletion, serverSideApply, ensuredNamespace } from '../../actions/writes/script-writes.ts';
import type { ScriptWrite } from '../../actions/effects.ts';

/**
 * Marks an add-on as unfinished, and lists every object that the step may make.
 * After an interruption, the next run can therefore find them all.
 */
export interface AddonBegunAction {
  readonly kind: 'addon-begun';
  readonly addon: string;
  readonly about: AddonAbout;
  readonly pending: readonly ObjectRef[];
  /** Absent if the step only removes objects. */
  readonly namespace?: 'plain' | 'privileged';
}

/**
 * The last action of an add-on's step. `applied`: lists the objects as they are now. `noted`: keeps the list.
 * `gone`: deletes the record.
 */
export interface AddonRecordedAction {
  readonly kind: 'addon-recorded';
  readonly addon: string;
  readonly state: 'applied' | 'noted' | 'gone';
  readonly about: AddonAbout;
  readonly digest: string;
}

const RECORD_NAMESPACE = 'kube-system';

function recordOf(addon: string, about: AddonAbout, data: Readonly<Record<'digest' | 'pending', string>>): ApiObject {
  const metadata = { name: addonRecordName(addon), namespace: RECORD_NAMESPACE, labels: { [ADDON_LABEL]: addon } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { about: canonicalJson(about), ...data } };
}

/** The list of objects has another manager, so that these writes leave it in place. */
const note = (record: ApiObject): ScriptWrite => serverSideApply(literal(record), 'kubewright.notes');

const NAMESPACE_LABELS = { plain: {}, privileged: { 'pod-security.kubernetes.io/enforce': 'privileged' } };

const begunWrites = ({ addon, about, pending, namespace }: AddonBegunAction): readonly ScriptWrite[] => [
  note(recordOf(addon, about, { digest: '', pending: refLines(pending) })),
  ...(namespace === undefined || about.namespace === RECORD_NAMESPACE
    ? []
    : [ensuredNamespace(about.namespace, NAMESPACE_LABELS[namespace])]),
];

export const addonBegunKind: MeansKind<AddonBegunAction> = {
  words: ({ addon, about, namespace }) =>
    `record that ${addon} is changing` +
    (namespace === undefined
      ? ''
      : `, and ensure the ${namespace === 'plain' ? '' : 'privileged '}namespace ${about.namespace}`),
  effects: { writes: begunWrites },
  details: () => ({}),
  script: (action) => ({
    shell: `{\n${begunWrites(action)
      .map((write) => write.command)
      .join('\n')}\n} > /dev/null`,
  }),
};

function recordWrite({ addon, state, about, digest }: AddonRecordedAction): ScriptWrite {
  const record = recordOf(addon, about, { digest, pending: '' });
  if (state === 'gone') return deletion(named(refOf(record)), '--ignore-not-found');
  if (state === 'noted') return note(record);
  const format = command('printf', '%s,"binaryData":{"objects":"%s"}}', JSON.stringify(record).slice(0, -1));
  return serverSideApply({ printer: `${format} "$(gzip -n < "$KW_IN/recorded" | base64 -w0)"`, tried: () => [record] });
}

function recordedShell(action: AddonRecordedAction): string {
  const [{ state, about }, write] = [action, recordWrite(action).command];
  if (state === 'gone') return deleting(write);
  // A chart can make a key from a secret value, and more people can read a ConfigMap than a Secret.
  const filter = about.hidden.length === 0 ? 'cat' : WITHOUT_FIELD_NAMES;
  const list = `${listAppliedShell(about.namespace)}\nlist_applied\n${filter} < "$KW_IN/listing" > "$KW_IN/recorded"\n`;
  return `${state === 'applied' ? list : ''}${write} > /dev/null`;
}

/** The digest of an add-on whose objects are as recorded. */
const currentKey = (addon: string) =>
  clusterKey(
    `add-on ${addon}`,
    ({ addonRecords }) => {
      const record = recordIn(addonRecords, addon);
      return record && (record.isStale === true ? '' : record.digest);
    },
    (digest) => (digest === undefined ? 'absent' : digest || 'not as recorded'),
  );

export const addonRecordedKind: Kind<AddonRecordedAction> = {
  words: ({ addon, state, about, digest }) =>
    state === 'gone'
      ? `end the add-on ${addon}`
      : `bring the add-on ${addon} to ${about.version === '' ? '' : `${about.version}, `}digest ${digest}`,
  effects: { writes: (action) => [recordWrite(action)] },
  details: () => ({}),
  progress: ({ addon, state, digest }, reading) => {
    const fact = reading.read(currentKey(addon));
    if (fact.state !== 'known') return 'unknown';
    return fact.value === (state === 'gone' ? undefined : digest) ? 'done' : 'absent';
  },
  script: (action) => ({ shell: recordedShell(action) }),
  predict: ({ addon, state, about, digest }, view) =>
    withCluster(view, ({ addonRecords = {} }) => {
      const { [addon]: before, ...others } = addonRecords;
      const objects = state === 'noted' ? (before?.objects ?? []) : [];
      return {
        addonRecords: state === 'gone' ? others : { ...others, [addon]: { about, digest, objects, pending: [] } },
      };
    }),
};
