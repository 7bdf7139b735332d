import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import {
  RENEWAL_MARK,
  expiredKey,
  withKubeletCertificate,
  withWrittenCertificates,
} from '../../../facts/expiring-certificates.ts';
import { KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { known, unknown } from '../../../plan/fact.ts';
import { KUBELET_UNIT } from '../../../planners/files/kubelet.ts';
import { certificateTextOf, publicKeyOf } from '../../../sim/pki-texts.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { ScriptFailed, textOf, type Effect } from '../../../sim/work.ts';
import { changeFacts } from '../../../sim/certificate-effects.ts';

const KEY = '/run/kubewright/kubelet-key/key.pem';

function hasExpired({ facts }: SimMachine): boolean {
  const host = known({ ...facts, lookedAt: { fromMs: Date.now(), untilMs: Date.now() } });
  const expired = expiredKey.pick({ host, cluster: unknown('not asked') });
  return expired.state === 'known' && expired.value !== '';
}

export const renewalEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'certificates-written': async ({ node }, { machine, pause }) => {
    machine.write(RENEWAL_MARK, '');
    await pause();
    changeFacts(machine, withWrittenCertificates);
    machine.write(RENEWAL_MARK, 'written\n');
    if (hasExpired(machine)) throw new ScriptFailed(`certificates of ${node} are still expired`);
    machine.start(KUBELET_UNIT);
  },
  'kubelet-client-certificate': async ({ certificate }, work) => {
    const { machine } = work;
    if (!machine.has(KEY)) throw new ScriptFailed(`${KEY}: No such file`);
    const text = textOf([certificate], work);
    await work.pause();
    machine.write(KUBELET_CLIENT_CERTIFICATE, text);
    changeFacts(machine, withKubeletCertificate);
    machine.remove(KEY);
    machine.start(KUBELET_UNIT);
  },
  'kubelet-key': ({ node, slot }, { machine, provide }) => {
    machine.write(KEY, publicKeyOf(`kubelet of ${node}`));
    provide(slot, machine.text(KEY));
  },
  'kubelet-signature': ({ node, publicKey, slot }, work) => {
    if (!work.machine.has(`${PKI_DIR}/ca.key`)) throw new ScriptFailed('ca.key: No such file');
    if (!textOf([publicKey], work).includes('PUBLIC KEY')) throw new ScriptFailed('there is no public key');
    work.provide(slot, certificateTextOf(`system:node:${node}`));
  },
};
