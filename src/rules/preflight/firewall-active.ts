import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/**
 * Docker lets this chain drop by default, until the next restart. flannel accepts the packets of
 * pods in the same chain.
 */
const DOCKERS = 'chain FORWARD of nftables table ip filter';
/** ufw lets these chains drop by default. */
const UFWS = /^chain (INPUT|FORWARD) of (iptables|nftables table ip6? filter)$/;

const TURN_OFF: Readonly<Record<string, string>> = {
  'firewalld.service': 'systemctl disable --now firewalld',
  'ufw.service': 'ufw disable',
};
const isService = (what: string): boolean => Object.hasOwn(TURN_OFF, what);

export const firewallActive = defineMachineRule({
  code: 'firewall-active',
  severity: 'warning',
  title: 'a firewall drops unknown packets',
  why:
    'it may drop connections between nodes and the forwarded packets of pods, now or when it loads its rules again. ' +
    'kubewright reports the ports that it tested separately',
  fix:
    'for ufw and firewalld, set spec.machines.firewall: open. For other firewalls, open the ports of the cluster, ' +
    'allow forwarding for the ranges of pods and services, and continue with --allow',
  judgeMachine: ({ preflight: { firewalls } }, { wide, parts }) => {
    const isExplained = (what: string): boolean =>
      (what === DOCKERS && parts.network.owner === 'kubewright') ||
      (firewalls.includes('ufw.service') && UFWS.test(what));
    const told = firewalls.filter(
      (what) => !isExplained(what) && !(isService(what) && wide.machines?.firewall !== undefined),
    );
    const evidence = told.map((what) => `${what}${isService(what) ? ' is active' : ' drops by default'}`);
    const fix =
      'set spec.machines.firewall: open, so that kubewright adds the rules. ' +
      `Or add them yourself and continue with --allow, or run ${told.map((what) => TURN_OFF[what]).join(' and ')}`;
    return complainOf(evidence, told.every(isService) ? { fix } : {});
  },
});
