import { PREVIEW } from '../../app/consents/consents.ts';
import { deployOperation } from '../../app/deploy/deploy-operation.ts';
import { estimated } from '../../app/flow/estimated.ts';
import type { Looks } from '../../contract/page.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { harmlessReport } from '../../render/page-html.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { CliContext } from '../context.ts';
import { planReportOf } from '../deploy/plan-report.ts';
import type { DeployFlags } from '../deploy/with-deployment.ts';
import type { LiveCluster } from './live-cluster.ts';

export type LookFunctions = { readonly [K in keyof Looks]: (onProgress: OnProgress) => Promise<Looks[K]> };

/**
 * What the page may ask the machines: the functions of `status`, `verify`, `certs` and `plan`.
 * Probe pods would change the cluster, so `verify` starts none.
 */
export function looksAt(
  live: LiveCluster,
  { verbs, interruption: { signal } }: CliContext,
  flags: DeployFlags,
): LookFunctions {
  return {
    status: () =>
      live.use(async ({ loaded: { cluster }, fleet, reach }) =>
        harmlessValue(await (await verbs.status()).clusterStatus({ cluster, fleet, reach, signal })),
      ),
    findings: (onProgress) =>
      live.use(async ({ loaded, fleet }) => {
        const { verifyCluster } = await verbs.verify();
        const report = await verifyCluster({
          cluster: loaded.cluster,
          fleet,
          signal,
          onProgress,
          withPods: false,
          advise: async (found, request) => (await verbs.advice()).adviseFromPlan(found, loaded, request),
          compare: async (request) => (await verbs.advice()).compareWithFile(loaded, request),
        });
        return harmlessValue(report);
      }),
    certificates: (onProgress) =>
      live.use(async ({ loaded: { cluster }, fleet }) =>
        harmlessValue(await (await verbs.certs()).listCertificates({ cluster, fleet, signal, onProgress })),
      ),
    plan: (onProgress) =>
      live.use(
        async ({ loaded, fleet, reach }) => {
          const operation = deployOperation(
            loaded,
            { fleet, reach, signal, onProgress, purpose: PREVIEW, source: flags.source },
            verbs,
          );
          return harmlessReport(planReportOf(await estimated(operation, verbs).plan(), flags));
        },
        { secrets: true },
      ),
  };
}
