import {
  familyOfRule,
  partsOfRule,
  PROTOCOL_VALUES,
  type FirewallRule,
  type RuleParts,
} from '../../model/firewall-rules.ts';
import { POLICIES } from '../../shell/firewall-shell.ts';
import { PROGRAMS_DIR, SELINUX_MODULE } from '../../shell/machine-shell.ts';
import type { NodeFile } from '../documents/patches.ts';

export const SWAP_OFF_UNIT = 'kubewright-swap-off.service';

/**
 * Swap may come from /etc/fstab, a partition type, zram or cloud-init.
 * One unit after all of them needs no change to their files.
 */
export const swapOffFile: NodeFile = {
  path: `/etc/systemd/system/${SWAP_OFF_UNIT}`,
  mode: '644',
  text: `# Written by kubewright.
[Unit]
Description=Turns swap off before the kubelet starts
After=swap.target cloud-init.service cloud-init-network.service dphys-swapfile.service zramswap.service
Before=containerd.service kubelet.service
ConditionVirtualization=!container

[Service]
Type=oneshot
ExecStart=/sbin/swapoff -a

[Install]
WantedBy=multi-user.target
`,
};

/**
 * systemd starts programs with the label bin_t as unconfined services. HAProxy has its own domain, which may use only
 * web ports. The rule is that of the boolean haproxy_connect_any, so that one module holds all changes.
 * Debian's policy looks up /usr/local/lib as /usr/lib.
 */
export const selinuxModuleFile: NodeFile = {
  path: SELINUX_MODULE,
  mode: '644',
  text: `; Written by kubewright.
${[PROGRAMS_DIR, PROGRAMS_DIR.replace('/local', '')]
  .map((directory) => `(filecon "${directory}(/.*)?" any (system_u object_r bin_t ((s0) (s0))))`)
  .join('\n')}
(optional kubewright_api_proxy
  (allow haproxy_t port_type (tcp_socket (name_bind name_connect))))
`,
};

/** `/etc/selinux/config` with the mode changed, and everything else as it is. */
export function permissiveConfig(now: string): string {
  return now.replaceAll(/^([ \t]*SELINUX[ \t]*=[ \t]*)["']?enforcing["']?/gim, '$1permissive');
}

const policyPath = (policy: string): string => `/etc/firewalld/policies/${policy}.xml`;
export const POLICY_PATHS = Object.values(POLICIES).map(policyPath);

/** A negative priority puts the policies before the zones. Packets that they do not accept continue there. */
export function policyFiles(rules: readonly FirewallRule[]): readonly NodeFile[] {
  const parts = rules.flatMap((rule) => partsOfRule(rule) ?? []);
  return Object.entries(POLICIES).map(([chain, policy]) => ({
    path: policyPath(policy),
    mode: '644',
    text: [
      '<?xml version="1.0" encoding="utf-8"?>',
      '<policy priority="-100" target="CONTINUE">',
      '  <description>Written by kubewright.</description>',
      '  <ingress-zone name="ANY"/>',
      `  <egress-zone name="${chain === 'input' ? 'HOST' : 'ANY'}"/>`,
      ...parts
        .filter((rule) => rule.chain === chain)
        .map((rule) => `  <rule family="${familyOfRule(rule)}">${conditionsOf(rule)}<accept/></rule>`),
      '</policy>',
      '',
    ].join('\n'),
  }));
}

function conditionsOf(rule: RuleParts): string {
  if (rule.chain === 'forward') return `<${rule.side === 'from' ? 'source' : 'destination'} address="${rule.range}"/>`;
  if ('to' in rule) return `<source address="${rule.range}"/><destination address="${rule.to}"/>`;
  if (rule.port === undefined)
    return `<source address="${rule.range}"/><protocol value="${PROTOCOL_VALUES[rule.protocol]}"/>`;
  return `<source address="${rule.range}"/><port port="${rule.port}" protocol="${rule.protocol}"/>`;
}
