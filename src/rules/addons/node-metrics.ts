import type { MetricsFact } from '../../facts/pod-view/pod-view-facts.ts';
import { METRICS_API } from '../../facts/pod-view/sickness.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

function judgeMetrics({ nodes, complaint }: MetricsFact, { expected, podView }: VerifyInput): readonly Verdict[] {
  const api =
    podView.state === 'known' ? podView.value.unservedApis?.find(({ name }) => name === METRICS_API) : undefined;
  if (complaint !== '')
    return complainOf([
      `kubectl top nodes: ${complaint}`,
      ...(api === undefined ? [] : [`apiservice/${api.name} is not available: ${api.why}`]),
    ]);
  return expected.nodes
    .filter(({ name }) => !nodes.includes(name))
    .flatMap(({ name }) => complainOf(['kubectl top nodes shows no metrics of it'], { node: name }));
}

/** If the cluster file has metrics-server, `kubectl top nodes` shows every node. */
export const nodeMetrics: VerifyRule = defineRule({
  code: 'node-metrics',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'there are no metrics of a node',
  why: 'kubectl top and horizontal autoscaling do not work, for that node or at all',
  fix: 'run kubectl -n kube-system logs deployment/metrics-server: it shows which node does not answer, and why',
  judge: (input: VerifyInput) =>
    input.parts.hasMetrics
      ? judgeSeen(input.podView, { what: 'metrics of the nodes' }, ({ metrics }) =>
          judgeSeen(metrics, { what: 'metrics of the nodes' }, (seen) => judgeMetrics(seen, input)),
        )
      : [],
});
