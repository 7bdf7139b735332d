import type { StatusNodeJson } from '../../contract/status.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { lastSnapshotOn, uploadsOn } from '../../facts/etcd-snapshots.ts';
import type { FileFact, HostFacts } from '../../facts/host-facts.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { RENEWAL_RESULT, RENEWAL_SERVICE, RENEWAL_TIMER, renewalTimerOn } from '../../facts/renewal-timer.ts';
import type { Role } from '../../model/cluster.ts';
import { certificateExpiry, certificatesOn } from '../../rules/kubelet/certificates.ts';
import type { ExpectedCluster, ExpectedNode } from '../../rules/verify/expected-cluster.ts';
import { FAILED_UPLOAD, LAST_SNAPSHOT, LAST_UPLOAD } from '../../shell/remote-paths.ts';
import type { ReturnedMachine } from './look-at-departed.ts';
import type { StatusSnapshot } from './observe-status.ts';

const DAY_MS = 86_400_000;
const PROXY_PACKAGE = 'haproxy';

type Component = StatusNodeJson['components'][number];

/** Questions to a machine of this role for `status`. */
export function statusProbes(role: Role): readonly ProbeRequest[] {
  const manifests =
    role === 'worker'
      ? []
      : CONTROL_PLANE_COMPONENTS.map(
          (component) => ({ probe: 'file', path: manifestPath(component), text: true }) as const,
        );
  const results =
    role === 'worker'
      ? []
      : [LAST_SNAPSHOT, LAST_UPLOAD, FAILED_UPLOAD, RENEWAL_RESULT].map(
          (path) => ({ probe: 'file', path, text: true }) as const,
        );
  return [
    ...manifests,
    ...results,
    ...(role === 'worker' ? [] : [RENEWAL_TIMER, RENEWAL_SERVICE].map((unit) => ({ probe: 'unit', unit }) as const)),
    ...certificateExpiry.probes({ role }),
    { probe: 'package', name: PROXY_PACKAGE },
    { probe: 'reboot' },
    { probe: 'resources' },
  ];
}

/** The nodes of the file in its order, then those that only the cluster has. */
export function nodeStatuses(
  expected: ExpectedCluster,
  snapshot: StatusSnapshot,
  now: Date,
): readonly StatusNodeJson[] {
  const seen = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  const others = Object.values(seen).filter(({ name }) => !expected.nodes.some((node) => node.name === name));
  const ofOthers = new Set(otherWorkersIn(snapshot, expected));
  return [
    ...expected.nodes.map((node) => ofFile(node, seen[node.name], snapshot, now)),
    ...others.map((node) => ({
      ...ofClusterAlone(node),
      ...(ofOthers.has(node) && { joinedByOthers: true as const }),
    })),
  ];
}

function rebootOf(host: HostFacts | undefined): Pick<StatusNodeJson, 'rebootFor'> {
  const reasons = host?.reboot?.reasons ?? [];
  return reasons.length > 0 ? { rebootFor: reasons } : {};
}

function ofFile(
  { name, role, address, isHeld }: ExpectedNode,
  node: NodeFact | undefined,
  snapshot: StatusSnapshot,
  now: Date,
): StatusNodeJson {
  const fact = hostOfNode(snapshot, name);
  const host = fact.state === 'known' ? fact.value : undefined;
  const lastSnapshot = host && lastSnapshotOn(host);
  const renewalTimer = host && renewalTimerOn(host, now);
  return {
    name,
    role,
    address,
    inFile: true,
    ...(isHeld && { held: true }),
    ...standingOf(node),
    reached: host !== undefined,
    ...(fact.state !== 'known' && fact.code === 'slow' && { slow: true }),
    ...rebootOf(host),
    components: [...(role === 'worker' || host === undefined ? [] : staticPods(host)), ...ofEveryNode(host, node)],
    ...resourcesOf(host),
    ...(lastSnapshot !== undefined && { lastSnapshot }),
    ...(host && uploadsOn(host)),
    ...(renewalTimer !== undefined && { renewalTimer }),
    firstToExpire: host === undefined ? null : firstToExpire(host, role, now),
  };
}

