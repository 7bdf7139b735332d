import { fieldsOf, linesOf } from '../observe/sections.ts';
import type { PodViewFacts } from './pod-view-facts.ts';
import type { ApiQuestion } from '../api/api-questions.ts';
import { unreadOf } from '../section-script.ts';

/** The API that metrics-server serves. */
export const METRICS_API = 'v1beta1.metrics.k8s.io';

export const AVAILABLE = '.status.conditions[?(@.type=="Available")]';

/** Lists what keeps namespaces from being deleted, the namespaces that wait, and what may isolate add-ons. */
export const SICKNESS_SECTIONS: readonly ApiQuestion[] = [
  {
    name: 'apis',
    paths: ['/apis/apiregistration.k8s.io/v1/apiservices'],
    form: ['.metadata.name', '.status.conditions[type=Available].status', '.status.conditions[type=Available].message'],
  },
  {
    name: 'ending',
    paths: ['/api/v1/namespaces?fieldSelector=status.phase%3DTerminating'],
    form: ['.metadata.name', '.metadata.deletionTimestamp', '.status.conditions[status=True].message'],
  },
  {
    name: 'policies',
    paths: ['/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies'],
    form: ['.metadata.name'],
  },
];

export function parseSickness(
  sections: ReadonlyMap<string, string>,
): Pick<PodViewFacts, 'unservedApis' | 'endingNamespaces' | 'systemPolicies' | 'unread'> {
  const rows = (name: string): readonly (readonly string[])[] =>
    linesOf(sections.get(name) ?? '').map((line) => fieldsOf(line, 3));
  const unservedApis = rows('apis').flatMap(([name = '', status, why = '']) =>
    status === 'False' ? [{ name, why }] : [],
  );
  const endingNamespaces = rows('ending').map(([name = '', since = '', why = '']) => ({ name, since, why }));
  const systemPolicies = rows('policies').flatMap(([name = '']) => (/^[a-z\d.-]+$/.test(name) ? name : []));
  return {
    ...(systemPolicies.length > 0 && { systemPolicies }),
    ...(unservedApis.length > 0 && { unservedApis }),
    ...(endingNamespaces.length > 0 && { endingNamespaces }),
    ...unreadOf(sections, { apis: 'aggregated APIs', ending: 'deleted namespaces' }),
  };
}
