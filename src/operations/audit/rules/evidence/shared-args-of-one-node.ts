import { hostOfServer, isAddress, isNeutralHost } from '../../../../facts/machine/addresses.ts';
import { settingOf } from '../../../../facts/machine/components.ts';
import type { Complaint } from '../../../../rules/rule.ts';
import { componentOn } from './machine.ts';
import { classifyFlag, type ClassifiedComponent } from '../../../../model/flag-table.ts';
import type { Severity } from '../../../../rules/finding.ts';
import type { AuditView } from '../audit-view.ts';
import { extraArgsIn, type SharedArg } from './shared-documents.ts';

const KUBEADM_COMPONENTS = [
  ['apiServer', 'kube-apiserver'],
  ['controllerManager', 'kube-controller-manager'],
  ['scheduler', 'kube-scheduler'],
  ['etcd.local', 'etcd'],
] as const;

export interface SharedLeak extends SharedArg {
  readonly component: ClassifiedComponent;
  readonly reason: string;
}

/** Flags in `extraArgs` that belong to one node by the flag table, except values that mean the same on every node. */
export function leakedArgs(view: AuditView, covered: (leak: SharedLeak) => boolean): readonly SharedLeak[] {
  return KUBEADM_COMPONENTS.flatMap(([key, component]) =>
    extraArgsIn(view, key).flatMap((arg) => {
      const { scope, reason } = classifyFlag(component, arg.flag);
      return scope === 'node' && arg.value.split(',').some((part) => !isNeutralHost(hostOfServer(part)))
        ? [{ ...arg, component, reason }]
        : [];
    }),
  ).filter(covered);
}

/** Returns one complaint for a flag. An address that no machine has is an error. */
export function complainOfLeak(view: AuditView, leak: SharedLeak): Complaint {
  const { flag, value, where, reason, component, place } = leak;
  const running = runningWith(view, leak);
  const owners = value.split(',').flatMap((part) => {
    const host = hostOfServer(part);
    return view.machines
      .filter(({ addresses, name }) => addresses.includes(host) || name === host)
      .map(({ name }) => name);
  });
  const isDead =
    owners.length === 0 && value.split(',').some((part) => isAddress(hostOfServer(part))) && view.cluster !== undefined;
  const severity: Severity = isDead ? 'error' : 'warning';
  const whose =
    owners.length > 0
      ? `, of ${[...new Set(owners)].join(' and ')}`
      : isDead
        ? ', which belongs to no machine of this cluster'
        : '';
  return {
    evidence: [`${where} is ${value}${whose}`, `${component} --${flag} is ${reason}`],
    severity,
    ...(running.length === 0
      ? { repair: { kind: 'own-flag' as const, component, flag, shared: [place], nodes: [] } }
      : { fix: manualFix(leak, running) }),
  };
}

function manualFix({ component, flag, value, place }: SharedLeak, running: readonly UsedValue[]): string {
  const nodes = running.map(({ node }) => node).join(' and ');
  const list = place.path.replace(/\.extraArgs\..*$/, '.extraArgs');
  const steps = [
    `Remove the whole entry ${flag} from ${list} in ${place.key} of the ConfigMap ${place.configMap}`,
    ...running.map(
      ({ node, where }) =>
        `remove --${flag}=${value} from ${component} on ${node} (${where}), and wait until it is healthy before the next machine`,
    ),
  ];
  return `audit --fix cannot repair this, because ${nodes} already ${running.length === 1 ? 'has' : 'have'} the value and the right one is unknown. ${steps.join('; ')}`;
}

interface UsedValue {
  readonly node: string;
  readonly where: string;
}

/**
 * Control planes that run with another machine's value.
 * After it is removed from shared state, nothing else shows that it is still in use there.
 */
function runningWith(view: AuditView, { component, flag, value }: SharedLeak): readonly UsedValue[] {
  if (component === 'kubelet') return [];
  return view.controlPlanes.flatMap((machine) => {
    const setting = settingOf(componentOn(machine, component), flag);
    const isOwn = value
      .split(',')
      .every((part) => machine.addresses.includes(hostOfServer(part)) || hostOfServer(part) === machine.name);
    return setting?.value === value && !isOwn ? [{ node: machine.name, where: setting.where }] : [];
  });
}
