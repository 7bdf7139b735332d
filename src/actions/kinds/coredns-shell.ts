import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { inputWords } from '../kind.ts';
import { TIMED_KUBEADM } from './kubeadm-shell.ts';
import { creation, newImage, triedAs } from '../writes/script-writes.ts';
import { dnsService, ROUGH_DNS_OBJECTS } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/*
 * kubeadm's phase for CoreDNS replaces the Deployment as a whole, and fails for a service with another address than the
 * tenth. It also replaces a Corefile that differs from an old default only in its upstream servers (kubeadm
 * phases/addons/dns/dns.go). So after the creation of a cluster, kubewright lets kubeadm only print its objects.
 */

const MANIFEST = '"$KW_IN/coredns.yaml"';

const printed = (config: Content): string => `(umask 077; cat ${inputWords(config)} > "$KW_IN/dns.yaml")
${TIMED_KUBEADM} init phase addon coredns --print-manifest --config "$KW_IN/dns.yaml" > ${MANIFEST}`;

const missing = (objects: readonly object[]): ScriptWrite =>
  triedAs({ isIfMissing: true }, creation({ printer: 'cat "$object"', tried: () => objects }));

/** The writes of `createMissingCoreDns`. */
export const coreDnsCreations = (address: string | undefined): readonly ScriptWrite[] => [
  missing([dnsService(address)]),
  triedAs({ isRough: true }, missing(ROUGH_DNS_OBJECTS)),
];

/**
 * Creates those objects of CoreDNS that are missing, and leaves the others as they are.
 * `config` has an InitConfiguration and a ClusterConfiguration.
 */
export function createMissingCoreDns(config: Content, address: string | undefined): string {
  const addressed =
    address === undefined
      ? `cat ${MANIFEST}`
      : `sed ${quote(`s/^  clusterIP: .*/  clusterIP: ${address}/`)} ${MANIFEST}`;
  return `${printed(config)}
${addressed} | awk -v to="$KW_IN/coredns-" '/^---$/ { n++; next } { print > (to n ".yaml") }'
for object in "$KW_IN"/coredns-*.yaml; do
  found=$(${kubectl('get', '--ignore-not-found', '-o', 'name', '-f')} "$object")
  [ -n "$found" ] || ${missing([]).command}
done`;
}

export const dnsImageWrite = (image: string): ScriptWrite =>
  newImage(KUBEADM_ADDONS.coredns.workload, 'coredns', image);

/** Gives CoreDNS a new image, and the permissions that the new kubeadm grants it. */
export function upgradeCoreDns(config: Content, image: string): string {
  return `${printed(config)}
${kubectl('auth', 'reconcile', '-f')} ${MANIFEST}
${dnsImageWrite(image).command}`;
}
