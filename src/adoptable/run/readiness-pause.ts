import type { FindingJson } from '../../contract/report.ts';
import { pausesReadiness } from '../plan/wanted-kubelet.ts';

/** The warning for clusters whose pods leave their services while a kubelet restarts. */
export function readinessPause(version: string): readonly FindingJson[] {
  if (!pausesReadiness(version)) return [];
  return [
    {
      code: 'readiness-pause',
      severity: 'warning',
      title: 'the pods of a node are not ready after its kubelet restarts, until their probes pass',
      evidence: [`the kubelets have ${version}, and only those of 1.35 or newer keep the readiness of their pods`],
      why:
        'containers keep running, but services send them no new requests meanwhile. ' +
        'Up to a tenth of the workers restart together, and the next ones wait for their pods',
      fix:
        'give services that must not pause pods on several nodes, ' +
        'choose a quiet time, and add --allow readiness-pause',
    },
  ];
}
