import { X509Certificate } from 'node:crypto';
import { newCaFile } from '../facts/ca-rotation.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE, manifestPath, PKI_DIR } from '../facts/kubernetes-paths.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { certificateBlocks } from '../model/pem.ts';
import { API_PROXY_CA } from '../planners/files/api-proxy.ts';
import { clientCertificate } from './client-certificate.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { chainFrom, isIntermediate, isRoot, readCertificates } from '../model/ca-chain.ts';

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

/** HAProxy accepts a server only with the chain up to a root, and a root in `ca.crt` lets a whole company log in. */
export function wrongChains({ machines }: SimWorld): readonly string[] {
  return [...machines.values()].flatMap((machine) => {
    const cas = readCertificates(machine.text(CLUSTER_CA));
    const lacksRoot = (path: string): boolean => {
      const pool = readCertificates(machine.text(path));
      return pool.some((each) => isIntermediate(each) && !chainFrom(each, pool).some(isRoot));
    };
    const ofPods = /--root-ca-file=([^", ]*)/.exec(machine.text(manifestPath('kube-controller-manager')))?.[1] ?? [];
    return [
      ...(cas.some((ca) => chainFrom(ca, cas).length > 1) ? [`${machine.name} accepts logins of an issuer`] : []),
      ...[API_PROXY_CA, ofPods]
        .flat()
        .filter(lacksRoot)
        .map((path) => `${path} of ${machine.name} lacks the root`),
    ];
  });
}

/** Connections that fail because one side does not know the CA of the other. */
export function distrustIn(world: SimWorld): readonly string[] {
  const nodes = [...world.machines.values()].filter(({ hasKubelet }) => hasKubelet);
  const servers = world.servers().filter(({ hasKubelet }) => hasKubelet);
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
