import { X509Certificate } from 'node:crypto';
import { decodeBase64, fieldsOf, linesOf } from '../../../facts/observe/sections.ts';
import type { ScriptSection } from '../../../facts/section-script.ts';
import type { ApiQuestion } from '../../../facts/api/api-questions.ts';

/** A webhook that the API server must ask before it accepts an object. */
export interface WebhookView {
  /** `validatingwebhookconfiguration/NAME`. */
  readonly configuration: string;
  readonly name: string;
  /** `namespace/name`. Empty if the API server reaches it by URL. */
  readonly service: string;
  /** Whether the service has a ready endpoint. */
  readonly isServed: boolean;
  /** Whether the API server asks it about new pods. */
  readonly judgesPods: boolean;
  /** Expiry of the CA that verifies the webhook, RFC 3339. Absent if the webhook has no readable CA. */
  readonly authorityEnds?: string;
}

/** An aggregated API whose server does not answer. */
export interface UnservedApi {
  readonly name: string;
  readonly why: string;
}

const EACH_RULE =
  '{{range .rules}}{{range .operations}}{{.}},{{end}};{{range .apiGroups}}' +
  '{{.}},{{end}};{{range .resources}}{{.}},{{end}}|{{end}}';
const WEBHOOKS = [
  '{{range .items}}{{$kind := .kind}}{{$configuration := .metadata.name}}' +
    '{{range .webhooks}}{{if ne .failurePolicy "Ignore"}}',
  '{{$kind}}/{{$configuration}}|{{.name}}|{{with .clientConfig.service}}' +
    '{{.namespace}}/{{.name}}{{end}}|{{with .clientConfig.caBundle}}{{.}}{{end}}|',
  `${EACH_RULE}{{"\\n"}}{{end}}{{end}}{{end}}`,
].join('');
const READY = '{{range .items}}{{range .endpoints}}{{if .conditions.ready}}ready{{end}}{{end}}{{end}}';

/** Far more services than webhooks of a cluster use. */
const MOST_SERVICES = 100;

type Get = (...words: readonly string[]) => string;

const CONFIGURATIONS = ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'];

export const ADMISSION_QUESTIONS: readonly ApiQuestion[] = [
  ...CONFIGURATIONS.map((name) => ({
    name,
    paths: [`/apis/admissionregistration.k8s.io/v1/${name}`],
    form: ['.metadata.name'],
  })),
  {
    name: 'apis',
    paths: ['/apis/apiregistration.k8s.io/v1/apiservices'],
    form: ['.metadata.name', '.status.conditions[type=Available].status', '%.status.conditions[type=Available].reason'],
    filter: `awk -F'|' '$2 != "" && $2 != "True" { print $1 "|" $3 }'`,
  },
];

/**
 * Follows `ADMISSION_QUESTIONS`, and asks nothing if they found no webhooks.
 * `get` builds a command line from the arguments of `kubectl get`.
 */
export function webhooksSection(get: Get): ScriptSection {
  const hasNone = CONFIGURATIONS.map((name) => `[ ! -s "$d/${name}" ] && [ ! -s "$d/${name}.error" ]`).join(' && ');
  return { name: 'webhooks', shell: `${hasNone} || ${get(CONFIGURATIONS.join(','), '-o', `go-template=${WEBHOOKS}`)}` };
}

/** Prints for each service in the section `webhooks` whether it has a ready endpoint: `namespace/name|ready...`. */
export function backendsSection(get: Get): ScriptSection {
  return {
    name: 'backends',
    shell: `[ ! -s "$d/webhooks" ] || cut -d'|' -f3 "$d/webhooks" | grep / | sort -u \
| head -n ${MOST_SERVICES} | while IFS=/ read -r space name; do
  ready=$(${get('endpointslices', '-o', `go-template=${READY}`)} -n "$space" \
-l "kubernetes.io/service-name=$name" </dev/null) && printf '%s/%s|%s\\n' "$space" "$name" "$ready"
done`,
  };
}

function judgesNewPods(rule: string): boolean {
  const [operations = [], groups = [], resources = []] = rule.split(';').map((words) => words.split(','));
  const has = (words: readonly string[], ...wanted: readonly string[]): boolean =>
    wanted.some((word) => words.includes(word));
  // The last comma leaves an empty word, and the core API group is also an empty word.
  // Two empty words therefore mean that the group is in the list.
  const isCore = has(groups, '*') || groups.filter((group) => group === '').length > 1;
  return has(operations, '*', 'CREATE') && isCore && has(resources, '*', '*/*', 'pods');
}

function endOf(bundle: string): Pick<WebhookView, 'authorityEnds'> {
  try {
    return { authorityEnds: new Date(new X509Certificate(decodeBase64(bundle)).validTo).toISOString() };
  } catch {
    // There is no readable certificate. The API server then trusts the CAs of its machine,
    // or reports the problem itself.
    return {};
  }
}

/** Webhooks whose failure rejects objects. A service counts as served if nothing is known about it. */
export function parseWebhooks(webhooks: string, backends: string): readonly WebhookView[] {
  const ready = new Map(linesOf(backends).map((line) => fieldsOf(line, 2) as [string, string]));
  return linesOf(webhooks).map((line) => {
    const [configuration = '', name = '', service = '', bundle = '', ...rules] = line.split('|');
    return {
      configuration: configuration.replace(/^\w+/, (kind) => kind.toLowerCase()),
      name,
      service,
      isServed: service === '' || ready.get(service) !== '',
      judgesPods: rules.some(judgesNewPods),
      ...endOf(bundle),
    };
  });
}

export function parseUnservedApis(text: string): readonly UnservedApi[] {
  return linesOf(text).map((line) => {
    const [name = '', why = ''] = fieldsOf(line, 2);
    return { name, why };
  });
}
