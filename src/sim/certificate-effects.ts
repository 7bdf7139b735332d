import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { kindOf } from '../actions/kinds.ts';
import {
  RENEWAL_MARK,
  expiredKey,
  withKubeletCertificate,
  withRenewedCertificates,
  withWrittenCertificates,
} from '../facts/expiring-certificates.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from '../facts/kubernetes-paths.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { known, unknown } from '../plan/fact.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { clientCertificate } from './client-certificate.ts';
import { certificateTextOf, publicKeyOf } from './pki-texts.ts';
import { awaitOn, restartControlPlane } from './run-phases.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, textOf, type Effect } from './work.ts';

const KEY = '/run/kubewright/kubelet-key/key.pem';

function change(machine: SimMachine, to: (host: HostFacts) => Partial<HostFacts>): void {
  const now = Date.now();
  machine.facts = { ...machine.facts, ...to({ ...machine.facts, lookedAt: { fromMs: now, untilMs: now } }) };
}

/**
 * Effects of the actions that renew certificates.
 * Components read new files at once, but each control plane proves it with a restart.
 */
export const certificateEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'certificates-written': async ({ node }, { machine, pause }) => {
    machine.write(RENEWAL_MARK, '');
    await pause();
    change(machine, withWrittenCertificates);
    if (hasExpired(machine)) throw new ScriptFailed(`certificates of ${node} are still expired`);
    machine.start(KUBELET_UNIT);
  },
  'certificates-renewed': async (_action, work) => {
    const { machine, pause } = work;
    machine.write(RENEWAL_MARK, '');
    await pause();
    change(machine, withWrittenCertificates);
    await restartControlPlane(work, 'etcd');
    change(machine, withRenewedCertificates);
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
  'kubelet-key': ({ node, slot }, { machine, provide }) => {
    machine.write(KEY, publicKeyOf(`kubelet of ${node}`));
    provide(slot, machine.text(KEY));
  },
  'kubelet-signature': ({ node, publicKey, slot }, work) => {
    if (!work.machine.has(`${PKI_DIR}/ca.key`)) throw new ScriptFailed('ca.key: No such file');
    if (!textOf([publicKey], work).includes('PUBLIC KEY')) throw new ScriptFailed('there is no public key');
    work.provide(slot, certificateTextOf(`system:node:${node}`));
  },
  'kubelet-client-certificate': async ({ certificate }, work) => {
    const { machine } = work;
    if (!machine.has(KEY)) throw new ScriptFailed(`${KEY}: No such file`);
    const text = textOf([certificate], work);
    await work.pause();
    machine.write(KUBELET_CLIENT_CERTIFICATE, text);
    change(machine, withKubeletCertificate);
    machine.remove(KEY);
    machine.start(KUBELET_UNIT);
  },
};

function hasExpired({ facts }: SimMachine): boolean {
  const host = known({ ...facts, lookedAt: { fromMs: Date.now(), untilMs: Date.now() } });
  const expired = expiredKey.pick({ host, cluster: unknown('not asked') });
  return expired.state === 'known' && expired.value !== '';
}
