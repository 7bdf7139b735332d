import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF } from '../facts/kubernetes-paths.ts';
import type { CertificateFact } from '../facts/machine/machine-facts.ts';
import type { SimMachine } from './sim-machine.ts';

const NOT_AFTER = '2046-01-01T00:00:00.000Z';

/** A client certificate for this name. It contains no names of machines. */
export function clientCertificate(name: string): CertificateFact {
  return {
    subject: `CN=${name}`,
    issuer: 'CN=kubernetes',
    names: [],
    addresses: [],
    notAfter: NOT_AFTER,
    fingerprint: '',
  };
}

/** Gives a machine's kubelet its own certificate, and a kubeconfig that refers to it. */
export function admitKubelet(machine: SimMachine, node: string, server: string): void {
  const certificate = clientCertificate(`system:node:${node}`);
  machine.certify(KUBELET_CLIENT_CERTIFICATE, certificate);
  machine.configure(KUBELET_CONF, { server, clientCertificate: certificate });
}
