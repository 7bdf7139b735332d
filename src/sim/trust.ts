import { X509Certificate } from 'node:crypto';
import { newCaFile } from '../facts/ca-rotation.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from '../facts/kubernetes-paths.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { certificateBlocks } from '../model/pem.ts';
import { API_PROXY_CA } from '../planners/files/api-proxy.ts';
import { clientCertificate } from './client-certificate.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** Certificates of a new cluster have this issuer, whatever the name of its CA is. */
const FIRST_ISSUER = clientCertificate('').issuer;
const IS_FIRST = /^CN=\S+ of /;
const known = new Map<string, readonly string[]>();

/**
 * Names of the CAs in a text, as issuers of certificates. Computed once, because a sweep has the same texts many times.
 */
export function issuersIn(text: string): readonly string[] {
  const found = known.get(text) ?? certificateBlocks(text).map((pem) => new X509Certificate(pem).subject);
  known.set(text, found);
  return found.map((subject) => (IS_FIRST.test(subject) ? FIRST_ISSUER : subject));
}

/** The CA with which a control plane signs. */
export const issuerOn = (machine: SimMachine, name: string): string =>
  issuersIn(machine.text(`${PKI_DIR}/${name}.crt`))[0] ?? '';

/** Connections that fail because one side does not know the CA of the other. */
export function distrustIn(world: SimWorld): readonly string[] {
  const nodes = [...world.machines.values()].filter(({ hasKubelet }) => hasKubelet);
  const servers = nodes.filter((machine) => world.isServing(machine));
  const check = (from: SimMachine, file: string, to: SimMachine, path: string): readonly string[] => {
    const issuer = to.facts.certificates[path]?.issuer;
    return issuer === undefined || issuersIn(from.text(file)).includes(issuer)
      ? []
      : [`${from.name} does not trust ${path} of ${to.name} (${file} lacks ${issuer})`];
  };
  return servers.flatMap((server) => [
    ...nodes.flatMap((node) => [
      ...[CLUSTER_CA, API_PROXY_CA].flatMap((file) =>
        node.has(file) ? check(node, file, server, `${PKI_DIR}/apiserver.crt`) : [],
      ),
      ...[KUBELET_CLIENT_CERTIFICATE, KUBELET_SERVING_CERTIFICATE].flatMap((path) =>
        check(server, CLUSTER_CA, node, path),
      ),
    ]),
    ...servers.flatMap((other) => check(other, `${PKI_DIR}/etcd/ca.crt`, server, ETCD_PEER_CERTIFICATE)),
  ]);
}

/** While the CAs are replaced, every node must always trust every other one. */
export function watchTrust(world: SimWorld): void {
  if ([...world.machines.values()].every((machine) => !machine.has(newCaFile('ca.crt')))) return;
  const [first] = distrustIn(world);
  if (first !== undefined && !world.violations.includes(first)) world.violations.push(first);
}
