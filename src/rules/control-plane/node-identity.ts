import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import type { FileFact, HostFacts } from '../../facts/host-facts.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { parseManifest } from '../../facts/probes/manifests.ts';
import { complainOf, judgeSeen, type Complaint, type Verdict } from '../rule.ts';
import {
  etcdClientUrl,
  etcdPeerUrl,
  flagsOf,
  foreignFlags,
  IDENTITY_COMPONENTS,
  type IdentityComponent,
} from '../verify/evidence/component-flags.ts';
import { ownAddressesOf, type ExpectedNode } from '../verify/expected-cluster.ts';
import { defineIdentityRule, onHost, othersOf } from '../verify/identity-rule.ts';
import { stoppedServices } from '../machine/machines.ts';
import type { IdentityInput } from '../verify/verify-input.ts';

const MISSING = {
  title: 'the manifest of a static pod is missing',
  fix: 'run kubewright apply, which writes it again',
  command: 'kubewright apply',
};

function judgeManifest(
  component: IdentityComponent,
  file: FileFact | undefined,
  node: ExpectedNode,
  input: IdentityInput,
): readonly Verdict[] {
  const path = manifestPath(component);
  const on: Omit<Complaint, 'evidence'> = { node: node.name };
  if (file === undefined || (file.type === 'file' && file.text === undefined))
    return [{ node: node.name, what: path, why: 'its text was not read' }];
  if (file.type === 'absent') return complainOf([`${path} is absent`], { ...on, ...MISSING });
  if (file.type !== 'file') return complainOf([`${path} is a ${file.type}`], on);
  const manifest = parseManifest(path, file.text ?? '');
  if (manifest.type === 'broken') return complainOf([`${path} contains no pod`], on);
  const args = manifest.args.map(({ text }) => text);
  return complainOf(
    foreignFlags(component, args, node, othersOf(node, input)).map((line) => `${path}: ${line}`),
    on,
  );
}

