import type { HostFacts } from '../../facts/host-facts.ts';
import { HOST_NETWORK_HEADER } from '../../facts/observe/host-script.ts';
import { complainOf, type Verdict } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule, onHost } from './identity-rule.ts';
import { ADOPTED_REMARK, isAdopted } from '../../facts/adoption/adoption-record.ts';
import { HOSTS_FILE } from '../../facts/kubernetes-paths.ts';

const LOOPBACK = '127.0.0.1';

/** Addresses of a name in a hosts file. */
function addressesOf(host: string, text: string): readonly string[] {
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = (line.split('#')[0] ?? '').trim().split(/\s+/);
    return names.includes(host) ? [address] : [];
  });
}

function judgeHosts(where: string, text: string, host: string): readonly string[] {
  const found = addressesOf(host, text);
  return found.length > 0 && found.every((address) => address === LOOPBACK)
    ? []
    : [`${host} is ${found.join(' and ') || 'absent'} in ${where}, expected ${LOOPBACK}`];
}

function judgePods(facts: HostFacts, host: string): readonly string[] {
  const isJudged = (text: string): boolean =>
    text.startsWith(HOST_NETWORK_HEADER) && (!isAdopted(facts) || text.includes(ADOPTED_REMARK));
  return Object.entries(facts.podHosts).flatMap(([uid, text]) =>
    isJudged(text) ? judgeHosts(`the hosts file of pod ${uid}`, text, host) : [],
  );
}

function judgeNodeFiles(facts: HostFacts, node: ExpectedNode, host: string): readonly Verdict[] {
  const file = facts.files[HOSTS_FILE];
  if (file?.type !== 'file' || file.text === undefined)
    return [{ node: node.name, what: HOSTS_FILE, why: 'its text was not read' }];
  return complainOf([...judgeHosts(HOSTS_FILE, file.text, host), ...judgePods(facts, host)], { node: node.name });
}

/** The endpoint's name leads to the node itself, for the host and for pods on the host network. */
export const endpointName = defineIdentityRule({
  code: 'endpoint-name',
  severity: 'error',
  title: "the API endpoint's name does not lead to the node's own proxy",
  why:
    'the kubelet, kube-proxy and kubectl on the node reach the API by that name. ' +
    'Without the name, they lose the API. With the address of one machine, they lose it when that machine fails',
  fix: 'run kubewright apply, which corrects /etc/hosts. Then delete the reported pods, so that they get the new file',
  command: 'kubewright apply',
  probes: () => [{ probe: 'file', path: HOSTS_FILE, text: true }, { probe: 'pod-hosts' }],
  judgeNode: (node, input) =>
    onHost(node, input, 'hosts files', (facts) => judgeNodeFiles(facts, node, input.expected.endpoint.host)),
});
