import { EXISTING_CLUSTER } from '../../model/etcd.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';
import { quote } from '../../shell/quote.ts';

/** The patches with which kubeadm creates, joins or upgrades a control plane. Reviewed plans have this path. */
export const MEMBER_PATCHES = '/run/kubewright/upgrade-patches';

const COPY = [`rm -rf ${MEMBER_PATCHES}; mkdir -p ${MEMBER_PATCHES}`, `cp ${CONFIG_DIR}/patches/* ${MEMBER_PATCHES}/`];

const patchShell = (number: number, op: string, field: string, value: string): string =>
  `printf '%s\\n' ${quote(JSON.stringify([{ op, path: `/spec/containers/0/${field}`, value }]))} ` +
  `> ${MEMBER_PATCHES}/etcd${number}+json.yaml`;

/** As a patch, the image does not enter kubeadm's ConfigMap, where it would outlast upgrades. */
const imagePatches = (image?: string): readonly string[] =>
  image === undefined ? [] : [patchShell(8, 'replace', 'image', image)];

/**
 * The node's own patches and one more. kubeadm writes the manifest of etcd for a member that starts a cluster.
 * If the disk was emptied later, it would do that, and the proxies would lead clients to it.
 */
export const memberPatchesShell = (etcdImage?: string): string =>
  [...COPY, patchShell(9, 'add', 'command/-', EXISTING_CLUSTER), ...imagePatches(etcdImage)].join('\n');

/** The node's own patches, and the image for a member that joins. */
export const joinPatchesShell = (etcdImage: string): string => [...COPY, ...imagePatches(etcdImage)].join('\n');