function resourcesOf(host: HostFacts | undefined): Pick<StatusNodeJson, 'resources'> {
  if (host?.resources === undefined) return {};
  const { osName, kernel, architecture, cpus, memoryBytes } = host.platform;
  return { resources: { system: osName, kernel, architecture, cpus, memoryBytes, ...host.resources } };
}

/** State according to the Node object. */
function standingOf(
  node: NodeFact | undefined,
): Pick<StatusNodeJson, 'ready' | 'notReadyBecause' | 'schedulable' | 'conditions'> {
  return {
    ready: node?.isReady ?? null,
    ...reasonOf(node),
    schedulable: node === undefined ? null : node.isCordoned !== true,
    conditions: node?.pressures ?? [],
  };
}

function reasonOf(node: NodeFact | undefined): Pick<StatusNodeJson, 'notReadyBecause'> {
  if (node?.isSilent === true) return { notReadyBecause: 'silent' };
  return node?.lacksNetwork === true ? { notReadyBecause: 'network' } : {};
}

function ofClusterAlone(node: NodeFact): StatusNodeJson {
  const address = node.internalIPs[0];
  const role = node.isControlPlane ? 'control-plane' : 'worker';
  return {
    name: node.name,
    role,
    ...(address !== undefined && { address }),
    inFile: false,
    ...standingOf(node),
    reached: false,
    components: ofEveryNode(undefined, node),
    firstToExpire: null,
  };
}

/** Status of a machine that is still configured as a node, although its node was removed. */
export function returnedStatus({ name, address, host }: ReturnedMachine, now: Date): StatusNodeJson {
  const role = host.files[manifestPath('kube-apiserver')]?.type === 'file' ? 'control-plane' : 'worker';
  return {
    name,
    role,
    address,
    inFile: false,
    ...standingOf(undefined),
    reached: true,
    components: [...(role === 'worker' ? [] : staticPods(host)), ...ofEveryNode(host, undefined)],
    firstToExpire: firstToExpire(host, role, now),
  };
}

function staticPods(host: HostFacts): readonly Component[] {
  return CONTROL_PLANE_COMPONENTS.map((name) =>
    component(name, tagOf(host.files[manifestPath(name)]), isRunning(host, name)),
  );
}

/**
 * kubelet, runtime and API proxy. The first two report their versions to the API,
 * so these are known even if the machine is off.
 */
function ofEveryNode(host: HostFacts | undefined, node: NodeFact | undefined): readonly Component[] {
  const runtime = node?.runtimeVersion?.split('://')[1];
  const proxy = component('api-proxy', host?.packages[PROXY_PACKAGE], isRunning(host, PROXY_PACKAGE));
  return [
    component('kubelet', node?.kubeletVersion, isRunning(host, 'kubelet')),
    component('containerd', runtime, isRunning(host, 'containerd')),
    proxy,
  ];
}

function component(name: string, version: string | undefined, running: boolean | null): Component {
  return { name, ...(version !== undefined && version !== '' && { version }), running };
}

function isRunning(host: HostFacts | undefined, process: string): boolean | null {
  return host === undefined ? null : host.processes.some(({ name }) => name === process);
}

/** Tag of the image in a manifest. Undefined if it cannot be read. */
function tagOf(file: FileFact | undefined): string | undefined {
  if (file?.type !== 'file' || file.text === undefined) return undefined;
  return /:([\w.-]+)(@.*)?$/.exec(imageIn(file.text))?.[1];
}

function firstToExpire(host: HostFacts, role: Role, now: Date): StatusNodeJson['firstToExpire'] {
  const seen = certificatesOn(host, role).flatMap(([path, certificate]) =>
    certificate === undefined ? [] : [{ path, notAfter: certificate.notAfter }],
  );
  const [first] = seen.sort((a, b) => Date.parse(a.notAfter) - Date.parse(b.notAfter));
  return first === undefined
    ? null
    : { ...first, daysLeft: Math.floor((Date.parse(first.notAfter) - now.getTime()) / DAY_MS) };
}
