import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import {
  CA_FILES,
  CA_ROTATION_DIR,
  CA_ROTATION_MARKS,
  SIGNING_CA,
  newCaFile,
  type TrustState,
} from '../../../facts/ca-rotation.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import {
  ADMIN_CONF,
  CLUSTER_CA,
  KUBELET_CLIENT_CERTIFICATE,
  PKI_DIR,
  manifestPath,
} from '../../../facts/kubernetes-paths.ts';
import type { CertificateFact } from '../../../facts/machine/machine-facts.ts';
import { foreign } from '../../../model/foreign.ts';
import { KUBELET_UNIT } from '../../../planners/files/kubelet.ts';
import { clientCertificate } from '../../../sim/client-certificate.ts';
import { certificateTextOf, privateKeyOf } from '../../../sim/pki-texts.ts';
import { restartControlPlane } from '../../../sim/run-phases.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { distrustIn, issuerOn, issuersIn } from '../../../sim/trust.ts';
import { ScriptFailed, textOf, type Effect } from '../../../sim/work.ts';
import { CA_CHAIN } from '../../../model/ca-chain.ts';
import { certificateBlocks } from '../../../model/pem.ts';

const CLUSTER_INFO = 'kube-public/cluster-info';

/** A file of the new CAs. A certificate also shows as a fact. */
function writeCa(machine: SimMachine, file: string, text: string): void {
  machine.write(newCaFile(file), text);
  const [subject = ''] = issuersIn(text);
  const fact: CertificateFact = { ...clientCertificate(subject), subject, issuer: subject };
  if (file.endsWith('.crt'))
    machine.facts = { ...machine.facts, certificates: { ...machine.facts.certificates, [newCaFile(file)]: fact } };
}

/** `kw_trust`. */
function trust(machine: SimMachine, name: string, state: TrustState): void {
  const [file, old, next] = [`${PKI_DIR}/${name}.crt`, `${CA_ROTATION_DIR}/old/${name}.crt`, newCaFile(`${name}.crt`)];
  if (!machine.has(old)) machine.write(old, machine.text(file));
  if (!machine.has(next)) throw new ScriptFailed(`${next}: No such file`);
  const texts: Readonly<Record<TrustState, readonly string[]>> = {
    old: [old],
    both: [old, next],
    issued: [next, old],
    new: [next],
  };
  machine.write(
    file,
    texts[state]
      .map((path) => (path === next ? certificateBlocks(machine.text(path))[0] : machine.text(path)))
      .join(''),
    { mode: '644' },
  );
}

/** Everything that kubeadm issues gets the first CA of its file as its issuer. */
function reissue(machine: SimMachine): void {
  const { certificates, kubeconfigs }: HostFacts = machine.facts;
  const issuer = (path: string): string => issuerOn(machine, path.includes('/etcd/') ? 'etcd/ca' : 'ca');
  const isOwn = (path: string): boolean => path.startsWith(PKI_DIR) && !path.endsWith('ca.crt');
  machine.facts = {
    ...machine.facts,
    certificates: Object.fromEntries(
      Object.entries(certificates).map(([path, fact]) => [
        path,
        isOwn(path) ? { ...fact, issuer: issuer(path) } : fact,
      ]),
    ),
    kubeconfigs: Object.fromEntries(
      Object.entries(kubeconfigs).map(([path, fact]) => [
        path,
        fact.clientCertificate === undefined || path.endsWith('kubelet.conf')
          ? fact
          : { ...fact, clientCertificate: { ...fact.clientCertificate, issuer: issuer(path) } },
      ]),
    ),
  };
}

