import type { PodSecurityStandard } from '../../model/cluster.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { fieldLines, kubectl, OWN_API_SERVER } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { blocksOf, fieldsOf, linesOf, sectionsOf } from '../observe/sections.ts';
import { sectionScript, whyUnanswered } from '../section-script.ts';

export const ENFORCE_LABEL = 'pod-security.kubernetes.io/enforce';

/** Texts of the warnings: pod-security-admission, admission/admission.go. */
const VIOLATED = 'violate the new PodSecurity enforce level';
const CUT_SHORT = /only checked against the first|^failed to list pods/;
const OF_PODS = /^([a-z\d.-]+)(?: \(and (\d+) other pods?\))?: (.+)$/;

const IN_TIME = timeFlag('--request-timeout', 60);
const CONTROLLER = '.metadata.ownerReferences[?(@.controller==true)]';
const POD_FIELDS = ['.metadata.name', `${CONTROLLER}.kind`, `${CONTROLLER}.name`, '.metadata.labels.pod-template-hash'];

/**
 * The script that lets the API server judge the pods of each namespace that has no level of its own. A dry run of the
 * label answers with warnings. It is silent if the level is already in effect.
 */
export function podSecurityScript(level: PodSecurityStandard, exempt: readonly string[]): string {
  const patch = quote(JSON.stringify({ metadata: { labels: { [ENFORCE_LABEL]: level } } }));
  const shell = `names=$(${kubectl(IN_TIME, 'get', 'namespaces', '-l', `!${ENFORCE_LABEL}`, '-o', fieldLines('.metadata.name'))}) || exit 1
exempt=${quote(` ${exempt.join(' ')} `)}
for name in $names; do
  case $exempt in *" $name "*) continue ;; esac
  echo "#/$name"
  api -X PATCH -H 'Content-Type: application/merge-patch+json' -d ${patch} -D "$d/head" -o /dev/null \\
    -w 'status %{http_code}\\n' "${urlOf('/api/v1/namespaces')}/$name?dryRun=All" || continue
  tr -d '\\r' < "$d/head" | sed -n 's/^[Ww]arning: 299 - "\\(.*\\)"$/warning \\1/p'
  ! grep -q '${VIOLATED}' "$d/head" ||
    ${kubectl(IN_TIME, 'get', 'pods', '-o', fieldLines(...POD_FIELDS), '-n')} "$name" | sed 's/^/pod /'
done`;
  return sectionScript([{ name: 'namespaces', shell }], `${API_ACCESS}\n${OWN_API_SERVER}`);
}

export interface NamespaceVerdict {
  readonly namespace: string;
  /** Such as `DaemonSet agent: host namespaces`. The API server names one pod for each set of reasons. */
  readonly rejected: readonly string[];
  /** Why some or all of its pods were not judged. */
  readonly unchecked?: string;
}

export function parsePodSecurity(answer: string): Fact<readonly NamespaceVerdict[]> {
  const sections = sectionsOf(answer);
  const why = whyUnanswered(sections, ['namespaces']);
  if (why !== undefined) return unknown(why);
  const blocks = blocksOf(sections.get('namespaces') ?? '').filter(([name]) => /^\/[a-z\d-]{1,63}$/.test(name));
  return known(blocks.map(([name, block]) => verdictOf(name.slice(1), linesOf(block))));
}

function verdictOf(namespace: string, lines: readonly string[]): NamespaceVerdict {
  const all = (word: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const [status] = all('status');
  if (status === '404') return { namespace, rejected: [] };
  if (status !== '200') {
    const unchecked = /^[1-5]\d\d$/.test(status ?? '') ? `the dry run failed with status ${status}` : 'no answer';
    return { namespace, rejected: [], unchecked };
  }
  const warnings = all('warning');
  const first = warnings.findIndex((warning) => warning.includes(VIOLATED));
  const owners = ownersIn(all('pod'));
  const rejected = first < 0 ? [] : warnings.slice(first + 1).flatMap((warning) => rejectionOf(warning, owners));
  const unchecked = warnings.find((warning) => CUT_SHORT.test(warning));
  return { namespace, rejected, ...(unchecked !== undefined && { unchecked: plainLine(unchecked) }) };
}

/** The workload of each pod. Empty for a pod without a controller. */
function ownersIn(lines: readonly string[]): ReadonlyMap<string, string> {
  const entries = lines.map((line): readonly [string, string] => {
    const [pod = '', kind = '', name = '', hash = ''] = fieldsOf(line, POD_FIELDS.length);
    if (kind === 'ReplicaSet' && name.endsWith(`-${hash}`))
      return [pod, `Deployment ${name.slice(0, -hash.length - 1)}`];
    return [pod, kind === '' ? '' : `${kind} ${name}`];
  });
  return new Map(entries);
}

function rejectionOf(warning: string, owners: ReadonlyMap<string, string>): readonly string[] {
  const [, pod, others = '0', reasons] = OF_PODS.exec(warning) ?? [];
  if (pod === undefined) return [];
  const owner = owners.get(pod);
  // Nothing recreates a single pod without a controller, such as that of `kubectl debug`.
  if (owner === '' && others === '0') return [];
  const siblings = owner ? [...owners.values()].filter((each) => each === owner).length - 1 : 0;
  const more = Number(others) - siblings;
  const rest = more > 0 ? ` and ${more} more ${more === 1 ? 'pod' : 'pods'}` : '';
  return [plainLine(`${owner || `pod ${pod}`}${rest}: ${reasons}`)];
}
