import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import type { Machine } from './evidence/machine.ts';
import { listAt, type SharedValue } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

/** Names that kubeadm puts into certificates on every control plane. */
const LISTS = ['apiServer.certSANs', 'etcd.local.serverCertSANs', 'etcd.local.peerCertSANs'];

/** Every new serving certificate of a control plane will contain these names. */
export const certSansStale = defineAuditRule({
  code: 'cert-sans-stale',
  severity: 'warning',
  title: 'kubeadm-config has an outdated list of machine names for certificates',
  why:
    'new certificates of API servers and etcd members are also valid for a machine that is gone, or for the next one ' +
    'with its address. Names of newer machines are missing, so clients reject a server that they reach by such a name',
  fix:
    'in kubeadm-config, keep only names of the whole cluster in apiServer.certSANs, etcd.local.serverCertSANs ' +
    'and etcd.local.peerCertSANs. kubeadm adds the name and address of each control plane itself',
  isRepaired: true,
  judge: (view) => LISTS.flatMap((path) => judge(view, path)),
});

function judge(view: AuditView, path: string): readonly Complaint[] {
  const listed = listAt(view, KUBEADM, path);
  const { departed } = view;
  const gone = listed.filter(({ value }) => departed.has(value));
  const some = view.controlPlanes.filter((machine) => listed.some((entry) => isOf(machine, entry)));
  const missing =
    some.length === 0 || gone.length > 0 ? [] : view.controlPlanes.filter((machine) => !some.includes(machine));
  const leaving = gone.length > 0 ? gone : listed.filter((entry) => some.some((machine) => isOf(machine, entry)));
  return complainOf(
    [
      ...gone.map(
        ({ where, value }) =>
          `${where} is ${value}, which belongs to no machine of this cluster (also in ${departed.get(value) ?? ''})`,
      ),
      ...missing.map(({ name }) => `${path} lists ${some.map((machine) => machine.name).join(', ')} and not ${name}`),
    ],
    { repair: { kind: 'shared-value', shared: leaving.map(({ place }) => place) } },
  );
}

function isOf({ name, addresses }: Machine, { value }: SharedValue): boolean {
  return value === name || addresses.includes(value);
}
