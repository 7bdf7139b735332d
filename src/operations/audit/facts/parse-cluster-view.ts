import { known, unknown, type Fact } from '../../../plan/fact.ts';
import { parseTies } from '../../../facts/damage/ties.ts';
import { configMapsOf } from '../../../facts/observe/parse-cluster.ts';
import { fieldsOf, linesOf, sectionsOf, type Sections } from '../../../facts/observe/sections.ts';
import { parseTokens } from '../../../facts/probes/bootstrap-tokens.ts';
import { parseSomePolicy } from '../../../facts/probes/some-policy.ts';
import { systemPodsIn, workloadFact, type SystemPod } from '../../../facts/probes/workloads.ts';
import { parseOverview, type SliceJson } from '../../../facts/probes/cluster-overview.ts';
import { sectionAnswer, unreadOf, whyUnanswered } from '../../../facts/section-script.ts';
import { RESTART_DUE_ANNOTATION, type BootstrapTokenFact } from '../../../facts/cluster-facts.ts';
import { BACKEND, parseUnservedApis, parseWebhooks, WEBHOOK_SECTIONS } from './admission.ts';
import { answersOf } from './ask-servers.ts';
import type { ClusterView, ManualEndpoints, WorkloadView } from './cluster-view.ts';
import { isProxyVariable, withoutCredentials } from '../../../facts/machine/proxy-variables.ts';
import type { WorkloadJson } from '../../../facts/probes/workload-json.ts';

interface ManualSliceJson extends SliceJson {
  readonly metadata: { readonly name: string };
}

const NEEDED = ['version', 'nodes', 'system', 'public', 'slices', 'manual', 'deployments', 'daemonsets', 'pods'];

/**
 * Reads one control plane's answer to `clusterViewScript`. Unknown, with the reason, if its API server did not answer.
 * Throws if the text is not such an answer.
 */
export function parseClusterView(answer: string, via: string, fromApi?: Sections): Fact<ClusterView> {
  const sections = sectionsOf(answer, fromApi);
  const why = whyUnanswered(sections, NEEDED);
  if (why !== undefined) return unknown(`${via}: ${why}`);
  const overview = parseOverview(sections);
  const list = <T>(name: string): readonly T[] =>
    (JSON.parse(sections.get(name) ?? '') as { items?: readonly T[] }).items ?? [];
  const pods = systemPodsIn(sections);
  const daemonSets = list<WorkloadJson>('daemonsets').map((item) => ({ ...item, kind: 'DaemonSet' }));
  const workloads = [
    ...list<WorkloadJson>('deployments').map((item) => ({ ...item, kind: 'Deployment' })),
    ...daemonSets.filter(({ metadata }) => metadata.namespace === 'kube-system'),
  ];
  const backends = [...sections.keys()].filter((name) => name.startsWith(BACKEND) && sections.has(`${name}.exit`));
  return known({
    via,
    ...overview,
    ...(!sections.has('members') && { etcdMembers: unknown('the certificate of the API server for etcd is unknown') }),
    configMaps: Object.fromEntries([...configMapsOf(sections.get('system')), ...configMapsOf(sections.get('public'))]),
    workloads: Object.fromEntries(
      workloads.map((workload) => [
        `kube-system/${workload.kind}/${workload.metadata.name}`,
        workloadView(workload, pods),
      ]),
    ),
    daemonSets: Object.fromEntries(
      daemonSets.map((set) => [
        `${set.metadata.namespace}/DaemonSet/${set.metadata.name}`,
        // Annotations may contain the whole object, with the secrets in its variables.
        { ...workloadFact(set, pods), annotations: {} },
      ]),
    ),
    ...parseSomePolicy(sections),
    pods: pods.map(({ name, node, hostIP }) => ({ name, node, hostIP })),
    manualEndpoints: list<ManualSliceJson>('manual').map(manualEndpoints),
    answers: answersOf(linesOf(sections.get('servers') ?? '').map((line) => fieldsOf(line, 3))),
    tokens: tokensOf(sections),
    ...admissionOf(sections),
    ...parseTies(sections),
    ...unreadOf(sections, {
      ...firstFailed(sections, WEBHOOK_SECTIONS, 'webhooks'),
      ...firstFailed(sections, backends, 'the services of webhooks'),
      apis: 'aggregated APIs',
      requests: 'the certificate requests of kubelets',
      leases: 'the leaders of the control plane',
      anypolicy: 'NetworkPolicies',
    }),
  });
}

/** Several sections with one subject give one line. */
function firstFailed(sections: Sections, names: readonly string[], what: string): Readonly<Record<string, string>> {
  const failed = names.find((name) => whyUnanswered(sections, [name]) !== undefined);
  return failed === undefined ? {} : { [failed]: what };
}

function workloadView(workload: WorkloadJson, pods: readonly SystemPod[]): WorkloadView {
  const { annotations, ...fact } = workloadFact(workload, pods);
  const containers = workload.spec.template?.spec?.containers ?? [];
  const environment = containers.flatMap(({ env }) =>
    (env ?? [])
      .filter(({ name }) => isProxyVariable(name))
      .map(({ name, value }) => ({ name, value: withoutCredentials(value ?? '') })),
  );
  const { [RESTART_DUE_ANNOTATION]: restartDue } = annotations;
  const args = [...(containers[0]?.command ?? []), ...(containers[0]?.args ?? [])];
  return {
    ...fact,
    labels: workload.metadata.labels ?? {},
    args,
    environment,
    ...(restartDue !== undefined && { restartDue }),
  };
}

function manualEndpoints({ metadata, endpoints }: ManualSliceJson): ManualEndpoints {
  return { name: metadata.name, addresses: (endpoints ?? []).flatMap(({ addresses }) => addresses) };
}

function admissionOf(sections: ReadonlyMap<string, string>): Pick<ClusterView, 'webhooks' | 'unservedApis'> {
  const [webhooks, apis] = [parseWebhooks(sections), sectionAnswer(sections, 'apis')];
  return {
    ...(webhooks !== undefined && { webhooks }),
    ...(apis?.exitCode === 0 && { unservedApis: parseUnservedApis(apis.output) }),
  };
}

function tokensOf(sections: ReadonlyMap<string, string>): Fact<readonly BootstrapTokenFact[]> {
  const answer = sectionAnswer(sections, 'tokens');
  if (answer?.exitCode !== 0) return unknown(answer?.complaint ?? 'kubewright did not read them');
  return known(parseTokens(answer.output));
}
