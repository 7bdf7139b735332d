import ipaddr from 'ipaddr.js';
import * as z from 'zod';
import { parseCorefile } from '../model/corefile.ts';
import { DEFAULT_DNS_DOMAIN } from '../model/dns.ts';
import { isSubdomain, isLabelKey, isLabelValue } from '../model/object-names.ts';
import { isIPv4Address } from '../model/ranges.ts';
import type { ProblemCode } from './problem-codes.ts';
import { LAST_PORT } from './value-forms.ts';

const wrong = (code: ProblemCode): { readonly error: ProblemCode } => ({ error: code });

const isAddress = (text: string): boolean => isIPv4Address(text) || (ipaddr.IPv6.isValid(text) && !text.includes('%'));

/** The address and port of `192.0.2.1`, `192.0.2.1:5353`, `2001:db8::1` or `[2001:db8::1]:5353`. */
export function parseNameServer(text: string): { readonly address: string; readonly port: number } | undefined {
  const [, v6, v4, port = '53'] = /^(?:\[([\da-f.]*:[\da-f:.]*)\]|([\d.]+)):([1-9]\d*)$/i.exec(text) ?? [];
  const address = v6 ?? v4 ?? text;
  return isAddress(address) && Number(port) <= LAST_PORT ? { address, port: Number(port) } : undefined;
}

/** The plugin `forward` takes at most 15 servers, and the kubelet writes at most 3 into a pod's resolv.conf. */
const [MOST_UPSTREAMS, MOST_OF_PODS] = [15, 3];
const MOST_REPLICAS = 1000;

const domain = z.string().refine((text) => isSubdomain(text) && !isIPv4Address(text), wrong('dns-domain-invalid'));
const nameServer = z.string().refine((text) => parseNameServer(text) !== undefined, wrong('dns-server-invalid'));
const servers = z.array(nameServer).min(1, wrong('dns-server-count')).max(MOST_UPSTREAMS, wrong('dns-server-count'));

const NO_AMOUNT = wrong('dns-amount-invalid');
const amounts = z.strictObject({
  cpu: z
    .union(
      [
        z.number().min(0.001, NO_AMOUNT).max(1000, NO_AMOUNT).multipleOf(0.001, NO_AMOUNT),
        z.string().regex(/^([1-9]\d{0,5}m|(?=.*[1-9])\d{1,3}(\.\d{1,3})?)$/, NO_AMOUNT),
      ],
      NO_AMOUNT,
    )
    .optional()
    .describe('cores, like 1 or 100m'),
  memory: z
    .string(NO_AMOUNT)
    .regex(/^[1-9]\d{0,5}(Mi|Gi|M|G)$/, NO_AMOUNT)
    .optional()
    .describe('like 170Mi'),
});

const corefileText = z
  .string()
  .refine(
    (text) => parseCorefile(text) !== undefined && !/[^\P{Cc}\n\t]|# kubewright:/u.test(text),
    wrong('corefile-invalid'),
  );

const labelKey = z.string().refine(isLabelKey, wrong('label-invalid'));
const labelValue = z.string().refine(isLabelValue, wrong('label-invalid'));

const toleration = z
  .strictObject({
    key: labelKey.optional().describe('key of the taint. By default, any'),
    operator: z.enum(['Equal', 'Exists']).optional().describe('with Exists, the taint may have any value'),
    value: labelValue.optional().describe('value of the taint'),
    effect: z
      .enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
      .optional()
      .describe('effect of the taint. By default, any'),
  })
  .refine(
    ({ key, operator, value = '' }) => (operator === 'Exists' ? value === '' : key !== undefined),
    wrong('dns-toleration-invalid'),
  );

/** `spec.dns`. */
export const dnsSchema = z.strictObject({
  provider: z
    .enum(['coredns', 'none'])
    .default('coredns')
    .describe(
      'with none, you run the DNS servers of the cluster. kubewright neither creates, changes nor upgrades them',
    ),
  domain: domain.default(DEFAULT_DNS_DOMAIN).describe('DNS domain of services and pods. It cannot change later'),
  address: z
    .string()
    .refine(isIPv4Address, wrong('address-invalid'))
    .optional()
    .describe(
      'address of the DNS service, in spec.network.serviceCIDR. By default, the tenth address of that CIDR. It cannot change later',
    ),
  clusterDNS: z
    .array(z.string().refine(isAddress, wrong('address-invalid')))
    .min(1, wrong('dns-server-count'))
    .max(MOST_OF_PODS, wrong('dns-server-count'))
    .optional()
    .describe(
      'name servers that kubelets give to new pods, such as a DNS cache that you run yourself. By default, the address of the DNS service',
    ),
  cache: z
    .boolean()
    .optional()
    .describe('run NodeLocal DNSCache on every node, and give new pods its address before that of the DNS service'),
  replicas: z
    .int()
    .min(1, wrong('dns-replicas-invalid'))
    .max(MOST_REPLICAS, wrong('dns-replicas-invalid'))
    .optional()
    .describe('number of CoreDNS pods. Without it, a cluster starts with 2, and you or an autoscaler may change that'),
  resources: z
    .strictObject({
      requests: amounts.optional().describe('what each pod reserves'),
      limits: amounts.optional().describe('what each pod may use'),
    })
    .optional()
    .describe("resources of CoreDNS. They replace all of kubeadm's: requests of 100m and 70Mi, and a limit of 170Mi"),
  nodeSelector: z.record(labelKey, labelValue).optional().describe('labels of the nodes on which CoreDNS may run'),
  tolerations: z
    .array(toleration)
    .optional()
    .describe('taints that CoreDNS tolerates, besides that of control planes and CriticalAddonsOnly'),
  upstreams: servers
    .optional()
    .describe(
      'name servers for names outside the cluster, each as ADDRESS or ADDRESS:PORT. By default, those of the nodes',
    ),
  stubDomains: z.record(domain, servers).default({}).describe('name servers for single domains, by domain'),
  extraPlugins: corefileText
    .optional()
    .describe('lines for the server block ".:53" of the Corefile, such as the plugins log, hosts or rewrite'),
  extraServers: corefileText.optional().describe('further server blocks of the Corefile'),
});
