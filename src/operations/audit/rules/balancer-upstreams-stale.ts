import { hostOfServer, isNeutralHost } from '../../../facts/machine/addresses.ts';
import type { BalancerFact } from '../facts/audit-facts.ts';
import type { Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { apiServerAddress, seenMachines, type Machine } from './evidence/machine.ts';

/** The list was written once and does not follow the control planes. */
export const balancerUpstreamsStale = defineAuditRule({
  code: 'balancer-upstreams-stale',
  severity: 'error',
  title: "a machine's load balancer has an outdated list of control planes",
  why:
    'connections to an upstream that no longer exists fail or hang, or reach another machine that got its address. ' +
    'If a control plane is missing, the node loses the API when the listed ones are down',
  fix: 'list the addresses of all control planes as upstreams in the reported file, and reload the load balancer',
  grades: 'a warning if the list only lacks control planes',
  judge: (view) => {
    if (view.cluster === undefined) return [];
    return seenMachines(view).flatMap(({ name, facts }) =>
      facts.balancers.flatMap((balancer) => judge(view, name, balancer)),
    );
  },
});

/** Judges only load balancers for control planes. A machine may run one for something else. */
function judge(view: AuditView, node: string, { program, path, upstreams }: BalancerFact): readonly Complaint[] {
  const owners = upstreams.map((upstream) => ({
    upstream,
    host: hostOfServer(upstream.text),
    owner: ownerOf(view, hostOfServer(upstream.text)),
  }));
  if (!owners.some(({ owner }) => owner?.isControlPlane === true)) return [];
  const ports = new Set(
    owners.flatMap(({ upstream, owner }) => (owner?.isControlPlane === true ? [upstream.text.split(':').at(-1)] : [])),
  );
  const dead = owners.filter(
    ({ upstream, host, owner }) =>
      owner?.isControlPlane !== true && !isNeutralHost(host) && ports.has(upstream.text.split(':').at(-1)),
  );
  const missing = view.controlPlanes.filter(
    (machine) =>
      !owners.some(({ owner, host }) => owner?.name === machine.name || isNeutralHost(host)) &&
      isServing(view, machine),
  );
  if (dead.length === 0 && missing.length === 0) return [];
  return [
    {
      node,
      severity: dead.length > 0 ? 'error' : 'warning',
      evidence: [
        ...dead.map(
          ({ upstream, owner }) =>
            `${path}:${upstream.line} (${program}): upstream ${upstream.text} belongs to ` +
            (owner === undefined ? 'no machine of this cluster' : `${owner.name}, which is not a control plane`),
        ),
        ...missing.map(
          (machine) =>
            `${path} (${program}) has no upstream ${apiServerAddress(machine)}, the control plane ${machine.name}`,
        ),
      ],
      fix: fixOf(
        { program, path },
        dead.map(({ upstream }) => upstream.text),
        missing.map(apiServerAddress),
      ),
    },
  ];
}

/** The load balancer is not kubewright's and has its own file format, so the steps are manual. */
function fixOf(
  { program, path }: Pick<BalancerFact, 'program' | 'path'>,
  dead: readonly string[],
  missing: readonly string[],
): string {
  return [
    ...(dead.length === 0 ? [] : [`remove the upstreams ${dead.join(', ')} from ${path}`]),
    ...(missing.length === 0 ? [] : [`add upstreams for ${missing.join(', ')} there`]),
    `reload ${program}`,
  ].join('; ');
}

function ownerOf({ machines }: AuditView, host: string): Machine | undefined {
  return machines.find(
    ({ name, addresses, node }) =>
      addresses.includes(host) || node?.internalIPs.includes(host) === true || name === host,
  );
}

/** A control plane that is still joining is not an upstream yet. */
function isServing({ cluster }: AuditView, { addresses, node }: Machine): boolean {
  return node !== undefined && (cluster?.apiEndpoints.some((address) => addresses.includes(address)) ?? false);
}
