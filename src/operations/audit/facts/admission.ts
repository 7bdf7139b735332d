import { X509Certificate } from 'node:crypto';
import type {
  RuleWithOperations,
  ValidatingWebhookConfiguration,
} from 'kubernetes-types/admissionregistration/v1.d.ts';
import type { EndpointSlice } from 'kubernetes-types/discovery/v1.d.ts';
import type { Named } from '../../../facts/api/api-lists.ts';
import { itemsIn, itemsRead, rowsRead, type ApiRead } from '../../../facts/api/api-reads.ts';
import { decodeBase64, fieldsOf, linesOf, type Sections } from '../../../facts/observe/sections.ts';
import { whyUnanswered } from '../../../facts/section-script.ts';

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

/** Far more services than webhooks of a cluster use. */
const MOST_SERVICES = 100;

/** A mutating one has the same fields, as far as they count here. */
type Configuration = Named<ValidatingWebhookConfiguration>;

/** The published types lack the aggregator's. */
interface ApiServiceJson {
  readonly status?: { readonly conditions?: readonly Partial<Record<'type' | 'status' | 'reason', string>>[] };
}

export const WEBHOOK_SECTIONS = ['validatingwebhookconfiguration', 'mutatingwebhookconfiguration'] as const;

export const ADMISSION_READS: readonly ApiRead[] = [
  ...WEBHOOK_SECTIONS.map((kind) =>
    itemsRead(kind, { path: `/apis/admissionregistration.k8s.io/v1/${kind}s` }, (each: Configuration) => ({
      metadata: { name: each.metadata.name },
      webhooks: each.webhooks?.filter(({ failurePolicy }) => failurePolicy !== 'Ignore'),
    })),
  ),
  rowsRead('apis', { path: '/apis/apiregistration.k8s.io/v1/apiservices' }, (api: Named<ApiServiceJson>) => {
    const { status = 'True', reason = '' } = api.status?.conditions?.find(({ type }) => type === 'Available') ?? {};
    return status === 'True' ? [] : [api.metadata.name, encodeURIComponent(reason)];
  }),
];

export const BACKEND = 'backend ';

/** For each service of a webhook, a section with a line if it has a ready endpoint. They follow `ADMISSION_READS`. */
export function backendReads(sections: Sections): readonly ApiRead[] {
  const services = new Set(parseWebhooks(sections)?.flatMap(({ service }) => service || []));
  return [...services].slice(0, MOST_SERVICES).map((service) => {
    const [namespace = '', name = ''] = service.split('/');
    const path = `/apis/discovery.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/endpointslices`;
    const labels = `kubernetes.io/service-name=${name}`;
    return rowsRead(BACKEND + service, { path, labels }, ({ endpoints }: Partial<EndpointSlice>) =>
      endpoints?.some(({ conditions }) => conditions?.ready === true) === true ? ['ready'] : [],
    );
  });
}

/** The published type lacks the resources. */
type Rule = RuleWithOperations & { readonly resources?: readonly string[] };

function judgesNewPods({ operations = [], apiGroups = [], resources = [] }: Rule): boolean {
  const has = (words: readonly string[], ...wanted: readonly string[]): boolean =>
    wanted.some((word) => words.includes(word));
  return has(operations, '*', 'CREATE') && has(apiGroups, '*', '') && has(resources, '*', '*/*', 'pods');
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

/**
 * Webhooks whose failure rejects objects. Undefined if they were not read.
 * A service counts as served if nothing is known about it.
 */
export function parseWebhooks(sections: Sections): readonly WebhookView[] | undefined {
  if (whyUnanswered(sections, WEBHOOK_SECTIONS) !== undefined) return undefined;
  const isServed = (section: string): boolean =>
    whyUnanswered(sections, [section]) !== undefined || sections.get(section) !== '';
  return WEBHOOK_SECTIONS.flatMap((kind) =>
    itemsIn<Configuration>(sections, kind).flatMap(({ metadata, webhooks = [] }) =>
      webhooks.map(({ name, rules = [], clientConfig: { service: at, caBundle = '' } }) => {
        const service = at === undefined ? '' : `${at.namespace}/${at.name}`;
        return {
          configuration: `${kind}/${metadata.name}`,
          name: String(name),
          service,
          isServed: isServed(BACKEND + service),
          judgesPods: rules.some(judgesNewPods),
          ...endOf(caBundle),
        };
      }),
    ),
  );
}

export function parseUnservedApis(text: string): readonly UnservedApi[] {
  return linesOf(text).map((line) => {
    const [name = '', why = ''] = fieldsOf(line, 2);
    return { name, why };
  });
}
