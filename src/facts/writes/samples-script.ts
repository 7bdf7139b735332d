import { API_ACCESS } from '../../shell/api-requests.ts';
import { command, quote } from '../../shell/quote.ts';
import { METADATA_LIST, pathWith } from '../api/api-lists.ts';
import { ASK_FUNCTION, askShell, type ApiQuestion } from '../api/api-questions.ts';
import { linesOf } from '../observe/sections.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { deletionOf, replacementOf, resourceOfKind, type ApiWrite } from './api-write.ts';

const CONTROLLER = ['apiVersion', 'kind', 'name'].map((field) => `.metadata.ownerReferences[controller=true].${field}`);

function questionOf({ verb, object, among = {} }: ApiWrite, index: number): ApiQuestion {
  const root = object.apiVersion === 'v1' ? '/api' : '/apis';
  const fields = [among.fields, verb === 'evict' ? 'status.phase=Running' : undefined].filter(Boolean).join();
  return {
    name: `samples${index}`,
    form: ['.metadata.namespace', '.metadata.name', ...CONTROLLER],
    paths: [
      pathWith(`${root}/${object.apiVersion}/${resourceOfKind(object.kind)}`, {
        ...among,
        fields: fields || undefined,
      }),
    ],
  };
}

/**
 * For a control plane. Lists one object in each namespace for these writes of many objects, or `failed`.
 * For evictions, it lists one pod of each controller, because admission judges each template by itself.
 * Only names leave the node, because an annotation of a Secret may repeat its content.
 */
export function samplesScript(writes: readonly ApiWrite[]): string {
  const firsts = writes.map(({ verb }, index) => {
    // Only pods that a controller replaces from a template.
    const first =
      verb === 'evict'
        ? `$3 == "apps/v1" && $4 != "DaemonSet" && !seen[$1, $4, $5]++ { print ${index}, $1, $2, $4, $5 }`
        : `!seen[$1]++ { print ${index}, $1, $2 }`;
    return (
      `read -r code < "$d/samples${index}.exit" && [ "$code" = 0 ] && ` +
      `${command('awk', '-F|', first)} "$d/samples${index}" || echo '${index} - failed'`
    );
  });
  const asking = [ASK_FUNCTION, `kw_accept=${quote(METADATA_LIST)}`, askShell(writes.map(questionOf))];
  return [OWN_DIRECTORY, API_ACCESS, ...asking, ...firsts].join('\n');
}

const NAME = '[a-z\\d][a-z\\d.-]*';
const SAMPLE = new RegExp(`^(\\d+) (${NAME}) (${NAME})(?: (ReplicaSet|StatefulSet) (${NAME}))?$`);

/** For each write, the writes of single objects that stand for it. Undefined if its objects could not be listed. */
export function parseSamples(text: string, writes: readonly ApiWrite[]): readonly (readonly ApiWrite[] | undefined)[] {
  const lines = linesOf(text).map((line) => line.trim());
  return writes.map((write, index) => {
    if (lines.includes(`${index} - failed`)) return undefined;
    const evictedIn = new Set<string>();
    return lines.flatMap((line): readonly ApiWrite[] => {
      const [, number, namespace = '', name = '', kind, owner = ''] = SAMPLE.exec(line) ?? [];
      if (number !== String(index)) return [];
      const one = { ...write, object: { ...write.object, namespace, name } };
      if (kind === undefined) return [one];
      const replacement = replacementOf(`${namespace}/${kind}/${owner}`);
      if (evictedIn.has(namespace)) return [replacement];
      evictedIn.add(namespace);
      // The kubelet deletes an evicted pod.
      return [one, { ...deletionOf(one.object), isRough: true }, replacement];
    });
  });
}
