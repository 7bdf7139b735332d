import { ETCD_CERTIFICATE_FILES } from '../../facts/etcd-certificate-files.ts';
import type { Release } from '../../../catalogue/release.ts';
import { PKI_DIR, SHARED_PKI_FILES, ETCD_DATA } from '../../../facts/kubernetes-paths.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { peerURLOf } from '../../../planners/planning/planning.ts';
import { canKeepEtcd, etcdImageFor } from '../etcd-image.ts';
import { etcdAuthorityOf, membersOf } from '../etcd-move.ts';
import {
  UNIT_ETCD_CA,
  controlPlanesOf,
  etcdProcessesOf,
  etcdVersionsOf,
  getsEtcdPod,
  hasEtcdUnit,
  runningFlag,
  type FoundCluster,
  type FoundNode,
  etcdFolderOf,
} from '../found-cluster.ts';
import type { Notes } from './notes.ts';

/** Checks that all members are healthy voters, and that those on control planes have the addresses of their nodes. */
export function checkMembers(found: FoundCluster, notes: Notes): void {
  if (found.facts.etcdMembers.state !== 'known') return;
  const members = membersOf(found);
  for (const { name, isHealthy, isLearner, alarms = [] } of members)
    if (!isHealthy || isLearner || alarms.length > 0)
      notes.reject('adopt-health', `the etcd member ${name} is not a healthy voter without alarms`);
  for (const node of controlPlanesOf(found).filter(({ etcd }) => etcd !== 'joins')) {
    const url = peerURLOf(node.address);
    if (members.every(({ peerURLs }) => peerURLs.join(',') !== url))
      notes.reject('adopt-etcd', `etcd runs here, but no member has ${url} as its only peer URL`, {
        node: node.name,
        fix: 'let its member use the address of the node',
      });
  }
}

/** Checks how the members run, and that all control planes have the same keys. */
export function checkEtcd(found: FoundCluster, release: Release | undefined, notes: Notes): void {
  const controlPlanes = controlPlanesOf(found);
  const [units, withoutPod] = [controlPlanes.filter(hasEtcdUnit), controlPlanes.filter(getsEtcdPod)];
  const versions = [...new Set(etcdVersionsOf(found))];
  if (withoutPod.length > 0 && withoutPod.length < controlPlanes.length)
    notes.reject('adopt-etcd', `only ${withoutPod.map(({ name }) => name).join(', ')} have no static pod of etcd`);
  for (const node of units) checkUnit(node, notes);
  const image = release && etcdImageFor(versions, release);
  if (release !== undefined && versions.length > 0) {
    const fits = withoutPod.length > 0 ? image !== undefined : canKeepEtcd(versions, release);
    const fix = `run etcd ${release.versions.etcd} or ${release.versions['etcd-bridge']}, or upgrade Kubernetes with the tool that made the cluster. A newer kubewright may know a newer etcd`;
    if (!fits) notes.reject('adopt-version', `etcd has the version ${versions.join(', ')}`, { fix });
    else if (units.length > 0 && image !== undefined)
      notes.converts(
        `etcd ${versions.join(', ')} moves from ${ETCD_UNIT} into static pods with ${release.versions[image]}. Members keep their data and IDs, and get the names of their nodes`,
      );
  }
  const shared = SHARED_PKI_FILES.filter((name) => !name.startsWith('etcd/') || withoutPod.length === 0).map(
    (name) => `${PKI_DIR}/${name}`,
  );
  for (const path of shared) checkShared(controlPlanes, path, notes);
  checkShared(withoutPod, etcdAuthorityOf(found).authority, notes);
  checkShared(units, UNIT_ETCD_CA.authorityKey, notes);
}

/** The data stays where it is. Control planes that join get the folder of the others, if those have the same. */
export function readEtcdFolders(found: FoundCluster, notes: Notes): void {
  for (const node of found.nodes) {
    const [folder, usual] = [etcdFolderOf(node), node.host.files[ETCD_DATA]];
    if (folder === undefined || (usual?.type === 'link' && usual.target === folder)) continue;
    if (node.host.hasEtcdData)
      notes.reject('adopt-etcd', `etcd uses ${folder}, but ${ETCD_DATA} has data too`, {
        node: node.name,
        fix: `move ${ETCD_DATA} away`,
      });
    else notes.converts(`${ETCD_DATA} becomes a link to ${folder}. --undo leaves it`, node.name);
  }
  const folders = [
    ...new Set(
      controlPlanesOf(found)
        .filter(({ etcd }) => etcd !== 'joins')
        .map(etcdFolderOf),
    ),
  ];
  if (folders.length === 1) notes.set(['spec', 'controlPlane', 'etcd', 'dataDir'], folders[0]);
}

function checkUnit(node: FoundNode, notes: Notes): void {
  const { name, host } = node;
  const reject = (seen: string): void => notes.reject('adopt-etcd', seen, { node: name });
  const processes = etcdProcessesOf(node);
  const taken = ETCD_CERTIFICATE_FILES.find((path) => host.files[path]?.type !== 'absent');
  if (processes.length > 1) reject('two processes of etcd run here, such as a second cluster for events');
  else if (processes[0]?.unit !== ETCD_UNIT) reject(`etcd runs neither as ${ETCD_UNIT} nor as a static pod`);
  else if (
    ['trusted-ca-file', 'peer-trusted-ca-file'].some(
      (flag) => runningFlag(node, 'etcd', flag) !== UNIT_ETCD_CA.authority,
    )
  )
    reject(`${ETCD_UNIT} does not use Kubespray's CA, ${UNIT_ETCD_CA.authority}`);
  else if (taken !== undefined)
    notes.reject('adopt-etcd', `${taken} exists, but etcd does not use it`, { node: name, fix: 'move the file away' });
  notes.keeps(
    "/etc/ssl/etcd with Kubespray's certificates, which are valid for 100 years. kubewright rotate ca makes them worthless",
  );
}

function checkShared(controlPlanes: readonly FoundNode[], path: string, notes: Notes): void {
  const digests = controlPlanes.map(({ name, host }) => {
    const file = host.files[path];
    if (file?.type !== 'file') notes.reject('adopt-keys', `${path} is missing`, { node: name });
    return file?.type === 'file' ? [file.sha256] : [];
  });
  if (new Set(digests.flat()).size > 1) notes.reject('adopt-keys', `${path} differs between control planes`);
}
