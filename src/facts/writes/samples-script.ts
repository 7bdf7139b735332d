import { kubectl, OWN_API_SERVER } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { linesOf } from '../observe/sections.ts';
import { resourceOfKind, workloadRef, type ApiWrite } from './api-write.ts';

export const SAMPLES_MARK = '# one object of each namespace';

/** The running pods that a controller replaces from a template, each with the kind and name of that controller. */
const REPLACED_PODS =
  'go-template={{range .items}}{{$pod := .metadata}}{{if eq (or .status.phase "") "Running"}}' +
  '{{range .metadata.ownerReferences}}{{if and .controller (eq .apiVersion "apps/v1") (ne .kind "DaemonSet")}}' +
  '{{$pod.namespace}} {{$pod.name}} {{.kind}} {{.name}}{{"\\n"}}{{end}}{{end}}{{end}}{{end}}';

/**
 * For a control plane. Lists one object in each namespace for these writes of many objects, or `failed`.
 * A table has only names, so kubectl does not read the content of Secrets.
 */
export function samplesScript(writes: readonly ApiWrite[]): string {
  const lists = writes.map(({ verb, object, among = [] }, index) => {
    const form = verb === 'evict' ? ['-o', REPLACED_PODS] : ['--no-headers'];
    const get = kubectl(timeFlag('--request-timeout', 20), 'get', resourceOfKind(object.kind), '-A', ...among, ...form);
    const first = `!seen[$1]++ { print ${index}, $1, $2${verb === 'evict' ? ', $3, $4' : ''} }`;
    return `{ ${get} 2> /dev/null || echo '- failed'; } | ${command('awk', first)}`;
  });
  return [SAMPLES_MARK, OWN_API_SERVER, ...lists].join('\n');
}

const NAME = '[a-z\\d][a-z\\d.-]*';
const SAMPLE = new RegExp(`^(\\d+) (${NAME}) (${NAME})(?: (ReplicaSet|StatefulSet) (${NAME}))?$`);

/** For each write, the writes of single objects that stand for it. Undefined if its objects could not be listed. */
export function parseSamples(text: string, writes: readonly ApiWrite[]): readonly (readonly ApiWrite[] | undefined)[] {
  const lines = linesOf(text).map((line) => line.trim());
  return writes.map((write, index) => {
    if (lines.includes(`${index} - failed`)) return undefined;
    return lines.flatMap((line): readonly ApiWrite[] => {
      const [, number, namespace = '', name = '', kind, owner = ''] = SAMPLE.exec(line) ?? [];
      if (number !== String(index)) return [];
      const one = { ...write, object: { ...write.object, namespace, name } };
      return kind === undefined
        ? [one]
        : [one, { verb: 'start', object: workloadRef(`${namespace}/${kind}/${owner}`) }];
    });
  });
}
