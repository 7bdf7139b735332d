import type { HostFacts } from '../../facts/host-facts.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { isOrdinaryInCertificates } from '../evidence/ordinary-words.ts';
import { complainOf } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule, onHost, othersOf } from './identity-rule.ts';
import type { IdentityInput } from './verify-input.ts';

const API_SERVER = `${PKI_DIR}/apiserver.crt`;
const ETCD_SERVER = `${PKI_DIR}/etcd/server.crt`;
const ETCD_PEER = `${PKI_DIR}/etcd/peer.crt`;
const SERVING = [API_SERVER, ETCD_SERVER, ETCD_PEER];

function lacking(
  certificate: CertificateFact,
  names: readonly string[],
  addresses: readonly string[],
): readonly string[] {
  const missing = [
    ...names.filter((name) => !certificate.names.includes(name)),
    ...addresses.filter((address) => !certificate.addresses.includes(address)),
  ];
  return missing.map((name) => `lacks ${name}`);
}

function foreign(certificate: CertificateFact, others: readonly ExpectedNode[]): readonly string[] {
  return others.flatMap(({ name, address }) => [
    ...(certificate.addresses.includes(address) ? [`contains ${address}, the address of ${name}`] : []),
    ...(certificate.names.includes(name) && !isOrdinaryInCertificates(name)
      ? [`contains ${name}, the name of another control plane`]
      : []),
  ]);
}

function judgeCertificate(
  path: string,
  { certificates }: HostFacts,
  node: ExpectedNode,
  input: IdentityInput,
): readonly string[] {
  const certificate = certificates[path];
  if (certificate === undefined) return [`${path} is absent`];
  const names = path === API_SERVER ? [node.name, input.expected.endpoint.host] : [node.name];
  return [
    ...lacking(certificate, names, [node.address]),
    ...foreign(certificate, othersOf(node, input, 'control-plane')),
  ].map((line) => `${path} ${line}`);
}

/**
 * The serving certificates of a control plane contain its own address and name and the endpoint's name, but nothing of
 * another control plane.
 */
export const servingCertificates = defineIdentityRule({
  code: 'serving-certificates',
  severity: 'error',
  title: 'a serving certificate lacks names of the node',
  why:
    "clients that use the node's address or the endpoint's name reject the connection. " +
    "With another node's address in its certificate, this node can pretend to be that one",
  fix: 'on the node, remove the reported certificate and its key. Then run kubewright apply, which issues them again',
  probes: ({ role }) => (role === 'worker' ? [] : SERVING.map((path) => ({ probe: 'certificate', path }) as const)),
  judgeNode: (node, input) =>
    node.role === 'worker'
      ? []
      : onHost(node, input, 'serving certificates', (host) =>
          complainOf(
            SERVING.flatMap((path) => judgeCertificate(path, host, node, input)),
            { node: node.name },
          ),
        ),
});
