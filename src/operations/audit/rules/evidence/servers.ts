import { hostOfServer, isAddress, isNeutralHost } from '../../../../facts/machine/addresses.ts';
import type { Severity } from '../../../../rules/finding.ts';
import type { AuditView } from '../audit-view.ts';
import { seenMachines, type Machine } from './machine.ts';

/** The machine that a server address names, as seen by the machine that uses it. */
export type Named =
  | { readonly kind: 'anyone' }
  | { readonly kind: 'itself' }
  /** Another single machine. `words` describe the address. */
  | { readonly kind: 'one'; readonly machine: Machine; readonly words: string }
  | { readonly kind: 'nobody'; readonly words: string };

/** `user`: the machine that uses the value. Undefined for values that all machines share. */
export function whomServerNames(view: AuditView, server: string, user?: Machine): Named {
  const host = hostOfServer(server);
  if (isNeutralHost(host)) return { kind: 'anyone' };
  if (isAddress(host)) return whomAddressNames(view, host, user, '');
  const named = view.machines.find(
    ({ name, facts }) => name === host || facts?.identity.hostname.toLowerCase() === host,
  );
  if (named !== undefined)
    return named.name === user?.name
      ? { kind: 'itself' }
      : { kind: 'one', machine: named, words: `the name of ${named.name}` };
  const addresses = resolved(view, host, user);
  const [first] = addresses;
  if (first === undefined || addresses.some(isNeutralHost)) return { kind: 'anyone' };
  const whom = addresses.map((address) => whomAddressNames(view, address, user, `${host} is `));
  const [one] = whom;
  return one !== undefined && whom.every((other) => sameOne(one, other)) ? one : { kind: 'anyone' };
}

function sameOne(a: Named, b: Named): boolean {
  return a.kind === b.kind && (a.kind !== 'one' || (b.kind === 'one' && a.machine.name === b.machine.name));
}

/**
 * Machines that have an address. For a worker, only the address that kubewright connected to counts: it could claim the
 * address of a control plane or of a load balancer.
 */
function ownersOf({ machines }: AuditView, address: string): readonly Machine[] {
  const claims = machines.filter(({ addresses }) => addresses.includes(address));
  const servers = claims.filter(({ isControlPlane }) => isControlPlane);
  return servers.length > 0 ? servers : claims.filter(({ dialled = address }) => dialled === address);
}

function whomAddressNames(view: AuditView, address: string, user: Machine | undefined, before: string): Named {
  const owners = ownersOf(view, address);
  const [owner] = owners;
  if (user?.addresses.includes(address) === true) return { kind: 'itself' };
  if (owners.length === 1 && owner !== undefined)
    return { kind: 'one', machine: owner, words: `${before}${address}, the address of ${owner.name}` };
  const source = view.departed.get(address);
  if (source !== undefined)
    return {
      kind: 'nobody',
      words: `${before}${address}, which belongs to no machine of this cluster (also in ${source})`,
    };
  return owners.length === 0 && isUnanswered(view, address)
    ? { kind: 'nobody', words: `${before}${address}, where nobody answers` }
    : { kind: 'anyone' };
}

/** Addresses of a name as the machine resolves it. */
function resolved({ machines }: AuditView, host: string, user: Machine | undefined): readonly string[] {
  if (user !== undefined) return user.facts?.names[host] ?? [];
  const answers = seenMachines({ machines }).flatMap(({ facts, addresses }) => {
    const found = facts.names[host] ?? [];
    return found.length === 0
      ? []
      : [
          {
            found: found.join(' '),
            isOwn: found.some((address) => isNeutralHost(address) || addresses.includes(address)),
          },
        ];
  });
  return agreedOn(answers)?.split(' ') ?? [];
}

/**
 * The address of a name that counts for all machines. Two machines must agree on it, because a single one could be
 * wrong, or lie. Machines that resolve the name to themselves count less: if several do,
 * the name belongs to none of them.
 */
function agreedOn(answers: readonly { readonly found: string; readonly isOwn: boolean }[]): string | undefined {
  const others = answers.filter(({ isOwn }) => !isOwn).map(({ found }) => found);
  const countOf = (found: string): number => others.filter((other) => other === found).length;
  const [first] = others.toSorted((a, b) => countOf(b) - countOf(a));
  if (first !== undefined && countOf(first) > 1) return first;
  const own = answers.filter(({ isOwn }) => isOwn).map(({ found }) => found);
  if (answers.length === 1) return answers[0]?.found;
  return own.length === 1 ? own.find((found) => others.includes(found)) : undefined;
}

/** Whether machines tried the address and none of them got an answer. */
export function isUnanswered({ machines, cluster }: AuditView, address: string): boolean {
  const asked = [
    ...seenMachines({ machines }).map(({ facts }) => facts.answers),
    ...(cluster === undefined ? [] : [cluster.answers]),
  ];
  const answers = asked.flatMap((tries) =>
    Object.entries(tries).flatMap(([server, isAnswered]) => (hostOfServer(server) === address ? [isAnswered] : [])),
  );
  return answers.length > 0 && answers.every((isAnswered) => !isAnswered);
}

/**
 * Severity of a value that names one machine, or none.
 * It is a warning while that machine serves, and an error if it does not.
 */
export function severityOfNamed(view: AuditView, whom: Named): Severity {
  if (whom.kind === 'nobody') return 'error';
  if (whom.kind !== 'one') return 'notice';
  if (whom.machine.addresses.some((address) => isUnanswered(view, address)) || whom.machine.node?.isReady === false)
    return 'error';
  // With only one control plane, the value cannot name another one.
  return view.controlPlanes.length > 1 || !whom.machine.isControlPlane ? 'warning' : 'notice';
}
