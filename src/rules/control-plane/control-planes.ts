import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { CONTROL_PLANE_TAINT, isControlPlaneTaint } from '../../facts/schedulable.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../model/control-plane-components.ts';
import { FILE_FLAGS, FILE_FOLDERS } from '../../model/control-plane-files.ts';
import { ipv6AddressesIn } from '../../model/ipv6.ts';
import { doubtsAbout, splitWords } from '../evidence/control-plane-doubts.ts';
import { isOrdinaryValue } from '../evidence/ordinary-words.ts';
import { addressesIn, hostNamesIn } from '../evidence/tokens.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { hostsSeen } from '../verify/evidence/reach-of-hosts.ts';
import {
  controlPlanesOf,
  type ExpectedCluster,
  type ExpectedFile,
  type ExpectedNode,
} from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import { failsForMost } from '../pod-network/pods.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { readYaml } from '../../facts/read-yaml.ts';

/** All control planes of the cluster file have the same CA. kubewright asks no other nodes about the cluster. */
export const controlPlaneAuthority: VerifyRule = defineRule({
  code: 'control-plane-authority',
  severity: 'error',
  title: 'the control planes have different CAs',
  why: 'clients and nodes that trust one CA reject the API servers of the other. An attacker on one machine may also pretend to be the cluster',
  fix: 'find out which of them was changed, and by whom',
  judge: ({ snapshot, expected: { nodes } }: VerifyInput) => {
    const listed = controlPlaneIds(nodes);
    const { split } = compareAuthorities(snapshot.hosts, listed);
    return [
      ...listed.flatMap((node) => judgeSeen(hostOfNode(snapshot, node), { node, what: CLUSTER_CA }, () => [])),
      ...(split.length === 0 ? [] : complainOf([splitWords(split)])),
      ...doubtsAbout(nodes, snapshot).flatMap(({ evidence, ...doubt }) => complainOf([evidence], doubt)),
    ];
  },
});

interface Answer {
  readonly asker: string;
  readonly isRight: boolean;
  /** The server itself has answered that it is not ready. */
  readonly isOfServer: boolean;
  readonly line: string;
}

const OF_ASKER = {
  title: 'the node does not reach the API server of a control plane that others reach',
  fix: 'check the network between the two nodes, and compare /etc/kubernetes/pki/ca.crt of the node with that of a control plane',
};

const NEEDS_LOGIN = {
  title: 'the API server rejects anonymous health checks, so its kubelet restarts it',
  fix: 'remove --anonymous-auth=false from its manifest, or allow /livez and /readyz in its authentication configuration. For HTTP 403, restore the ClusterRoleBinding system:public-info-viewer',
};

/** It is about no node: the askers have reached the server, and a minority is not believed about it. */
const PASSING = {
  severity: 'warning',
  title: 'an API server was ready for most nodes, but not for all',
  fix: 'run kubewright verify again. If this repeats, check the load and the disk of that control plane',
} as const;

/**
 * Judges the answers that all hosts got from this control plane.
 * If most of them reach it, each complaint is about a host that does not. One host proves nothing about another.
 */
function judgeApi(controlPlane: ExpectedNode, input: VerifyInput): readonly Verdict[] {
  const answers: Answer[] = [];
  const unseen = hostsSeen(input).flatMap(([asker, { apis }]) =>
    judgeSeen(
      apis[controlPlane.name] ?? { state: 'unknown', why: 'it was not asked' },
      { node: asker, what: `/readyz of ${controlPlane.name}` },
      ({ isReady, detail }) => {
        answers.push({
          asker,
          isRight: isReady,
          isOfServer: detail.startsWith('HTTP 5'),
          line: `asked from ${asker} at ${controlPlane.address}: ${detail}`,
        });
        return [];
      },
    ),
  );
  const failures = answers.filter(({ isRight }) => !isRight);
  const needsLogin = failures.every(({ line }) => /: HTTP 40[13]:/.test(line));
  if (failsForMost(answers))
    return [
      ...complainOf(
        failures.map(({ line }) => line),
        { node: controlPlane.name, ...(needsLogin && NEEDS_LOGIN) },
      ),
      ...unseen,
    ];
  return [
    ...complainOf(
      failures.flatMap(({ isOfServer, line }) => (isOfServer ? line : [])),
      PASSING,
    ),
    ...failures
      .filter(({ isOfServer }) => !isOfServer)
      .flatMap(({ asker, line }) =>
        complainOf([line], asker === controlPlane.name ? { node: asker } : { node: asker, ...OF_ASKER }),
      ),
    ...unseen,
  ];
}

