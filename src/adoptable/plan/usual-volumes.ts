import type { HostFacts } from '../../facts/host-facts.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { EXTRA_VOLUMES } from '../../planners/documents/default-flags.ts';
import { withValue } from '../../planners/documents/yaml-edit.ts';
import { withUsualPki } from './found-cluster.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';

/** Volumes that kubeadm gives static pods by itself (kubeadm phases/controlplane/volumes.go, phases/etcd/local.go). */
const OF_KUBEADM = ['k8s-certs', 'kubeconfig', 'flexvolume-dir', 'etcd-certs', 'etcd-data'];
/** The CAs of the system. kubeadm mounts those folders that exist. */
const SYSTEM_CAS =
  /^\/(etc\/(ssl(\/certs)?|pki(\/(tls(\/certs)?|ca-trust))?|ca-certificates)|usr\/(local\/)?share\/ca-certificates)$/;

/** Whether a static pod has this volume also after kubeadm has written it again. */
export const isUsualVolume = (name: string, hostPath = ''): boolean =>
  OF_KUBEADM.includes(name) || SYSTEM_CAS.test(hostPath);

const listOf = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.filter(isFields) : []);
const pathOf = ({ hostPath }: Fields): string => (isFields(hostPath) ? String(hostPath['path']) : '');

/**
 * The manifest with only kubeadm's and kubewright's volumes, and with the certificates at kubeadm's path.
 * The check has found a place for the files of the others.
 */
export function withUsualVolumes(text: string, host: Pick<HostFacts, 'files'>): string {
  const pod = readYaml(text);
  const spec = isFields(pod) && isFields(pod['spec']) ? pod['spec'] : {};
  const [found, foundMounts] = [listOf(spec['volumes']), listOf(listOf(spec['containers'])[0]?.['volumeMounts'])];
  const usualPath = ({ name }: Fields, path: string): string =>
    name === 'etcd-data' ? ETCD_DATA : withUsualPki(path, host);
  const volumes = found
    .filter(
      (volume) =>
        isUsualVolume(String(volume['name']), pathOf(volume)) || EXTRA_VOLUMES.includes(String(volume['name'])),
    )
    .map((volume) =>
      isFields(volume['hostPath'])
        ? { ...volume, hostPath: { ...volume['hostPath'], path: usualPath(volume, pathOf(volume)) } }
        : volume,
    );
  const mounts = foundMounts
    .filter((mount) => volumes.some((volume: Fields) => volume['name'] === mount['name']))
    .map((mount) => ({ ...mount, mountPath: usualPath(mount, String(mount['mountPath'])) }));
  if (JSON.stringify([volumes, mounts]) === JSON.stringify([found, foundMounts])) return text;
  return withValue(withValue(text, 'spec.volumes', volumes) ?? text, 'spec.containers.0.volumeMounts', mounts) ?? text;
}
