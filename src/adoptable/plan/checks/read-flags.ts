import { onNode } from '../../facts/found-pod.ts';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../../model/control-plane-components.ts';
import { FILE_FLAGS, controlPlaneFileKeys, keyOfFlag } from '../../../model/control-plane-files.ts';
import { ENCRYPTION_FLAG } from '../../../model/encryption-config.ts';
import { classifyFlag } from '../../../model/flag-table.ts';
import type { Fields } from '../../../util/fields.ts';
import { kubeadmFlags } from '../../../planners/settings/kubeadm-flags.ts';
import {
  controlPlanesOf,
  etcdVersionsOf,
  getsEtcdPod,
  podOf,
  runningFlags,
  withUsualPki,
  type Flag,
  type FoundCluster,
  type FoundNode,
} from '../found-cluster.ts';
import { fileOfFlag, keyOf, encryptsSecrets } from '../found-keys.ts';
import { isUsualVolume } from '../usual-volumes.ts';
import { readUnseenMembers } from './check-etcd-move.ts';
import { convertedFlag } from './converted-flags.ts';
import type { Notes } from './notes.ts';
import type { FoundConfiguration } from './read-cluster-settings.ts';
import { readPodSettings } from './read-pod-settings.ts';
import { spread } from './spread.ts';
import { wholeAdmission } from '../admission-files.ts';
import { LISTEN_SETTINGS } from '../../../model/listen-on.ts';

/** The fields that kubeadm writes (kubeadm util/staticpod), and those that have a check of their own. */
const OF_POD = /^(containers|initContainers|hostNetwork|priority|priorityClassName|securityContext|volumes)$/;
const OF_CONTAINER =
  /^(name|image|imagePullPolicy|command|env|ports|resources|volumeMounts|(liveness|readiness|startup)Probe)$/;

interface Source {
  readonly found: FoundCluster;
  readonly held: FoundConfiguration;
  readonly notes: Notes;
}

/**
 * Reads the flags, files, resources and variables of the control planes into the cluster file.
 * Rejects those that have no place there.
 */
export function readFlags(source: Source): void {
  const { found, notes } = source;
  const controlPlanes = controlPlanesOf(found);
  for (const component of controlPlaneComponents) {
    const byNode = new Map(controlPlanes.map((node) => [node.name, ownFlags(source, node, component)]));
    const mayShare = (name: string, value: unknown): boolean => {
      const { scope, fitsAll } = classifyFlag(CONTROL_PLANE_PROGRAMS[component], name);
      return scope !== 'node' || fitsAll?.(value) === true;
    };
    if (
      component === 'etcd' &&
      controlPlanes.every(({ etcd, etcdFlags }) => etcd === 'joins' && etcdFlags === undefined)
    )
      readUnseenMembers(found, notes);
    else
      spread(notes, byNode, {
        shared: ['spec', 'controlPlane', component, 'extraArgs'],
        own: [component, 'extraArgs'],
        mayShare,
        ...(component !== 'etcd' && { listener: { setting: LISTEN_SETTINGS[component], nodes: controlPlanes } }),
      });
    for (const node of controlPlanes) checkPod(node, component, notes);
    readPodSettings(found, component, notes);
  }
  readFiles(controlPlanes, notes);
  if (encryptsSecrets(found)) checkKey(controlPlanes, notes);
}

/** The flags of a node that must be in `extraArgs`, each as the file would have it. */
export function keptFlags(
  { found, held, notes }: Source,
  node: FoundNode,
  component: ControlPlaneComponent,
): readonly Flag[] {
  const program = CONTROL_PLANE_PROGRAMS[component];
  const running = runningFlags(node, program);
  return running.flatMap(([name, written], index): readonly Flag[] => {
    // A patch adds the value of a node after kubeadm's own or the shared one, and only the last counts.
    const isOverridden = running.findLastIndex(([other]) => other === name) > index;
    if (isOverridden && classifyFlag(program, name).scope === 'node') return [];
    const value = /^(true|false)$/i.test(written) ? written.toLowerCase() : withUsualPki(written, node.host);
    if (keyOfFlag(component, name) !== undefined || name.startsWith(ENCRYPTION_FLAG)) return [];
    if (name === 'audit-log-path' && value !== '-') return [[name, auditLogPath(node, value)]];
    const converted = convertedFlag([name, value], { component, node, found, held });
    if (converted.note !== undefined) notes.converts(`${program}: ${converted.note}`, node.name);
    return converted.flag === undefined ? [] : [converted.flag];
  });
}

/** kubewright mounts the folder of the log at its own path. */
function auditLogPath(node: FoundNode, path: string): string {
  const pod = podOf(node, 'apiServer');
  return (pod && onNode(pod, path)?.path) ?? path;
}

