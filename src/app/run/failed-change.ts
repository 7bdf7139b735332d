import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { PodStartsAction } from '../../actions/kinds/pod-starts.ts';
import { AppError } from '../../errors/app-error.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';

/**
 * The error of a change after which containerd, the kubelet or a new pod does not start. Undefined for other failures.
 * The node may have its earlier state back, so a look at it would find wrong causes.
 */
export function failedChange({ actions }: DeployStep, index: number, details: readonly string[]): AppError | undefined {
  const [failed, ...later] = actions.slice(index).map(({ action }) => action);
  const proof = [failed, ...later].find((action) => action?.kind === 'pod-starts');
  if (index < 0 || failed === undefined || proof === undefined) return undefined;
  const service = serviceOf(failed);
  if (failed !== proof && service === undefined) return undefined;
  const { node, keys } = proof;
  const symptom = service === undefined ? 'no new pod starts' : `${service} does not work`;
  const result = `${symptom} on ${node} after the change`;
  return new AppError('step-failed', keys.length === 0 ? result : `${keys.join(', ')}: ${result}`, {
    retry: 'safe',
    details,
    hint: `${adviceOf(proof)}, then run the command again`,
    found: { code: 'change-stops-pods', node },
  });
}

function serviceOf(action: Action): string | undefined {
  if (action.kind === 'unit' && action.unit === NODE_SERVICES.kubelet && action.staysUp === true) return 'the kubelet';
  return kindOf(action).details().restarts === NODE_SERVICES.containerd ? 'containerd' : undefined;
}

function adviceOf({ node, keys, isUpgrade }: PodStartsAction): string {
  if (keys.length > 0) return `correct ${keys.join(' or ')} in the cluster file, or give the nodes what it needs`;
  const advice = `read journalctl -u containerd -u kubelet on ${node}, fix the cause`;
  return isUpgrade === true ? `the node keeps its new programs: ${advice}` : advice;
}
