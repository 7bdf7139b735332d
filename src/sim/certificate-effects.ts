import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { kindOf } from '../actions/kinds.ts';
import { RENEWAL_MARK, withRenewedCertificates, withWrittenCertificates } from '../facts/expiring-certificates.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { PKI_DIR } from '../facts/kubernetes-paths.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { known, unknown } from '../plan/fact.ts';
import { clientCertificate } from './client-certificate.ts';
import { awaitOn, restartControlPlane } from './run-phases.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, type Effect } from './work.ts';

export function changeFacts(machine: SimMachine, to: (host: HostFacts) => Partial<HostFacts>): void {
  const now = Date.now();
  machine.facts = { ...machine.facts, ...to({ ...machine.facts, lookedAt: { fromMs: now, untilMs: now } }) };
}

/**
 * Effects of the actions that renew certificates.
 * Components read new files at once, but each control plane proves it with a restart.
 */
export const certificateEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'certificates-renewed': async (_action, work) => {
    const { machine, pause } = work;
    machine.write(RENEWAL_MARK, '');
    await pause();
    changeFacts(machine, withWrittenCertificates);
    machine.write(RENEWAL_MARK, 'written\n');
    await restartControlPlane(work, 'etcd');
    changeFacts(machine, withRenewedCertificates);
    machine.remove(RENEWAL_MARK);
  },
  'peer-certificate': (action, { machine }) => {
    if (!machine.has(`${PKI_DIR}/etcd/ca.key`)) throw new ScriptFailed('etcd/ca.key: No such file');
    const { host } = kindOf(action).predict({ host: known(machine.facts), cluster: unknown('not asked') });
    const made = host.state === 'known' ? host.value.certificates[ETCD_PEER_CERTIFICATE] : undefined;
    if (made !== undefined)
      machine.certify(ETCD_PEER_CERTIFICATE, {
        ...clientCertificate(action.node),
        names: made.names,
        addresses: made.addresses,
      });
  },
  'port-certificates': ({ ports }, work) =>
    awaitOn(work, 180, () => ports.every(({ certificate }) => !work.machine.hasExpired(certificate))),
};
