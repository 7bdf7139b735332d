import { METRICS_API } from '../../facts/pod-view/sickness.ts';
import { apiUnserved } from '../audit/api-unserved.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const { code, severity, title, why, fix } = apiUnserved;

/** Every aggregated API answers. The rule `node-metrics` reports that of kubewright's own metrics-server. */
export const apiDown: VerifyRule = defineRule({
  code,
  severity,
  title,
  why,
  fix,
  judge: ({ podView, parts }: VerifyInput) =>
    judgeSeen(podView, { what: 'aggregated APIs' }, ({ unservedApis = [] }) =>
      unservedApis.flatMap((api) => (parts.hasMetrics && api.name === METRICS_API ? [] : complainOf([`apiservice/${api.name} is not available: ${api.why}`]))),
    ),
});
