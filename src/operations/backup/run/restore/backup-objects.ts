import { open } from 'node:fs/promises';
import { addonRecordName, addonRecordsIn, type AddonRecords } from '../../../../addons/facts/addon-records.ts';
import { tunnelsOf } from '../../../../facts/found-network.ts';
import { keptOf, type KeptSettings } from '../../../../facts/kept-settings.ts';
import { NODE_LIST } from '../../../../facts/kubelet-addresses.ts';
import { RECORD_NAMESPACE, recordName, recordOf } from '../../../../facts/node-record.ts';
import { agentOf } from '../../../../facts/probes/agent-of.ts';
import { ciliumTunnelsOf } from '../../../../facts/probes/plugin-state.ts';
import type { ContainerJson } from '../../../../facts/probes/workload-json.ts';
import type { Volume } from '../../../../facts/workloads/workload-facts.ts';
import { foreignObjects, type ForeignObjects } from '../../../../model/foreign.ts';
import type { FoundAgent, FoundNetwork } from '../../../../model/network-agent.ts';
import { isConfigurationKind, requirementIn, type BackupConfiguration } from './backup-webhooks.ts';
import { mapIn, messageIn, messagesAt, textAt, type Message } from './protobuf.ts';
import { readBucket } from './read-bolt.ts';

const ROOT = '/registry/';
/** Bytes of a key in etcd's database: a revision. A deletion has one byte more. */
const REVISION_BYTES = 17;
/** The API server writes it in front of objects (apimachinery, runtime/serializer/protobuf). */
export const OBJECT_MARK = Buffer.from('k8s\0');
const ABORT_EVERY = 4096;

/** Numbers of fields (generated.proto of each API group). */
const KEY_VALUE = { key: 1, value: 5 } as const;
const ENVELOPE = { raw: 2 } as const;
const OBJECT = { metadata: 1, spec: 2, status: 3 } as const;
const METADATA = { uid: 5, labels: 11, annotations: 12, ownerReferences: 13 } as const;
const OWNER = { controller: 6 } as const;
const POD_SPEC = { nodeName: 10 } as const;
const SERVICE_SPEC = { selector: 2 } as const;
const NODE_SPEC = { taints: 5 } as const;
const TAINT = { key: 1, value: 2, effect: 3 } as const;
const NODE_STATUS = { addresses: 5 } as const;
const NODE_ADDRESS = { type: 1, address: 2 } as const;
const CONFIG_MAP = { data: 2, binaryData: 3 } as const;
const ENTRY = { key: 1, value: 2 } as const;

/** Kinds that start pods besides DaemonSets, by their names in etcd. */
const WORKLOADS: ReadonlySet<string> = new Set([
  'controllers',
  'cronjobs',
  'deployments',
  'jobs',
  'replicasets',
  'statefulsets',
]);
/** The only ConfigMaps that are read, besides the records of nodes. */
const CONFIG_MAPS: ReadonlySet<string> = new Set(['kube-system/kubeadm-config', 'kube-system/kubewright', NODE_LIST]);
const SERVICES = 'services/specs/';
const CILIUM_CONFIG = 'kube-system/cilium-config';

export interface BackupPod {
  /** `namespace/name`. */
  readonly name: string;
  /** Empty if no node was chosen yet. */
  readonly node: string;
  /** A controller would create it again, for example a ReplicaSet. */
  readonly hasOwner: boolean;
}

/** What a restore needs to know about the objects in a snapshot. */
export interface BackupObjects {
  /** UID of the namespace kube-system, which identifies a cluster. */
  readonly uid: string;
  /** Internal address of each node. Empty if it has none. */
  readonly nodes: Readonly<Record<string, string>>;
  /** Labels and taints that came neither from Kubernetes nor from the cluster file. Only nodes that have some. */
  readonly nodeSettings: ReadonlyMap<string, KeptSettings>;
  readonly configMaps: ForeignObjects;
  /** Absent if the snapshot has no network plugin. */
  readonly network?: FoundNetwork;
  readonly addonRecords?: AddonRecords;
  readonly pods: readonly BackupPod[];
  readonly volumes: readonly Volume[];
  /** `namespace/name` of everything that starts pods. */
  readonly workloads: ReadonlySet<string>;
  readonly webhookConfigurations?: readonly BackupConfiguration[];
  /** By `namespace/name`. */
  readonly serviceSelectors?: ReadonlyMap<string, Readonly<Record<string, string>>>;
}