/** Control planes whose API server fails for most hosts. Other rules leave out what follows from that. */
export function downServers(input: VerifyInput): readonly string[] {
  const askers = hostsSeen(input);
  const answersAbout = (name: string): readonly { readonly isRight: boolean }[] =>
    askers.flatMap(([, { apis }]) => (apis[name]?.state === 'known' ? [{ isRight: apis[name].value.isReady }] : []));
  return controlPlanesOf(input.expected).flatMap(({ name }) => (failsForMost(answersAbout(name)) ? [name] : []));
}

/**
 * Every node gets `/readyz` from every API server at its own address.
 * The CA of the cluster and the endpoint's name are verified.
 */
export const apiReadyz: VerifyRule = defineRule({
  code: 'api-not-ready',
  place: { subject: 'control plane', role: 'link' },
  severity: 'error',
  grades: 'it is a warning if the server tells only some nodes that it is not ready',
  title: 'the API server of a control plane does not answer at its own address',
  why: 'the cluster runs on the other control planes, and tolerates one failure less',
  fix: 'on the node, check crictl ps -a --name kube-apiserver and its log in /var/log/pods. Check also that port 6443 is open between the nodes',
  judge: (input: VerifyInput) =>
    controlPlanesOf(input.expected).flatMap((controlPlane) => judgeApi(controlPlane, input)),
});

/** Shows no digest, because a file may contain a secret. */
function judgeFile({ path, key, sha256 }: ExpectedFile, { files, processes }: HostFacts): readonly string[] {
  if (key !== undefined) {
    const { component, flag } = FILE_FLAGS[key];
    const program = CONTROL_PLANE_PROGRAMS[component];
    const word = `--${flag}=${path}`;
    if (processes.some(({ name, args }) => name === program && !args.includes(word)))
      return [`${program} runs without ${word}, the current version of spec.controlPlane.files.${key}`];
  }
  const file = files[path];
  if (file?.type !== 'file') return [`${path} is absent`];
  return file.sha256 === sha256 ? [] : [`${path} was changed on the node`];
}

/** Every control plane has the files of `spec.controlPlane.files`, and its components use them. */
export const controlPlaneFiles: VerifyRule = defineRule({
  code: 'control-plane-files',
  severity: 'error',
  title: 'the control plane does not use the files of the cluster file',
  why: 'control planes with different files treat the same request in different ways. A component whose file is missing or broken fails at its next start',
  fix: 'run kubewright apply. Change these files only on your workstation',
  command: 'kubewright apply',
  probes: ({ role }) =>
    role === 'worker' ? [] : Object.values(FILE_FOLDERS).map((path) => ({ probe: 'folder', path }) as const),
  judge: (input: VerifyInput) => {
    const { files } = input.expected;
    if (files === 'unread')
      return [
        {
          what: 'the files of the control planes',
          why: 'those on your workstation are missing or wrong. kubewright plan shows why',
        },
      ];
    if (files === undefined) return [];
    return controlPlanesOf(input.expected).flatMap((node) =>
      onHost(node, input, 'the files of the control plane', (host) =>
        complainOf(
          files.flatMap((file) => judgeFile(file, host)),
          { node: node.name },
        ),
      ),
    );
  },
});

