import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import { ETCD_CERTIFICATE_FILES } from '../../../adoptable/facts/etcd-certificate-files.ts';
import { ETCD_DATA, PKI_DIR, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { formOf } from '../../../facts/ledger/ledger-facts.ts';
import { UNIT_ETCD_CA } from '../../../adoptable/plan/found-cluster.ts';
import { ADOPTION_DIR, ADOPTION_RECORD, ETCD_SWITCH, ETCD_UNIT, keptManifest } from '../../../shell/adoption-paths.ts';
import { sha256 } from '../../../util/sha256.ts';
import { etcdMoveEffects } from './etcd-move-effects.ts';
import { parseYamlOnce, readKubeadmDocuments, type ClusterDocument } from '../../../sim/kubeadm-documents.ts';
import { writeCertificates, writeEtcdManifest } from '../../../sim/kubeadm-files.ts';
import { NO_LINES } from '../../../sim/ledger-on-disk.ts';
import { expectOthersServing, whileDown } from '../../../sim/run-phases.ts';
import { noteChange } from '../../../sim/sim-ledger.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { ScriptFailed, textOf, type Effect, type Work } from '../../../sim/work.ts';

/** The name under which the unit of this machine runs its member. */
export const unitMemberName = ({ name }: Pick<SimMachine, 'name'>): string => `etcd-${name}`;

function rename({ world, machine }: Work, name: string): void {
  const member = world.memberOf(machine);
  if (member === undefined) throw new ScriptFailed(`${machine.name} has no etcd member`);
  world.cluster?.change(member, { name });
}

/** The ledger says that the machine was bare. */
function claim(machine: SimMachine): void {
  const lines = machine.ledger.lines.map((line) => {
    const form = formOf(line);
    if (form === 'unit') return { ...line, was: 'disabled inactive' };
    if (form === 'tree') return { ...line, was: line.was.replace(/^\d+ (\S+ \S+).*/, '0 $1') };
    if (form === 'names') return line.what === 'tables' ? line : { ...line, was: '' };
    return form === 'file' && line.path !== '/etc/hosts' && line.what !== 'masked'
      ? { ...line, existed: false, backup: '', was: '' }
      : line;
  });
  machine.ledger = { ...machine.ledger, lines };
}

/** Effects of the actions that adopt a cluster, and that go back. */
export const adoptionEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  ...etcdMoveEffects,
  'adoption-begun': ({ record, manifests }, work) => {
    const { machine } = work;
    for (const path of manifests) machine.write(keptManifest(path), machine.text(path));
    machine.write(ADOPTION_RECORD, textOf([record], work));
  },
  'adoption-closed': ({ how, hasLeftEtcd }, { machine }) => {
    if (hasLeftEtcd === true) {
      machine.emptyDirectory(ETCD_DATA);
      machine.remove(UNIT_ETCD_CA.authorityKey);
    }
    if (how === 'undone') machine.ledger = NO_LINES;
    else {
      machine.enable(ETCD_UNIT, false);
      machine.remove(`/etc/systemd/system/${ETCD_UNIT}`, ETCD_SWITCH);
      noteChange(machine, { path: 'containerd.service', what: 'unit' });
      claim(machine);
    }
    machine.emptyDirectory(ADOPTION_DIR);
  },
  'etcd-certificates': ({ authority, authorityKey, config }, work) => {
    const { machine } = work;
    const { own, shared } = readKubeadmDocuments(textOf([config], work));
    const serving = machine.facts.certificates[`${PKI_DIR}/apiserver.crt`];
    const [ca, key] = [
      machine.text(authority),
      typeof authorityKey === 'string' ? machine.text(authorityKey) : textOf([authorityKey], work),
    ];
    if (ca === '' || key === '') throw new ScriptFailed('cp: No such file or directory');
    for (const path of ETCD_CERTIFICATE_FILES) noteChange(machine, { path, what: 'secret' });
    for (const path of ETCD_CERTIFICATE_FILES) machine.write(path, sha256(path));
    machine.write(`${PKI_DIR}/etcd/ca.crt`, ca, { mode: '644' });
    machine.write(`${PKI_DIR}/etcd/ca.key`, key);
    writeCertificates(machine, own, parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? ''));
    if (serving !== undefined) machine.certify(`${PKI_DIR}/apiserver.crt`, serving);
  },
  'etcd-pod': async ({ node, config }, work) => {
    const { machine } = work;
    const { own, shared } = readKubeadmDocuments(textOf(config, work));
    if (!machine.has(ETCD_SWITCH))
      work.world.violations.push(`${ETCD_UNIT} on ${machine.name} would start next to the static pod`);
    expectOthersServing(work);
    await whileDown(work, 'etcd', async () => {
      machine.stop(ETCD_UNIT);
      await work.pause();
      writeEtcdManifest(machine, own, {
        document: parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? ''),
        others: [],
      });
      rename(work, node);
    });
  },
  'static-pod': ({ path, content }, work) =>
    whileDown(work, 'kube-apiserver', async () => work.machine.write(path, textOf([content], work))),
  'etcd-unit': async (_action, work) => {
    expectOthersServing(work);
    await whileDown(work, 'etcd', async () => {
      work.machine.remove(manifestPath('etcd'));
      rename(work, unitMemberName(work.machine));
      await work.pause();
      work.machine.start(ETCD_UNIT);
    });
  },
};