/** Reads the objects in a snapshot of etcd. Needs no etcd. Throws if the file is no such snapshot. */
export async function readBackupObjects(path: string, signal: AbortSignal): Promise<BackupObjects> {
  await using file = await open(path, 'r');
  const found = new Map<string, Found>();
  let seen = 0;
  // Revisions come in their order, so the last one of a key counts.
  for await (const { key, value } of readBucket(file, 'key')) {
    seen += 1;
    if (seen % ABORT_EVERY === 0) signal.throwIfAborted();
    const revision = messageIn(value);
    const name = textAt(revision, KEY_VALUE.key);
    if (!name.startsWith(ROOT)) continue;
    const read = key.length > REVISION_BYTES ? undefined : foundAt(name.slice(ROOT.length), revision);
    if (read === undefined) found.delete(name);
    else found.set(name, read);
  }
  return objectsOf([...found.values()]);
}

/** The volume in one entry of etcd. Undefined for other entries, and for a volume that never had a claim. */
export function volumeInEntry(key: string, value: Buffer): Volume | undefined {
  const found = foundAt(key.slice(ROOT.length), new Map([[KEY_VALUE.value, [value]]]));
  return found?.what === 'volume' ? found.volume : undefined;
}

type Found =
  | { readonly what: 'uid'; readonly uid: string }
  | {
      readonly what: 'node';
      readonly name: string;
      readonly address: string;
      readonly settings: KeptSettings;
      readonly annotations: Readonly<Record<string, string>>;
    }
  | { readonly what: 'config-map'; readonly name: string; readonly data: Readonly<Record<string, string>> }
  | { readonly what: 'addon'; readonly map: object }
  | { readonly what: 'volume'; readonly volume: Volume | undefined }
  | { readonly what: 'webhooks'; readonly configuration: BackupConfiguration }
  | { readonly what: 'service'; readonly name: string; readonly selector: Readonly<Record<string, string>> }
  | { readonly what: 'pod'; readonly pod: BackupPod }
  | { readonly what: 'workload'; readonly name: string; readonly agent?: FoundAgent | undefined };

/** Undefined for everything that a restore does not ask for. */
function foundAt(path: string, revision: Message): Found | undefined {
  const slash = path.indexOf('/');
  const [kind, name] = [path.slice(0, slash), path.slice(slash + 1)];
  if (kind === 'daemonsets') return { what: 'workload', name, agent: agentIn(name, objectIn(revision)) };
  if (WORKLOADS.has(kind)) return { what: 'workload', name };
  if (kind === 'persistentvolumes')
    return { what: 'volume', volume: volumeIn(name, fieldOf(objectIn(revision), OBJECT.spec)) };
  if (kind === 'pods') return { what: 'pod', pod: podIn(name, objectIn(revision)) };
  if (isConfigurationKind(kind))
    return { what: 'webhooks', configuration: { kind, name, envelope: Buffer.from(envelopeIn(revision)) } };
  if (path.startsWith(SERVICES)) {
    const selector = mapIn(fieldOf(objectIn(revision), OBJECT.spec), SERVICE_SPEC.selector);
    return { what: 'service', name: path.slice(SERVICES.length), selector };
  }
  if (kind === 'minions') return nodeIn(name, objectIn(revision));
  if (path.startsWith(`configmaps/kube-system/${addonRecordName('')}`))
    return { what: 'addon', map: addonMapIn(name, objectIn(revision)) };
  if (path === 'namespaces/kube-system')
    return { what: 'uid', uid: textAt(objectIn(revision), OBJECT.metadata, METADATA.uid) };
  return kind === 'configmaps' && (CONFIG_MAPS.has(name) || name === CILIUM_CONFIG || name.startsWith(recordOfNode('')))
    ? { what: 'config-map', name, data: mapIn(objectIn(revision), CONFIG_MAP.data) }
    : undefined;
}

/** Empty if the object is encrypted or not in this format. */
function envelopeIn(revision: Message): Buffer {
  const value = revision.get(KEY_VALUE.value)?.[0];
  if (value === undefined || !value.subarray(0, OBJECT_MARK.length).equals(OBJECT_MARK)) return Buffer.alloc(0);
  return value.subarray(OBJECT_MARK.length);
}

const objectIn = (revision: Message): Message => fieldOf(messageIn(envelopeIn(revision)), ENVELOPE.raw);

function fieldOf(message: Message, field: number): Message {
  const bytes = message.get(field)?.[0];
  return bytes === undefined ? new Map() : messageIn(bytes);
}

