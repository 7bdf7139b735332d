import { clusterKey } from '../../facts/keys.ts';
import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { inputsOf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { createMissingCoreDns } from './coredns-shell.ts';

/**
 * The service of CoreDNS has this address. kubeadm always gives it the tenth of the service range, and the address of a
 * service cannot change.
 */
export interface DnsAddressAction {
  readonly kind: 'dns-address';
  readonly address: string;
  /** kubeadm's configuration for its phase `addon coredns`. */
  readonly config: Content;
}

const SERVICE = ['-n', 'kube-system', 'service/kube-dns', '--ignore-not-found'] as const;

const dnsAddressKey = clusterKey(
  'address of the DNS service',
  ({ dnsAddress }) => dnsAddress,
  (address) => address ?? 'not known',
);

export const dnsAddressKind: Kind<DnsAddressAction> = {
  words: ({ address }) => `create the service kube-dns again, with the address ${address}`,
  details: () => ({ command: `${kubectl('delete', ...SERVICE)}; ${kubectl('create', '-f', 'kube-dns.yaml')}` }),
  probes: () => [],
  progress: ({ address }, reading) => {
    const fact = reading.read(dnsAddressKey);
    if (fact.state !== 'known') return 'unknown';
    return fact.value === address ? 'done' : 'absent';
  },
  script: ({ address, config }) => ({
    shell: `now=$(${kubectl('get', ...SERVICE, '-o', 'jsonpath={.spec.clusterIP}')})
if [ "$now" != ${quote(address)} ]; then
${kubectl('delete', ...SERVICE)}
${createMissingCoreDns(config, address)}
fi`,
    inputs: inputsOf(config),
  }),
  predict: ({ address }, view) => withCluster(view, () => ({ dnsAddress: address })),
};
