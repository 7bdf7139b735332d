import ipaddr from 'ipaddr.js';
import { PKI_DIR, VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ProxyFact, UpstreamFact } from '../../facts/pod-view/reach-facts.ts';
import { holds, interfaceFor } from '../../facts/virtual-address.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { lostNodes } from '../verify/lost-nodes.ts';
import { downServers } from './control-planes.ts';
import { hostsSeen, reachOf } from '../verify/evidence/reach-of-hosts.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { FOREIGN_ENDPOINT } from '../evidence/shared-texts.ts';

/**
 * Only control planes are endpoints of the service `kubernetes`. `api-endpoint-missing` checks that none is missing.
 */
export const apiEndpoints: VerifyRule = defineRule({
  code: 'api-endpoint-foreign',
  severity: 'error',
  ...FOREIGN_ENDPOINT,
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'endpoints of the service kubernetes' }, (cluster) => {
      const own = controlPlanesOf(expected).map(({ address }) => address);
      return complainOf(
        cluster.apiEndpoints
          .filter((address) => !own.includes(address))
          .map((address) => `endpoints of default/kubernetes contain ${address}, which belongs to no control plane`),
      );
    }),
});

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
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: 'the API proxy of the node does not see every control plane',
  why: 'the node reaches the API only through control planes that its proxy sees. If they fail, it loses the API although others run',
  fix: 'run kubewright apply, which corrects the settings of the proxy and starts it. If the finding stays, run systemctl status kubewright-api-proxy on the node',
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

const SEVERAL = {
  title: 'several nodes hold the virtual IP',
  fix: 'let VRRP (IP protocol 112) pass between the control planes, in their firewalls and in the network. Many clouds drop it: use spec.endpoint.external with a load balancer there',
};

const DROPPED = {
  title: 'the network does not deliver packets for the virtual IP',
  fix: "allow the address in your provider's network. Most clouds cannot: use spec.endpoint.external with a load balancer there",
};

/** The holder always reaches itself. A witness is in the network of the address, and reaches the holder's own one. */
function judgeDelivery(address: string, holder: string, input: VerifyInput): readonly Verdict[] {
  const evidence = hostsSeen(input).flatMap(([node, { apis, virtualAddress: answer }]) => {
    const [host, direct] = [hostOfNode(input.snapshot, node), apis[holder]];
    const isNear = host.state === 'known' && interfaceFor(host.value, address, '') !== undefined;
    const isWitness = isNear && direct?.state === 'known' && direct.value.isReady;
    // Any HTTP status shows that packets arrive. Other rules report an API server that is not ready.
    if (!isWitness || answer?.state !== 'known' || answer.value.isReady || answer.value.detail.startsWith('HTTP '))
      return [];
    return [`${node} gets no answer at ${address}, which ${holder} holds: ${answer.value.detail}`];
  });
  return complainOf(evidence, DROPPED);
}

function judgeHolders(address: string, input: VerifyInput): readonly Verdict[] {
  const { expected, snapshot } = input;
  const seen = expected.nodes.map((node) => ({ node, host: hostOfNode(snapshot, node.name) }));
  const holders = seen.flatMap(({ node, host }) =>
    host.state === 'known' && holds(host.value, address) ? [node] : [],
  );
  const evidence = holders.map(({ name }) => `${name} holds ${address}`);
  if (holders.length > 1) return complainOf(evidence, SEVERAL);
  if (holders[0]?.role === 'worker')
    return complainOf(evidence, {
      node: holders[0].name,
      title: 'a worker holds the virtual IP',
      fix: 'remove the address from the worker',
    });
  if (holders[0] !== undefined) return judgeDelivery(address, holders[0].name, input);
  // A control plane that was not seen may be the holder. It is reported as unknown.
  const isAnyUnseen = seen.some(({ node, host }) => node.role === 'control-plane' && host.state !== 'known');
  return isAnyUnseen ? [] : complainOf([`no control plane has ${address}`]);
}

function judgeCandidates(input: VerifyInput): readonly Verdict[] {
  return controlPlanesOf(input.expected).flatMap((node) =>
    onHost(node, input, 'the virtual IP', ({ units }) => {
      const active = units[VIRTUAL_ADDRESS_UNIT]?.active ?? 'absent';
      const complaint = { node: node.name, title: `${node.name} cannot take over the virtual IP` };
      return active === 'active' || active === 'reloading'
        ? []
        : complainOf([`${VIRTUAL_ADDRESS_UNIT} is ${active}`], complaint);
    }),
  );
}

/** Exactly one control plane holds the virtual IP, and every other one could take it. */
export const virtualAddress: VerifyRule = defineRule({
  code: 'virtual-address',
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: 'no control plane holds the virtual IP',
  why: 'external clients reach the API at this address. Their connections break unless exactly one control plane holds it, and another one can take over',
  fix: `run kubewright apply, which starts keepalived. A control plane holds the address only while its API server is ready. On the node, journalctl -u ${VIRTUAL_ADDRESS_UNIT} shows more`,
  command: 'kubewright apply',
  probes: ({ role }) => (role === 'worker' ? [] : [{ probe: 'unit', unit: VIRTUAL_ADDRESS_UNIT }]),
  judge: (input: VerifyInput) =>
    input.expected.virtualAddress === undefined
      ? []
      : [...judgeHolders(input.expected.virtualAddress, input), ...judgeCandidates(input)],
});

const CERTIFICATE = `${PKI_DIR}/apiserver.crt`;

/** An IPv6 address has several spellings. */
const plain = (name: string): string => (ipaddr.IPv6.isValid(name) ? ipaddr.IPv6.parse(name).toString() : name);

/** Every API server has the virtual IP and the external name in its certificate. */
export const endpointCertified: VerifyRule = defineRule({
  code: 'endpoint-certified',
  severity: 'error',
  title: 'the certificate of an API server lacks the external endpoint',
  why: 'clients that use spec.endpoint.virtualAddress or spec.endpoint.external reject this API server',
  fix: 'run kubewright apply, which issues the certificate again',
  command: 'kubewright apply',
  probes: ({ role }) => (role === 'worker' ? [] : [{ probe: 'certificate', path: CERTIFICATE }]),
  judge: (input: VerifyInput) => {
    const wanted = [input.expected.virtualAddress, input.expected.externalHost].filter((name) => name !== undefined);
    return (wanted.length === 0 ? [] : controlPlanesOf(input.expected)).flatMap((node) =>
      onHost(node, input, 'serving certificates', ({ certificates: { [CERTIFICATE]: certificate } }) => {
        // The rule `serving-certificates` reports a certificate that is absent.
        const names = certificate === undefined ? wanted : [...certificate.names, ...certificate.addresses];
        const missing = wanted.filter((name) => !names.map(plain).includes(plain(name)));
        return complainOf(
          missing.map((name) => `${CERTIFICATE} lacks ${name}`),
          { node: node.name },
        );
      }),
    );
  },
});