/** The ConfigMap as the API would give it. */
function addonMapIn(fullName: string, map: Message): object {
  const binary = (map.get(CONFIG_MAP.binaryData) ?? []).map(messageIn);
  return {
    metadata: { name: fullName.split('/')[1], labels: mapIn(fieldOf(map, OBJECT.metadata), METADATA.labels) },
    data: mapIn(map, CONFIG_MAP.data),
    binaryData: Object.fromEntries(
      binary.map((entry) => [textAt(entry, ENTRY.key), entry.get(ENTRY.value)?.[0]?.toString('base64')]),
    ),
  };
}

function podIn(name: string, pod: Message): BackupPod {
  const owners = (fieldOf(pod, OBJECT.metadata).get(METADATA.ownerReferences) ?? []).map(messageIn);
  return {
    name,
    node: textAt(pod, OBJECT.spec, POD_SPEC.nodeName),
    hasOwner: owners.some((owner) => owner.has(OWNER.controller)),
  };
}

function nodeIn(name: string, node: Message): Found {
  const annotations = mapIn(fieldOf(node, OBJECT.metadata), METADATA.annotations);
  return { what: 'node', name, address: addressIn(node), settings: settingsIn(node), annotations };
}

function addressIn(node: Message): string {
  const addresses = (fieldOf(node, OBJECT.status).get(NODE_STATUS.addresses) ?? []).map(messageIn);
  const internal = addresses.find((address) => textAt(address, NODE_ADDRESS.type) === 'InternalIP');
  return internal === undefined ? '' : textAt(internal, NODE_ADDRESS.address);
}

function settingsIn(node: Message): KeptSettings {
  const taints = (fieldOf(node, OBJECT.spec).get(NODE_SPEC.taints) ?? []).map(messageIn);
  return {
    labels: mapIn(fieldOf(node, OBJECT.metadata), METADATA.labels),
    taints: taints.map((taint) => ({
      key: textAt(taint, TAINT.key),
      value: textAt(taint, TAINT.value),
      effect: textAt(taint, TAINT.effect),
    })),
  };
}

const recordOfNode = (node: string): string => `${RECORD_NAMESPACE}/${recordName(node)}`;

function nodeSettingsOf(all: readonly Found[]): BackupObjects['nodeSettings'] {
  const maps = new Map(
    all.flatMap((found) => (found.what === 'config-map' ? [[found.name, found.data] as const] : [])),
  );
  const entries = all.flatMap((found) => {
    if (found.what !== 'node') return [];
    const { labels = '', taints = '' } = maps.get(recordOfNode(found.name)) ?? {};
    const kept = keptOf({ ...found.settings, record: recordOf(labels, taints) });
    return kept === undefined ? [] : [[found.name, kept] as const];
  });
  return new Map(entries);
}

function networkOf(all: readonly Found[]): Pick<BackupObjects, 'network'> {
  const agents = all
    .flatMap((found) => (found.what === 'workload' ? (found.agent ?? []) : []))
    .sort((a, b) => a.workload.localeCompare(b.workload));
  const nodes = all
    .filter((found) => found.what === 'node')
    .map(({ annotations, settings }) => ({
      annotations,
      isControlPlane: 'node-role.kubernetes.io/control-plane' in settings.labels,
    }));
  const cilium = all.filter((found) => found.what === 'config-map').find(({ name }) => name === CILIUM_CONFIG);
  const tunnels = tunnelsOf(agents, nodes, cilium && { ciliumTunnels: ciliumTunnelsOf(cilium.data) });
  return agents.length === 0 ? {} : { network: { agents, tunnels } };
}

function objectsOf(all: readonly Found[]): BackupObjects {
  return {
    uid: all.find((found) => found.what === 'uid')?.uid ?? '',
    nodes: Object.fromEntries(all.flatMap((found) => (found.what === 'node' ? [[found.name, found.address]] : []))),
    nodeSettings: nodeSettingsOf(all),
    ...networkOf(all),
    ...addonRecordsIn(all.flatMap((found) => (found.what === 'addon' ? [found.map] : []))),
    configMaps: foreignObjects(
      Object.fromEntries(
        all.flatMap((found) =>
          found.what === 'config-map' && CONFIG_MAPS.has(found.name) ? [[found.name, found.data]] : [],
        ),
      ),
    ),
    pods: all.flatMap((found) => (found.what === 'pod' ? [found.pod] : [])),
    volumes: all.flatMap((found) => (found.what === 'volume' ? (found.volume ?? []) : [])),
    workloads: new Set(all.flatMap((found) => (found.what === 'workload' ? [found.name] : []))),
    webhookConfigurations: all.flatMap((found) => (found.what === 'webhooks' ? [found.configuration] : [])),
    serviceSelectors: new Map(all.flatMap((found) => (found.what === 'service' ? [[found.name, found.selector]] : []))),
  };
}

