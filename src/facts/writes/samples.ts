import { API_ACCESS } from '../../shell/api-requests.ts';
import { command, quote } from '../../shell/quote.ts';
import { METADATA_LIST, pathWith, type ApiList, type Named } from '../api/api-lists.ts';
import { ASK_FUNCTION, askShell, type ApiQuestion } from '../api/api-questions.ts';
import { linesOf } from '../observe/sections.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { deletionOf, replacementOf, resourceOfKind, type ApiWrite } from './api-write.ts';

/** An object that a write of many objects would change. */
export interface Sample {
  readonly namespace: string;
  readonly name: string;
  /** For an eviction: `Kind/name` of the controller that replaces the pod. */
  readonly owner?: string;
}

/** Only these replace an evicted pod from a template. */
const REPLACING = ['ReplicaSet', 'StatefulSet'];

/** The objects of a write of many objects. */
export function sampleList({ verb, object, among = {} }: ApiWrite): ApiList<Sample> {
  const root = object.apiVersion === 'v1' ? '/api' : '/apis';
  const within = object.namespace && `metadata.namespace=${object.namespace}`;
  const fields = [among.fields, within, verb === 'evict' ? 'status.phase=Running' : undefined].filter(Boolean).join();
  const keep = ({ metadata: { namespace = '', name, ownerReferences } }: Named): readonly Sample[] => {
    if (verb !== 'evict') return [{ namespace, name }];
    const owner = ownerReferences?.find(({ controller }) => controller === true);
    const isReplaced = owner?.apiVersion === 'apps/v1' && REPLACING.includes(owner.kind);
    return isReplaced ? [{ namespace, name, owner: `${owner.kind}/${owner.name}` }] : [];
  };
  const path = `${root}/${object.apiVersion}/${resourceOfKind(object.kind)}`;
  return { path, labels: among.labels, fields: fields || undefined, isMetadata: true, keep };
}

const NAME = /^[a-z\d][a-z\d.-]*$/;

/**
 * The writes that stand for one of many objects: one object in each namespace. For evictions, also one pod of each
 * controller, because admission judges each template by itself.
 */
export function samplesOf(write: ApiWrite, listed: readonly Sample[]): readonly ApiWrite[] {
  const seen = new Set<string>();
  const isFirst = (key: string): boolean => !seen.has(key) && seen.add(key).has(key);
  return listed.flatMap(({ namespace, name, owner }): readonly ApiWrite[] => {
    if (![namespace, name, owner?.replace(/^\w+\//, '') ?? name].every((word) => NAME.test(word))) return [];
    const one = { ...write, object: { ...write.object, namespace, name } };
    if (owner === undefined) return isFirst(namespace) ? [one] : [];
    if (!isFirst(`${namespace}/${owner}`)) return [];
    const replacement = replacementOf(`${namespace}/${owner}`);
    // The kubelet deletes an evicted pod.
    return isFirst(namespace) ? [one, { ...deletionOf(one.object), isRough: true }, replacement] : [replacement];
  });
}

/**
 * For a control plane. Lists one Secret in each namespace for these writes, or `failed`. Only names leave the node,
 * because an annotation of a Secret may repeat its content.
 */
export function secretNamesScript(writes: readonly ApiWrite[]): string {
  const questions = writes.map(sampleList).map((list, index): ApiQuestion => ({
    name: `samples${index}`,
    form: ['.metadata.namespace', '.metadata.name'],
    paths: [pathWith(list.path, list)],
  }));
  const firsts = questions.map(
    ({ name }, index) =>
      `read -r code < "$d/${name}.exit" && [ "$code" = 0 ] && ` +
      `${command('awk', '-F|', `!seen[$1]++ { print ${index}, $1, $2 }`)} "$d/${name}" || echo '${index} - failed'`,
  );
  const asking = [ASK_FUNCTION, `kw_accept=${quote(METADATA_LIST)}`, askShell(questions)];
  return [OWN_DIRECTORY, API_ACCESS, ...asking, ...firsts].join('\n');
}

/** For each write, its Secrets. Undefined if they could not be listed. */
export function parseSecretNames(
  text: string,
  writes: readonly ApiWrite[],
): readonly (readonly Sample[] | undefined)[] {
  const rows = linesOf(text).map((line) => line.trim().split(' '));
  return writes.map((_write, index) => {
    const own = rows.flatMap(([number, namespace = '', name = '']) =>
      number === `${index}` ? { namespace, name } : [],
    );
    return own.some(({ namespace }) => namespace === '-') ? undefined : own;
  });
}
