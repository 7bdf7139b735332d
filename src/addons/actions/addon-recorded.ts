import { ADDON_LABEL, recordIn, addonRecordName, type AddonAbout } from '../facts/addon-records.ts';
import { refLines } from '../facts/object-listing.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { listAppliedShell, WITHOUT_FIELD_NAMES } from '../../shell/addon-shell.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { Kind, MeansKind } from '../../actions/kind.ts';
import { withCluster } from '../../actions/predict.ts';
import { deleting } from '../../actions/deleting.ts';
import { applyOf, deletionOf, objectsIn, type ApiWrite } from '../../facts/writes/api-write.ts';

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

function recordText(
  addon: string,
  about: AddonAbout,
  data: { readonly digest: string; readonly pending: string },
): string {
  const metadata = { name: addonRecordName(addon), namespace: RECORD_NAMESPACE, labels: { [ADDON_LABEL]: addon } };
  return canonicalJson({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata,
    data: { about: canonicalJson(about), ...data },
  });
}

/** The list of objects has its own manager, so that writes without it leave it in place. */
const write = (manager: 'kubewright' | 'kubewright.notes'): string =>
  `${kubectl('apply', '--server-side', '--force-conflicts', `--field-manager=${manager}`, '-f', '-')} > /dev/null`;

function namespaceShell(name: string, form: AddonBegunAction['namespace']): readonly string[] {
  if (form === undefined || name === RECORD_NAMESPACE) return [];
  const exists = `${kubectl('get', 'namespace', name)} > /dev/null 2>&1`;
  const label = kubectl('label', '--overwrite', 'namespace', name, 'pod-security.kubernetes.io/enforce=privileged');
  // Another control plane may create it at the same time.
  return [
    `${exists} || ${kubectl('create', 'namespace', name)} > /dev/null || ${exists}`,
    ...(form === 'privileged' ? [`${label} > /dev/null`] : []),
  ];
}

function namespaceWrite(name: string, form: 'plain' | 'privileged'): ApiWrite {
  const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  if (form === 'plain') return { ...applyOf(body), verb: 'create' };
  return applyOf({ ...body, metadata: { name, labels: { 'pod-security.kubernetes.io/enforce': form } } });
}

export const addonBegunKind: MeansKind<AddonBegunAction> = {
  words: ({ addon, about, namespace }) =>
    `record that ${addon} is changing` +
    (namespace === undefined
      ? ''
      : `, and ensure the ${namespace === 'plain' ? '' : 'privileged '}namespace ${about.namespace}`),
  effects: {
    writes: ({ addon, about, pending, namespace }) => [
      ...objectsIn(recordText(addon, about, { digest: '', pending: refLines(pending) })).map(applyOf),
      ...(namespace === undefined || about.namespace === RECORD_NAMESPACE
        ? []
        : [namespaceWrite(about.namespace, namespace)]),
    ],
  },
  details: () => ({}),
  script: ({ addon, about, pending, namespace }) => ({
    shell: [
      `${command('printf', '%s', recordText(addon, about, { digest: '', pending: refLines(pending) }))} | ` +
        write('kubewright.notes'),
      ...namespaceShell(about.namespace, namespace),
    ].join('\n'),
  }),
};

function recordedShell({ addon, state, about, digest }: AddonRecordedAction): string {
  if (state === 'gone')
    return deleting(
      kubectl('-n', RECORD_NAMESPACE, 'delete', '--ignore-not-found', 'configmap', addonRecordName(addon)),
    );
  const text = recordText(addon, about, { digest, pending: '' });
  if (state === 'noted') return `${command('printf', '%s', text)} | ${write('kubewright.notes')}`;
  // A chart can make a key from a secret value, and more people can read a ConfigMap than a Secret.
  const filter = about.hidden.length === 0 ? 'cat' : WITHOUT_FIELD_NAMES;
  return `${listAppliedShell(about.namespace)}
list_applied
${filter} < "$KW_IN/listing" > "$KW_IN/recorded"
${command('printf', '%s,"binaryData":{"objects":"%s"}}', text.slice(0, -1))} "$(gzip -n < "$KW_IN/recorded" \
| base64 -w0)" | ${write('kubewright')}`;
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
  effects: {
    writes: ({ addon, state, about, digest }) =>
      objectsIn(recordText(addon, about, { digest, pending: '' }))
        .map(applyOf)
        .map((applied) => (state === 'gone' ? deletionOf(applied.object) : applied)),
  },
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