/** Numbers of fields (generated.proto of apps/v1 and core/v1). Lists are paths. */
const DAEMON_SET = { podSpec: [2, 2, 2] } as const;
const POD = { volumes: 1, containers: 2, hostNetwork: 11, initContainers: 20 } as const;
const VOLUME = { name: 1, hostPath: [2, 1, 1] } as const;
const CONTAINER = { name: 1, image: 2, command: 3, args: 4, env: 7, mounts: 9, probeCommand: [11, 1, 1, 1] } as const;
const VARIABLE = { name: 1, value: 2 } as const;
const MOUNT = { name: 1, readOnly: 2 } as const;

function allAt(message: Message, ...[field = 0, ...more]: readonly number[]): readonly Buffer[] {
  const values = message.get(field) ?? [];
  return more.length === 0 ? values : values.flatMap((bytes) => allAt(messageIn(bytes), ...more));
}

/** The agent that the DaemonSet `namespace/name` in a snapshot of etcd is, without its declared ports. */
function agentIn(fullName: string, daemonSet: Message): FoundAgent | undefined {
  const [pod] = messagesAt(daemonSet, ...DAEMON_SET.podSpec);
  if (pod === undefined) return undefined;
  const spec = {
    hostNetwork: pod.has(POD.hostNetwork),
    initContainers: messagesAt(pod, POD.initContainers).map(containerIn),
    containers: messagesAt(pod, POD.containers).map(containerIn),
    volumes: messagesAt(pod, POD.volumes).map((volume) => ({
      name: textAt(volume, VOLUME.name),
      hostPath: { path: textAt(volume, ...VOLUME.hostPath) },
    })),
  };
  const agent = agentOf({ kind: 'DaemonSet', metadata: { name: fullName }, spec: { template: { spec } }, status: {} });
  return agent && { ...agent, workload: fullName.replace('/', '/DaemonSet/') };
}

function containerIn(container: Message): ContainerJson {
  return {
    name: textAt(container, CONTAINER.name),
    image: textAt(container, CONTAINER.image),
    command: allAt(container, CONTAINER.command).map(String),
    args: allAt(container, CONTAINER.args).map(String),
    env: messagesAt(container, CONTAINER.env).map((variable) => ({
      name: textAt(variable, VARIABLE.name),
      value: textAt(variable, VARIABLE.value),
    })),
    volumeMounts: messagesAt(container, CONTAINER.mounts).map((mount) => ({
      name: textAt(mount, MOUNT.name),
      readOnly: mount.has(MOUNT.readOnly),
    })),
    readinessProbe: { exec: { command: allAt(container, ...CONTAINER.probeCommand).map(String) } },
  };
}

/** Numbers of fields (core/v1/generated.proto). */
const SPEC = { source: 2, claimRef: 4, nodeAffinity: 9 } as const;
const SOURCE = { hostPath: 3, local: 20 } as const;
const REFERENCE = { namespace: 2, name: 3 } as const;
const TERM = { matchExpressions: 1, matchFields: 2 } as const;
/** The path of a source, the required selector of an affinity, and the terms of a selector. */
const FIRST = 1;

/** Reads the spec of a PersistentVolume. Undefined if it never had a claim. */
function volumeIn(name: string, spec: Message): Volume | undefined {
  if (!spec.has(SPEC.claimRef)) return undefined;
  const terms = messagesAt(spec, SPEC.nodeAffinity)
    .flatMap((affinity) => messagesAt(affinity, FIRST))
    .flatMap((selector) => messagesAt(selector, FIRST))
    .map((term) => ({
      matchExpressions: messagesAt(term, TERM.matchExpressions).map(requirementIn),
      matchFields: messagesAt(term, TERM.matchFields).map(requirementIn),
    }));
  return {
    name,
    claim: `${textAt(spec, SPEC.claimRef, REFERENCE.namespace)}/${textAt(spec, SPEC.claimRef, REFERENCE.name)}`,
    path:
      textAt(spec, SPEC.source, SOURCE.local, FIRST) || textAt(spec, SPEC.source, SOURCE.hostPath, FIRST) || undefined,
    nodeTerms: terms.length === 0 ? undefined : terms,
  };
}
