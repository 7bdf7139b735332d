import type { ApiRead } from '../api/api-reads.ts';
import type { ClusterFacts } from '../cluster-facts.ts';

/** One policy is enough. */
export const somePolicySection: ApiRead = {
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
