import type { PodSecurityStandard } from '../../model/cluster.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import type { ApiList, Named } from '../api/api-lists.ts';
import { plainLine } from '../diagnosis/plain-line.ts';

export const ENFORCE_LABEL = 'pod-security.kubernetes.io/enforce';

/** Texts of the warnings: pod-security-admission, admission/admission.go. */
const VIOLATED = 'violate the new PodSecurity enforce level';
const CUT_SHORT = /only checked against the first|^failed to list pods/;
const OF_PODS = /^([a-z\d.-]+)(?: \(and (\d+) other pods?\))?: (.+)$/;

const [OK, NOT_FOUND] = [200, 404];

export const NAMESPACES_WITHOUT_LEVEL: ApiList<string> = {
  path: '/api/v1/namespaces',
  labels: `!${ENFORCE_LABEL}`,
  isMetadata: true,
  keep: ({ metadata: { name } }: Named) => (/^[a-z\d-]{1,63}$/.test(name) ? [name] : []),
};

/** A dry run of the label answers with warnings about the pods. It is silent if the level is already in effect. */
export const levelTrial = (namespace: string, level: PodSecurityStandard): ApiCall => ({
  path: `/api/v1/namespaces/${namespace}`,
  dryRun: { method: 'PATCH', type: 'merge-patch+json', body: { metadata: { labels: { [ENFORCE_LABEL]: level } } } },
});

export const hasViolations = ({ warnings = [] }: ApiReply): boolean => warnings.some((text) => text.includes(VIOLATED));

/** The workload of each pod. Empty for a pod without a controller. */
export const podOwnersIn = (namespace: string): ApiList<readonly [pod: string, owner: string]> => ({
  path: `/api/v1/namespaces/${namespace}/pods`,
  isMetadata: true,
  keep: (pod: Named) => [[pod.metadata.name, ownerOf(pod)]],
});

function ownerOf({ metadata: { ownerReferences, labels } }: Named): string {
  const owner = ownerReferences?.find(({ controller }) => controller === true);
  if (owner === undefined) return '';
  const end = `-${labels?.['pod-template-hash'] ?? ''}`;
  const isOfDeployment = owner.kind === 'ReplicaSet' && owner.name.endsWith(end);
  return isOfDeployment ? `Deployment ${owner.name.slice(0, -end.length)}` : `${owner.kind} ${owner.name}`;
}

export interface NamespaceVerdict {
  readonly namespace: string;
  /** Such as `DaemonSet agent: host namespaces`. The API server names one pod for each set of reasons. */
  readonly rejected: readonly string[];
  /** Why some or all of its pods were not judged. */
  readonly unchecked?: string;
}

/** From the reply to `levelTrial`, and the items of `podOwnersIn`. */
export function verdictOf(
  namespace: string,
  { status, warnings = [] }: ApiReply,
  owners: ReadonlyMap<string, string>,
): NamespaceVerdict {
  if (status === NOT_FOUND) return { namespace, rejected: [] };
  if (status !== OK)
    return {
      namespace,
      rejected: [],
      unchecked: status === 0 ? 'no answer' : `the dry run failed with status ${status}`,
    };
  const first = warnings.findIndex((warning) => warning.includes(VIOLATED));
  const rejected = first < 0 ? [] : warnings.slice(first + 1).flatMap((warning) => rejectionOf(warning, owners));
  const unchecked = warnings.find((warning) => CUT_SHORT.test(warning));
  return { namespace, rejected, ...(unchecked !== undefined && { unchecked: plainLine(unchecked) }) };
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
