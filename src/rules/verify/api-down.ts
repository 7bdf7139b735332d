import { METRICS_API } from '../../facts/pod-view/sickness.ts';
import { apiUnservedTexts } from '../evidence/api-unserved-texts.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** Every aggregated API answers. The rule `node-metrics` reports that of kubewright's own metrics-server. */
export const apiDown: VerifyRule = defineRule({
  ...apiUnservedTexts,
  judge: ({ podView, parts }: VerifyInput) =>
    judgeSeen(podView, { what: 'aggregated APIs' }, ({ unservedApis = [] }) =>
      unservedApis.flatMap((api) =>
        parts.hasMetrics && api.name === METRICS_API
          ? []
          : complainOf([`apiservice/${api.name} is not available: ${api.why}`]),
      ),
    ),
});
