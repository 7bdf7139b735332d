import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';
import type { PreflightView } from './preflight-input.ts';

const MOST_ADDRESSES = 8;
/** Docker lets this chain drop by default, until the next restart. flannel accepts the packets of pods in the same chain. */
const DOCKERS = 'chain FORWARD of nftables table ip filter';

/** Commands of each firewall that allow a range, both to the machine and forwarded. */
const OPENINGS: Readonly<Record<string, { readonly turnOff: string; readonly open: (ranges: readonly string[]) => string }>> = {
  'firewalld.service': {
    turnOff: 'systemctl disable --now firewalld',
    open: (ranges) => `firewall-cmd --permanent --zone=trusted ${ranges.map((range) => `--add-source=${range}`).join(' ')} && firewall-cmd --reload`,
  },
  'ufw.service': {
    turnOff: 'ufw disable',
    open: (ranges) => ranges.map((range) => `ufw allow from ${range} && ufw route allow from ${range}`).join(' && '),
  },
};

export const firewallActive = defineMachineRule({
  code: 'firewall-active',
  severity: 'warning',
  title: 'a firewall drops unknown packets',
  why: 'it may drop connections between nodes and the forwarded packets of pods, now or when it loads its rules again. kubewright reports the ports that it tested separately',
  fix: 'open the ports of the cluster, and allow forwarding for the ranges of pods and services. Then continue with --allow, or turn the firewall off',
  judgeMachine: ({ preflight: { firewalls } }, view) => {
    const told = firewalls.filter((what) => !(what === DOCKERS && view.parts.network.owner === 'kubewright'));
    const fixes = told.flatMap((what) => fixOf(what, view));
    const evidence = told.map((what) => `${what}${what.startsWith('chain') ? ' drops by default' : ' is active'}`);
    return complainOf(evidence, fixes.length === 0 ? {} : { fix: fixes.join('; ') });
  },
});

function fixOf(what: string, view: PreflightView): readonly string[] {
  const opening = Object.hasOwn(OPENINGS, what) ? OPENINGS[what] : undefined;
  return opening === undefined ? [] : [`turn it off (${opening.turnOff}), or allow the traffic of the cluster (${opening.open(rangesOf(view))}) and continue with --allow`];
}

/** The addresses of the nodes, if they are few, and the ranges of pods and services. */
function rangesOf({ nodes, wide: { network } }: PreflightView): readonly string[] {
  return [...(nodes.length > MOST_ADDRESSES ? ['RANGE-OF-THE-NODES'] : nodes.map(({ address }) => address)), network.podCIDR, network.serviceCIDR];
}
