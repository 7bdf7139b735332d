import type { NetworkFacts, PortTry } from '../../facts/network/network-facts.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { Verdict } from '../rule.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { byTarget } from './evidence/by-target.ts';
import { isOpenedByPlan } from './evidence/opened-ports.ts';

const WORDS: Readonly<Record<Exclude<PortTry['outcome'], 'open' | 'deaf'>, string>> = {
  refused: 'was refused, although a program listened there',
  silent: 'was not answered',
  unreachable: 'had no route',
};

export const portUnreachable = definePreflightRule({
  code: 'port-unreachable',
  severity: 'error',
  title: 'other nodes do not reach the ports of the machine',
  why: 'etcd, API servers, kubelets and the pod network use these ports, so joins and pods hang',
  fix:
    'open these ports between the nodes, in the firewalls of machines and network. ' +
    'For ufw and firewalld, set spec.machines.firewall: open',
  judge: (view) => [...closed(view), ...openedLater(view), ...unseen(view)],
});

/** All tests of ports that the cluster needs, each with the node that ran it. */
function tries({ network = {} }: PreflightView): readonly (PortTry & { readonly from: string })[] {
  return Object.entries(network).flatMap(([from, facts]) =>
    facts.state === 'known'
      ? facts.value.ports.filter(({ port }) => port !== SHARE_PORT).map((each) => ({ ...each, from }))
      : [],
  );
}

function closed(view: PreflightView): readonly Verdict[] {
  const failed = tries(view).filter(
    (each) => each.outcome !== 'open' && each.outcome !== 'deaf' && !isOpenedByPlan(view, each),
  );
  return [...byTarget(failed)].map(([node, own]) => ({
    node,
    evidence: own.map(tryWords),
  }));
}

/** Another firewall on the way would not show. */
function openedLater(view: PreflightView): readonly Verdict[] {
  const blocked = tries(view).filter((each) => isOpenedByPlan(view, each));
  return [...byTarget(blocked)].map(([node, own]) => ({
    node,
    what: `whether others reach its ports ${portsWords(own)}`,
    why: 'its firewall blocks them until the plan opens it',
  }));
}

function tryWords({ from, protocol, port, outcome }: PortTry & { readonly from: string }): string {
  return `${from} to ${port}/${protocol} ${outcome === 'open' || outcome === 'deaf' ? outcome : WORDS[outcome]}`;
}

function unseen(view: PreflightView): readonly Verdict[] {
  const unable = Object.entries(view.network ?? {}).flatMap(([node, facts]) =>
    facts.state === 'known' ? [] : [{ node, what: 'which ports of the others it reaches', why: facts.why }],
  );
  const deaf = tries(view).filter(({ outcome }) => outcome === 'deaf');
  return [
    ...unable,
    ...[...byTarget(deaf)].map(([node, own]) => ({
      node,
      what: `whether others reach its ports ${portsWords(own)}`,
      why: 'kubewright could not listen there, and nothing answered',
    })),
  ];
}

function portsWords(some: NetworkFacts['ports']): string {
  return [...new Set(some.map(({ port, protocol }) => `${port}/${protocol}`))].join(' ');
}