/** Manifests of static pods: see Kubespray 11423, kubeadm 3175. */
export const manifestIdentity = defineIdentityRule({
  code: 'manifest-identity',
  place: { subject: 'control plane', role: 'early' },
  severity: 'error',
  title: "a static pod manifest does not have the node's identity",
  why: "the component does not start, or it starts with another node's address or name, so clients do not reach its API server or etcd member. If that other node is removed, clients of this one fail",
  fix: 'run kubewright apply, which restores the flags of static pods. If the finding stays, correct the value in the reported manifest',
  command: 'kubewright apply',
  probes: ({ role }) =>
    role === 'worker'
      ? []
      : IDENTITY_COMPONENTS.map((component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const),
  judgeNode: (node, input) =>
    node.role === 'worker'
      ? []
      : onHost(node, input, 'static pod manifests', ({ files }) =>
          IDENTITY_COMPONENTS.flatMap((component) =>
            judgeManifest(component, files[manifestPath(component)], node, input),
          ),
        ),
});

export const NOT_RUNNING = ' does not run';

/**
 * A host may run other processes with this name, for example of a cluster in a pod.
 * One process with the node's own identity is enough.
 */
function judgeComponent(
  component: IdentityComponent,
  { processes }: HostFacts,
  node: ExpectedNode,
  input: IdentityInput,
): readonly string[] {
  const wrong = processes
    .filter(({ name }) => name === component)
    .map(({ pid, args }) => ({ pid, lines: foreignFlags(component, args, node, othersOf(node, input)) }));
  if (wrong.some(({ lines }) => lines.length === 0)) return [];
  return wrong.length === 0
    ? [`${component}${NOT_RUNNING}`]
    : wrong.flatMap(({ pid, lines }) => lines.map((line) => `process ${pid}: ${line}`));
}

/** Judges the running processes, whatever the manifests contain. */
export const processIdentity = defineIdentityRule({
  code: 'process-identity',
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: "a control plane process does not run with the node's own identity",
  why: 'the running process counts, not its manifest. It uses the address of another node, or does not run at all',
  fix: 'compare the manifest in /etc/kubernetes/manifests with the process. If the manifest is right, the kubelet has not restarted the pod: read journalctl -u kubelet',
  judgeNode: (node, input) =>
    node.role === 'worker'
      ? []
      : onHost(node, input, 'arguments of the control plane processes', (host) =>
          complainOf(
            IDENTITY_COMPONENTS.flatMap((component) => judgeComponent(component, host, node, input)),
            { node: node.name },
          ),
        ),
});

function judgeMember(members: readonly EtcdMemberFact[], { name, address }: ExpectedNode): readonly string[] {
  const member = members.find((candidate) => candidate.name === name);
  if (member === undefined) return [`etcd has no member named ${name}`];
  const peers = member.peerURLs.join(',');
  const clients = member.clientURLs.join(',');
  return [
    ...(peers === etcdPeerUrl(address)
      ? []
      : [`peer URL of member ${name} is ${peers}, the node's own is ${etcdPeerUrl(address)}`]),
    ...(clients === etcdClientUrl(address)
      ? []
      : [`client URL of member ${name} is ${clients || 'absent'}, the node's own is ${etcdClientUrl(address)}`]),
  ];
}

/** The etcd member of a control plane has the name and the address of its node. */
export const etcdMemberIdentity = defineIdentityRule({
  code: 'etcd-member-identity',
  severity: 'error',
  title: 'the etcd member of the node has a wrong name or address',
  why: 'the other members connect to the peer URL. With a wrong one, this member is lost after its next restart, and nobody knows which member belongs to which node',
  fix: "find the member's ID with etcdctl member list, and give it the node's own URL with etcdctl member update",
  judgeNode: (node, { snapshot }) =>
    node.role === 'worker'
      ? []
      : judgeSeen(snapshot.cluster, { node: node.name, what: 'etcd members' }, ({ etcdMembers }) =>
          judgeSeen(etcdMembers, { node: node.name, what: 'etcd members' }, (members) =>
            complainOf(judgeMember(members, node), { node: node.name }),
          ),
        ),
});

function judgeKubelet({ processes, units }: HostFacts, own: ExpectedNode): readonly Verdict[] {
  const [name, address] = [own.name, ownAddressesOf(own).join(',')];
  const kubelets = processes.filter((process) => process.name === 'kubelet');
  if (kubelets.length === 0) {
    // The rule `service-stopped` reports a unit that is down. The gate after a join does not look at units.
    if (stoppedServices({ units }).includes('kubelet')) return [];
    return complainOf(['kubelet does not run'], {
      node: name,
      title: `no kubelet shows the address of ${name}`,
      fix: 'on the node, journalctl -u kubelet shows why it ended',
    });
  }
  // /etc/default/kubelet often repeats the flag, and the last one counts.
  const given = kubelets.map(({ args }) => flagsOf(args).get('node-ip')?.at(-1) ?? 'absent');
  return given.includes(address)
    ? []
    : complainOf([`kubelet --node-ip is ${given.join(' and ')}, the node's own address is ${address}`], { node: name });
}

function judgeNodeObject(own: ExpectedNode, { snapshot }: IdentityInput): readonly Verdict[] {
  const [name, address] = [own.name, ownAddressesOf(own).join(',')];
  return judgeSeen(snapshot.cluster, { node: name, what: 'InternalIP' }, ({ nodes }) => {
    const node = nodes[name];
    const found = node?.internalIPs.join(',') ?? '';
    // The rule `node-set` reports a node that is missing in the cluster.
    return node === undefined || found === address
      ? []
      : complainOf(
          [
            'InternalIP of the node is ' +
              (found || (node.hasWrongAddress === true ? 'reported as something that is no IP address' : 'absent')) +
              `, its own address is ${address}`,
          ],
          { node: name },
        );
  });
}

/** The kubelet's `--node-ip` and the InternalIP in the cluster are the node's own address. */
export const nodeAddress = defineIdentityRule({
  code: 'node-address',
  severity: 'error',
  title: 'the cluster knows the node by an address that is not its own',
  why: "logs, exec, metrics and the network plugin use the node's InternalIP. With a wrong one, they reach another machine or none",
  fix: "set --node-ip in /var/lib/kubelet/kubeadm-flags.env to the node's own address and restart the kubelet",
  judgeNode: (node, input) => [
    ...onHost(node, input, 'arguments of the kubelet', (host) => judgeKubelet(host, node)),
    ...judgeNodeObject(node, input),
  ],
});

/** Each control plane is an endpoint of the service `kubernetes`, with its own address. */
export const apiEndpointOfNode = defineIdentityRule({
  code: 'api-endpoint-missing',
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: 'the API server of the node is not an endpoint of the service kubernetes',
  why: 'pods reach the API through that service. A missing control plane does not serve them, also when all others fail',
  fix: 'on the node, check --advertise-address in the manifest of the API server, and its log in /var/log/pods',
  judgeNode: (node, { snapshot }) =>
    node.role === 'worker'
      ? []
      : judgeSeen(
          snapshot.cluster,
          { node: node.name, what: 'endpoints of the service kubernetes' },
          ({ apiEndpoints }) =>
            apiEndpoints.includes(node.address)
              ? []
              : complainOf(
                  [`endpoints of default/kubernetes are ${apiEndpoints.join(', ') || 'none'}, without ${node.address}`],
                  { node: node.name },
                ),
        ),
});