function ownFlags(source: Source, node: FoundNode, component: ControlPlaneComponent): Fields {
  const { networking, clusterName } = source.held;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const { name: nodeName, address } = node;
  const ofKubeadm = kubeadmFlags(component, {
    node: nodeName,
    address,
    clusterName,
    podCIDR: networking.podSubnet,
    serviceCIDR: networking.serviceSubnet,
    dnsDomain: networking.dnsDomain,
    etcdVersion: etcdVersionsOf(source.found)[0],
  });
  const values = new Map<string, readonly string[]>();
  for (const [name, value] of keptFlags(source, node, component))
    values.set(name, [...(values.get(name) ?? []), value]);
  // The default signed-kubelet-certificates brings it. `compareSettings` rejects the flag without that default.
  values.delete('kubelet-certificate-authority');
  const own = [...values].filter(
    ([name, all]) => !all.every((value) => ofKubeadm.some((flag) => flag.name === name && flag.value === value)),
  );
  const placed = own.filter(([name, all]) => {
    const { scope, reason, isFixed, setFrom, names } = classifyFlag(program, name);
    const isSecret = holdsCredential(all.map((value) => `--${name}=${value}`).join('\n'));
    const isOwnFile =
      names === 'file' && name !== 'audit-log-path' && !all.every((value) => value === '/etc/kubernetes/pki/ca.crt');
    const why = isSecret
      ? 'a cluster file must not contain secrets'
      : isOwnFile
        ? 'control planes that join would not get this file'
        : reason;
    const isRejected =
      scope === 'managed' ||
      isFixed === true ||
      setFrom !== undefined ||
      isSecret ||
      isOwnFile ||
      (name === 'cloud-provider' && all.at(-1) !== 'external');
    if (isRejected)
      source.notes.reject('adopt-setting', `${program} runs with --${name}${isSecret ? '' : `=${all.join(' ')}`}`, {
        node: nodeName,
        ...(name !== 'cloud-provider' && { why }),
      });
    return !isRejected;
  });
  return Object.fromEntries(placed.map(([name, all]) => [name, all.length === 1 ? all[0] : all]));
}

/**
 * Each upgrade replaces the manifests. Only flags, their volumes, resources and variables survive that,
 * so a manifest must have no other changes.
 */
function checkPod(node: FoundNode, component: ControlPlaneComponent, notes: Notes): void {
  if (component === 'etcd' && getsEtcdPod(node)) return;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const path = manifestPath(program);
  const reject = (words: string): void => notes.reject('adopt-setting', `${path} ${words}`, { node: node.name });
  const pod = podOf(node, component);
  const [container] = pod?.containers ?? [];
  if (pod === undefined || container?.command[0] !== program) return reject(`is not kubeadm's manifest of ${program}`);
  const running = runningFlags(node, program);
  if (JSON.stringify(flagPairs(container.command)) !== JSON.stringify(running))
    notes.reject('adopt-health', `${program} does not run with the flags in ${path}`, { node: node.name });
  if (holdsCredential(node.survey.texts.get(path) ?? '')) reject('contains a password, a token or a key');
  if (pod.containers.length > 1 || pod.initContainers !== undefined) reject('has further containers');
  const others = [
    ...Object.keys(pod).filter((key) => !OF_POD.test(key)),
    ...Object.keys(container).filter((key) => !OF_CONTAINER.test(key)),
  ];
  if (others.length > 0) reject(`has ${others.join(', ')}`);
  checkVolumes(pod, running, reject);
}

/** The files that flags name become texts in the cluster file. */
function readFiles(controlPlanes: readonly FoundNode[], notes: Notes): void {
  const files = new Map<string, { readonly content: string }>();
  for (const key of controlPlaneFileKeys) {
    const { component, flag } = FILE_FLAGS[key];
    const program = CONTROL_PLANE_PROGRAMS[component];
    if (controlPlanes.every((node) => runningFlags(node, program).every(([name]) => name !== flag))) continue;
    const [text, ...others] = new Set(
      controlPlanes.map((node) => (key === 'admission' ? wholeAdmission(node) : fileOfFlag(node, component, flag))),
    );
    if (text === undefined || others.length > 0)
      notes.reject(
        'adopt-setting',
        `the file of --${flag} of ${program} is missing, larger than 64 KiB, or differs between control planes`,
      );
    else if (holdsCredential(text) || key.endsWith('Webhook'))
      notes.reject('adopt-setting', `the file of --${flag} of ${program} may contain a secret`, {
        fix: `remove the flag for now. After adopt --finish, name the file as spec.controlPlane.files.${key}`,
      });
    else files.set(key, { content: text });
  }
  notes.set(['spec', 'controlPlane', 'files'], Object.fromEntries(files));
  // The file of the cluster decides about Pod Security, and a cluster file cannot have both.
  if (files.has('admission')) notes.set(['spec', 'podSecurity'], undefined);
}

function checkKey(controlPlanes: readonly FoundNode[], notes: Notes): void {
  const keys = controlPlanes.map(keyOf);
  for (const [index, { name }] of controlPlanes.entries())
    if (keys[index] === undefined)
      notes.reject('adopt-encryption', `the file of --${ENCRYPTION_FLAG} has another form`, { node: name });
  if (keys.includes(undefined)) return;
  if (new Set(keys.map((key) => JSON.stringify(key))).size > 1)
    notes.reject('adopt-encryption', 'the control planes have different keys', { fix: 'finish the change of the key' });
  else
    notes.converts(
      'the key for Secrets stays the same, in a file of kubewright. ' +
        (keys[0]?.readsPlainText === true
          ? 'With Kubernetes 1.34 or newer, all Secrets are written again with it'
          : 'Backups contain it'),
    );
}

/** Kubespray's `kube_token_auth` mounts it. Newer releases have no flag that reads it, so it can go. */
const TOKEN_VOLUME = 'token-auth-config';

function checkVolumes(
  pod: NonNullable<ReturnType<typeof podOf>>,
  running: ReturnType<typeof runningFlags>,
  reject: (words: string) => void,
): void {
  const used = running.flatMap(([, value]) => (value.startsWith('/') ? (onNode(pod, value)?.volume ?? []) : []));
  for (const { name, hostPath } of pod.volumes)
    if (!isUsualVolume(name, hostPath?.path) && !used.includes(name) && name !== TOKEN_VOLUME)
      reject(`has the volume ${name}, which no flag needs`);
}
