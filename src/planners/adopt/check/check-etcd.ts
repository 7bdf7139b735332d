import { ETCD_CERTIFICATE_FILES } from '../../../actions/kinds/etcd-certificates.ts';
import type { Release } from '../../../catalogue/release.ts';
import { PKI_DIR, SHARED_PKI_FILES } from '../../../facts/kubernetes-paths.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { peerURLOf } from '../../deploy/planning.ts';
import { canKeepEtcd, etcdImageFor } from '../etcd-image.ts';
import { UNIT_ETCD_CA, controlPlanesOf, hasEtcdUnit, runningFlag } from '../found-cluster.ts';
import type { FoundCluster, FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';

const ELSEWHERE = 'add a member on each control plane, then remove the others. With Kubespray, change the group etcd as its page "Adding/replacing a node" says';

/** Checks that each control plane has one healthy member, and that there are no others. */
export function checkMembers(found: FoundCluster, notes: Notes): void {
  const { etcdMembers } = found.facts;
  const controlPlanes = controlPlanesOf(found);
  const without = controlPlanes.filter(({ survey }) => survey.processes.every(({ name }) => name !== 'etcd'));
  for (const { name } of without) notes.reject('adopt-etcd', 'no member of etcd runs on this control plane', { node: name, fix: ELSEWHERE });
  if (etcdMembers.state !== 'known') return without.length > 0 ? undefined : notes.reject('adopt-health', `etcd does not answer: ${etcdMembers.why}`);
  for (const { name, peerURLs, isHealthy, isLearner, alarms = [] } of etcdMembers.value) {
    const isOwn = controlPlanes.some(({ address }) => peerURLs.join(',') === peerURLOf(address));
    if (!isOwn) notes.reject('adopt-etcd', `the member ${name} has the peer URL ${peerURLs.join(', ')}, which is not that of a control plane`, { fix: ELSEWHERE });
    else if (!isHealthy || isLearner || alarms.length > 0) notes.reject('adopt-health', `the etcd member ${name} is not a healthy voter without alarms`);
  }
}

/** Checks how the members run, and that all control planes have the same keys. */
export function checkEtcd(found: FoundCluster, release: Release | undefined, notes: Notes): void {
  const controlPlanes = controlPlanesOf(found);
  const units = controlPlanes.filter((node) => hasEtcdUnit(node) && node.survey.processes.some(({ name }) => name === 'etcd'));
  const versions = [...new Set(controlPlanes[0]?.survey.etcdVersions)];
  if (units.length > 0 && units.length < controlPlanes.length) notes.reject('adopt-etcd', `only ${units.map(({ name }) => name).join(', ')} run etcd outside a static pod`);
  for (const node of units) checkUnit(node, notes);
  const image = release && etcdImageFor(versions, release);
  if (release !== undefined && versions.length > 0) {
    const fits = units.length > 0 ? image !== undefined : canKeepEtcd(versions, release);
    const fix = `run etcd ${release.versions.etcd} or ${release.versions['etcd-bridge']}, or upgrade Kubernetes with the tool that made the cluster. A newer kubewright may know a newer etcd`;
    if (!fits) notes.reject('adopt-version', `etcd has the version ${versions.join(', ')}`, { fix });
    else if (units.length > 0 && image !== undefined)
      notes.converts(
        `etcd ${versions.join(', ')} moves from ${ETCD_UNIT} into static pods with ${release.versions[image]}. Members keep their data and IDs, and get the names of their nodes`,
      );
  }
  const shared = SHARED_PKI_FILES.filter((name) => !name.startsWith('etcd/') || !controlPlanes.some(hasEtcdUnit)).map((name) => `${PKI_DIR}/${name}`);
  for (const path of [...shared, ...(units.length > 0 ? Object.values(UNIT_ETCD_CA) : [])]) checkShared(controlPlanes, path, notes);
}

function checkUnit(node: FoundNode, notes: Notes): void {
  const { name, survey, host } = node;
  const reject = (seen: string): void => notes.reject('adopt-etcd', seen, { node: name });
  const processes = survey.processes.filter((process) => process.name === 'etcd');
  const taken = ETCD_CERTIFICATE_FILES.find((path) => host.files[path]?.type !== 'absent');
  if (processes.length > 1) reject('two processes of etcd run here, such as a second cluster for events');
  else if (processes[0]?.unit !== ETCD_UNIT) reject(`etcd runs neither as ${ETCD_UNIT} nor as a static pod`);
  else if (['trusted-ca-file', 'peer-trusted-ca-file'].some((flag) => runningFlag(node, 'etcd', flag) !== UNIT_ETCD_CA.authority))
    reject(`${ETCD_UNIT} does not use Kubespray's CA, ${UNIT_ETCD_CA.authority}`);
  else if (taken !== undefined) notes.reject('adopt-etcd', `${taken} exists, but etcd does not use it`, { node: name, fix: 'move the file away' });
  notes.keeps("/etc/ssl/etcd with Kubespray's certificates, which are valid for 100 years. kubewright certs rotate-ca makes them worthless");
}

function checkShared(controlPlanes: readonly FoundNode[], path: string, notes: Notes): void {
  const digests = controlPlanes.map(({ name, host }) => {
    const file = host.files[path];
    if (file?.type !== 'file') notes.reject('adopt-keys', `${path} is missing`, { node: name });
    return file?.type === 'file' ? [file.sha256] : [];
  });
  if (new Set(digests.flat()).size > 1) notes.reject('adopt-keys', `${path} differs between control planes`);
}
