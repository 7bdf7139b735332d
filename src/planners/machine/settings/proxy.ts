import type { Action } from '../../../actions/action.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import type { Planned } from '../../../plan/plan.ts';
import type { Fields } from '../../../util/fields.ts';
import { goal } from '../../board/step-types.ts';
import { below } from '../../changes/changed-key.ts';
import { KUBELET_UNIT } from '../../files/kubelet.ts';
import { proxyDropIn, proxyFile, proxyVariables } from '../../files/outbound-proxy.ts';
import { CONTAINERD_UNIT } from '../../files/runtime.ts';
import type { Planning } from '../../planning/planning.ts';
import { fileOfNode, textOn } from '../file-of-node.ts';
import type { NodeSetting } from './node-setting.ts';

export const proxy: NodeSetting = {
  keys: { proxy: 'applied' },
  effect: 'restarts containerd and the kubelet',
  actions: {
    runtime: (planning, context) => [proxyGoal(planning, context, CONTAINERD_UNIT)],
    kubelet: (planning, context) => [proxyGoal(planning, context, KUBELET_UNIT)],
  },
  wanted: (_planning, context) => proxyKeys(proxyFile(CONTAINERD_UNIT, context)?.text ?? '', context),
  found: (planning, context) => proxyKeys(textOn(planning, context, proxyDropIn(CONTAINERD_UNIT)), context),
  check: 'drift',
};

export function proxyGoal(planning: Planning, context: NodeContext, unit: string): Planned<Action> {
  const wanted = proxyFile(unit, context);
  return goal(
    wanted === undefined
      ? { kind: 'absent', path: proxyDropIn(unit), because: 'the cluster has no proxy', secret: false }
      : fileOfNode(planning, context, wanted),
  );
}

function proxyKeys(text: string, context: NodeContext): Fields {
  if (text === '') return {};
  const valueOf = (name: string): string | undefined => new RegExp(`^Environment="${name}=(.*)"$`, 'm').exec(text)?.[1];
  const added = new Map(proxyVariables({ ...context, wide: { ...context.wide, proxy: { noProxy: [] } } }));
  const own = new Set(added.get('NO_PROXY')?.split(','));
  const noProxy = valueOf('NO_PROXY')
    ?.split(',')
    .filter((name) => !own.has(name));
  return below('spec.proxy', { httpProxy: valueOf('HTTP_PROXY'), httpsProxy: valueOf('HTTPS_PROXY'), noProxy });
}