export const controlPlaneTainted: VerifyRule = defineRule({
  code: 'control-plane-tainted',
  severity: 'warning',
  title: 'a control plane takes no applications, although the cluster file says schedulable',
  why: 'pods stay Pending if the other nodes are full, or if there are none',
  fix: 'run kubewright apply, which removes the taint',
  command: 'kubewright apply',
  judge: ({ snapshot, expected }: VerifyInput) =>
    expected.isSchedulable === true
      ? judgeSeen(snapshot.cluster, { what: 'taints of the control planes' }, ({ nodes }) =>
          controlPlanesOf(expected)
            .filter(({ name }) => nodes[name]?.taints.some(isControlPlaneTaint) === true)
            .flatMap(({ name }) => complainOf([`it has the taint ${CONTROL_PLANE_TAINT}:NoSchedule`], { node: name })),
        )
      : [],
});

/** ConfigMaps that configure every node. */
const SHARED = [
  'kube-system/kubeadm-config',
  'kube-system/kubelet-config',
  'kube-system/kube-proxy',
  'kube-public/cluster-info',
];

/** The name of a flag. Its value is judged separately. */
const FLAG_NAME = /extraArgs\.\d+\.name$/;

/** Certificates and signatures. Their base64 may contain any short word by chance. */
const ENCODED = /-data$|^jws-/;

interface Leaf {
  readonly path: string;
  readonly value: string;
}

function textsIn(value: unknown, path: string): readonly Leaf[] {
  if (value === null || value === undefined || ENCODED.test(path.split('.').at(-1) ?? '') || FLAG_NAME.test(path))
    return [];
  if (typeof value === 'object')
    return Object.entries(value).flatMap(([key, inner]) => textsIn(inner, path === '' ? key : `${path}.${key}`));
  return typeof value === 'string' ? [{ path, value }] : [];
}

/** The values of one entry of a ConfigMap. YAML gives each value with its path, any other text is one value. */
function valuesOf(key: string, text: string): readonly Leaf[] {
  if (ENCODED.test(key)) return [];
  const read = readYaml(text);
  if (read === undefined) return [{ path: key, value: text }];
  return textsIn(read, '').map(({ path, value }) => ({ path: path === '' ? key : `${key}: ${path}`, value }));
}

function leaksIn({ path, value }: Leaf, { nodes, name: clusterName }: ExpectedCluster): readonly string[] {
  const addresses = new Set([...addressesIn(value), ...ipv6AddressesIn(value)]);
  const words = hostNamesIn(value);
  return nodes.flatMap(({ name, address, ipv6Address = '' }) => [
    ...[address, ipv6Address]
      .filter((own) => addresses.has(own))
      .map((own) => `${path} contains ${own}, the address of ${name}`),
    ...(words.has(name) && name !== clusterName && !isOrdinaryValue(name)
      ? [`${path} contains ${name}, a node's name`]
      : []),
  ]);
}

function judgeConfigMap(
  name: string,
  data: Readonly<Record<string, string>> | undefined,
  expected: ExpectedCluster,
): readonly Verdict[] {
  if (data === undefined)
    return complainOf([`ConfigMap ${name} is absent`], { title: 'a ConfigMap that joins need is missing' });
  const leaves = Object.entries(data).flatMap(([key, text]) => valuesOf(key, text));
  return complainOf(leaves.flatMap((leaf) => leaksIn(leaf, expected)).map((line) => `ConfigMap ${name}, ${line}`));
}

/** ConfigMaps for all nodes contain no value of a single node. */
export const sharedConfig: VerifyRule = defineRule({
  code: 'shared-config-leak',
  severity: 'error',
  title: 'a ConfigMap for all nodes contains a value of one node',
  why: 'every node that joins or is upgraded uses that value as its own. It then advertises or uses the address or name of another node',
  fix: 'remove the value from the ConfigMap. Then check whether nodes that joined since have taken it over',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'shared ConfigMaps' }, ({ configMaps }) =>
      SHARED.filter((name) => name !== 'kube-system/kube-proxy' || expected.kubeProxyMode !== 'none').flatMap((name) =>
        judgeConfigMap(name, configMaps[name], expected),
      ),
    ),
});
