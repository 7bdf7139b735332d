import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import { unknown } from '../../../plan/fact.ts';
import { changed, cluster, members } from './audit-changes.ts';

/** A machine that refuses logins over SSH. Its programs continue to run. */
export function refusingLogin(audited: AuditSnapshot, name: string, why = 'it refuses the login'): AuditSnapshot {
  return {
    ...audited,
    machines: audited.machines.map((machine) =>
      machine.name === name ? { ...machine, facts: { state: 'unreachable', why } } : machine,
    ),
  };
}

/**
 * A machine that is off. The others still show its node and its etcd member, which are down, and its address is no
 * endpoint of the service `kubernetes`.
 */
export function poweredOff(audited: AuditSnapshot, name: string): AuditSnapshot {
  return changed(refusingLogin(audited, name, 'it does not answer'), (draft) => {
    const node = cluster(draft).nodes[name];
    if (node === undefined) throw new Error(`no node ${name}`);
    node.isReady = false;
    for (const member of members(draft)) if (member.name === name) member.isHealthy = false;
    cluster(draft).apiEndpoints = cluster(draft).apiEndpoints.filter((address) => !node.internalIPs.includes(address));
  });
}

/** All machines answer, but no API server does. */
export function withoutApi(audited: AuditSnapshot): AuditSnapshot {
  return { ...audited, cluster: unknown('connection refused') };
}
