import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';

/** A member with which an etcd cluster begins. Its data is made before kubeadm writes its manifest. */
export interface FirstMember {
  readonly node: string;
  readonly peerURL: string;
  /** Image with the programs of etcd. The node has it. */
  readonly image: string;
}

export const WORK_DIR = `${ETCD_DATA}/restore`;
/** The files of the image. Programs may not run from `/run` itself, but from what is mounted there. */
const IMAGE_DIR = '/run/kubewright/etcd-image';
const CTR = ['ctr', '-n', 'k8s.io', 'images'];
const UNMOUNT = `${command(...CTR, 'unmount', '--rm', IMAGE_DIR)} > /dev/null 2>&1 || :`;
const CLIENT = 'unix://client:1';
const ANSWER_SECONDS = 120;

/** ctr uses overlayfs, whatever containerd uses for pods. Some file systems do not support that. */
const POD_SNAPSHOTTER = String.raw`crictl imagefsinfo | sed -n 's/.*snapshotter\.v1\.\([a-z-]*\).*/\1/p' | head -n 1`;

/** `imageAndFolder` are two words of shell. */
export function mountImageShell(imageAndFolder: string): string {
  const mount = `${command(...CTR, 'mount')} ${imageAndFolder} > /dev/null`;
  return `${mount} || { CONTAINERD_SNAPSHOTTER=$(${POD_SNAPSHOTTER}); export CONTAINERD_SNAPSHOTTER; ${mount}; }`;
}

/** Enters an empty working directory, and mounts the image until the action ends. */
export function openWorkShell({ image }: FirstMember): string {
  return [
    'umask 077',
    // A run that died may have left these.
    `${UNMOUNT}; rm -rf ${WORK_DIR}`,
    `mkdir -p ${WORK_DIR} ${IMAGE_DIR}; cd ${WORK_DIR}`,
    `etcd=; trap '[ -z "$etcd" ] || kill -9 "$etcd" 2> /dev/null || :; cd /; ${UNMOUNT}; rm -rf ${WORK_DIR}' EXIT`,
    mountImageShell(command(image, IMAGE_DIR)),
  ].join('\n');
}

const imageProgram = (name: string, ...words: readonly string[]): string =>
  command(`${IMAGE_DIR}/usr/local/bin/${name}`, ...words);

/** `members`: as `NAME=PEER_URL`. Default: only this one. */
export function memberFlags(
  { node, peerURL }: FirstMember,
  members: readonly string[] = [`${node}=${peerURL}`],
): readonly string[] {
  const cluster = ['--initial-cluster', members.join(','), '--initial-advertise-peer-urls', peerURL];
  return ['--data-dir', 'data', '--name', node, ...cluster];
}

/** Starts etcd, and waits for it. It listens only on sockets in the working directory. */
export function startEtcdShell(flags: readonly string[]): string {
  const clients = ['--listen-client-urls', CLIENT, '--advertise-client-urls', CLIENT];
  const all = [...flags, ...clients, '--listen-peer-urls', 'unix://peer:1', '--log-level', 'error'];
  return [
    `${imageProgram('etcd', ...all)} > etcd.log 2>&1 &`,
    'etcd=$!',
    'answers() { kill -0 "$etcd" 2> /dev/null || { tail -n 3 etcd.log; exit 1; }; ' +
      `${command('etcdctl', `--endpoints=${CLIENT}`, 'endpoint', 'health')} > /dev/null 2>&1; }`,
    `kw_pause=0.1 kw_until ${ANSWER_SECONDS} 'etcd answers' answers`,
  ].join('\n');
}

export const askEtcd = (...words: readonly string[]): string =>
  command('etcdctl', `--endpoints=${CLIENT}`, timeFlag('--command-timeout', 600), ...words);

/** Makes the data of a member from `snapshot.db` in the working directory. */
export const restoreSnapshotShell = (flags: readonly string[]): string =>
  `${imageProgram('etcdutl', 'snapshot', 'restore', 'snapshot.db', ...flags)} ` +
  '> restore.log 2>&1 || { tail -n 3 restore.log; exit 1; }';

export const STOP_ETCD_SHELL = 'kill "$etcd"; wait "$etcd" 2> /dev/null || :; etcd=';

/** Moves the data to where the static pod finds it. */
export const MOVE_DATA_SHELL = `mv data/member ${ETCD_DATA}/member; sync ${ETCD_DATA}`;

export const PLACE_DATA_SHELL = `${STOP_ETCD_SHELL}\n${MOVE_DATA_SHELL}`;

/**
 * `kw_keep_member FOLDER`: copies the data of the stopped member there, next to the copy of an earlier recovery.
 * On the same disk it links the files, so the caller must then remove the original.
 */
export const KEEP_MEMBER_SHELL = `kw_keep_member() {
  (umask 077; mkdir -p "$1"); part=$1/member.part; rm -rf "$part"
  cp -al ${ETCD_DATA}/member "$part" 2> /dev/null ||
    { rm -rf "$part"; cp -a ${ETCD_DATA}/member "$part"; } || { rm -rf "$part"; exit 1; }
  whole=$1/member; [ ! -e "$whole" ] || whole=$whole-$(date -u +%Y-%m-%dT%H%M%SZ)
  sync; mv -T "$part" "$whole"; sync "$1"
}`;
