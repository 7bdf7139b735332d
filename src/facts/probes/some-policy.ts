import type { ApiQuestion } from '../api/api-questions.ts';
import type { ClusterFacts } from '../cluster-facts.ts';

/** Columns would read all pages, and one policy is enough. */
export const somePolicySection: ApiQuestion = {
  name: 'anypolicy',
  paths: ['/apis/networking.k8s.io/v1/networkpolicies?limit=1'],
  form: 'object',
};

/** The API server writes the name first, and the namespace before any text of a user. */
const FIRST_ITEM = /"items":\s*\[[^]*?"name":\s*"([a-z\d.-]+)"[^]*?"namespace":\s*"([a-z\d-]+)"/;

export function parseSomePolicy(sections: ReadonlyMap<string, string>): Pick<ClusterFacts, 'somePolicy'> {
  const [, name, namespace] = FIRST_ITEM.exec(sections.get('anypolicy') ?? '') ?? [];
  return name === undefined ? {} : { somePolicy: `${namespace}/${name}` };
}
