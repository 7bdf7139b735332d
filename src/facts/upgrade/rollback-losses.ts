import { POD_FIELDS, type ApiAddition } from '../../model/api-addition.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { linesOf, sectionsOf } from '../observe/sections.ts';
import { sectionScript, whyUnanswered } from '../section-script.ts';

/** No value, and the defaults of the added fields. OpenAPI lacks them, so tests ask the real API servers. */
const UNSET = ['<nil>', 'false', 'HTTP1'].map((value) => `"${value}"`).join(' ');
/** The controller manager creates it. */
const OF_KUBERNETES = 'ClusterTrustBundle kubernetes.io:kube-apiserver-serving:';

/** Prints a template for each object at a path, if it is served. `kubectl get` would hold all pods in memory. */
const FIND_LOSSES = `find_losses() {
  next=
  while :; do
    code=$(api -o "$d/page" -w '%{http_code}' "${urlOf('$1')}?limit=500&continue=$next") || exit 1
    case $code in 200) ;; 404) return ;; *) echo "$1: the API server answered $code" >&2; exit 1 ;; esac
    if grep -q '"uid":' "$d/page"; then
      ${kubectl('annotate', '--local', 'unused-')} -f "$d/page" -o "go-template=$2" || exit 1
    fi
    next=$(sed -n '1 { s/"items":.*//; s/.*"continue":"\\([^"]*\\)".*/\\1/p; }' "$d/page")
    [ -n "$next" ] || return 0
  done
}`;

const lineOf = (what: string): string =>
  `{{$.kind}} {{with $.metadata.namespace}}{{.}}/{{end}}{{$.metadata.name}}: ${what}{{"\\n"}}`;

/** The template that prints a line if the field is set. */
function templateOf(field: string, prefix = ''): string {
  const from = ([name, ...below]: readonly string[]): string => {
    if (name === POD_FIELDS) return `{{$above := "${field.replace(POD_FIELDS, '')}"}}${POD_FIELDS}`;
    if (below.length === 0) return `{{if not (eq (printf "%v" .${name}) ${UNSET})}}${lineOf(prefix + field)}{{end}}`;
    return `{{${name === '*' ? 'range .' : `with .${name}`}}}${from(below)}{{end}}`;
  };
  return from(field.split('.'));
}

/** The script that finds the objects which use these additions. Only their names leave the control plane. */
export function lossesScript(additions: readonly ApiAddition[]): string {
  // With a copy for each kind, the script would be longer than an argument may be.
  const ofPods = additions.find(({ kind }) => kind === 'Pod')?.fields?.map((field) => templateOf(field, '{{$above}}'));
  const searches = additions.map(({ path, fields }) => {
    const template = fields?.map((field) => templateOf(field)).join('') ?? lineOf('the whole object');
    return `find_losses ${quote(path)} ${template.split(POD_FIELDS).map(quote).join('"$of_pods"')}`;
  });
  const shell = [`of_pods=${quote(ofPods?.join('') ?? '')}`, ...searches].join('\n');
  return sectionScript([{ name: 'losses', shell }], `${API_ACCESS}\n${FIND_LOSSES}`);
}

/** One line for each object or field. */
export function parseLosses(answer: string): Fact<readonly string[]> {
  const sections = sectionsOf(answer);
  const why = whyUnanswered(sections, ['losses']);
  if (why !== undefined) return unknown(why);
  return known([...new Set(linesOf(sections.get('losses') ?? ''))].filter((line) => !line.startsWith(OF_KUBERNETES)));
}
