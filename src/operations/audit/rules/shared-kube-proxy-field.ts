import { hostOfServer, isAddress, isInRange, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { classifyField } from '../../../model/flag-table.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { seenMachines } from './evidence/machine.ts';
import { valuesOf, type SharedValue } from './evidence/shared-documents.ts';
import { KUBE_PROXY } from '../../../facts/shared-names.ts';
import type { Repair } from '../../../rules/repair.ts';

/** kube-proxy has one configuration for all nodes. */
export const sharedKubeProxyField = defineAuditRule({
  code: 'shared-kube-proxy-field',
  severity: 'warning',
  title: "the shared kube-proxy configuration contains one machine's value",
  why:
    'all nodes use this configuration. On other nodes, ' +
    'kube-proxy uses an address or an interface that does not exist there, and node ports or masquerading do not work',
  fix:
    'clear the field in config.conf of the ConfigMap kube-system/kube-proxy ' +
    '(for detectLocal, choose a detectLocalMode that fits every machine), then restart the DaemonSet kube-proxy',
  isRepaired: true,
  judge: (view) =>
    valuesOf(view, KUBE_PROXY).flatMap((field) => {
      // The rule hostname-override-shared reports that field.
      const words = field.path === 'hostnameOverride' ? undefined : kubeProxyFieldWords(view, field);
      if (words === undefined) return [];
      const repair = repairOf(field);
      return [{ evidence: [`${field.where} is ${field.value}, ${words}`], ...(repair !== undefined && { repair }) }];
    }),
});

/**
 * An empty address means the default, and an entry of a list can be removed.
 * Only a person can choose how to detect local traffic, and kube-proxy does not start with half of these settings.
 */
function repairOf({ path, place }: SharedValue): Repair | undefined {
  if (path.startsWith('detectLocal.')) return undefined;
  return /\.\d+$/.test(path)
    ? { kind: 'shared-value', shared: [place] }
    : { kind: 'shared-value', shared: [place], to: '' };
}

/**
 * Describes whose value a field of kube-proxy's configuration is, if the field belongs to one node by the flag table.
 * Undefined if the value fits every machine.
 */
export function kubeProxyFieldWords(view: AuditView, { path, value }: SharedValue): string | undefined {
  if (classifyField('KubeProxyConfiguration', path).scope !== 'node') return undefined;
  if (path === 'hostnameOverride') return value === '' ? undefined : 'the name of one machine';
  if (path.startsWith('detectLocal.')) return interfaceWords(view, value);
  if (path.startsWith('nodePortAddresses')) return rangeWords(view, value);
  const host = hostOfServer(value);
  if (!isAddress(host) || isNeutralHost(host)) return undefined;
  const owner = view.machines.find(({ addresses }) => addresses.includes(host));
  return owner === undefined ? 'the address of no machine' : `the address of ${owner.name}`;
}

/**
 * Describes which machines lack an interface that others have. The name may be only the beginning of interface names.
 */
function interfaceWords(view: AuditView, name: string): string | undefined {
  const seen = seenMachines(view);
  const lacking =
    name === ''
      ? []
      : seen.filter(({ facts }) => !Object.keys(facts.identity.macs).some((each) => each.startsWith(name)));
  return lacking.length === 0 || lacking.length === seen.length
    ? undefined
    : `an interface that is missing on ${lacking.map((machine) => machine.name).join(', ')}`;
}

/** Describes which machines have no address in the range. */
function rangeWords(view: AuditView, range: string): string | undefined {
  if (!range.includes('/')) return undefined;
  const outside = view.machines.filter(({ addresses }) => !addresses.some((address) => isInRange(address, range)));
  return outside.length === 0
    ? undefined
    : `a range without an address of ${outside.map(({ name }) => name).join(', ')}`;
}
