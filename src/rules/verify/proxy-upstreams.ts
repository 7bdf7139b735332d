import type { ProxyFact, UpstreamFact } from '../../facts/pod-view/reach-facts.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { downServers } from './api-readyz.ts';
import { controlPlanesOf } from './expected-cluster.ts';
import { reachOf } from './evidence/reach-of-hosts.ts';
import { lostNodes } from './lost-nodes.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** The check result of a server that HAProxy has not checked yet. Its status `UP` then means nothing. */
const NOT_CHECKED = 'INI';
const WHAT = 'what its API proxy sees';

function judgeUpstream(node: string, controlPlane: string, upstreams: readonly UpstreamFact[]): readonly Verdict[] {
  const upstream = upstreams.find(({ name }) => name === controlPlane);
  if (upstream === undefined) return complainOf([`${controlPlane} is not among its upstreams`], { node });
  if (upstream.check === NOT_CHECKED) return [{ node, what: WHAT, why: `it has not checked ${controlPlane} yet` }];
  return upstream.status.startsWith('UP')
    ? []
    : complainOf([`${controlPlane} is ${upstream.status} (${upstream.check})`], { node });
}

function judgeStale(
  node: string,
  controlPlanes: readonly string[],
  upstreams: readonly UpstreamFact[],
): readonly Verdict[] {
  const stale = upstreams
    .filter(({ name }) => !controlPlanes.includes(name))
    .map(({ name, status }) => `${name} (${status}) is an upstream, but not a control plane of the cluster file`);
  return complainOf(stale, {
    node,
    severity: 'warning',
    title: 'the API proxy of the node has an upstream that is not a control plane',
  });
}

/** `down`: control planes that other rules report. */
function judgeProxy(
  node: string,
  proxy: ProxyFact,
  names: readonly string[],
  down: readonly string[],
): readonly Verdict[] {
  if (!proxy.answers)
    return complainOf([`kubewright-api-proxy.service: ${proxy.why}`], {
      node,
      title: 'the API proxy of the node does not answer',
    });
  return [
    ...names.filter((name) => !down.includes(name)).flatMap((name) => judgeUpstream(node, name, proxy.upstreams)),
    ...judgeStale(node, names, proxy.upstreams),
  ];
}

/** The API proxy of every node sees every control plane as up. */
export const proxyUpstreams: VerifyRule = defineRule({
  code: 'proxy-upstreams',
  severity: 'error',
  title: 'the API proxy of the node does not see every control plane',
  why:
    'the node reaches the API only through control planes that its proxy sees. ' +
    'If they fail, it loses the API although others run',
  fix:
    'run kubewright apply, which corrects the settings of the proxy and starts it. ' +
    'If the finding stays, run systemctl status kubewright-api-proxy on the node',
  command: 'kubewright apply',
  judge: (input: VerifyInput) => {
    const names = controlPlanesOf(input.expected).map(({ name }) => name);
    const down = [...lostNodes(input), ...downServers(input)];
    return input.expected.nodes.flatMap(({ name }) =>
      judgeSeen(reachOf(input, name), { node: name, what: 'what it reaches of the API' }, (reach) =>
        judgeSeen(reach.proxy, { node: name, what: WHAT }, (proxy) => judgeProxy(name, proxy, names, down)),
      ),
    );
  },
});