/** Effects of the actions that replace the CAs. */
export const caEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'new-cas': async ({ given }, work) => {
    const { world, machine, pause } = work;
    if (given !== undefined) {
      writeCa(machine, 'ca.key', textOf([given.key], work));
      await pause();
      writeCa(machine, 'ca.crt', textOf([given.certificate], work));
    }
    for (const name of CA_FILES) {
      if (machine.has(newCaFile(`${name}.crt`))) continue;
      const own = `${name.replace('/', '-')}-${world.nextId()}`;
      machine.write(newCaFile(`${name}.key`), privateKeyOf(own));
      await pause();
      writeCa(machine, `${name}.crt`, certificateTextOf(own));
    }
  },
  'control-plane-cas': async ({ state, given, issuers }, work) => {
    const { machine, pause } = work;
    for (const { file, slot } of given) writeCa(machine, file, textOf([slot], work));
    machine.write(CA_ROTATION_MARKS.controlPlane, '');
    for (const name of CA_FILES) {
      await pause();
      trust(machine, name, state);
      if (state === 'issued') machine.write(`${PKI_DIR}/${name}.key`, machine.text(newCaFile(`${name}.key`)));
    }
    await pause();
    const manifest = manifestPath('kube-controller-manager');
    if (issuers !== undefined) machine.write(CA_CHAIN, machine.text(CLUSTER_CA) + issuers, { mode: '644' });
    const flag = `--cluster-signing-cert-file=${state === 'new' ? CLUSTER_CA : SIGNING_CA}`;
    machine.write(
      manifest,
      machine
        .text(manifest)
        .replaceAll(/--cluster-signing-cert-file=[^"]*/g, flag)
        .replaceAll(/--root-ca-file=[^", ]*/g, (now) => (issuers === undefined ? now : `--root-ca-file=${CA_CHAIN}`)),
      machine.file(manifest) as { readonly mode: string },
    );
    if (state === 'issued') reissue(machine);
    await restartControlPlane(work, 'etcd');
    machine.remove(CA_ROTATION_MARKS.controlPlane);
  },
  'kubelet-cas': async ({ state, given, certificates, proxy, issuers = '' }, work) => {
    const { machine, pause } = work;
    if (given !== undefined) writeCa(machine, 'ca.crt', textOf([given], work));
    machine.write(CA_ROTATION_MARKS.kubelet, '');
    trust(machine, 'ca', state);
    await pause();
    if (certificates !== undefined) {
      const issuer = issuerOn(machine, 'ca');
      const paths = [
        KUBELET_CLIENT_CERTIFICATE,
        ...(certificates.serving === undefined ? [] : [KUBELET_SERVING_CERTIFICATE]),
      ];
      for (const path of paths)
        machine.certify(path, { ...(machine.facts.certificates[path] ?? clientCertificate(machine.name)), issuer });
    }
    machine.start(KUBELET_UNIT);
    await pause();
    machine.write(proxy.ca, machine.text(CLUSTER_CA) + issuers, { mode: '644' });
    machine.start(proxy.unit);
    machine.remove(CA_ROTATION_MARKS.kubelet);
  },
  'published-cas': (_action, { world, machine }) => {
    const { cluster } = world;
    if (cluster === undefined || !world.isServing(machine))
      throw new ScriptFailed('the connection to the server was refused');
    const now = cluster.configMaps[CLUSTER_INFO]?.['kubeconfig'] ?? '';
    const data = Buffer.from(machine.text(CLUSTER_CA)).toString('base64');
    const kubeconfig = foreign(
      String(now).replace(/certificate-authority-data: .*/, `certificate-authority-data: ${data}`),
    );
    cluster.configMaps = { ...cluster.configMaps, [CLUSTER_INFO]: { ...cluster.configMaps[CLUSTER_INFO], kubeconfig } };
  },
  'admin-login': (_action, { machine }) => {
    const { kubeconfigs } = machine.facts;
    const now = kubeconfigs[ADMIN_CONF];
    const issuer = issuersIn(machine.text(newCaFile('ca.crt')))[0] ?? '';
    if (now?.clientCertificate === undefined) throw new ScriptFailed(`${ADMIN_CONF}: No such file`);
    machine.facts = {
      ...machine.facts,
      kubeconfigs: {
        ...kubeconfigs,
        [ADMIN_CONF]: { ...now, clientCertificate: { ...now.clientCertificate, issuer } },
      },
    };
  },
  'cas-proven': (_action, { world }) => {
    const [first] = distrustIn(world);
    if (first !== undefined) throw new ScriptFailed(first);
  },
  'ca-rotation-ended': ({ node }, { machine }) => {
    if (machine.command('kube-controller-manager').some((word) => word.endsWith(SIGNING_CA)))
      throw new Error(`${node} still signs with a file of the rotation`);
    machine.emptyDirectory(CA_ROTATION_DIR);
    machine.removeDirectory(CA_ROTATION_DIR);
  },
};
