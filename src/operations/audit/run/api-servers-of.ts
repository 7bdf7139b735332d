import { componentOf } from '../../../facts/machine/components.ts';
import type { Host } from '../../../hosts/host.ts';
import { clusterAccess } from '../facts/cluster-access.ts';
import { auditView } from '../rules/audit-view.ts';
import { seenMachines } from '../rules/evidence/machine.ts';
import type { AuditLook } from './observe-for-audit.ts';
import { toHostId } from '../../../plan/plan.ts';

/** A control plane whose API server runs. */
export interface RunningServer {
  readonly name: string;
  readonly host: Host;
  /** Its URL on the machine itself. */
  readonly server: string;
  readonly pid: number;
  /** It has reported the state of the cluster, so it is trusted with further questions about it. */
  readonly hasAnswered: boolean;
}

export function apiServersOf({ snapshot, fleet }: AuditLook): readonly RunningServer[] {
  const { cluster, controlPlanes } = auditView(snapshot, new Date());
  return seenMachines({ machines: controlPlanes }).flatMap(({ name, facts }) => {
    const host = fleet.get(toHostId(name));
    const server = clusterAccess(facts)?.server;
    const pid = componentOf(facts, 'kube-apiserver')?.process?.pid;
    if (host === undefined || server === undefined || pid === undefined) return [];
    return [{ name, host, server, pid, hasAnswered: host.target.name === cluster?.via }];
  });
}
